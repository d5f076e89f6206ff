// Uses the pages of `paceline console` in a browser. Arguments: the links of three consoles (of root, of a viewer, and
// for several clusters), and a program that runs `paceline` for the sandbox.
const assert = require("node:assert");
const { execFile } = require("node:child_process");
const { promisify } = require("node:util");
const { chromium } = require("playwright-core");

// Maximum time from the event of a lost node to the changed page, on a busy host.
const MAX_DELAY_MS = 1000;

const [link, viewer, several, paceline] = process.argv.slice(2);

async function main() {
  const browser = await chromium.launch({ executablePath: "/usr/bin/chromium" });
  const context = await browser.newContext({ viewport: { width: 1200, height: 1000 }, locale: "en-GB" });
  const page = await context.newPage();
  const errors = [];
  page.on("pageerror", (error) => errors.push(error.message));
  page.on("console", (message) => message.type() === "error" && errors.push(message.text()));
  const row = (name) => page.locator("tr", { has: page.getByRole("link", { name, exact: true }) });

  await page.goto(link);
  await row("db").getByText("beta").waitFor();
  assert.equal((await fetch(link)).status, 401, "the link works once");

  // A failover, live.
  const run = promisify(execFile);
  const outage = page.waitForFunction(() => document.body.textContent.includes("db is down for") && Date.now());
  await run(paceline, ["sandbox", "kill", "beta"]);
  const shown = await (await outage).jsonValue();
  const { stdout } = await run(paceline, ["events", "beta", "--json"]);
  const lost = stdout.trim().split("\n").map(JSON.parse).find((event) => event.kind === "lost");
  console.log(`the page shows the outage ${shown - lost.wall_ms} ms after the event`);
  assert(shown - lost.wall_ms < MAX_DELAY_MS);
  await row("db").getByText(/alpha|gamma/).waitFor();

  // The drawings.
  await page.getByRole("link", { name: "Graph" }).click();
  await page.locator(".picture").getByText("db", { exact: true }).waitFor();
  await page.getByRole("link", { name: "Incidents" }).click();
  await row("db").getByText("beta was lost").waitFor();
  await row("db").getByRole("link").click();
  await page.locator(".timeline").getByText("fenced", { exact: true }).waitFor();
  await page.getByRole("link", { name: "Now" }).click();

  // A text from an agent is text.
  await page.getByRole("link", { name: "hostile", exact: true }).click();
  await page.getByRole("link", { name: "paceline events hostile" }).click();
  await page.getByText("<img src=x onerror=alert(1)>").waitFor();
  assert.equal(await page.locator("img").count(), 0);
  await page.getByRole("link", { name: "Now" }).click();

  // A restart, after its effects were shown.
  await page.getByRole("link", { name: "site", exact: true }).click();
  await page.getByRole("link", { name: "paceline resource restart site" }).click();
  await page.getByText("Expected outages").waitFor();
  await page.getByRole("button", { name: "Do it" }).click();
  await page.getByText("site is being restarted").waitFor();

  // The plan for another cluster file, and for an invalid one.
  await page.getByRole("link", { name: "Cluster file" }).click();
  const file = await page.locator("textarea").inputValue();
  await page.locator("textarea").fill(file.replace("[resources.site]", "[resources.site]\ntarget-role = \"stopped\""));
  await page.getByText("stop site on").first().waitFor();
  await page.locator("textarea").fill(file + "\n[resources.site2]\nagnet = 1\n");
  await page.locator("#plan").getByText("agnet").waitFor();

  // A refused text stays in the editor.
  await page.locator("textarea").fill(file.replace(/\(\w{8}\)\s*$/, "(00000000)\n# my edit\n"));
  await page.getByRole("button", { name: "Apply" }).click();
  await page.locator("#plan").getByText("error: nothing was changed").waitFor();
  if (!(await page.locator("textarea").inputValue()).includes("# my edit")) throw new Error("the edit was lost");

  // Another site, and another name for this host.
  const origin = new URL(link).origin;
  const request = (headers) => page.request.post(`${link}cluster/run`, { headers, form: { line: "paceline status" } });
  assert.equal((await request({ origin: "http://evil.example" })).status(), 403);
  assert.equal((await request({ origin, host: "evil.example" })).status(), 421);
  assert.equal((await request({ origin })).status(), 200);

  // Another port of this host, as another user could open it.
  const cookies = await context.cookies(`http://127.0.0.1:1/`);
  assert.deepEqual([cookies, (await context.cookies(link)).length], [[], 1]);

  // A user with the role viewer.
  const reader = await (await browser.newContext()).newPage();
  await reader.goto(viewer);
  await reader.getByRole("link", { name: "site", exact: true }).click();
  await reader.getByRole("link", { name: "paceline resource restart site" }).click();
  await reader.getByRole("button", { name: "Do it" }).click();
  await reader.getByText("nobody has the role viewer, but the request requires the role operator").waitFor();

  // Several clusters: the one that cannot be reached comes first.
  await run(paceline, ["resource", "delete", "hostile", "--yes", "--wait"]);
  await reader.goto(several);
  await reader.getByText("cannot reach any host").waitFor();
  await reader.getByText("beta").first().waitFor();
  assert.deepEqual(await reader.locator("h2").allTextContents(), ["bank", "shop"]);
  await reader.getByText("beta").first().click();
  await reader.getByRole("link", { name: "site", exact: true }).waitFor();

  // The console ends, and the page says so.
  await page.bringToFront();
  await page.goto(link);
  await row("db").waitFor();
  assert.deepEqual(errors, []);
  console.log("ready");
  await page.getByText("What you see is old").filter({ visible: true }).waitFor();
  await browser.close();
  console.log("done");
}

main().catch((error) => {
  console.error(error);
  process.exit(1);
});
