// Fifty nodes are more than a frame has time for: the page makes and changes its rows a few at a time.
import { expect } from "@playwright/test";
import { scenario } from "../fleet.mjs";
import { test } from "./lab.mjs";
import { RELEASE } from "./tags.mjs";

test.beforeEach(async ({ lab, page }) => {
  await lab.give("scenario.json", scenario(7, 50));
  await expect(page).toHaveTitle(/^50 nodes/);
  await expect(lab.nodes).toHaveCount(50);
  await expect.poll(() => lab.events()).toBeGreaterThan(5_000);
});

test("older events are shown when they are asked for, and lead to their moment", RELEASE, async ({ lab, page }) => {
  await lab.pause();
  await lab.tab("Events");
  const rows = page.getByRole("region", { name: "Events, newest first" }).locator("tbody tr");
  await expect(rows).toHaveCount(25);
  await page.getByRole("button", { name: "Older events" }).click();
  await expect(rows).toHaveCount(50);
  const time = rows.last().getByRole("button");
  const moment = await time.textContent();
  await time.click();
  await expect(lab.time).toContainText(moment);
  await page.getByRole("searchbox", { name: "Filter events by text or node" }).fill("leads term");
  await expect(rows).toHaveCount(1);
  await expect(page.getByRole("button", { name: "Older events" })).toBeHidden();
});

test("a partition of a fleet is told in one line, and in tables that have every node", async ({ lab, page }) => {
  await lab.leaderName();
  await lab.pause();
  const stage = page.getByRole("region", { name: "Stage", exact: true });
  await page.getByRole("group", { name: "Tools" }).getByRole("button", { name: "Partition" }).click();
  await expect(lab.headline).toContainText("cut off from the others");
  await page.getByRole("group", { name: "Tools" }).getByRole("button", { name: "Table" }).click();
  const nodes = stage.getByRole("table", { name: "Nodes" }).locator("tbody tr");
  await expect(nodes).toHaveCount(25);
  await stage.getByRole("button", { name: "More nodes" }).click();
  await expect(nodes).toHaveCount(50);
  await expect(stage.getByRole("button", { name: "More nodes" })).toBeHidden();
});

test("while the run moves, no event is shown as one of its future", RELEASE, async ({ lab, page }) => {
  await lab.faster(3);
  // These tables have their turns first, and the run goes on meanwhile.
  await page.getByRole("group", { name: "Tools" }).getByRole("button", { name: "Table" }).click();
  await lab.tab("Events");
  const table = page.getByRole("region", { name: "Events, newest first" });
  const ahead = await table.evaluate(async (table) => {
    const [newest, ahead] = [new Set(), new Set()];
    while (newest.size < 20) {
      await new Promise(requestAnimationFrame);
      newest.add(table.querySelector("tbody tr")?.dataset.event);
      for (const row of table.querySelectorAll(".ahead")) ahead.add(row.dataset.event);
    }
    return [...ahead];
  });
  expect(ahead).toEqual([]);
});
