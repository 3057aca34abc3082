// Every control of the dashboard, the laboratory and Measure suits a finger, has a name, and acts once.
import { AxeBuilder } from "@axe-core/playwright";
import { expect, test } from "@playwright/test";
import { boxesOf } from "./boxes.mjs";
import { actingTwice, obstacles } from "./controls.mjs";
import { Dashboard } from "./dashboard.mjs";
import { Lab } from "./lab.mjs";
import { Measure } from "./measure.mjs";
import { CI } from "./tags.mjs";

const NAME_RULES = ["button-name", "link-name", "label", "select-name", "aria-input-field-name"];

/** @param {import("@playwright/test").Page} page @param {string} what */
async function expectUsable(page, what) {
  expect.soft(await obstacles(page), what).toEqual([]);
  expect.soft(await actingTwice(page), what).toEqual([]);
  expect.soft(await page.evaluate(() => document.documentElement.scrollWidth), what).toBe(320);
  const { violations } = await new AxeBuilder({ page }).withRules(NAME_RULES).analyze();
  expect.soft(violations.map(({ nodes }) => nodes[0].html), what).toEqual([]);
  const links = await boxesOf(page.locator(".masthead nav a:visible"));
  const touches = (link, index) => links[index].top === link.top && link.left - links[index].right < 5;
  expect.soft(links.slice(1).filter(touches), what).toEqual([]);
}

test.describe("on a phone of 320 pixels", () => {
  test.use({ viewport: { width: 320, height: 640 }, hasTouch: true });

  test("the dashboard is usable with eight nodes", CI, async ({ page }) => {
    await new Dashboard(page).open("/#c1.&t=66000000&paused");
    await expectUsable(page, "the tour");
  });

  for (const subject of ["merges", "tombstones", "elections", "scaling"]) {
    test(`the laboratory is usable under ${subject}`, async ({ page }) => {
      const lab = new Lab(page, { isAdvanced: false });
      await lab.open(`#${subject}`);
      await expectUsable(page, "the story");
      await lab.follow("Explore freely");
      await expect(lab.story.getByRole("link", { name: "Read the guide" })).toBeVisible();
      await expectUsable(page, "exploring");
      await page.getByRole("button", { name: /^Advanced/ }).click();
      await lab.tab("Events");
      await expectUsable(page, "all tools");
    });
  }

  test("the laboratory is usable with a fleet of 14 nodes", async ({ page }) => {
    const lab = new Lab(page, { isAdvanced: false });
    await lab.open("#scaling");
    await lab.follow("Explore freely");
    await page.getByRole("button", { name: /^Quorate/ }).click();
    await expect(lab.headline).toContainText("Quorate");
    await page.getByRole("button", { name: "Spike" }).click();
    await expect(lab.nodes).toHaveCount(14);
    await expectUsable(page, "the fleet");
  });

  test("Measure is usable", async ({ page }) => {
    const measure = new Measure(page);
    await measure.open();
    await measure.finished(40);
    await expectUsable(page, "the results");
    await measure.button("Describe your cluster…").click();
    await expect(page.getByRole("dialog")).toBeVisible();
    await expectUsable(page, "the dialog");
  });
});

test("a double click writes once, and Escape closes the question of the size menu", async ({ page }) => {
  const lab = new Lab(page, { isAdvanced: false });
  await lab.open("#elections");
  await lab.follow("Explore freely");
  await page.getByRole("button", { name: "Write a value" }).dblclick({ delay: 100 });
  await expect(lab.headline).toContainText("Your write A is committed.");
  await expect(lab.logs).not.toContainText("Copies of B");

  const menu = page.getByLabel("Cluster size");
  await menu.focus();
  await menu.selectOption("9");
  await expect(page.getByRole("button", { name: "Start with 9 nodes" })).toBeVisible();
  await page.keyboard.press("Escape");
  await expect(page.getByRole("button", { name: "Start with 9 nodes" })).toBeHidden();
});

test("after a reload, the node that you crashed can be restarted", async ({ page }) => {
  const lab = new Lab(page, { isAdvanced: false });
  await lab.open("#elections");
  await lab.follow("Explore freely");
  const tool = page.getByRole("group", { name: "Faults" }).getByRole("button", { name: /^(Crash|Restart)$/ });
  await tool.click();
  await expect(lab.headline).toContainText("wins term 2");
  await lab.pause();
  await page.reload();
  await expect(tool).toHaveAttribute("title", /^Restart n1/);
});

test("a scenario without a seed is refused as a scenario", async ({ page }) => {
  const lab = new Lab(page);
  await lab.open();
  await lab.give("mine.json", JSON.stringify({ version: 6, name: "Mine", voters: 3 }));
  await expect(page.locator(".notices")).toContainText(/mine\.json was not loaded.*seed/);
});
