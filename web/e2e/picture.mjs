// Makes the pictures of the dashboard and Measure for README.md, of each subject, and of the three devices.
//
//   cargo xtask build && cd web/e2e && npm ci && npm run picture
import { chromium, expect } from "@playwright/test";
import { writeFile } from "node:fs/promises";
import { atRest, LAUNCH } from "./browser.mjs";
import { DIST, serve } from "./serve.mjs";
import { Dashboard } from "./tests/dashboard.mjs";
import { Lab } from "./tests/lab.mjs";

const PORT = 4175;
const origin = `http://127.0.0.1:${PORT}`;
/** The second of the dashboard's run at which each of its tiles has something to show. */
const MOMENT = 64.5;
/** The step of each subject's first chapter that shows its mechanism. */
const STEPS = { merges: 5, tombstones: 6, elections: 7, scaling: 5 };

const server = await serve(DIST, PORT);
const browser = await chromium.launch(LAUNCH);

const dashboard = new Dashboard(await newPage(1366, 860));
await dashboard.open(origin);
await dashboard.advanceTo(MOMENT);
await dashboard.page.mouse.move(0, 0);
await save(dashboard.page, "docs/laboratory.webp");
await dashboard.page.close();

const measure = await newPage(1366, 650);
await measure.goto(`${origin}/measure.html`);
await expect(measure.getByText(/Every invariant held in all/)).toBeVisible({ timeout: 120_000 });
await save(measure, "docs/measure.webp");
await measure.close();

for (const colorScheme of ["light", "dark"]) {
  const page = await browser.newPage({ viewport: { width: 1280, height: 900 }, colorScheme });
  await page.goto(`${origin}/documents.html`);
  await expect(page.getByText("both edits are kept")).toBeVisible({ timeout: 60_000 });
  const { y } = await page.locator("#demo").boundingBox();
  await save(page, `web/src/dashboard/devices-${colorScheme}.webp`, { x: 0, y: y - 16, width: 1280, height: 500 });
  await page.close();
}

let images = "";
for (const [subject, step] of Object.entries(STEPS)) {
  const lab = new Lab(await newPage(1200, 680), { isAdvanced: false });
  await lab.goto(`#${subject}`, { origin });
  await lab.story.getByRole("button", { name: `Step ${step}:` }).click();
  await expect(lab.story.locator("[aria-current=step]")).toHaveText(String(step));
  await atRest(browser);
  await save(lab.page, `docs/${subject}.webp`, await lab.page.locator(".stage").boundingBox());
  images += `<img width="900" src="data:image/png;base64,${(await lab.page.screenshot()).toString("base64")}">`;
  await lab.page.close();
}
const grid = await newPage(1804, 1024);
await grid.setContent(`<body style="margin: 0; display: flex; flex-wrap: wrap; gap: 4px; background: #999">${images}`);
await save(grid, "docs/subjects.webp");

await browser.close();
server.close();

/** @param {number} width @param {number} height */
function newPage(width, height) {
  return browser.newPage({ viewport: { width, height }, colorScheme: "light" });
}

/** @param {import("@playwright/test").Page} page @param {string} name @param {object} [box] */
async function save(page, name, box) {
  // Playwright writes only PNG, which is three times as large, and JPEG, which is less sharp.
  const session = await page.context().newCDPSession(page);
  const clip = box && { ...box, scale: 1 };
  const { data } = await session.send("Page.captureScreenshot", { format: "webp", quality: 85, clip });
  await writeFile(new URL(`../../${name}`, import.meta.url), Buffer.from(data, "base64"));
  console.log(name);
}
