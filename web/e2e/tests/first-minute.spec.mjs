// The first minute: something happens by itself, and then there is something to do.
import { expect } from "@playwright/test";
import { test } from "./lab.mjs";

test("every scenario opens where it shows what it is named for", async ({ lab, page }) => {
  const heal = page.getByRole("button", { name: "Heal", exact: true });

  await lab.choose("leader-cut-off");
  await expect(heal).toBeEnabled();
  await lab.choose("three-carts");
  await expect(lab.subject).toHaveText("Merges");
  await expect(heal).toBeEnabled();
  await lab.choose("flash-crowd");
  await expect(lab.subject).toHaveText("Scaling");
  await expect(page.getByRole("heading", { name: /^Decision at/ })).toBeVisible();
  await lab.choose("bad-network");
  await expect(page.getByRole("button", { name: /crashed/i }).first()).toBeVisible();
  await expect(page).toHaveTitle("A bad network · Quorate");
});

test("suggestions follow the run, and can be turned off and on", async ({ lab, page }) => {
  const suggestion = page.getByRole("group", { name: "Try this" });
  const leader = await lab.leaderName();
  await lab.faster(3);
  await suggestion.getByRole("button", { name: `Crash the leader, ${leader}` }).click();
  await expect(lab.node(leader)).toHaveAccessibleName(/crashed/i);
  await suggestion.getByRole("button", { name: `Restart ${leader}` }).click();
  await expect(suggestion).toContainText("into a minority");
  await lab.pause();
  await page.reload();
  for (const name of [/into a minority/, "Heal the network", "Next: Merges"]) {
    await suggestion.getByRole("button", { name }).click();
  }
  await expect(lab.subject).toHaveText("Merges");
  await lab.tab("Scenario");
  const suggests = page.getByRole("switch", { name: "Suggest the next action" });
  await suggests.uncheck();
  await expect(suggestion).toHaveCount(0);
  await page.reload();
  await lab.tab("Scenario");
  await expect(suggests).not.toBeChecked();
  await expect(page.getByRole("region", { name: "Selection" })).toContainText("Select a node");
  await suggests.check();
  await expect(suggestion).toBeVisible();
});

test("a recording of less than one request a second has a curve", async ({ lab, page }) => {
  const rows = [6, 12, 30, 12].map((count, minute) => `2020-01-01 00:0${minute}:00,${count}`);
  await lab.give("small.csv", ["period,count", ...rows].join("\n"));
  await expect(page.getByTitle("Peak load")).toHaveText("0.5");
});

test("the button that crashed a node starts that node again", async ({ lab, page }) => {
  const first = await lab.leaderName();
  await lab.faster(3);
  const faults = page.getByRole("group", { name: "Faults" });
  await faults.getByRole("button", { name: "Crash" }).click();
  await expect(async () => {
    expect(await lab.leaderName()).not.toBe(first);
  }).toPass();
  await faults.getByRole("button", { name: "Restart" }).click();
  await expect(lab.node(first)).not.toHaveAccessibleName(/crashed/i);
  await expect(page.getByRole("button", { name: /crashed/i })).toHaveCount(0);
});
