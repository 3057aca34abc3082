// The live dashboard: its tour, its controls, its links and its keys. The engine's tests check what it says.
import { AxeBuilder } from "@axe-core/playwright";
import { expect, test } from "@playwright/test";
import { Dashboard } from "./dashboard.mjs";
import { Lab } from "./lab.mjs";
import { BOTH, CI } from "./tags.mjs";

/** Counts the requests to the engine during thirty animation frames. */
const requestsInThirtyFrames = (page) =>
  page.evaluate(async () => {
    let count = 0;
    const listener = () => (count += 1);
    window.quorateEngine.addEventListener("message", listener);
    for (let frame = 0; frame < 30; frame += 1) await new Promise(requestAnimationFrame);
    window.quorateEngine.removeEventListener("message", listener);
    return count;
  });

test("it plays without a click, and the buttons of each tile act on the cluster", CI, async ({ page }) => {
  const [dashboard, { complaints }] = [new Dashboard(page), new Lab(page, { isAdvanced: false })];
  const [merges, tombstones, elections, scaling] = ["Merges", "Tombstones", "Elections", "Scaling"].map((name) =>
    dashboard.tile(name),
  );
  await dashboard.goto();
  await expect(dashboard.root.locator(".journal")).toContainText("lemon");
  await expect(dashboard.sentence).not.toHaveAttribute("aria-live");
  await dashboard.pause();
  // On a busy machine, the tour may have gone on for any time.
  await dashboard.advanceTo(120);

  await dashboard.press("Cut off n3");
  await expect(dashboard.sentence).toHaveAttribute("aria-live", "polite");
  await dashboard.press("Add an element");
  await expect(merges).toContainText(/5 running replicas hold 2 versions.*n3, cut off/);
  await dashboard.press("Remove an element");
  await dashboard.advanceUntil(tombstones, "1 tombstone waits for n3 to confirm");
  await dashboard.press("Reconnect n3");
  await dashboard.advanceUntil(tombstones, "No tombstones");
  await expect(merges).toContainText("All 5 running replicas agree");

  await expect(dashboard.button("Restart a node")).toBeDisabled();
  await dashboard.press("Crash the leader");
  await expect(dashboard.nodes.first()).toContainText("n1 Crashed");
  await dashboard.press("Raise the load");
  await dashboard.advanceUntil(elections, /n[2-5] leads term/);
  await dashboard.advanceUntil(scaling, /ordered \d more nodes? \(\d to 8\)/);
  await dashboard.press("Restart n1");
  await dashboard.advanceUntil(scaling, "Capacity 800 (8 nodes)");
  await dashboard.press("Lower the load");
  await dashboard.advanceUntil(dashboard.sentence, "n8 has stopped.");
  await expect(dashboard.nodes).toHaveCount(7);

  await dashboard.press("Replay the tour");
  await expect(dashboard.nodes).toHaveCount(5);
  await expect(dashboard.button("Replay the tour")).toBeHidden();
  await expect(page).toHaveURL(/\/$/);
  expect(complaints).toEqual([]);
});

test("each tile opens the same moment in the laboratory, with the visitor's actions", CI, async ({ page }) => {
  const dashboard = new Dashboard(page);
  await dashboard.open();
  await dashboard.advanceTo(120);
  await dashboard.press("Raise the load");
  await dashboard.press("Cut off n3");
  await dashboard.press("Remove pear on n4");
  await dashboard.advanceTo(59.5);
  const headlines = {
    Merges: "n4 removed “pear”",
    Tombstones: "n3 is cut off and has not seen the removal",
    Elections: "n1",
    Scaling: "8 nodes serve 520 requests a second",
  };
  for (const [subject, headline] of Object.entries(headlines)) {
    const link = dashboard.tile(subject).getByRole("link", { name: `Look closer at ${subject}` });
    const lab = new Lab(await page.context().newPage(), { isAdvanced: false });
    await lab.page.goto(await link.evaluate((it) => it.href));
    await expect(lab.subject).toHaveText(subject);
    await expect(lab.page.getByRole("status", { name: "Simulated time" })).toContainText("0:00:59.500");
    await expect(lab.headline).toContainText(headline);
    await lab.page.close();
  }
});

test("the nodes are one tab stop, and the focus survives a pruning and a stop", async ({ page }) => {
  const dashboard = new Dashboard(page);
  const focused = page.locator(":focus");
  await dashboard.open();
  await dashboard.advanceTo(57.5);
  await page.keyboard.press("Tab");
  await expect(focused).toHaveAccessibleName("n1, crashed. Restart n1");
  for (const key of ["ArrowRight", "ArrowRight"]) await page.keyboard.press(key);
  await expect(focused).toHaveAccessibleName(
    /^n3, cut off, still serving, CPU 100%, \d+ queued, holds apple .*\. Reconnect n3$/,
  );
  for (const key of ["ArrowRight", "ArrowDown"]) await page.keyboard.press(key);
  await expect(focused).toHaveAccessibleName("Add apple again on n4");
  await dashboard.advanceTo(76);
  await expect(focused).toHaveAccessibleName(/^n4, leader/);
  for (let step = 0; step < 4; step += 1) await page.keyboard.press("ArrowLeft");
  await expect(focused).toHaveAccessibleName(/^n8, worker/);
  await dashboard.advanceTo(93);
  await expect(focused).toHaveAccessibleName(/^n7, worker/);
  for (const key of ["ArrowUp", "Enter"]) await page.keyboard.press(key);
  await expect(dashboard.sentence).toContainText("n7 removes pear.");
  await page.keyboard.press("Tab");
  await expect(focused).toHaveAccessibleName("Look closer at Merges");
});

test("it asks the engine for nothing while it is paused or out of view", BOTH, async ({ page }) => {
  const dashboard = new Dashboard(page);
  await dashboard.open();
  expect(await requestsInThirtyFrames(page)).toBe(0);
  await dashboard.button("Play").click();
  await expect.poll(() => requestsInThirtyFrames(page)).toBeGreaterThan(0);
  await page.getByRole("link", { name: "Open the three devices" }).scrollIntoViewIfNeeded();
  await expect.poll(() => requestsInThirtyFrames(page)).toBe(0);
  await dashboard.sentence.scrollIntoViewIfNeeded();
  await expect.poll(() => requestsInThirtyFrames(page)).toBeGreaterThan(0);
});

test("with reduced motion it opens paused, and draws no message and no slide", async ({ page }) => {
  const dashboard = new Dashboard(page);
  await page.emulateMedia({ reducedMotion: "reduce" });
  await dashboard.goto();
  await expect(dashboard.button("Play")).toBeVisible();
  expect(await dashboard.time()).toBe(30);
  // The new nodes have just been ordered, and the leader's appends are in flight.
  await dashboard.advanceTo(61.2);
  await expect(dashboard.nodes.nth(4)).toHaveAttribute("style", "left: 50.0%; top: 100.0%");
  await expect(page.locator(".flight")).toHaveCount(0);
  await page.emulateMedia({ reducedMotion: "no-preference" });
  await expect(page.locator(".flight").first()).toBeAttached();
  await expect(dashboard.nodes.nth(4)).not.toHaveAttribute("style", "left: 50.0%; top: 100.0%");
});

test("Install scrolls to its box, and a link to the devices scrolls to them", async ({ page }) => {
  await page.setViewportSize({ width: 1366, height: 650 });
  await page.goto("/");
  await page.getByRole("link", { name: "Install", exact: true }).click();
  await expect(page.getByRole("button", { name: "Copy" }).first()).toBeInViewport();
  await expect(page).toHaveURL(/\/$/);
  await page.goto("about:blank");
  await page.goto("/#d1.AA");
  await expect(page.getByLabel("Text on Laptop")).toBeInViewport();
});

test("a double click cuts off, raises the load and removes once", async ({ page }) => {
  const dashboard = new Dashboard(page);
  await dashboard.open("/#c1.&t=30000000&paused");
  // The delay lets the first click change the button.
  for (const name of ["Cut off n3", "Raise the load", "Remove pear on n2", /Cut off n4$/, "Pause"]) {
    await dashboard.button(name).dblclick({ delay: 120 });
  }
  await expect(dashboard.button("Play")).toBeVisible();
  await expect(page).toHaveURL(/#c1\.\d+\.cut\.3,\d+\.load\.520,\d+\.remove\.2\.pear,\d+\.cut\.4&t=/);
});

test("each Copy button copies only the code of the chosen language", async ({ page, context }) => {
  await context.grantPermissions(["clipboard-read", "clipboard-write"]);
  const copied = async (listing) => {
    await listing.getByRole("button", { name: /^Cop/ }).click();
    await expect(listing.getByRole("button", { name: "Copied" })).toBeVisible();
    return page.evaluate(() => navigator.clipboard.readText());
  };
  const expectCopies = async (command, program) => {
    await expect.poll(() => copied(page.locator(".command"))).toMatch(command);
    await expect(page.getByRole("article")).toHaveCount(3);
    for (const sample of await page.getByRole("article").all()) {
      await expect.poll(() => copied(sample)).toMatch(program);
    }
  };
  await page.goto("/");
  await expectCopies(/^npm install/, /^import .*\);$/s);
  await page.locator("label", { hasText: "Rust" }).click();
  await page.reload();
  await expectCopies(/^cargo add/, /^use std.*Box<dyn Error>.*\}$/s);
});

test.describe(() => {
  test.use({ hasTouch: true, isMobile: true });

  for (const height of [720, 664]) {
    test(`a phone of 390×${height} opens with a hint and the buttons, and its nodes take taps`, async ({ page }) => {
      const dashboard = new Dashboard(page);
      await page.setViewportSize({ width: 390, height });
      await dashboard.open("/#c1.&t=30000000&paused");
      await expect(page.getByText("Press a button to take over.")).toBeInViewport({ ratio: 1 });
      await expect(dashboard.button("Crash the leader")).toBeInViewport({ ratio: 1 });
      await dashboard.button(/Cut off n2$/).tap();
      await expect(page.getByText("Tap an element or a name.")).toBeVisible();
      // A finger may miss the icon.
      const { x, y } = await dashboard.button("Remove apple on n1").locator("svg").boundingBox();
      await page.touchscreen.tap(x - 4, y - 4);
      await expect(page).toHaveURL(/\.cut\.2,\d+\.remove\.1\.apple&/);
    });
  }
});

test("the page's memory is flat over 20 tours", async ({ page }) => {
  const dashboard = new Dashboard(page);
  await page.emulateMedia({ reducedMotion: "reduce" });
  await dashboard.open();
  const bytesAfter = async (tours) => {
    for (let step = 0; step < 6 * tours; step += 1) await dashboard.advance(15);
    return page.evaluate(async () => (await (await import("/quorate-web.js")).default()).memory.buffer.byteLength);
  };
  const early = await bytesAfter(2);
  // Memory grows in pages of 64 KiB, and the first tours may have ended just below the next.
  expect((await bytesAfter(20)) - early).toBeLessThanOrEqual(65_536);
});

for (const [colorScheme, width] of [["light", 1440], ["dark", 1440], ["light", 360]]) {
  test(`axe finds nothing in ${colorScheme} at ${width}`, async ({ page }) => {
    const dashboard = new Dashboard(page);
    await page.emulateMedia({ colorScheme });
    await page.setViewportSize({ width, height: 900 });
    await dashboard.open();
    for (const moment of [55.44, 60.5, 64.1, 85]) {
      await dashboard.advanceTo(moment);
      expect((await new AxeBuilder({ page }).analyze()).violations).toEqual([]);
    }
  });
}
