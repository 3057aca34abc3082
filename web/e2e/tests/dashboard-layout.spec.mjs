// The dashboard fits its window, and no text collides, with each number of nodes and the longest labels.
import { expect, test } from "@playwright/test";
import { boxesOf, overlap, overlapsCircle, pairs, textLinesOf } from "./boxes.mjs";
import { Dashboard } from "./dashboard.mjs";
import { CI } from "./tags.mjs";

const SIZES = [
  [320, 640], [360, 740], [390, 844], [719, 900], [720, 900], [1000, 650], [1250, 650], [1366, 650], [1440, 900],
];
/** Messages pass under the nodes, the log ends in an ellipsis, and the rest is for screen readers. */
const IGNORED = ".flight, .journal ol, .sr, .wide";

const isWithin = (inner, outer) =>
  inner.left >= outer.left && inner.right <= outer.right && inner.top >= outer.top && inner.bottom <= outer.bottom;

/** Everything that lies on something else, or outside its box. */
async function faults({ root, nodes }) {
  const found = [];
  for (const box of await root.locator(".cluster, .tile").all()) {
    const [[edge], lines] = [await boxesOf(box), await textLinesOf(box, IGNORED)];
    found.push(...pairs(lines, overlap));
    found.push(...lines.filter((it) => !isWithin(it, edge)).map((it) => `${it.text} leaves its box`));
  }
  const bodies = await boxesOf(nodes);
  const captions = await boxesOf(root.locator(".say > *, .tour > :visible, .demand, .marks > *"));
  for (const [index, node] of (await nodes.all()).entries()) {
    const labels = await boxesOf(node.locator(".name, .cpu"));
    for (const body of bodies.toSpliced(index, 1)) {
      found.push(...labels.filter((it) => overlapsCircle(it, body)).map((it) => `${it.text} lies on ${body.text}`));
    }
    const texts = captions.filter((it) => it.text.trim() !== "" && !it.text.endsWith("."));
    found.push(...texts.filter((it) => overlapsCircle(it, bodies[index])).map((it) => `${it.text} lies on a node`));
  }
  return found;
}

async function expectCalm(dashboard, sizes) {
  for (const [width, height] of sizes) {
    await dashboard.page.setViewportSize({ width, height });
    const what = `${await dashboard.nodes.count()} nodes at ${width}×${height}`;
    expect.soft(await faults(dashboard), what).toEqual([]);
    expect.soft(await dashboard.page.evaluate(() => document.documentElement.scrollWidth), what).toBe(width);
    if (width < 1000) continue;
    const [{ bottom }] = await boxesOf(dashboard.root.locator(".tile").last());
    expect.soft(bottom, what).toBeLessThanOrEqual(height);
  }
  await dashboard.page.setViewportSize({ width: 1440, height: 900 });
}

test("the fullest moment fits the smallest laptop and phone", CI, async ({ page }) => {
  const dashboard = new Dashboard(page);
  await dashboard.open();
  await dashboard.advanceTo(120);
  await dashboard.advanceTo(64.1);
  await expectCalm(dashboard, [[320, 640], [1366, 650]]);
});

test("the tour fits every size", async ({ page }) => {
  const dashboard = new Dashboard(page);
  await dashboard.open();
  for (const moment of [41, 52.5, 55.44, 60, 64.1, 74.5, 93, 101.5, 104, 118]) {
    await dashboard.advanceTo(moment);
    await expectCalm(dashboard, SIZES);
  }
});

for (const [count, moment] of [[5, 116], [6, 104], [7, 93], [8, 81]]) {
  test(`${count} overloaded nodes that are cut off fit every size`, async ({ page }) => {
    const dashboard = new Dashboard(page);
    await dashboard.open();
    await dashboard.advanceTo(moment);
    for (let node = count; node > 1; node -= 1) await dashboard.press(new RegExp(`Cut off n${node}$`));
    await dashboard.press("Raise the load");
    await dashboard.press("Crash the leader");
    await dashboard.advance(600);
    await expect(dashboard.nodes).toHaveCount(count);
    await expectCalm(dashboard, SIZES);
  });
}

test("each element of eight nodes is a target of 24 pixels on a phone", async ({ page }) => {
  const dashboard = new Dashboard(page);
  await dashboard.open();
  await dashboard.advanceTo(74.5);
  await page.setViewportSize({ width: 320, height: 900 });
  const smallest = await page.locator(".member .place:visible").evaluateAll((buttons) => {
    const sizes = buttons.flatMap((button) => {
      const { x, y, width, height } = button.getBoundingClientRect();
      const hits = (left, top) => button.contains(document.elementFromPoint(left, top));
      const steps = [...Array(60).keys()].map((step) => step - 10);
      const row = steps.filter((step) => hits(x + step, y + height / 2));
      return [row.length, steps.filter((step) => hits(x + width / 2, y + step)).length];
    });
    return Math.min(...sizes);
  });
  expect(smallest).toBeGreaterThanOrEqual(24);
  expect(smallest).toBeLessThan(60);
});

test("Look closer shows the tombstones of all five cards in a laptop's window", async ({ page }) => {
  const dashboard = new Dashboard(page);
  await dashboard.open();
  await dashboard.advanceTo(47);
  await dashboard.tile("Tombstones").getByRole("link").click();
  const cards = page.locator(".replica-nodes .replica-card");
  await expect(cards.locator(".tomb")).toHaveCount(4);
  const hidden = (all) => all.map((it) => it.scrollHeight - it.clientHeight);
  for (const [width, height] of [[1366, 650], [1280, 720], [1280, 800], [1440, 850], [1440, 900]]) {
    await page.setViewportSize({ width, height });
    await expect.poll(() => cards.evaluateAll(hidden), `${width}×${height}`).toEqual([0, 0, 0, 0, 0]);
  }
});
