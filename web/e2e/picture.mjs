// Makes the pictures of the site: the first screen for the manual, and the four subjects for README.md.
//
//   cargo xtask build && cd web/e2e && npm ci && npm run picture
import { chromium, expect } from "@playwright/test";
import { writeFile } from "node:fs/promises";
import { atRest, LAUNCH } from "./browser.mjs";
import { DIST, serve } from "./serve.mjs";
import { Lab } from "./tests/lab.mjs";

const PORT = 4175;
const origin = `http://127.0.0.1:${PORT}`;
/** The buttons of each subject's story that lead to its picture. */
const STEPS = {
  merges: ["Take n3 offline", "Add milk again on n3", "Remove milk on n1", "Yes, everywhere", "Reconnect n3"],
  tombstones: ["Take n3 offline", "Remove milk on n1", "Prune anyway", "Only in the classic set", "Reconnect n3"],
  elections: ["Write A", "Cut off n1 and n2", "Write B on n1", "It is overwritten", "Let the timers run out"],
  scaling: ["Send a spike", "Quorate", "Let the policies react"],
};

const server = await serve(DIST, PORT);
const browser = await chromium.launch(LAUNCH);

const front = await newPage(1366, 900);
await front.goto(origin);
await expect(front.getByText("All devices agree")).toBeVisible({ timeout: 60_000 });
await atRest(browser);
await save(front, "laboratory.webp");
await front.close();

let images = "";
for (const [subject, steps] of Object.entries(STEPS)) {
  const lab = new Lab(await newPage(1200, 680), { isAdvanced: false });
  await lab.goto(`#${subject}`, { origin });
  // The list of past steps has buttons with the same names.
  const button = (/** @type {string} */ name) => lab.story.locator("button:not([title])", { hasText: name });
  for (const name of steps) await button(name).click();
  await expect(button(steps.at(-1))).toHaveCount(0, { timeout: 60_000 });
  await expect(lab.story.locator("[aria-disabled=true]")).toHaveCount(0, { timeout: 60_000 });
  images += `<img width="900" src="data:image/png;base64,${(await lab.page.screenshot()).toString("base64")}">`;
  await lab.page.close();
}
const grid = await newPage(1804, 1024);
await grid.setContent(`<body style="margin: 0; display: flex; flex-wrap: wrap; gap: 4px; background: #999">${images}`);
await save(grid, "subjects.webp");

await browser.close();
server.close();

/** @param {number} width @param {number} height */
function newPage(width, height) {
  return browser.newPage({ viewport: { width, height }, colorScheme: "light" });
}

/** @param {import("@playwright/test").Page} page @param {string} name */
async function save(page, name) {
  // Playwright writes only PNG, which is three times as large, and JPEG, which is less sharp.
  const session = await page.context().newCDPSession(page);
  const { data } = await session.send("Page.captureScreenshot", { format: "webp", quality: 85 });
  await writeFile(new URL(`../../docs/${name}`, import.meta.url), Buffer.from(data, "base64"));
  console.log(`docs/${name}`);
}
