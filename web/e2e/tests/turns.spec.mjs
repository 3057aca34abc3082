// "Your turn": each goal is met with the stage's own controls. The engine's tests judge other routes and near misses.
import { AxeBuilder } from "@axe-core/playwright";
import { expect, test as base } from "@playwright/test";
import { Lab } from "./lab.mjs";
import { BOTH, CI } from "./tags.mjs";

const test = base.extend({
  lab: async ({ page }, use) => {
    const lab = new Lab(page, { isAdvanced: false });
    await page.setViewportSize({ width: 1366, height: 650 });
    await lab.open("#merges");
    await use(lab);
    expect(lab.complaints).toEqual([]);
  },
});

const goal = (lab) => lab.story.locator(".goal");
const press = (page, name) => page.getByRole("button", { name, exact: true }).click();

test("a removal wins once it has seen the add, and a reload keeps the verdict", BOTH, async ({ lab, page }) => {
  await lab.openStep("merges", "Your turn");
  await lab.add("n2", "milk");
  await expect(lab.card("n3")).toContainText("milkn2·1");
  await expect(goal(lab)).toContainText("Not yet.");
  await press(page, "Remove milk at n3");
  await expect(goal(lab)).toContainText("Goal met.");
  await expect(page.getByRole("button", { name: "Run", exact: true })).toBeVisible();
  await page.reload();
  await expect(goal(lab)).toContainText("Goal met.");
});

test("pruning too early misses the goal, and the next attempt meets it", async ({ lab, page }) => {
  const online = page.getByRole("switch", { name: "n3 is online" });
  await lab.openStep("tombstones", "Your turn");
  await press(page, "Prune anyway");
  await online.click();
  await expect(goal(lab)).toContainText("Missed. n3 needed the full state");
  await press(page, "Try again");
  await expect(lab.headline).toContainText("Your turn");
  await online.click();
  await expect(goal(lab)).toContainText("Every replica has seen the removal");
  await press(page, "Prune anyway");
  await expect(goal(lab)).toContainText("Goal met.");
});

test("a visitor who has pressed Pause can take their time to save a write", CI, async ({ lab, page }) => {
  await lab.openStep("elections", "Your turn");
  await lab.ensureRunning();
  await lab.pause();
  await press(page, "Partition");
  await expect(lab.headline).toContainText("The run is paused.");
  await press(page, "Write a value");
  await expect(lab.logs).toContainText("Copies of C 1 of 5 Not committed");
  await press(page, "Heal");
  await lab.faster(3);
  await lab.ensureRunning();
  await expect(goal(lab)).toContainText("Goal met.");
});

test("a slider replays the spike, and is compared with the run before", CI, async ({ lab, page }) => {
  await lab.openStep("spike", "Your turn");
  const cooldown = page.getByRole("slider", { name: "Cooldown" });
  // The presses come faster than the runs, and none of them may be lost.
  for (let step = 0; step < 8; step += 1) await cooldown.press("ArrowLeft");
  await expect(lab.headline).toContainText("With a cooldown of 20 s, the overload is 45 s shorter.");
  await expect(page.locator(".scores dd").first()).toHaveText("106 s → 61 s");
  await expect(goal(lab)).toContainText("Goal met.");
  await expect(cooldown).toBeFocused();
  expect((await new AxeBuilder({ page }).analyze()).violations).toEqual([]);
  await page.reload();
  await expect(cooldown).toHaveValue("20");
  await expect(lab.headline).toContainText("With a cooldown of 20 s, the overload is 45 s shorter.");
});

test("a double click opens the goal, and only meeting it ticks the chapter", async ({ lab, page }) => {
  const chapter = lab.story.getByLabel("Chapter").locator("option[value=merges]");
  await lab.story.getByRole("button", { name: /^Step 6/ }).click();
  await lab.story.locator(".actions").getByRole("button", { name: "Your turn" }).dblclick({ delay: 100 });
  await expect(goal(lab)).toContainText("Not yet.");
  await expect(chapter).not.toContainText("✓");
  await press(page, "Show me");
  await expect(goal(lab)).toContainText("Goal met.");
  await expect(chapter).toContainText("✓");
});

test("“Show me” meets every goal", async ({ lab, page }) => {
  for (const chapter of ["merges", "tombstones", "elections", "spike"]) {
    await lab.openStep(chapter, "Your turn");
    await expect(goal(lab)).toContainText("Not yet.");
    await press(page, "Show me");
    await lab.faster(3);
    await expect(goal(lab)).toContainText("Goal met.");
  }
});
