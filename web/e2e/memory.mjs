// The memory of the page's two programs while a run grows to a hundred million events. It can take an hour.
//
//   cargo xtask build && cd web/e2e && npm ci && npm run memory [-- faults]
import { chromium, expect } from "@playwright/test";
import { LAUNCH } from "./browser.mjs";
import { DIST, serve } from "./serve.mjs";
import { Lab } from "./tests/lab.mjs";

const PORT = 4176;
const MILLIONS = [10, 20, 50, 100];
/** So many times *A long day* has that many events. */
const DAYS = 8;
/** For the first scenario, whose workers come once and then stay away. */
const FAULTS = {
  until: 4 * 86_400e6,
  faults: { crash_interval: 10e6, pause_interval: 10e6, partition_interval: 20e6 },
};

/** The megabytes of the program that a script has started. Started a second time, it hands out what it has. */
async function megabytes(script) {
  const { memory } = await (await import(script)).default();
  return (memory.buffer.byteLength / 1e6).toFixed(0);
}

const server = await serve(DIST, PORT);
const browser = await chromium.launch(LAUNCH);
const page = await browser.newPage({ viewport: { width: 1440, height: 900 }, baseURL: `http://127.0.0.1:${PORT}` });
const lab = new Lab(page);
await lab.open();
const hasFaults = process.argv[2] === "faults";
if (!hasFaults) {
  await lab.choose("long-day");
  await lab.node("n6").waitFor();
}
const first = JSON.parse(await lab.save("Scenario (JSON)", "scenario.json"));
const changes = hasFaults ? FAULTS : { until: first.until * DAYS };
await lab.give("days.json", JSON.stringify({ ...first, name: "Many days", ...changes }));
await expect(page).toHaveTitle(/^Many days/);
await page.getByRole("button", { name: "To the end" }).click();

const pageScript = await page.locator("link[rel=modulepreload][href*=quorate-web]").evaluate((link) => link.href);
for (const millions of MILLIONS) {
  await expect.poll(() => lab.events(), { timeout: 1_800_000, intervals: [1_000] }).toBeGreaterThan(millions * 1e6);
  const engine = await page.workers()[0].evaluate(megabytes, "/quorate-engine.js");
  console.log(`| ${millions} million | ${engine} MB | ${await page.evaluate(megabytes, pageScript)} MB |`);
}
await browser.close();
server.close();
