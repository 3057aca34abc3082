// Nothing lies on anything: nodes, what is written beside them, the key, and every control, in the windows people have.
import { expect, test } from "@playwright/test";
import { boxesOf, circlesOverlap, covered, keepText, linesOn, overlap, overlapsCircle, pairs } from "./boxes.mjs";
import { scenario } from "../fleet.mjs";
import { Lab } from "./lab.mjs";
import { RELEASE } from "./tags.mjs";

// Each test goes through all windows, which takes a busy machine longer than the usual limit.
test.describe.configure({ timeout: 540_000 });

/** Laptops with the bars of a browser, whole screens, a tablet, telephones. */
const WINDOWS = [
  [1366, 650], [1280, 620], [1024, 768], [1440, 900], [1920, 1080], [2560, 1440], [1100, 700], [390, 844], [360, 640],
];

/** From here on the page does not scroll. */
const WIDE = 1000;

async function openWith(page, text) {
  const lab = new Lab(page);
  await keepText(page);
  await lab.open();
  await lab.give("scenario.json", text);
  await expect(page).not.toHaveTitle(/^Five nodes/);
  await lab.faster(3);
  return lab;
}

/** What is wrong with the stage, in words. */
async function faultsOfStage(page) {
  const stage = page.getByRole("region", { name: "Stage" });
  // The pictures that are made of elements are laid out by the browser, and `covered` checks their controls.
  if (await stage.locator(".stage-html").count()) return [];
  const nodes = await boxesOf(stage.getByRole("group", { name: "Nodes" }).getByRole("button"));
  const key = await boxesOf(stage.getByRole("note", { name: "Stage legend" }));
  const canvas = stage.locator("canvas").first();
  const [edge] = await boxesOf(canvas);
  // The last canvas has the messages, which pass over everything.
  const layers = (await stage.locator("canvas").all()).slice(0, -1);
  const lines = (await Promise.all(layers.map(linesOn))).flat().filter((line) => line.text && !line.turned);
  const labels = lines.filter((line) => !/^(n?\d+|[A-Z]\d?)$/.test(line.text));
  const leaves = (box) =>
    box.left < edge.left || box.right > edge.right || box.top < edge.top || box.bottom > edge.bottom;
  return [
    ...pairs(nodes, circlesOverlap),
    ...pairs(lines, overlap),
    ...labels.flatMap((label) =>
      nodes.filter((node) => overlapsCircle(label, node)).map((node) => `${label.text} lies on ${node.text}`),
    ),
    ...[...nodes, ...labels].flatMap((box) =>
      key.filter((strip) => overlap(box, strip)).map(() => `${box.text} lies on the key`),
    ),
    ...[...nodes, ...labels].filter(leaves).map((box) => `${box.text} leaves the stage`),
  ];
}

for (const [voters, count] of [[5, 5], [7, 7], [7, 20], [7, 50]]) {
  const details = count === 5 ? {} : RELEASE;
  test(`${count} nodes and all controls keep clear of each other in every window`, details, async ({ page }) => {
    const lab = await openWith(page, scenario(voters, count));
    await expect(lab.nodes).toHaveCount(count);
    await expect(lab.leader).toHaveCount(1);
    await page.keyboard.press("Space");
    for (const [width, height] of WINDOWS) {
      await page.setViewportSize({ width, height });
      for (const tab of ["Raft", "Merges", "Scaling"]) {
        await lab.tab(tab);
        await page.evaluate(() => scrollTo(0, 0));
        await expect(async () => {
          const faults = [...(await faultsOfStage(page)), ...(await covered(page.locator("body")))];
          expect(faults, `${width}×${height}, ${tab}`).toEqual([]);
        }).toPass({ timeout: 60_000 });
      }
      const scrolls = await page.evaluate(() => {
        const { scrollWidth, clientWidth, scrollHeight, clientHeight } = document.documentElement;
        return { sideways: scrollWidth - clientWidth, down: scrollHeight - clientHeight };
      });
      expect(scrolls.sideways, `${width}×${height}`).toBe(0);
      if (width >= WIDE) expect(scrolls.down, `${width}×${height}`).toBe(0);
    }
    expect(lab.complaints).toEqual([]);
  });
}

test("the cards keep their height as they fill, and their rows keep clear of each other", async ({ page }) => {
  const lab = await openWith(page, scenario(5, 5));
  await lab.tab("Tombstones");
  await lab.pause();
  const visit = (seconds) =>
    page.evaluate((t) => (location.hash = `${location.hash.replace(/&t=[\d.]+/, "")}&t=${t}`), seconds);
  await visit(1);
  await expect(lab.time).toContainText("0:01");
  // The summary below the stage may take a second line from the cards, whatever they hold.
  const roomBeside = (card) => card.closest(".replica-stage").offsetHeight - card.offsetHeight;
  const room = await lab.card("n1").evaluate(roomBeside);
  await visit(95);
  await expect(lab.card("n1")).toContainText("7 elements");
  expect(Math.abs((await lab.card("n1").evaluate(roomBeside)) - room)).toBeLessThanOrEqual(1);
  const spills = (rows) => rows.filter((it) => it.scrollHeight > it.clientHeight || it.scrollWidth > it.clientWidth);
  for (const [width, height] of [[1440, 900], [1366, 650]]) {
    await page.setViewportSize({ width, height });
    expect(await page.locator(".replica-card > :is(header, dl)").evaluateAll(spills), `at ${width}`).toEqual([]);
  }
});

test("the timeline has room for all its controls, at every width and with a violation", async ({ page }) => {
  // Disks that lie lose what was acknowledged, once their nodes crash.
  const crash = [1, 2, 3].flatMap((node) => [
    { at: 5e6, do: "crash", node },
    { at: 6e6, do: "restart", node },
  ]);
  const actions = crash.sort((a, b) => a.at - b.at);
  const lab = await openWith(page, scenario(3, 3, { disk: { lying_permille: 1000 }, actions }));
  // That is no mistake of the program, and the page says so.
  await expect(lab.disclosure("Invariants")).toContainText("Expected loss");
  await page.keyboard.press("Space");
  const bar = page.getByRole("region", { name: "Timeline" });
  for (let width = 360; width <= 1500; width += 30) {
    await page.setViewportSize({ width, height: 700 });
    expect(await covered(bar, { whole: true }), `at ${width}`).toEqual([]);
  }
  expect(lab.complaints).toEqual([]);
});

test("the cards of free exploration show their last row, also in the classic set", async ({ page }) => {
  const lab = new Lab(page, { isAdvanced: false });
  await page.setViewportSize({ width: 1440, height: 900 });
  await lab.open("#tombstones");
  await lab.follow("Explore freely");
  const hidden = (cards) => cards.map((it) => it.scrollHeight - it.clientHeight);
  await expect.poll(() => page.locator(".replica-card").evaluateAll(hidden)).toEqual([0, 0, 0, 0, 0, 0]);
  await page.getByLabel("Cluster size").selectOption("9");
  await expect(lab.headline).toContainText("n9 is cut off");
  expect(await page.locator(".replica-stage, .replica-card").evaluateAll(hidden)).toEqual(Array(7).fill(0));
});

test("on a phone the lane of another branch takes nothing from the track", async ({ page }) => {
  const lab = new Lab(page);
  await page.setViewportSize({ width: 390, height: 844 });
  await lab.open();
  await lab.leaderName();
  await lab.pause();
  await page.getByRole("button", { name: "One event back" }).click();
  const track = page.getByRole("slider", { name: "Simulated time" });
  await page.getByRole("button", { name: "Partition", exact: true }).click();
  await expect(page.getByRole("button", { name: "Other branch" })).toBeVisible();
  expect((await track.boundingBox()).height).toBeGreaterThanOrEqual(78);
});

test("the facts of a selected node are whole beside every panel", async ({ page }) => {
  const lab = new Lab(page);
  await lab.open();
  await lab.leaderName();
  await lab.node("n2").click();
  const facts = page.getByRole("region", { name: "Selection" }).getByText(/on disk|own queue/);
  for (const [width, height] of [[1440, 900], [1366, 650], [1280, 620]]) {
    await page.setViewportSize({ width, height });
    for (const tab of ["Raft", "Scaling"]) {
      await lab.tab(tab);
      expect(await facts.evaluate((it) => it.scrollWidth - it.clientWidth), `${width} ${tab}`).toBe(0);
    }
  }
});
