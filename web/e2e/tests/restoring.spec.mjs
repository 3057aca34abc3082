// A reload, Back, a saved file and an embed show what the page showed. The engine's tests try random requests.
import { readFile } from "node:fs/promises";
import { expect } from "@playwright/test";
import { Lab, test } from "./lab.mjs";

const button = (page, name) => page.getByRole("button", { name, exact: true });

test("a reload keeps the view, also while the browser refuses to change the address", async ({ lab, page }) => {
  await lab.open("#scaling");
  await lab.openStep("spike", "Your turn");
  await expect(page).toHaveURL(/&t=273&/);
  await page.evaluate(() => (history.replaceState = () => {}));
  await button(page, "Explore freely").click();
  await button(page, "All four").click();
  await expect(lab.headline).not.toContainText("Your turn");
  const headline = await lab.headline.textContent();
  await page.reload();
  await expect(lab.headline).toHaveText(headline);
  await expect(button(page, "All four")).toHaveAttribute("aria-pressed", "true");
  await expect(button(page, "Back to the story")).toBeVisible();
});

test("a reload keeps the other branch, and Back returns to the one before it", async ({ lab, page }) => {
  await lab.open("#elections");
  await lab.openStep("elections", "Your turn");
  await button(page, "Explore freely").click();
  await lab.ensureRunning();
  await lab.pause();
  const isCrashed = (node) => expect(lab.node(node)).toHaveAccessibleName(/crashed/i);
  for (const node of ["n1", "n2", "n4"]) {
    const scenario = () => page.url().split("&")[0];
    const before = scenario();
    await lab.node(node).click();
    await page.keyboard.press("c");
    await isCrashed(node);
    await expect.poll(scenario).not.toBe(before);
    const crashed = page.url();
    await page.keyboard.press(",");
    await page.keyboard.press(",");
    await expect(lab.node(node)).not.toHaveAccessibleName(/crashed/i);
    // The address follows with a delay, and must have left the moment of the crash.
    await expect(page).not.toHaveURL(crashed);
  }
  await page.reload();
  await button(page, "Other branch").click();
  await page.keyboard.press("End");
  await isCrashed("n2");
  await page.goBack();
  await expect(lab.node("n2")).not.toHaveAccessibleName(/crashed/i);
  await button(page, "Other branch").click();
  await page.keyboard.press("End");
  await isCrashed("n1");
});

test("a saved file and an embed keep an injected bug, and say so", async ({ browser, lab, page }) => {
  await lab.injectBug("Deleted rows come back");
  await button(page, "Skip to it").click();
  await expect(lab.headline).toContainText("it is back on n3");
  await lab.tab("Scenario");
  const saving = page.waitForEvent("download");
  await button(page, "Save as JSON").click();
  const text = await readFile(await (await saving).path(), "utf8");

  const elsewhere = new Lab(await browser.newPage());
  await elsewhere.open("#scaling");
  await elsewhere.give("scenario.json", text);
  await expect(elsewhere.subject).toHaveText("Tombstones");
  for (const isEmbedded of [false, true]) {
    if (isEmbedded) await elsewhere.goto(`?embed${new URL(elsewhere.page.url()).hash}`);
    await expect(elsewhere.headline).toContainText("it is back on n3");
    await expect(elsewhere.page.getByText("Injected bug", { exact: true }).first()).toBeVisible();
  }
  await elsewhere.page.close();
});

test("the embed of a free exploration has the faults, and no story", async ({ lab, page }) => {
  await lab.open("#elections");
  await button(page, "Explore freely").click();
  await expect(page).toHaveURL(/&explore=1/);
  await lab.goto(`?embed${new URL(page.url()).hash}`);
  await expect(button(page, "Write A")).toHaveCount(0);
  await expect(button(page, "Partition")).toBeVisible();
  await button(page, "Crash").dblclick({ delay: 100 });
  await expect(lab.node("n1")).toHaveAccessibleName(/crashed/i);
});

test("a file that replaces one of the same name evicts no other", async ({ lab, page }) => {
  const kept = () =>
    page.evaluate(async () => (await (await caches.open("quorate-loads")).keys()).map(({ url }) => url.at(-5)).join(""));
  for (const [name, names] of [["a", "a"], ["b", "ab"], ["c", "abc"], ["b", "acb"], ["d", "cbd"]]) {
    await lab.give(`${name}.csv`, "seconds,requests\n0,600\n60,600\n120,600");
    await expect.poll(kept).toBe(names);
  }
});
