// What the dashboard shows until its engine runs, and when that fails.
import { readFile } from "node:fs/promises";
import { AxeBuilder } from "@axe-core/playwright";
import { expect, test } from "@playwright/test";
import { DIST } from "../serve.mjs";
import { Dashboard } from "./dashboard.mjs";
import { CI, QUICK } from "./tags.mjs";

const BUILDING = await readFile(new URL("../../building.html", import.meta.url), "utf8");

// What a service worker fetches cannot be changed here.
test.use({ serviceWorkers: "block" });

/** Answers as `trunk serve` does before the laboratory is built. */
async function pretendToBuild(page, html = BUILDING) {
  await page.route("**/lab-modules.json", (route) => route.fulfill({ path: `${DIST}/index.html` }));
  await page.route("**/lab.html", (route) => route.fulfill({ contentType: "text/html", body: html }));
}

async function expectNoData({ root }) {
  await expect(root.locator(".member.blank")).toHaveCount(5);
  await expect(root.locator(".tile button:enabled, .tile a, .tile figure > *, .flight")).toHaveCount(0);
  await expect(root.locator(".journal")).toContainText("No events yet.");
}

test("while the simulator compiles, the page says so and shows no data", QUICK, async ({ page }) => {
  const dashboard = new Dashboard(page);
  await pretendToBuild(page);
  await page.goto("/");
  await expect(dashboard.sentence).toContainText("The simulator is still compiling.");
  await expect(page.getByRole("progressbar", { name: "Compiling" })).toBeVisible();
  await expectNoData(dashboard);
});

test("the cluster starts in place when the build ends, and below a path", CI, async ({ page }) => {
  const dashboard = new Dashboard(page);
  const fromDist = (route) => route.fulfill({ path: DIST + new URL(route.request().url()).pathname.slice(4) });
  await page.context().route("**/*", (route) => route.abort());
  await page.context().route("**/a/b/**", fromDist);
  await pretendToBuild(page);
  await page.goto("/a/b/index.html");
  await expect(dashboard.sentence).toContainText("still compiling");
  const boxes = () => Promise.all([".cluster", ".tiles"].map((it) => page.locator(it).boundingBox()));
  const before = await boxes();
  await page.evaluate(() => (window.isFirstLoad = true));
  await page.unrouteAll();
  await expect(dashboard.nodes).toHaveCount(5);
  expect(await page.evaluate(() => window.isFirstLoad)).toBe(true);
  expect(await boxes()).toEqual(before);
});

test("a download shows its progress", async ({ page }) => {
  const dashboard = new Dashboard(page);
  await page.route("**/quorate-engine_bg.wasm", () => {});
  await page.goto("/", { waitUntil: "commit" });
  const bar = page.getByRole("progressbar", { name: "Downloading" });
  await expect.poll(() => bar.evaluate((it) => it.position)).toBeGreaterThan(0.2);
  expect(await bar.evaluate((it) => it.position)).toBeLessThan(1);
  await expectNoData(dashboard);
  expect((await new AxeBuilder({ page }).include("#dashboard").analyze()).violations).toEqual([]);
});

test("a failed build shows its error", async ({ page }) => {
  await pretendToBuild(page, BUILDING.replace('id="building"', 'id="building" data-error="trunk failed"'));
  await page.goto("/");
  await expect(new Dashboard(page).sentence).toHaveText("The simulator did not start. Its build failed: trunk failed.");
});

for (const file of ["lab-modules.json", "quorate-engine_bg.wasm", "quorate-engine.js", "quorate-web-.*js", "quorate-web-.*wasm"]) {
  test(`a missing ${file} is named`, async ({ page }) => {
    const dashboard = new Dashboard(page);
    await page.context().route(new RegExp(`${file}$`), (route) => route.fulfill({ status: 404 }));
    await page.goto("/");
    await expect(dashboard.sentence).toContainText(new RegExp(`did not start.\\s+A file is missing: ${file}`));
    await expectNoData(dashboard);
  });
}

test("after a panic, the last picture does not stay", async ({ page }) => {
  const dashboard = new Dashboard(page);
  await dashboard.open();
  await page.evaluate(() => window.quorateEngine.postMessage(Uint8Array.of(255)));
  await expect(dashboard.sentence).toContainText(/The simulator has stopped.\s+Reload.*different versions/);
  await expectNoData(dashboard);
});

test("a visitor who saves data loads the simulator by a button", async ({ page }) => {
  const dashboard = new Dashboard(page);
  const requests = [];
  page.on("request", (request) => requests.push(request.url()));
  await page.addInitScript(() => Object.defineProperty(navigator.connection, "saveData", { value: true }));
  await page.goto("/");
  await expect(dashboard.sentence).toContainText("The simulator is not loaded yet.");
  await expect(page.getByLabel("Text on Phone")).not.toBeEmpty();
  expect(requests.filter((url) => /quorate-(web|engine)/.test(url))).toEqual([]);
  await dashboard.button("Load the simulator").click();
  await expect(dashboard.nodes).toHaveCount(5);
});

test.describe(() => {
  test.use({ javaScriptEnabled: false });

  test("without scripts, the page says what it needs", async ({ page }) => {
    await page.goto("/");
    expect(await new Dashboard(page).sentence.innerText()).toMatch(/cannot run.\s+Enable JavaScript and WebAssembly/);
    await expect(page.getByRole("progressbar")).toBeHidden();
  });
});
