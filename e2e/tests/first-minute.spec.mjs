// The first minute: something happens by itself, and then there is something to do.
import { expect } from "@playwright/test";
import { test } from "./lab.mjs";

test("every scenario opens where it shows what it is named for", async ({ lab, page }) => {
  const opened = page.getByRole("tab", { selected: true });
  const heal = page.getByRole("button", { name: "Heal", exact: true });

  await lab.choose("leader-cut-off");
  await expect(heal).toBeEnabled();
  await lab.choose("three-carts");
  await expect(opened).toHaveText("Sets");
  await expect(heal).toBeEnabled();
  await lab.choose("flash-crowd");
  await expect(opened).toHaveText("Scaling");
  await expect(lab.nodes).not.toHaveCount(5);
  await lab.choose("bad-network");
  await expect(page.getByRole("button", { name: /crashed/i }).first()).toBeVisible();
  await expect(page).toHaveTitle("A bad network · Quorate");
});

test("one thing after the other is suggested, until it was done or dismissed", async ({ lab, page }) => {
  const suggestion = page.getByRole("group", { name: "Try this" });
  const leader = await lab.leaderName();
  await lab.faster(3);
  await suggestion.getByRole("button", { name: `Crash the leader, ${leader}` }).click();
  await expect(lab.node(leader)).toHaveAccessibleName(/crashed/i);
  await suggestion.getByRole("button", { name: `Start ${leader} again` }).click();
  await suggestion.getByRole("button", { name: /off with a minority/ }).click();
  await suggestion.getByRole("button", { name: /on both sides/ }).click();
  await expect(page.getByRole("tab", { selected: true })).toHaveText("Sets");
  await suggestion.getByRole("button", { name: "Heal the network" }).click();
  await expect(suggestion.getByRole("button", { name: "Let a crowd come" })).toBeVisible();
  await suggestion.getByRole("button", { name: "No more suggestions" }).click();
  await expect(suggestion).toHaveCount(0);
  await page.reload();
  await expect(lab.nodes.first()).toBeVisible();
  await expect(suggestion).toHaveCount(0);
});

test("a suggestion that was followed does not return with a selection, another run or a reload", async ({ lab, page }) => {
  const suggestion = page.getByRole("group", { name: "Try this" });
  await lab.leaderName();
  await lab.faster(3);
  for (const name of [/^Crash the leader/, /^Start/]) await suggestion.getByRole("button", { name }).click();
  await expect(suggestion).toContainText("off with a minority");
  await lab.node("n2").click();
  await expect(suggestion).toHaveCount(0);
  await page.keyboard.press("Escape");
  await expect(suggestion).toContainText("off with a minority");
  for (const name of [/minority/, /both sides/, /^Heal/, /crowd/]) {
    await suggestion.getByRole("button", { name }).click();
  }
  await expect(page).toHaveTitle(/^Flash crowd/);
  const hint = page.getByRole("region", { name: "Selection" });
  await lab.leaderName();
  await expect(hint).toContainText("Select a node");
  await page.reload();
  await lab.leaderName();
  await expect(hint).toContainText("Select a node");
});

test("a recording of less than one request a second has a curve", async ({ lab, page }) => {
  const rows = [6, 12, 30, 12].map((count, minute) => `2020-01-01 00:0${minute}:00,${count}`);
  await lab.give("small.csv", ["period,count", ...rows].join("\n"));
  await expect(page.getByTitle("Its highest point")).toHaveText("0.5");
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
