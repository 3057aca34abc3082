// What the dashboard shows until its engine runs, and when that fails.
import { AxeBuilder } from "@axe-core/playwright";
import { expect, test } from "@playwright/test";
import { DIST } from "../serve.mjs";
import { Dashboard } from "./dashboard.mjs";
import { CI } from "./tags.mjs";

// What a service worker fetches cannot be changed here.
test.use({ serviceWorkers: "block" });

test("a site with the npm package shows the command that installs it from there", CI, async ({ page, baseURL }) => {
  const command = `curl -fLO ${new URL("/quorate-1.2.3.tgz", baseURL)} && npm install ./quorate-1.2.3.tgz`;
  await page.route(/\/(manual\/install\.html)?$/, async (route) => {
    const response = await route.fetch();
    const html = (await response.text()).replaceAll(/quorate-[\d.]+tgz/g, "quorate-1.2.3.tgz");
    await route.fulfill({ response, body: html.replace("<html", '<html data-package="quorate-1.2.3.tgz"') });
  });
  await page.goto("/");
  await expect(page.locator(".command code:visible")).toHaveText(command);
  await expect(page.locator(".install p:visible")).toContainText("no Rust");
  await page.locator("label", { hasText: "Rust" }).click();
  await expect(page.locator(".install p:visible")).toContainText("from a clone");
  await page.goto("/manual/install.html");
  await expect(page.locator("pre").first()).toHaveText(command);
});

async function expectNoData({ root }) {
  await expect(root.locator(".member.blank")).toHaveCount(5);
  await expect(root.locator(".tile button:enabled, .tile a, .tile figure > *, .flight")).toHaveCount(0);
  await expect(root.locator(".journal")).toContainText("No events yet.");
}

test("the cluster starts, and downloads nothing of documents", CI, async ({ page }) => {
  const modules = [];
  page.on("request", (request) => request.url().endsWith(".wasm") && modules.push(new URL(request.url()).pathname));
  await new Dashboard(page).open();
  expect(modules.sort()).toEqual(["/quorate-engine_bg.wasm", "/quorate-web_bg.wasm"]);
});

test("the cluster starts in the place of its placeholder, and below a path", CI, async ({ page }) => {
  const dashboard = new Dashboard(page);
  let release;
  const released = new Promise((resolve) => (release = resolve));
  await page.context().route("**/*", (route) => route.abort());
  await page.context().route("**/a/b/**", async (route) => {
    const { pathname } = new URL(route.request().url());
    if (pathname.endsWith(".wasm")) await released;
    await route.fulfill({ path: DIST + pathname.slice(4) });
  });
  await page.goto("/a/b/index.html", { waitUntil: "domcontentloaded" });
  await expectNoData(dashboard);
  const boxes = () => Promise.all([".cluster", ".tiles"].map((it) => page.locator(it).boundingBox()));
  const before = await boxes();
  release();
  await expect(dashboard.nodes).toHaveCount(5);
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

for (const file of ["quorate-engine_bg.wasm", "quorate-engine.js", "quorate-web.js", "quorate-web_bg.wasm"]) {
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
