// The pages open from the service worker's copies when the host fails.
import { expect, test } from "@playwright/test";
import { DIST, serve } from "../serve.mjs";
import { Dashboard } from "./dashboard.mjs";
import { Lab } from "./lab.mjs";
import { CI } from "./tags.mjs";
import { Workbench } from "./workbench.mjs";

test("a released link and the workbench open when the host answers 503 or drops connections", CI, async ({ page }) => {
  const server = await serve(DIST, 0);
  try {
    const [origin, lab, bench] = [`http://127.0.0.1:${server.address().port}`, new Lab(page), new Workbench(page)];
    await bench.open(origin);
    await expect.poll(() => page.evaluate(() => caches.match("quorate-workbench_bg.wasm").then(Boolean))).toBe(true);
    await lab.goto("", { origin });
    await lab.keptForOffline();
    await expect(page).toHaveURL(/#v1\./);
    const link = new URL(page.url()).hash;
    for (const fail of [(_, response) => response.writeHead(503).end(), (request) => request.destroy()]) {
      server.removeAllListeners("request").on("request", fail);
      await page.goto(`${origin}/index.html${link}`);
      await expect(lab.nodes).toHaveCount(5);
      await bench.open(origin);
    }
  } finally {
    server.close();
    server.closeAllConnections();
  }
});

test("the dashboard and the laboratory each use the engine that they stored", async ({ page }) => {
  const server = await serve(DIST, 0);
  const [origin, lab, dashboard] = [`http://127.0.0.1:${server.address().port}`, new Lab(page), new Dashboard(page)];
  const isStored = () => caches.match("quorate-engine.js").then(Boolean);
  try {
    await dashboard.open(origin);
    await expect.poll(() => page.evaluate(isStored)).toBe(true);
    await lab.goto("", { origin });
    await lab.keptForOffline();
  } finally {
    server.close();
    server.closeAllConnections();
  }
  // The home page's copies come first among the caches. Here they stand for those of another version.
  await page.evaluate(async () => {
    const cache = await caches.open("quorate");
    for (const name of ["quorate-engine.js", "quorate-engine_bg.wasm"]) await cache.put(name, new Response("other"));
  });
  await page.reload();
  await expect(lab.nodes).toHaveCount(5);
});
