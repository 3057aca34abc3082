// The gallery of bugs: each card plays to the harm, beside the same run without the bug.
import { AxeBuilder } from "@axe-core/playwright";
import { expect } from "@playwright/test";
import { test } from "./lab.mjs";
import { BOTH } from "./tags.mjs";

const outcome = (page) => page.getByRole("status", { name: "Outcome" });
const cells = (page, label) =>
  page
    .getByRole("table", { name: "What a user sees" })
    .getByRole("row", { name: new RegExp(`^${label} `) })
    .getByRole("cell");
const findings = async (page) => (await new AxeBuilder({ page }).include("#panel").analyze()).violations;

test("a deleted row comes back with the bug, and stays deleted without it", BOTH, async ({ lab, page }) => {
  await page.setViewportSize({ width: 1366, height: 650 });
  await lab.injectBug("Deleted rows come back");
  await expect(lab.panel).toContainText("Cassandra prunes tombstones");
  // The run passes several violated invariants, and pauses by itself at the harm.
  await lab.faster(4);
  const harm = "“milk” was deleted at n1, but it is back on n3";
  await expect(outcome(page)).toContainText(harm);
  await expect(page.getByRole("button", { name: "Run", exact: true })).toBeVisible();
  await expect(cells(page, "n3")).toHaveText(["bread, milk differs", "bread"]);
  await expect(cells(page, "n3").last()).toBeInViewport({ ratio: 1 });
  expect(await findings(page)).toEqual([]);

  await expect(page).toHaveURL(/&t=7.*rule=forgetting_raises_floor/);
  await page.reload();
  await expect(outcome(page)).toContainText(harm);

  await expect(lab.panel.getByRole("term")).toHaveText([/acts at 0:04.500/, "The correct rule", "What a user loses"]);
  await expect(lab.panel.getByRole("definition")).toContainText(["n1 prunes", "pruning horizon", "Deleted data"]);
  await page.getByRole("button", { name: "Go to the cause" }).click();
  await expect(page).toHaveURL(/&t=4\.5/);

  const step = page.getByRole("listitem").filter({ hasText: "remove milk at n1" });
  await step.getByRole("button").click();
  await expect(cells(page, "n3")).toHaveText(["down", "down"]);
  await page.getByRole("button", { name: "Run it without the bug" }).click();
  await page.getByRole("button", { name: "Skip to it" }).click();
  await expect(outcome(page)).toContainText(`With the bug: ${harm}`);
  await expect(page).not.toHaveURL(/rule=/);
});

test("Figure 8 loses a confirmed write, and the gallery lists every other bug", async ({ lab, page }) => {
  await lab.injectBug("Figure 8 of the Raft paper");
  await page.getByRole("button", { name: "Skip to it" }).click();
  await expect(outcome(page)).toContainText("The write k1 = 2 was confirmed to the client");
  await expect(cells(page, "Last read")).toHaveText(["k1 = 1 differs", "k1 = 2"]);

  await page.getByRole("button", { name: "All bugs" }).press("Enter");
  await expect(lab.panel).toBeFocused();
  const famous = page.getByRole("list", { name: "Found in real systems" });
  for (const name of [/^Deleted rows/, /^Figure 8/]) {
    await expect(famous.getByRole("button", { name })).toBeInViewport({ ratio: 1 });
  }
  for (const name of ["Merges", "Tombstones", "Elections", "Scaling"]) {
    await expect(page.getByRole("list", { name }).getByRole("button").nth(2)).toBeAttached();
  }
  expect(await findings(page)).toEqual([]);
  const caught = page.getByRole("list", { name: "Caught before any harm" });
  await caught.getByRole("button", { name: /forgets its vote/ }).click();
  await page.getByRole("button", { name: "Skip to it" }).click();
  await expect(outcome(page)).toContainText("The invariant “Monotonicity” caught it");
  await expect(page.getByRole("definition")).toContainText(["erases its vote", "keeps its vote", "conflicting writes"]);
  await lab.tab("Invariants");
  await expect(lab.panel).toContainText("Injected bug: a candidate that steps down");
});
