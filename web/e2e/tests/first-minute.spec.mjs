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
  await expect(page.getByRole("heading", { name: /decision at/ })).toBeVisible();
  await lab.choose("bad-network");
  await expect(page.getByRole("button", { name: /crashed/i }).first()).toBeVisible();
  await expect(page).toHaveTitle("A bad network · Quorate");
});

test("a recording of less than one request a second has a curve", async ({ lab, page }) => {
  const rows = [6, 12, 30, 12].map((count, minute) => `2020-01-01 00:0${minute}:00,${count}`);
  await lab.give("small.csv", ["period,count", ...rows].join("\n"));
  await expect(page.getByRole("img", { name: /^The load has peaked at 0\.\d/ })).toBeVisible();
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
