// Lessons: they wait for a guess, stay in view, stop at the key moment and survive a reload.
// The engine's own tests check each lesson's text against its run.
import { AxeBuilder } from "@axe-core/playwright";
import { expect } from "@playwright/test";
import { test } from "./lab.mjs";
import { CI } from "./tags.mjs";

/** Opens a lesson from the catalogue, and returns its card. */
async function begin(lab, title) {
  await lab.tab("Lessons");
  await lab.panel.getByRole("button", { name: title }).click();
  const card = lab.page.getByRole("region", { name: "Lesson", exact: true });
  await expect(card.getByRole("heading", { name: title })).toBeFocused();
  return card;
}

test("a lesson waits for a guess, stops at its key moment and survives a reload", CI, async ({ lab, page }) => {
  await page.setViewportSize({ width: 1366, height: 650 });
  const card = await begin(lab, "Add against remove");
  const heal = card.getByRole("button", { name: "Heal the network" });
  const run = page.getByRole("button", { name: "Run", exact: true });
  await expect(lab.disclosure("Sets")).toHaveAttribute("aria-expanded", "true");
  await expect(lab.time).toContainText("0:05.000");
  await expect(run).toBeVisible();
  await expect(heal).toBeDisabled();
  await expect(page.getByRole("group", { name: "Try this" })).toHaveCount(0);

  const guess = card.getByRole("radio", { name: "No: the removal came last" });
  await guess.check();
  await page.reload();
  await expect(guess).toBeChecked();
  await heal.click();
  await expect(card.getByRole("status")).toContainText("Not quite. A removal cancels only the adds");
  await expect(run).toBeVisible();
  await expect(card.getByRole("radio", { name: /Yes, everywhere.*correct/ })).toBeVisible();
  for (const part of [card, lab.node("n3"), lab.headline]) {
    await expect(part).toBeInViewport({ ratio: 0.99 });
  }

  await page.reload();
  await expect(card.getByRole("status")).toContainText("Not quite.");
  await lab.tab("Lessons");
  await expect(page.getByRole("listitem").filter({ hasText: "done" })).toHaveText(/Add against remove/);
  expect((await new AxeBuilder({ page }).analyze()).violations).toEqual([]);
  await card.getByRole("button", { name: "Next lesson" }).click();
  await expect(card.getByRole("heading", { name: "A late duplicate" })).toBeVisible();
  await expect(card.getByRole("radio", { checked: true })).toHaveCount(0);
});

test("a lesson helps a reader who is stuck, on a phone too", async ({ lab, page }) => {
  await page.setViewportSize({ width: 390, height: 844 });
  await page.clock.install();
  const card = await begin(lab, "Concurrent adds");
  const message = card.getByRole("status");
  await expect(lab.time).toContainText("0:04.000");
  await expect(lab.navigation).not.toBeInViewport();
  const stage = await page.locator(".stage-html").boundingBox();
  expect(stage.y + stage.height, "the card covers no node").toBeLessThan((await card.boundingBox()).y);
  await card.getByRole("button", { name: "Hint" }).click();
  await expect(message).toContainText("Hint: A delta describes one change");
  await card.getByRole("radio", { name: "Both" }).check();
  await expect(message).toContainText("Watch the deltas");
  await page.clock.fastForward("01:00");
  await expect(message).toContainText("Hint:");

  await page.getByRole("button", { name: "Crash", exact: true }).click();
  await expect(message).toContainText("Off course.");
  await card.getByRole("button", { name: "Start over" }).click();
  await expect(message).toContainText("Choose an answer first.");
  await card.getByRole("radio", { name: "Both" }).check();
  await card.getByRole("button", { name: "Heal the network" }).click();
  await expect(message).toContainText("Right. All 3 replicas hold milk and tea.");
  await expect(card).toBeInViewport({ ratio: 0.99 });
  await card.getByRole("button", { name: "Leave the lesson" }).click();
  await expect(card).toHaveCount(0);
});
