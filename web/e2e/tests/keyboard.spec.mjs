// What a pointer is told by resting on something, the keyboard is told by its focus.
import { AxeBuilder } from "@axe-core/playwright";
import { expect } from "@playwright/test";
import { test } from "./lab.mjs";

/** Presses Tab until the focus is on what the locator finds, or within it. */
async function tabTo(page, locator) {
  const hasFocus = () => locator.evaluate((element) => element.contains(document.activeElement));
  for (let stops = 0; stops < 100 && !(await hasFocus()); stops += 1) await page.keyboard.press("Tab");
  expect(await hasFocus()).toBe(true);
}

/** Pauses a run that has committed something, and names its leader. */
async function pausedAtWork(lab) {
  const leader = await lab.leaderName();
  await expect(lab.node("n1")).toHaveAccessibleName(/commit [1-9]/);
  await lab.pause();
  return leader;
}

test("nodes and messages are explained, until Escape is pressed", async ({ lab, page }) => {
  await pausedAtWork(lab);
  const [tip, messages] = [page.getByRole("tooltip"), page.getByRole("group", { name: "Messages" })];
  await expect(async () => {
    const before = await lab.events();
    await page.keyboard.press(".");
    await expect.poll(() => lab.events()).toBeGreaterThan(before);
    expect(await messages.getByRole("button").count()).toBeGreaterThan(1);
  }).toPass({ intervals: [0] });
  await tabTo(page, page.getByRole("group", { name: "Nodes" }));
  await expect(tip).toHaveText(/^n1, .*Since 0:0/);
  await page.keyboard.press("ArrowRight");
  await expect(tip).toHaveText(/^n2, .*Since 0:0/);

  await page.keyboard.press("Tab");
  await expect(tip).toHaveText(/^n\d to n\d: .* in flight for .*\. [A-Z].*\.$/);
  const { violations } = await new AxeBuilder({ page }).analyze();
  expect(violations.map(({ id, nodes }) => `${id}: ${nodes[0].html}`)).toEqual([]);
  await page.keyboard.press("Escape");
  await expect(tip).toBeHidden();
});

test("the arrow keys go through the columns of the logs, and Enter selects an entry", async ({ lab, page }) => {
  await lab.goto("#elections");
  await expect(lab.logs.getByRole("img", { name: "The leader's first entry, term 1: committed" })).toHaveCount(5);
  await tabTo(page, lab.logs.locator("thead"));
  for (const key of ["ArrowRight", "Enter"]) await page.keyboard.press(key);
  await expect(page.getByRole("region", { name: "Selection" })).toHaveText("Entry 1 of term 1: no-op");
});

test("an event of History keeps the focus while later ones push it to the left", async ({ lab, page }) => {
  await lab.visit("five-nodes", /Five nodes/, 20);
  await lab.explain("Merges");
  await expect(lab.time).toContainText("0:20.000");
  const events = lab.history.locator("button.event");
  await events.last().focus();
  const name = await events.last().getAttribute("aria-label");
  await page.getByRole("button", { name: "Run", exact: true }).dispatchEvent("click");
  const laterEvents = () => events.evaluateAll((all) => all.toReversed().indexOf(document.activeElement));
  await expect.poll(laterEvents).toBeGreaterThan(2);
  await expect(page.locator(":focus")).toHaveAccessibleName(name);
});

test("the arrow keys move through History, and Enter rewinds", async ({ lab, page }) => {
  await lab.goto("#merges");
  await expect(lab.headline).toContainText("eggs and milk");
  await tabTo(page, lab.history.getByRole("button", { name: /merges \+milk/ }).last());
  for (const key of ["ArrowLeft", "ArrowLeft", "Enter"]) await page.keyboard.press(key);
  await expect(lab.time).toContainText("0:01.200");
});

test("the timeline tells the mark that the keys have led to", async ({ lab, page }) => {
  const leader = await pausedAtWork(lab);
  await tabTo(page, page.getByRole("slider", { name: "Simulated time" }));
  await page.keyboard.press("Home");
  await expect(page.getByRole("tooltip")).toHaveText("Press < or > to go to the previous or next mark.");
  await page.keyboard.press("Shift+>");
  await expect(page.getByRole("tooltip")).toHaveText(new RegExp(`^0:0.*${leader} leads.*A majority voted for it`));
});
