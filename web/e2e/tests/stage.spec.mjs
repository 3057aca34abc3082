// The stage follows the subject: the cards of the replicas, the fleet, and the ring.
import { expect } from "@playwright/test";
import { scenario } from "../fleet.mjs";
import { keepText, linesOn } from "./boxes.mjs";
import { test } from "./lab.mjs";
import { BOTH } from "./tags.mjs";

const edit = (seconds, what, node, element) => ({ at: seconds * 1e6, do: what, node, element });

/** n3 is cut off from 3 s to 8 s. It adds milk again, while the others remove milk and bread. */
const CARTS = scenario(3, 3, {
  workload: { set_operations_per_second_milli: 0 },
  actions: [
    edit(1, "add", 1, "milk"),
    edit(1, "add", 2, "bread"),
    { at: 3e6, do: "isolate", node: 3 },
    edit(4, "remove", 1, "milk"),
    edit(4.2, "remove", 2, "bread"),
    edit(4.4, "add", 3, "milk"),
    { at: 8e6, do: "heal" },
  ],
});

const stage = (page) => page.getByRole("region", { name: "Stage", exact: true });
const summary = (page) => page.getByRole("note", { name: "Summary of the stage" });

/** All text on the stage's canvases. */
async function drawn(page) {
  const lines = await Promise.all((await stage(page).locator("canvas").all()).map(linesOn));
  return lines.flat().map(({ text }) => text).join("|");
}

/** Opens a link to a moment of the current run, at 1×. */
async function visit(page, seconds, panel) {
  await page.goto(`${page.url().split("&")[0]}&t=${seconds}&speed=4&panel=${panel}`);
}

test.beforeEach(({ page }) => keepText(page));

test("replicas show their copies and tombstones, and then converge", BOTH, async ({ lab, page }) => {
  const before = page.url().split("&")[0];
  await lab.give("carts.json", CARTS);
  await expect(lab.nodes).toHaveCount(3);
  await expect.poll(() => page.url().split("&")[0]).not.toBe(before);
  await visit(page, 7.5, "sets");
  await expect(summary(page)).toContainText("n1 and n2 agree; n3 differs");
  await expect(lab.node("n3")).toHaveAccessibleName(/elements: bread, milk; tombstones: none$/);
  await expect(lab.card("n3")).toContainText("Offline");

  await lab.tab("Tombstones");
  await lab.node("n1").click();
  await expect(page.getByRole("region", { name: "Selection" })).toContainText("tombstones: bread, milk");

  await visit(page, 9.8, "sets");
  await expect(summary(page)).toContainText("All 3 replicas converged");
  await page.getByRole("group", { name: "Tools" }).getByRole("button", { name: "Table" }).click();
  await expect(stage(page).getByRole("row", { name: "n1 milk bread, milk" })).toBeVisible();
});

test("nodes show their load under Scaling, and their term under Elections", async ({ lab, page }) => {
  await page.setViewportSize({ width: 1366, height: 650 });
  await lab.give("seven.json", scenario(7, 7));
  await expect(lab.nodes).toHaveCount(7);
  await lab.tab("Scaling");
  await lab.ensureRunning();
  await lab.faster(4);
  await expect(lab.node("n7")).toHaveAccessibleName(/CPU: [1-9]\d*%; own queue: 0/);
  await lab.pause();
  await lab.tab("Raft");
  await expect.poll(() => drawn(page)).toMatch(/term \d/);
});

test("among fifty nodes any one can get a card, crash and restart", async ({ lab, page }) => {
  await lab.give("fifty.json", scenario(7, 50));
  await lab.faster(3);
  await lab.explain("Merges");
  await expect(lab.node("n50")).toHaveAccessibleName(/elements/);
  await lab.pause();
  await lab.node("n50").click();
  await lab.add("n50", "saffron");
  await expect(lab.headline).toContainText("The run is paused.");
  await lab.ensureRunning();
  await expect(page.getByRole("button", { name: /^Remove saffron at/ }).nth(1)).toBeAttached();
  await page.getByRole("group", { name: "Faults" }).getByRole("button", { name: "Crash" }).click();
  await expect(lab.card("n50")).toContainText("Crashed");
  await lab.explain("Scaling");
  await expect(lab.node("n50")).toHaveAccessibleName(/crashed/i);
  await page.getByRole("group", { name: "Faults" }).getByRole("button", { name: "Restart" }).click();
  await expect(lab.node("n50")).toHaveAccessibleName(/status: ready/);
});
