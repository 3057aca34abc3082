// The subject Tombstones: the life of a tombstone, the comparison with the classic OR-Set, and the settings.
import { AxeBuilder } from "@axe-core/playwright";
import { expect } from "@playwright/test";
import { test } from "./lab.mjs";
import { BOTH, CI } from "./tags.mjs";

/** Opens the preset and returns a function that shows it, paused, at a number of seconds. */
async function openPreset(lab) {
  await lab.choose("tombstones");
  await expect(lab.subject).toHaveText("Tombstones");
  await lab.tab("Tombstones");
  return pauseForVisits(lab);
}

/** Pauses the current run and returns a function that shows it at a number of seconds. */
async function pauseForVisits(lab) {
  const { page } = lab;
  await lab.pause();
  const [scenario] = new URL(page.url()).hash.split("&");
  return (seconds) => lab.goto(`${scenario}&t=${seconds}&panel=tombstones`);
}

const life = (page, element) =>
  page.getByRole("region", { name: "Tombstone", exact: true }).filter({ hasText: element });
const classicSet = (page) => page.getByRole("region", { name: "Classic OR-Set" });
const resurrected = (page) => classicSet(page).getByText("milk is back");

test("a tombstone is created, spreads, becomes safe and is pruned", CI, async ({ lab, page }) => {
  const visit = await openPreset(lab);
  await visit(3.1);
  await expect(life(page, "bread")).toContainText("on 1 of 3 nodes, waiting for n2 and n3");
  await visit(5.9);
  await expect(life(page, "bread")).toContainText("confirmed by all");
  await page.getByRole("button", { name: "Prune anyway" }).click();
  await expect(life(page, "bread")).toContainText(/pruned once confirmed; \d+ bytes freed on 3 nodes/);
  await visit(12);
  await expect(life(page, "milk")).toContainText("on 2 of 3 nodes, waiting for n3");
  const card = page.getByRole("region", { name: "Tombstone", exact: true });
  await expect(card).toContainText(/milk.*on 2 of 3 nodes, waiting for n3.*n3Not seenIt is cut off/);
  await expect(lab.node("n1")).toHaveAccessibleName(/tombstones: milk$/);
});

test("pruning anyway brings milk back in the classic set only, also from the link", BOTH, async ({ lab, page }) => {
  await page.setViewportSize({ width: 1366, height: 650 });
  await lab.navigation.getByRole("link", { name: "Tombstones" }).click();
  await lab.follow("Take n3 offline", "Remove milk on n1");
  await page.locator(".stage").getByRole("button", { name: "Prune anyway" }).click();
  await page.getByRole("switch", { name: "n3 is online" }).click();
  await expect(page.getByRole("region", { name: "Merge in Quorate" }).getByRole("cell").last()).toHaveText("Removed");
  await lab.follow("Compare the classic set");
  await expect(lab.headline).toContainText("it has come back");
  await page.reload();
  const classic = page.getByRole("region", { name: "Merge in Classic OR-Set" });
  await expect(classic.getByRole("cell").last()).toHaveText("milk stays and spreads again");
  await lab.follow("Explore freely");
  await expect(resurrected(page)).toHaveCount(3);
  expect((await new AxeBuilder({ page }).include(".stage").analyze()).violations).toEqual([]);
});

test("a long partition resurrects milk in the classic set, unless the age limit is longer", async ({ lab, page }) => {
  const visit = await openPreset(lab);
  await visit(25);
  await expect(resurrected(page)).toHaveCount(3);
  await expect(page.getByRole("list", { name: /^Elements of/ }).getByText("milk")).toHaveCount(0);
  await expect(life(page, "milk")).toContainText("pruned by age");

  const limit = page.getByRole("textbox", { name: "Age limit" });
  await limit.fill("30,5");
  expect((await new AxeBuilder({ page }).include("#panel").analyze()).violations).toEqual([]);
  await limit.press("Enter");
  await expect(life(page, "milk")).toContainText("pruned once confirmed");
  await expect(resurrected(page)).toHaveCount(0);
  await page.reload();
  await expect(limit).toHaveValue("30.5");
});

// The whole churn is in the engine's tests.
test("in a churn the tombstones pile up only where they are not pruned", async ({ lab, page }) => {
  await openPreset(lab);
  await page.getByRole("button", { name: "Run thousands of removals" }).click();
  await expect(lab.disclosure("Scenario")).toContainText("Thousands of removals");
  const visit = await pauseForVisits(lab);
  await visit(9.001);
  await expect(lab.time).toHaveText(/9\.001/, { timeout: 60_000 });
  await expect(page.getByText(/^\d{3} removals so far/)).toBeVisible();
  await expect(page.getByRole("img", { name: /^Tombstones over time. Peaks: Without pruning [\d,]{3}/ })).toBeVisible();
  const tombstones = (name) =>
    page.getByRole("table", { name: "Current cost" }).getByRole("row", { name }).getByRole("cell").first();
  await expect(tombstones(/^Without pruning/)).toHaveText(/^[\d,]{3,}$/);
  await expect(tombstones(/^With pruning/)).toHaveText(/^\d{1,2}$/);
});

test("a tombstone counts in every view, also after its element is added again", async ({ lab, page }) => {
  await lab.goto("#tombstones");
  await lab.follow("Take n3 offline", "Remove milk on n1");
  await expect(lab.headline).toContainText("have a tombstone");
  await lab.add("n1", "milk");
  await expect(lab.node("n1")).toHaveAccessibleName(/elements: eggs, milk; tombstones: milk$/);
  await page.getByRole("button", { name: "Prune anyway" }).click();
  await expect(lab.node("n1")).toHaveAccessibleName(/tombstones: none$/);
});
