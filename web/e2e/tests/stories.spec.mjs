// Stories, as a first visitor meets them. The engine's own tests check each chapter's text against its run.
import { AxeBuilder } from "@axe-core/playwright";
import { expect, test } from "@playwright/test";
import { Lab } from "./lab.mjs";
import { CI } from "./tags.mjs";

async function open(page, fragment, width = 1366, height = 650) {
  const lab = new Lab(page, { isAdvanced: false });
  await page.setViewportSize({ width, height });
  await lab.open(fragment);
  return lab;
}

test("a story follows its buttons and the stage, and judges the guess after a reload", CI, async ({ page }) => {
  const lab = await open(page, "#merges");
  await lab.follow("Take n3 offline");
  await expect(lab.card("n3")).toContainText("Offline");
  await lab.add("n3", "milk");
  await page.getByRole("button", { name: "Remove milk at n1" }).press("Enter");
  await expect(page.getByRole("textbox", { name: "Element at n1" })).toBeFocused();
  await expect(lab.headline).toContainText("Will milk survive");
  await expect(page.locator("main")).not.toContainText(/survives|wins|cancels/, { useInnerText: true });
  await lab.story.getByRole("button", { name: "Only on n3" }).press("Enter");
  await expect(lab.story.locator(".primary")).toBeFocused();
  await page.reload();
  await lab.follow("Reconnect n3");
  await expect(lab.story).toContainText("Not quite. The answer is “Yes, everywhere”.");
  expect((await new AxeBuilder({ page }).analyze()).violations).toEqual([]);

  // The guide embeds the same story, which must not replace the visitor's run.
  await lab.story.getByRole("link", { name: "Read the guide" }).click();
  await expect(page.frameLocator("iframe").getByRole("heading", { level: 1 })).toContainText("Three replicas hold");
  await page.getByRole("link", { name: "Merges", exact: true }).click();
  await expect(lab.story).toContainText("Not quite.");
  expect(lab.complaints).toEqual([]);
});

test("a story steps aside for a crash, and Advanced is remembered", async ({ page }) => {
  const lab = await open(page, "#elections");
  await lab.follow("Write A");
  await expect(lab.headline).toContainText("A is committed");
  await expect(page.getByRole("region", { name: "Log grid" }).getByText("A", { exact: true })).toHaveCount(5);
  await page.getByRole("button", { name: "Crash" }).click();
  await expect(lab.node("n1")).toHaveAccessibleName(/Crashed/);
  await lab.follow("Back to the story");
  await expect(lab.headline).toContainText("A is committed");
  await page.getByRole("button", { name: "Larger cluster" }).click();
  await expect(lab.nodes).toHaveCount(9);
  await expect(lab.disclosure("Events")).toHaveCount(0);
  await lab.disclosure("Advanced").click();
  await page.reload();
  await lab.tab("Lessons");
  await lab.panel.getByRole("button", { name: "After the spike" }).click();
  await lab.follow("Watch a short spike");
  await expect(lab.headline).toContainText("When will Threshold remove a node?");
  await expect(page.getByText(/cooldown/i).filter({ visible: true })).toHaveText(["After a cooldown"]);
});

test("on a phone, each picture is above the next action, and no element is hidden", async ({ page }) => {
  let lab;
  for (const [subject, picture] of [["tombstones", ".classic"], ["elections", ".loggrid"], ["scaling", ".policies"]]) {
    lab = await open(page, `#${subject}`, 390, 750);
    await expect(lab.story.locator(".primary")).toBeInViewport({ ratio: 1 });
    await expect(async () => {
      const { y, height } = await page.locator(picture).boundingBox();
      expect(y + height, subject).toBeLessThanOrEqual((await lab.story.boundingBox()).y);
    }).toPass({ timeout: 20_000 });
  }
  await lab.open("#merges");
  for (const element of ["rice", "tea", "yogurt"]) await lab.add("n1", element);
  await expect(lab.card("n1").getByRole("list").getByText("yogurt")).toBeInViewport({ ratio: 1 });
});

test("a refused edit keeps its text", async ({ page }) => {
  const lab = await open(page, "#merges");
  await page.keyboard.press("End");
  await expect(page.getByRole("alert")).toContainText("The run has ended.");
  await lab.add("n1", "rice");
  await expect(page.getByRole("alert")).toContainText("Action refused");
  await expect(page.getByRole("textbox", { name: "Element at n1" })).toHaveValue("rice");
});
