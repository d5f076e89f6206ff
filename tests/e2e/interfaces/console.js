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
  const cell = (name, nodes) => page.locator("tr", { has: page.getByRole("link", { name, exact: true }) })
    .locator(nodes.map((node) => `[data-node=${node}]`).join()).getByText("started");
  const open = (name) => page.getByRole("link", { name, exact: true }).first().click();
  const press = (name) => page.getByRole("button", { name, exact: true }).click();
  const dialog = page.locator("dialog");

  await page.goto(link);
  await cell("db", ["beta"]).waitFor();
  assert.equal((await fetch(link)).status, 401, "the link works once");

  // A failover, live. The updates do not take the focus away.
  const run = promisify(execFile);
  await page.getByRole("link", { name: "site", exact: true }).focus();
  const outage = page.waitForFunction(() => document.title.match(/db.* down/) && Date.now());
  await run(paceline, ["sandbox", "kill", "beta"]);
  const shown = await (await outage).jsonValue();
  const { stdout } = await run(paceline, ["events", "beta", "--json"]);
  const lost = stdout.trim().split("\n").map(JSON.parse).find((event) => event.kind === "lost");
  console.log(`the page shows the outage ${shown - lost.wall_ms} ms after the event`);
  assert(shown - lost.wall_ms < MAX_DELAY_MS);
  await cell("db", ["alpha", "gamma"]).waitFor();

  // A restart by keyboard. The focus begins on Cancel.
  await page.keyboard.press("Enter");
  const restarts = async () => (await run(paceline, ["events", "site"])).stdout.match(/  restart of site/g)?.length ?? 0;
  for (const [keys, count] of [[["Enter"], 0], [["Tab", "Enter"], 1]]) {
    await page.getByRole("button", { name: "Restart site…" }).press("Enter");
    await dialog.getByText("site is interrupted").waitFor();
    for (const key of keys) await page.keyboard.press(key);
    await (count ? dialog.getByText("site is marked for a restart").waitFor() : dialog.waitFor({ state: "hidden" }));
    assert.equal(await restarts(), count);
  }
  await press("Close");

  // A confirmation holds only for the losses that it has shown.
  await run(paceline, ["wait"]);
  await run(paceline, ["resource", "disable", "site", "--wait"]);
  await open("alpha");
  await press("Put alpha in standby…");
  await dialog.getByText("Same as this command").waitFor();
  await run(paceline, ["resource", "enable", "site", "--wait"]);
  await press("Put alpha in standby");
  await dialog.getByText("the effects are now different").waitFor();
  await press("Cancel");
  await run(paceline, ["status", "site", "alpha"]);

  // The drawings.
  await open("Graph");
  await page.locator(".picture").getByText("db", { exact: true }).waitFor();
  await open("Incidents");
  await page.locator("tr", { hasText: "beta was lost" }).getByRole("link").click();
  await page.locator(".lanes").getByText("fence beta").waitFor();

  // A text from an agent is text.
  await open("Overview");
  await open("hostile");
  await page.locator("mark").getByText("<img src=x onerror=alert(1)>").waitFor();
  assert.equal(await page.locator("img").count(), 0);

  // The plan for another cluster file, and for an invalid one.
  await open("Cluster file");
  const editor = page.locator("textarea"), file = await editor.inputValue();
  const stopped = file.replace("[resources.site]", "[resources.site]\ntarget-role = \"stopped\"");
  await editor.fill(stopped);
  await page.locator("#plan").getByText("site stays stopped on").waitFor();
  await editor.fill(file + "\n[resources.site2]\nagnet = 1\n");
  await page.locator("#plan").getByText("agnet").waitFor();

  // A refused text stays in the editor, and an accepted one becomes the base of the next change.
  await editor.fill(file.replace(/\(\w{8}\)\s*$/, "(00000000)\n# my edit\n"));
  await press("Apply…");
  await dialog.getByText("nothing was changed").waitFor();
  await press("Close");
  assert((await editor.inputValue()).includes("# my edit"));
  await editor.fill("# first line\n" + file);
  await press("Apply…");
  await press("Apply the cluster file");
  await dialog.getByText("is active as configuration 3").waitFor();
  await press("Close");
  await page.waitForFunction(() => document.querySelector("textarea")?.value.match(/first line[^]*of configuration 3/));

  // More tabs than the browser has connections. Playwright shows all pages, so `hidden` is simulated.
  const tabs = [];
  while (tabs.length < 7) {
    tabs.unshift(await context.newPage());
    await tabs[0].addInitScript(() => Object.defineProperty(document, "hidden", { value: true }));
    await tabs[0].goto(link);
    await tabs[0].evaluate(() => (document.title = "old"));
  }
  for (const tab of tabs) await tab.waitForFunction(() => document.title.includes(" · "));
  for (const tab of tabs) await tab.close();

  // Another site, and another name for this host.
  const origin = new URL(link).origin;
  const request = (headers) => page.request.post(`${link}cluster/dialog`, { headers, form: { line: "paceline node standby alpha" } });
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
  await reader.getByText("only operators and admins may read the logs").waitFor();
  assert.equal(await reader.locator("main button").count(), 0);
  const form = { line: "paceline resource restart site", harm: "0" }, headers = { origin: new URL(viewer).origin };
  assert.match(await (await reader.request.post(`${viewer}cluster/dialog`, { headers, form })).text(), /not offered/);

  // Several clusters: the one that cannot be reached comes first.
  await run(paceline, ["resource", "delete", "hostile", "--yes", "--wait"]);
  await reader.goto(several);
  await reader.getByText("cannot reach any host").waitFor();
  await reader.getByText("beta is offline").waitFor();
  assert.deepEqual(await reader.locator("main h2").allTextContents(), ["bank", "shop"]);
  await reader.getByRole("link", { name: "shop" }).click();
  await reader.getByRole("link", { name: "site", exact: true }).waitFor();

  // The console ends, and the page says so.
  await page.bringToFront();
  await page.goto(link);
  await cell("db", ["alpha", "gamma"]).waitFor();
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
