// Uses the page for Cockpit in a browser. Arguments: the port of Cockpit, and a directory for a screenshot.
const assert = require("node:assert");
const { execFileSync } = require("node:child_process");
const { chromium } = require("playwright-core");

const [port, pictures] = process.argv.slice(2);

// Returns `true` while the user of Cockpit runs a console.
const hasConsole = () => execFileSync("sh", ["-c", "pgrep -cu nobody -f '^paceline console' || true"]) > 0;

async function main() {
  const browser = await chromium.launch({ executablePath: "/usr/bin/chromium" });
  const page = await browser.newPage({ viewport: { width: 1200, height: 800 } });
  const errors = [];
  page.on("pageerror", (error) => errors.push(error.message));
  const row = page.locator("tr", { has: page.getByRole("link", { name: "db", exact: true }) });
  await page.goto(`http://127.0.0.1:${port}/cockpit/@localhost/paceline/index.html`);
  await row.locator("[data-node=beta]").getByText("started").waitFor();
  assert.equal(await page.locator(".user").textContent(), "operator");

  execFileSync("paceline", ["sandbox", "kill", "beta"]);
  await row.locator("[data-node=alpha], [data-node=gamma]").getByText("started").waitFor();
  if (pictures) await page.screenshot({ path: `${pictures}/cockpit.png` });

  await page.getByRole("link", { name: "db", exact: true }).click();
  await page.getByRole("button", { name: "Restart db…" }).click();
  await page.getByText("db is interrupted").waitFor();
  await page.getByRole("button", { name: "Restart db", exact: true }).click();
  await page.getByText("db is marked for a restart").waitFor();
  await page.getByRole("button", { name: "Close" }).click();

  await page.getByRole("link", { name: "Cluster file" }).click();
  await page.locator("textarea").fill("[resources.site]\nagnet = 1\n");
  await page.locator("#plan").getByText("agnet").waitFor();
  await page.getByRole("link", { name: "Graph" }).click();
  await page.locator(".picture").getByText("db", { exact: true }).waitFor();
  await page.goBack();
  await page.locator("textarea").waitFor();
  assert.deepEqual(errors, []);

  assert(hasConsole());
  await browser.close();
  for (let tries = 0; hasConsole(); tries++) {
    assert(tries < 100, "the console ends with its page");
    await new Promise((resolve) => setTimeout(resolve, 100));
  }
}

main().catch((error) => {
  console.error(error);
  process.exit(1);
});
