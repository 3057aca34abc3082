// Exercises: a teacher sets one on the page, and a student solves it from its link. Also "Start over" on own runs.
import { deflateRawSync } from "node:zlib";
import { AxeBuilder } from "@axe-core/playwright";
import { expect, test } from "@playwright/test";
import { currentAddress } from "./address.mjs";
import { Lab } from "./lab.mjs";
import { CI } from "./tags.mjs";

/** @typedef {import("@playwright/test").Page} Page */

const SCENARIO = {
  version: 6,
  name: "Exercise",
  seed: 5,
  until: 120e6,
  voters: 5,
  load: { kind: "constant", requests_per_second: 100 },
  autoscale: { strategy: { kind: "threshold" }, guards: { bounds: { min_nodes: 5, max_nodes: 5 } } },
  actions: [
    { at: 0, do: "campaign", node: 1 },
    { at: 2e6, do: "crash", node: 5 },
  ],
};

/** @param {object} scenario */
const fragmentOf = (scenario) => `#v1.${deflateRawSync(JSON.stringify(scenario)).toString("base64url")}`;
/** @param {Page} page */
const cardOf = (page) => page.getByRole("region", { name: "Your turn" });
/** @type {(page: Page, name: string) => import("@playwright/test").Locator} */
const button = (page, name) => page.getByRole("button", { name, exact: true });

/** @type {(page: Page, fragment: string) => Promise<Lab>} */
async function open(page, fragment) {
  const lab = new Lab(page, { isAdvanced: false });
  await lab.open(fragment);
  return lab;
}

/**
 * Fills in the form with one condition of the subject's usual kind, and submits it.
 *
 * @type {(page: Page, value: string, permits: string[]) => Promise<import("@playwright/test").Locator>}
 */
async function setExercise(page, value, permits) {
  await button(page, "Share").click();
  await button(page, "Set an exercise…").click();
  const dialog = page.getByRole("dialog", { name: "Set an exercise" });
  await dialog.getByLabel("Task").fill("Solve <b>this</b> *now*.");
  await dialog.getByLabel("Value of condition 1").fill(value);
  for (const name of permits) await dialog.getByRole("checkbox", { name, exact: true }).check();
  await button(page, "Set the exercise").click();
  return dialog;
}

test("a teacher sets an exercise, and a student solves it from its link and starts over", CI, async ({ page }) => {
  await open(page, `${fragmentOf(SCENARIO)}&t=3&subject=elections&speed=4`);
  const dialog = await setExercise(page, "n9", ["Transfer leadership"]);
  await expect(dialog.getByRole("alert")).toHaveText("Condition 1: there is no n9: nodes are n1 to n5.");
  await dialog.getByLabel("Value of condition 1").fill("n3");
  await button(page, "Set the exercise").click();
  await expect(cardOf(page)).toContainText("n1 leads");

  const link = new URL(await currentAddress(page)).hash;
  const student = await page.context().newPage();
  const [lab, card] = [await open(student, link), cardOf(student)];
  await expect(card).toContainText("Solve <b>this</b> *now*.");
  await expect(card.getByRole("listitem")).toHaveText("Open n3 leads. At present, n1 leads.");
  await lab.node("n3").click();
  for (const name of ["Crash", "Partition", "Campaign", "Write a value"]) {
    await expect(button(student, name)).toBeHidden();
  }
  await student.keyboard.press("c");
  await expect(student.getByText("the exercise does not allow crash")).toBeVisible();
  await button(student, "Transfer leadership").click();
  await expect(card.getByRole("status")).toContainText("Goal met");

  await button(student, "Pause").click();
  await student.reload();
  await expect(card.getByRole("status")).toContainText("Goal met");
  await button(student, "Start over").click();
  await button(student, "Discard them").click();
  await expect(card.getByRole("listitem")).toHaveText("Open n3 leads. At present, n1 leads.");
  expect(lab.complaints).toEqual([]);
});

test("an exercise about sets offers only its edits, and its card and form are accessible", async ({ page }) => {
  const lab = await open(page, "#merges");
  await setExercise(page, "tea", ["Add"]);
  await expect(cardOf(page)).toContainText("n1, n2 and n3 lack it");
  await expect(lab.card("n1").getByRole("switch")).toBeDisabled();
  await expect(lab.card("n1").getByRole("button", { name: /^Remove/ })).toHaveCount(0);
  await expect(page.getByText("crash or isolate")).toBeHidden();
  await page.getByLabel("Element at n2").fill("tea");
  await page.keyboard.press("Enter");
  await expect(cardOf(page).getByRole("status")).toContainText("Goal met");
  await button(page, "Set an exercise…").click();
  expect((await new AxeBuilder({ page }).include(".exercise-form").analyze()).violations).toEqual([]);
  await page.keyboard.press("Escape");
  expect((await new AxeBuilder({ page }).include(".exercise").analyze()).violations).toEqual([]);
  await button(page, "Leave the exercise").click();
  await expect(lab.card("n1").getByRole("switch")).toBeEnabled();
});

test("the form refuses a long task instead of cutting it, and a reload asks until it is set", async ({ page }) => {
  const asksOnReload = () => page.evaluate(() => !dispatchEvent(new Event("beforeunload", { cancelable: true })));
  await open(page, `${fragmentOf(SCENARIO)}&t=3&subject=elections`);
  const dialog = await setExercise(page, "n9", ["Transfer leadership"]);
  await dialog.getByLabel("Value of condition 1").fill("n3");
  await dialog.getByLabel("Task").fill("x".repeat(900));
  await button(page, "Set the exercise").click();
  await expect(dialog.getByRole("alert")).toContainText(/^The task .*500/);
  await expect.poll(asksOnReload).toBe(true);
  await dialog.getByLabel("Task").fill("Make n3 the leader.");
  await button(page, "Set the exercise").click();
  await expect(cardOf(page)).toContainText("n1 leads");
  expect(await asksOnReload()).toBe(false);
});

test("a limit is judged on the whole run after each move of the slider", async ({ page }) => {
  const lab = await open(page, "#scaling");
  await lab.story.getByRole("button", { name: "Your turn" }).first().click();
  await expect(lab.headline).toContainText("Your turn");
  await setExercise(page, "69 s", ["Move the policy's slider"]);
  const card = cardOf(page);
  await expect(card).toContainText(/Not yet.*In this run, it is \d+ s/);
  await expect(page.getByRole("slider", { name: /Time to boot|Load/ })).toHaveCount(0);
  await card.getByRole("slider", { name: "Cooldown" }).fill("25");
  await expect(card.getByRole("status")).toContainText("Goal met");
  await button(page, "Start over").click();
  await button(page, "Start over").blur();
  await page.keyboard.press("Escape");
  await expect(button(page, "Discard them")).toBeHidden();
  await button(page, "Start over").click();
  await button(page, "Discard them").click();
  await expect(card).toContainText(/Not yet.*In this run, it is \d+ s/);
});

test("Start over returns to a captioned link, and another size asks before it drops own settings", async ({ page }) => {
  const lab = await open(page, `${fragmentOf(SCENARIO)}&t=3&subject=elections&say=Watch%20n5`);
  await page.getByLabel("Cluster size").selectOption("9");
  await button(page, "Keep this run").click();
  await button(page, "Crash").click();
  await expect(lab.node("n1")).toHaveAccessibleName(/Crashed/);
  await button(page, "Start over").click();
  await button(page, "Discard them").click();
  await expect(lab.node("n1")).toHaveAccessibleName(/leader/i);
  await expect(lab.node("n5")).toHaveAccessibleName(/Crashed/);
  await expect(page.getByText("Watch n5")).toBeVisible();
  await page.goBack();
  await expect(lab.node("n1")).toHaveAccessibleName(/Crashed/);
});

test("an exercise that waiting solves is not set, and the form keeps its entries", async ({ page }) => {
  await open(page, `${fragmentOf(SCENARIO)}&t=3&subject=elections`);
  const dialog = await setExercise(page, "n1", ["Crash"]);
  await expect(dialog.getByRole("alert")).toContainText("nothing to do: at 3.000 s, without any action, n1 leads");
  await expect(dialog.getByLabel("Value of condition 1")).toHaveValue("n1");
  await expect(cardOf(page)).toBeHidden();
});

test("an allowed crash can be repeated, and Advanced has nothing that the exercise forbids", async ({ page }) => {
  const goal = { text: "Make n3 the leader.", all: [{ leader: 3 }], allow: ["crash"] };
  const lab = new Lab(page);
  for (const panel of ["tombstones", "scaling", "scenario"]) {
    await page.goto("about:blank");
    await lab.open(`${fragmentOf({ ...SCENARIO, goal })}&t=3&panel=${panel}`);
    await expect(lab.panel).toContainText(/Cost over time|Load|Digest/);
    await expect(lab.panel.locator("input:visible")).toHaveCount(0);
    const forbidden = /^(Build|Load…|Daily cycle|Flash crowd|Trace|Run thousands|Replay|Injected bugs|Partition|Kill)/;
    await expect(page.getByRole("button", { name: forbidden })).toHaveCount(0);
    await expect(page.getByRole("combobox", { name: /Scenario|Cluster size/ })).toHaveCount(0);
  }
  const node = cardOf(page).getByRole("combobox", { name: "Node" });
  for (const id of ["1", "2"]) {
    await node.selectOption(id);
    await button(page, "Crash").click();
    await expect(node).toContainText(`n${id} (down)`);
  }
});
