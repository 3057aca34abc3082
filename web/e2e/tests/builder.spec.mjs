// The dialog "Build your own cluster": the settings form and the seed sweep.
import { AxeBuilder } from "@axe-core/playwright";
import { expect } from "@playwright/test";
import { Lab, test } from "./lab.mjs";
import { BOTH } from "./tags.mjs";

/** Opens the dialog and types into its fields, by label. */
async function build(page, entries = {}) {
  await new Lab(page).tab("Scenario");
  await page.getByRole("button", { name: "Build your own cluster" }).click();
  const dialog = page.getByRole("dialog", { name: "Build your own cluster" });
  const field = (label) => dialog.getByRole("textbox", { name: new RegExp(`^${label}`) });
  for (const [label, text] of Object.entries(entries)) await field(label).fill(text);
  return {
    dialog,
    field,
    press: (name) => dialog.getByRole("button", { name }).click(),
    notes: dialog.getByRole("status", { name: "Adjustments" }),
    progress: dialog.getByRole("status", { name: "Progress" }),
    result: (text) => dialog.getByRole("listitem").filter({ hasText: text }).first(),
  };
}

test("the form adjusts settings, keeps a wrong entry, and runs a cluster with a link", async ({ lab, page }) => {
  await lab.pause();
  const form = await build(page, { Voters: "7", "Maximum latency": "120", "Message loss": "lots" });
  await form.dialog.getByRole("combobox", { name: "Read mode" }).selectOption("Lease");
  await form.press("Run this cluster");
  await expect(form.field("Message loss")).toBeFocused();
  await expect(form.field("Message loss")).toHaveAccessibleDescription(/^Message loss must be .* 0 to 100%/);
  await page.keyboard.press("Escape");
  await build(page);
  await expect(form.field("Message loss")).toHaveValue("lots");

  await form.field("Message loss").fill("2.5");
  await expect(form.notes).toContainText("Minimum nodes raised from 5 to 7");
  await expect(form.field("Election timeout")).toHaveValue("550");
  await form.field("Message loss").press("Enter");
  await expect(form.dialog).toBeHidden();
  await expect(page).toHaveTitle(/Your cluster/);
  await lab.pause();
  await page.reload();
  await expect(lab.node("n7")).toBeVisible();
  await build(page);
  await expect(form.field("Message loss")).toHaveValue("2.5");
  await expect(form.dialog.getByRole("combobox", { name: "Read mode" })).toHaveValue("Lease");
});

test("a sweep links to the worst moment without a leader, and to an expected loss", BOTH, async ({ lab, page }) => {
  await lab.pause();
  const form = await build(page, { "Crash interval": "2", Seeds: "6", "Time per seed": "10" });
  await form.press("Try 6 seeds");
  await expect(form.progress).toHaveText("Finished 6 seeds, 10 s each.");
  await expect(form.result("No violations")).toBeVisible();
  await expect(form.result("converge")).toContainText(/Median .*, worst /);
  expect((await new AxeBuilder({ page }).include(".builder").analyze()).violations).toEqual([]);
  const link = form.result("without a leader").getByRole("link");
  const [, seed, time] = (await link.textContent()).match(/seed (\d+) at ([\d.]+) s/);
  await link.click();
  await expect(lab.disclosure("Scenario")).toHaveText(new RegExp(`seed ${seed}$`));
  await expect(lab.time).toContainText(time);
  await expect(lab.leader).toHaveCount(0);

  await build(page);
  await expect(form.progress).toHaveText("Finished 6 seeds, 10 s each.");
  await form.field("Skipped fsyncs").fill("100");
  await expect(form.progress).toContainText("Results for earlier settings");
  await form.field("Seeds").fill("2");
  await form.press("Try 2 seeds");
  await expect(form.progress).toContainText("Finished 2 seeds");
  await expect(form.result("")).toContainText(/^Data was lost in 2 of 2 runs\s*A disk lost writes/);
  await expect(form.dialog).not.toContainText("No violations");
  await form.result("Expected loss").getByRole("link").click();
  await expect(lab.panel).toContainText("synced writes survive a crash");

  // Before the loss, every invariant holds, so its card must not speak of the present.
  const violation = page.getByRole("group", { name: "Violation" }).first();
  await expect(violation).not.toContainText("Later in this run");
  await violation.getByRole("listitem").first().getByRole("button").click();
  await expect(violation).toContainText("Later in this run");
});

test("Stop keeps the results so far and ends the workers", async ({ lab, page }) => {
  await lab.pause();
  const form = await build(page, { Seeds: "10000", "Time per seed": "20" });
  await form.press("Try 10,000 seeds");
  await expect(form.result("No violations")).toBeVisible();
  await expect(form.dialog.getByRole("progressbar")).toBeVisible();
  expect(page.workers().length).toBeGreaterThan(1);
  await form.press("Stop");
  await expect(form.progress).toHaveText(/^Stopped after [\d,]+ of 10,000 seeds/);
  await expect(form.result("without a leader").getByRole("link")).toBeVisible();
  await expect.poll(() => page.workers().length).toBe(1);
});
