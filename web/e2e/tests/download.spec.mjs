// What a first visit asks of the host, and when.
import { readFile, stat } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "@playwright/test";
import { DIST, serve } from "../serve.mjs";
import { Dashboard } from "./dashboard.mjs";
import { Lab } from "./lab.mjs";
import { BOTH, RELEASE } from "./tags.mjs";

test("no program travels twice, although all are kept for when there is no network", RELEASE, async ({ page }) => {
  const server = await serve(DIST, 0);
  try {
    const asked = [];
    server.on("request", ({ url }) => url.includes(".wasm") && asked.push(url));
    const lab = new Lab(page);
    await lab.goto("", { origin: `http://127.0.0.1:${server.address().port}` });
    await lab.leaderName();
    await lab.keptForOffline();
    expect(asked).toHaveLength(2);
  } finally {
    server.close();
    server.closeAllConnections();
  }
});

test("the laboratory does not download the dashboard's modules again", BOTH, async ({ playwright, launchOptions }) => {
  const server = await serve(DIST, 0);
  // A private window keeps its HTTP cache in memory, where a module does not fit.
  const context = await playwright.chromium.launchPersistentContext("", launchOptions);
  try {
    const origin = `http://127.0.0.1:${server.address().port}`;
    const sent = [];
    server.on("request", ({ url }, response) => {
      const isModule = /quorate-(web|engine).*\.wasm/.test(url);
      response.on("finish", () => isModule && response.statusCode === 200 && sent.push(url));
    });
    const page = await context.newPage();
    await new Dashboard(page).open(origin);
    const lab = new Lab(page);
    await lab.goto("", { origin });
    await lab.leaderName();
    expect(sent).toHaveLength(2);
  } finally {
    await context.close();
    server.close();
    server.closeAllConnections();
  }
});

test("the bar of the download counts towards the size that the modules have", BOTH, async () => {
  const sizeOf = async (name) => (await stat(join(DIST, `quorate-${name}_bg.wasm`))).size;
  const bytes = (await sizeOf("web")) + (await sizeOf("engine"));
  for (const page of ["index.html", "lab.html"]) {
    expect(await readFile(join(DIST, page), "utf8")).toContain(`data-module-bytes="${bytes}"`);
  }
});

test.describe(() => {
  // What a service worker fetches cannot be changed here.
  test.use({ serviceWorkers: "block" });

  test("the engine's program does not wait for its scripts", async ({ page }) => {
    await page.route(/quorate-engine[^/]*\.js/, () => {});
    const program = page.waitForResponse("**/quorate-engine_bg.wasm");
    await new Lab(page).goto("", { waitUntil: "commit" });
    expect((await program).ok()).toBe(true);
  });

  test("a host that does not know the type of WebAssembly will do", async ({ page }) => {
    await page.route("**/*_bg.wasm", async (route) => {
      await route.fulfill({ response: await route.fetch(), contentType: "application/octet-stream" });
    });
    await new Lab(page).goto();
    await expect(new Lab(page, { isAdvanced: false }).leader).toHaveCount(1);
  });

  test("an engine that is missing is named", async ({ page }) => {
    await page.route("**/quorate-engine_bg.wasm", (route) => route.fulfill({ status: 404 }));
    await new Lab(page).goto();
    await expect(page.getByRole("alertdialog")).toContainText(/missing: .*quorate-engine_bg\.wasm/);
  });
});
