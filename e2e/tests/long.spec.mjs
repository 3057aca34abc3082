// A run of many faults has more to draw than a frame has time for.
import { expect } from "@playwright/test";
import { scenario } from "../fleet.mjs";
import { test } from "./lab.mjs";

/** Notes how many shapes each task of the page draws on its canvases. */
function noteShapes() {
  window.shapes = [];
  let isNew = true;
  for (const name of ["stroke", "fill", "fillRect"]) {
    const draw = CanvasRenderingContext2D.prototype[name];
    CanvasRenderingContext2D.prototype[name] = function (...parameters) {
      if (isNew) {
        window.shapes.push(0);
        scheduler.postTask(() => (isNew = true), { priority: "user-blocking" });
      }
      isNew = false;
      window.shapes[window.shapes.length - 1] += 1;
      return draw.apply(this, parameters);
    };
  }
}

test("an hour with thousands of faults is drawn with a limited number of shapes", async ({ lab, page }) => {
  const faults = { crash_interval: 3e6, crash_time: 1e6, pause_interval: 3e6 };
  await lab.give("faults.json", scenario(5, 5, { name: "Faults", until: 3_600e6, faults }));
  await expect(page).toHaveTitle(/^Faults/);
  await page.getByRole("button", { name: "To the end" }).click();
  await expect(lab.time).toContainText("1:00:00", { timeout: 120_000 });
  await page.evaluate(noteShapes);
  await page.getByRole("region", { name: "Timeline" }).getByRole("button", { name: /whole/i }).click();
  const most = () => page.evaluate(() => Math.max(0, ...window.shapes));
  await expect.poll(most).toBeGreaterThan(700);
  expect(await most()).toBeLessThan(3_000);
});
