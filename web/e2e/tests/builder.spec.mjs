// The dialog "Build your own cluster", and saving the scenario.
import { readFile } from "node:fs/promises";
import { AxeBuilder } from "@axe-core/playwright";
import { expect } from "@playwright/test";
import { Lab, test } from "./lab.mjs";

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
  };
}

test("the form adjusts settings, keeps a wrong entry, and runs a cluster with a link", async ({ lab, page }) => {
  await lab.pause();
  const form = await build(page, { Voters: "7", "Maximum latency": "120", "Message loss": "lots" });
  await form.dialog.getByRole("combobox", { name: "Read mode" }).selectOption("Lease");
  await form.press("Run this cluster");
  await expect(form.field("Message loss")).toBeFocused();
  await expect(form.field("Message loss")).toHaveAccessibleDescription(/^Message loss must be .* 0 to 100%/);
  expect((await new AxeBuilder({ page }).include(".builder").analyze()).violations).toEqual([]);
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

test("the scenario is saved as a file that opens again", async ({ lab, page }) => {
  await lab.tab("Scenario");
  const download = page.waitForEvent("download");
  await page.getByRole("button", { name: "Save as JSON" }).click();
  const saved = JSON.parse(await readFile(await (await download).path()));
  await lab.give("scenario.json", JSON.stringify({ ...saved, name: "Again" }));
  await expect(page).toHaveTitle(/^Again/);
});
