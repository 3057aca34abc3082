// On the ring of a paused run, no text lies on another text or under a message, with up to nine nodes.
import { expect, test } from "@playwright/test";
import { scenario } from "../fleet.mjs";
import { boxesOf, keepText, linesOn, overlap, pairs } from "./boxes.mjs";
import { Lab } from "./lab.mjs";

const WINDOWS = [[1440, 900], [1366, 650], [390, 844], [320, 640]];
/** A message's button is this much larger than its glyph on each side. */
const MARGIN = 3;

/** @param {import("@playwright/test").Page} page */
async function collisions(page) {
  const layers = await page.locator(".stage-canvas canvas").all();
  const lines = (await Promise.all(layers.map(linesOn))).flat().filter((line) => line.text && !line.turned);
  const messages = (await boxesOf(page.locator(".message-hit"))).map(({ text, left, right, top, bottom }) => ({
    text,
    left: left + MARGIN,
    right: right - MARGIN,
    top: top + MARGIN,
    bottom: bottom - MARGIN,
  }));
  const covered = (line) => messages.filter((it) => overlap(it, line)).map((it) => `${it.text} lies on ${line.text}`);
  return [...pairs(lines, overlap), ...lines.flatMap(covered)];
}

/** @param {import("@playwright/test").Page} page @param {string} what */
async function expectClear(page, what) {
  for (const [width, height] of WINDOWS) {
    await page.setViewportSize({ width, height });
    // The ring is measured in one frame, and drawn in a later one.
    await page.evaluate(async () => {
      for (let frame = 0; frame < 4; frame += 1) await new Promise(requestAnimationFrame);
    });
    expect.soft(await collisions(page), `${what} at ${width}×${height}`).toEqual([]);
  }
}

test("each step of a chapter is clear", async ({ page }) => {
  const lab = new Lab(page, { isAdvanced: false });
  await keepText(page);
  await lab.open("#elections");
  for (let step = 1; step <= 8; step += 1) {
    await lab.story.getByRole("button", { name: `Step ${step}:` }).click();
    await expect(lab.story.locator("[aria-current=step]")).toHaveText(String(step));
    // This step has the arrows of a ballot, and the new leader's messages on the same links.
    if (step === 7) await expect(page.locator(".message-hit")).toHaveCount(4);
    await expectClear(page, `step ${step}`);
  }
});

for (const count of [3, 5, 9]) {
  test(`an election among ${count} nodes is clear`, async ({ page }) => {
    const lab = new Lab(page);
    await keepText(page);
    await lab.open("#elections");
    await lab.follow("Explore freely");
    await page.getByLabel("Cluster size").selectOption(String(count));
    await expect(lab.nodes).toHaveCount(count);
    await expect(lab.headline).toContainText("wins term");
    await lab.pause();
    for (let look = 0; look < 6; look += 1) {
      await expectClear(page, `look ${look}`);
      const before = await lab.events();
      for (let event = 0; event < count; event += 1) await page.keyboard.press(",");
      await expect.poll(() => lab.events()).toBeLessThan(before);
    }
  });
}

test("a kill and a crash have their own labels and failover times", async ({ context }) => {
  const millis = [];
  for (const [fault, label] of [["Kill", "Killed"], ["Crash", "Crashed"]]) {
    // A tab remembers its run.
    const page = await context.newPage();
    const lab = new Lab(page, { isAdvanced: false });
    await lab.open("#elections");
    await lab.follow("Explore freely");
    await page.getByRole("button", { name: fault, exact: true }).click();
    await expect(lab.node("n1")).toHaveAccessibleName(new RegExp(label));
    await expect(lab.headline).toContainText(/Failover took \d+ ms/);
    millis.push(Number(/took (\d+)/.exec(await lab.headline.textContent())?.[1]));
    await page.close();
  }
  expect(millis[0]).toBeLessThan(millis[1]);
});

test("regions list their nodes", async ({ page }) => {
  const lab = new Lab(page);
  const regions = [{ name: "west", delay_to: { east: 40_000 } }, { name: "east", nodes: [3] }];
  await lab.open("#elections");
  await lab.give("scenario.json", scenario(5, 5, { regions }));
  await lab.explain("Elections");
  const listed = page.getByRole("list", { name: "Regions" }).getByRole("listitem");
  await expect(listed).toHaveText(["west n1, n5", "east n2, n3, n4"]);
});

test("a tap on a message names it", async ({ page }) => {
  const lab = new Lab(page);
  await lab.open("#elections");
  await lab.story.getByRole("button", { name: "Step 7:" }).click();
  // The messages move until the step has reached its moment.
  await expect(lab.story.locator("[aria-current]").getByRole("button", { name: "Step 7:" })).toBeVisible();
  await expect(page.getByRole("button", { name: "Run", exact: true })).toBeVisible();
  await expect(page.locator(".message-hit")).toHaveCount(4);
  const message = page.locator(".message-hit").first();
  const [, to] = /to (n\d)/.exec(await message.getAttribute("aria-label")) ?? [];
  const [{ left, right, top, bottom }] = await boxesOf(message);
  await page.mouse.click((left + right) / 2, (top + bottom) / 2);
  await expect(page.getByRole("region", { name: "Selection" })).toContainText(new RegExp(`in flight: .* to ${to}`));
});
