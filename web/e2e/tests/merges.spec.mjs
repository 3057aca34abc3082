// Merges: the card with a merge, its breakpoints, and the headline.
import { AxeBuilder } from "@axe-core/playwright";
import { expect } from "@playwright/test";
import { test } from "./lab.mjs";
import { BOTH, CI } from "./tags.mjs";

const inspector = (page) => page.getByRole("region", { name: "Merge", exact: true });
const summary = (page) => page.getByRole("note", { name: "Summary of the stage" });

/** Opens the three carts, and waits until they pause by themselves. */
async function openShowcase(lab) {
  await lab.choose("three-carts");
  await expect(inspector(lab.page)).toBeVisible();
  await lab.faster(4);
  await expect(lab.headline).toContainText("“milk” survives, although n1 removed it.");
}

test("the three carts show what merged, and why milk survived", CI, async ({ lab, page }) => {
  await page.setViewportSize({ width: 1366, height: 650 });
  await openShowcase(lab);
  await expect(inspector(page).getByRole("row")).toHaveText([
    /Add n1·1Add n3·2Add n3·3/,
    /n2 beforemilk TombstoneNot seen Not seen/,
    /n3 sendsNot sent milk tea/,
    /n2 aftermilk Tombstonemilk tea/,
  ]);
  await expect(inspector(page)).toContainText("n1's removal had not seen the add n3·2.");
  await expect(inspector(page)).toBeInViewport({ ratio: 1 });
  await expect(lab.history.getByRole("button", { name: /^n2 merges .*milk.* from n3/ })).toBeInViewport();
  expect((await new AxeBuilder({ page }).include(".side").analyze()).violations).toEqual([]);

  const merge = await inspector(page).textContent();
  await page.reload();
  await expect(inspector(page)).toHaveText(merge);
});

test("merges are stepped through until the replicas converge", async ({ lab, page }) => {
  await openShowcase(lab);
  await page.getByRole("button", { name: "Previous merge" }).click();
  await expect(inspector(page)).toContainText("removes bread.");
  await expect(summary(page)).toContainText("n1 and n2 agree; n3 differs");
  await page.getByRole("button", { name: "Next merge" }).click();
  await expect(inspector(page)).toContainText("milk survives.");
  await page.getByRole("switch", { name: "Pause at each merge" }).check();
  for (let merges = 0; merges < 2; merges += 1) {
    const before = await inspector(page).textContent();
    await page.getByRole("button", { name: "Run", exact: true }).click();
    await expect(inspector(page)).not.toHaveText(before);
    await expect(page.getByRole("button", { name: "Run", exact: true })).toBeVisible();
  }
  await expect(summary(page)).toContainText(/All 3 replicas converged at 0:20\.\d+/);
});

test("a conflict made on the cards survives a visit to another subject", BOTH, async ({ lab, page }) => {
  await lab.navigation.getByRole("link", { name: "Merges" }).click();
  await lab.follow("Explore freely");
  await lab.faster(3);
  const field = page.getByRole("textbox", { name: "Element at n1" });
  await field.fill("rice");
  await field.press("Enter");
  await expect(lab.headline).toHaveText("All 3 replicas agree. “rice” is in the set, because n1 added it.");

  await field.fill("half typed");
  const online = page.getByRole("switch", { name: "n1 is online" });
  await online.click();
  await expect(lab.card("n1")).toContainText("Offline");
  await page.getByRole("button", { name: "Remove rice at n1" }).click();
  await lab.add("n2", "rice");
  await expect(summary(page)).toContainText("n1 differs");
  await expect(field).toHaveValue("half typed");
  await online.click();
  await expect(lab.headline).toContainText("“rice” stays: n2's add wins over n1's concurrent removal.");

  for (const name of ["Elections", "Merges"]) {
    await lab.navigation.getByRole("link", { name }).click();
    await expect(lab.subject).toHaveText(name);
  }
  await expect(lab.card("n1")).toContainText(/ricen2·1/);
  await expect(page.getByRole("button", { name: "Undo" })).toBeEnabled();
  await page.getByRole("button", { name: "Start over" }).click();
  await page.getByRole("button", { name: "Keep this run" }).click();
  await expect(lab.card("n1")).toContainText("rice");
  await page.getByRole("button", { name: "Start over" }).click();
  await page.getByRole("button", { name: "Discard them" }).click();
  await expect(lab.card("n1")).not.toContainText("rice");
});

test("History rewinds to an event, and keeps the branch that an edit replaces", async ({ lab }) => {
  await lab.goto("#merges");
  await lab.story.getByRole("button", { name: /^Step 6/ }).click();
  await expect(lab.headline).toContainText("Milk survives");
  const event = (name) => lab.history.getByRole("button", { name });
  await event(/^n3 adds milk n3·1/).click();
  await expect(lab.card("n3")).toContainText("Offline");
  await expect(event(/^n1 removes milk/)).toHaveCount(0);
  await lab.add("n2", "rice");
  await expect(event(/^n1 merges \+rice n2·1 from n2/)).toBeVisible();
  await lab.pause();
  await event("Other branch").click();
  await event(/^n1 adds eggs/).click();
  await expect(event(/milk/)).toHaveCount(0);
  await event("Go to the latest").click();
  await expect(event(/^n1 removes milk/)).toBeVisible();
  await expect(event(/rice/)).toHaveCount(0);
});
