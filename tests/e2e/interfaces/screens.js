// Looks at pages of `paceline console` in a browser. Arguments: the link of the console, and a directory for pictures.
// Each line of the input describes a page as JSON: `name`, links and buttons to `click`, and `texts` that the first
// screen must have. Replies with a line "ok" if axe-core finds nothing, at two widths and in both colour schemes.
const assert = require("node:assert");
const readline = require("node:readline");
const { chromium } = require("playwright-core");
const axe = require("axe-core");

const [link, pictures] = process.argv.slice(2);

async function check(page, { name, click, texts }) {
  await page.setViewportSize({ width: 1280, height: 800 });
  for (const name of click) await page.getByRole(name.endsWith("…") ? "button" : "link", { name, exact: true }).first().click();
  for (const text of texts) {
    const found = page.getByText(text).filter({ visible: true }).first();
    await found.waitFor({ timeout: 60000 });
    assert((await found.boundingBox()).y < 780, `${name}: "${text}" is not on the first screen`);
  }
  await page.evaluate(axe.source);
  for (const [width, colorScheme] of [[1280, "light"], [1280, "dark"], [390, "light"]]) {
    await page.setViewportSize({ width, height: 800 });
    await page.emulateMedia({ colorScheme });
    if (pictures) await page.screenshot({ path: `${pictures}/${name}-${width}-${colorScheme}.png`, fullPage: width < 1280 });
    const { violations } = await page.evaluate(() => axe.run({ preload: false }));
    assert.deepEqual(violations.map((it) => [it.id, it.nodes[0].html, it.nodes[0].failureSummary]), [], `${name}, ${width}`);
    assert(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth), `${name} is wider than ${width}`);
  }
  await page.keyboard.press("Escape");
}

async function main() {
  const browser = await chromium.launch({ executablePath: "/usr/bin/chromium" });
  const page = await browser.newPage();
  await page.goto(link);
  for await (const line of readline.createInterface({ input: process.stdin })) {
    await check(page, JSON.parse(line)).catch(async (error) => {
      throw new Error(`${error.stack}\n${await page.innerText("body")}`);
    });
    console.log("ok");
  }
  await browser.close();
}

main().catch((error) => {
  console.error(error);
  process.exit(1);
});
