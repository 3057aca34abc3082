// Merges: the card with a merge, its breakpoints, and the headline.
import { AxeBuilder } from "@axe-core/playwright";
import { expect } from "@playwright/test";
import { test } from "./lab.mjs";
import { QUICK } from "./tags.mjs";

const inspector = (page) => page.getByRole("region", { name: "Merge", exact: true });

/** Opens the three carts, and waits until they pause by themselves. */
async function openShowcase(lab) {
  await lab.choose("three-carts");
  await expect(inspector(lab.page)).toBeVisible();
  await lab.faster(4);
  await expect(lab.headline).toContainText("“milk” survives, although n1 removed it.");
}

test("the three carts show what merged, why milk survived, and why a tombstone waits", QUICK, async ({ lab, page }) => {
  await page.setViewportSize({ width: 1366, height: 650 });
  await openShowcase(lab);
  const operand = (name) => inspector(page).getByRole("group", { name });
  await expect(operand(/^Mine/)).toContainText(/tombstone of milk.*n1:2 n2:2 n3:1/);
  await expect(operand(/^Yours: delta from n3/)).toContainText(/milk.*tea.*n1:1 n2:1 n3:3/);
  await expect(operand(/^Result/)).toContainText(/eggs.*milk.*tea.*n1:2 n2:2 n3:3/);
  await expect(inspector(page).getByRole("listitem").first()).toHaveText(/^milk survives\. n1 removed it .* n3's add/);
  // The run was fast, but the paused stage shows only this merge, not those before the network healed.
  await expect(lab.node("n1")).toHaveAccessibleName(/just merged: \+milk \+tea from n3/);
  await expect(lab.node("n3")).not.toHaveAccessibleName(/just merged/);
  await expect(inspector(page)).toBeInViewport({ ratio: 1 });
  await lab.tab("Sets");
  await expect(lab.panel).toContainText("A tombstone is pruned when any one of these is true");
  const tombstone = lab.replica("n1").getByRole("button", { name: /^bread.*on 2 of 3 nodes, waiting for n3/ });
  await expect(tombstone).toBeInViewport({ ratio: 1 });
  expect((await new AxeBuilder({ page }).include(".side").analyze()).violations).toEqual([]);

  const merge = await inspector(page).textContent();
  await page.reload();
  await expect(inspector(page)).toHaveText(merge);
});

test("merges are stepped through until the replicas converge", async ({ lab, page }) => {
  await openShowcase(lab);
  await lab.tab("Sets");
  await page.getByRole("button", { name: "Previous merge" }).click();
  await expect(inspector(page)).toContainText("bread is removed.");
  await expect(lab.panel).toContainText("n1 and n2 agree; n3 differs");
  await page.getByRole("button", { name: "Next merge" }).click();
  await expect(inspector(page)).toContainText("milk survives.");
  await page.getByRole("switch", { name: "Pause at each merge" }).check();
  for (let merges = 0; merges < 2; merges += 1) {
    const before = await inspector(page).textContent();
    await page.getByRole("button", { name: "Run", exact: true }).click();
    await expect(inspector(page)).not.toHaveText(before);
    await expect(page.getByRole("button", { name: "Run", exact: true })).toBeVisible();
  }
  await expect(lab.panel).toContainText(/All 3 replicas converged at 0:20\.\d+/);
});

test("an element that is too long is shortened, and the page says so", async ({ lab, page }) => {
  await lab.pause();
  await lab.tab("Sets");
  await expect(lab.replica("n1")).not.toContainText("counter");
  await lab.add("n1", "x".repeat(200));
  await expect(page.getByText("The element was shortened to 40 characters.")).toBeVisible();
  await expect(lab.replica("n1").getByRole("button", { name: /^x{40}(?!x)/ })).toBeVisible();
});
