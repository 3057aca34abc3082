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

test("an hour of faults and its other branch are drawn with few shapes", async ({ lab, page }) => {
  // On a busy machine, simulating the hour takes minutes. Only the test's own limit ends the wait.
  test.slow();
  const faults = { crash_interval: 3e6, crash_time: 1e6, pause_interval: 3e6 };
  await lab.give("faults.json", scenario(5, 5, { name: "Faults", until: 3_600e6, faults }));
  await expect(page).toHaveTitle(/^Faults/);
  await page.getByRole("button", { name: "To the end" }).click();
  await expect(lab.time).toContainText("1:00:00", { timeout: 0 });
  await page.evaluate(noteShapes);
  const timeline = page.getByRole("region", { name: "Timeline" });
  // Another theme draws everything again.
  await page.keyboard.press("t");
  const most = () => page.evaluate(() => Math.max(0, ...window.shapes));
  await expect.poll(most).toBeGreaterThan(100);
  expect(await most()).toBeLessThan(1_500);

  await page.getByRole("button", { name: "To the start" }).click();
  await expect(lab.time).toContainText("0:00:00");
  await page.getByRole("button", { name: "Partition", exact: true }).click();
  await expect(timeline.getByRole("button", { name: "Other branch" })).toBeVisible();
  expect(await timeline.locator(".timeline-canvas *").count()).toBeLessThan(100);
  expect(await most()).toBeLessThan(1_500);
});
