// The link of a user's scaling rule, which holds its recorded answers.
import { expect } from "@playwright/test";
import { LONG_SIMULATION, test } from "./lab.mjs";
import { CI } from "./tags.mjs";

/** `Simulation.link` after 150 s of `flash-crowd`, with a rule that aims for 60% CPU. */
const LINK =
  "#v1.hZLdboMwDIVfZfJ1Lggt_eEB9hLThNwkLYiQTDhZNyHefQ4UJk0azZWTfD7OsTMAqtB4R1C-DYABSllk0xKgPZSAju6mBwHOa8NUMYqZ" +
  "O25zh4U7Z5vceeFkti0os5XMtyXl-ka5e6K5vnJx_S95-ktKAao2qqXYsdssOx52ssgf6cbpapYgGN8FYAyeFFoD5QC3iL2mFF18dHPU4Ve1" +
  "lNoL6BpXrQ0fBVDoMZjbd0LbxmkuoSIF30G6tR51usFQpc6zhwsSl8pTeEVr0zF3TUDtrZ42J948hK4Wqa5U7--a_X4YbKehCegbMrMg13DY" +
  "sSK8JvhlgckYVtiz6-hCY3-Hzdmf7J0_Fqdz7EPqBHv5AQ&t=150.000000&speed=7&subject=scaling&race=1";

test("a rule's link opens beside the strategies, and says when its answers do not apply", CI, async ({ lab, page }) => {
  await lab.goto(LINK);
  const race = page.getByRole("region", { name: "Policies under the same load" });
  const notice = page.locator(".rule-notice");
  const own = race.getByRole("button", { name: /^Your rule/ });
  await expect(own).toHaveAttribute("aria-pressed", "true");
  // During a seek, the run is before the end of the answers, so the notice is empty whatever follows.
  await lab.arrivedAt(150);
  await expect(notice).toBeEmpty();
  await expect(lab.decision).toContainText("Your rule’s decision at 2:30");
  await expect(race.locator(".overloaded b")).toHaveText(Array(5).fill(/^[1-9]\d* s$/), LONG_SIMULATION);
  await expect(race.locator(".cost b")).toHaveCount(5);

  await page.getByRole("button", { name: "Run", exact: true }).click();
  await expect(notice).toContainText("The recorded answers end at 2:30.");
  await lab.pause();
  await page.getByRole("button", { name: "Spike" }).click();
  await expect(notice).toContainText("The recorded answers no longer apply.");
  // Undo returns to the moment of the spike, which is after the last answer.
  await page.getByRole("button", { name: "Undo" }).click();
  await expect(notice).toContainText("The recorded answers end at 2:30.");

  // Another policy leaves the answers valid, also after a reload.
  await race.getByRole("button", { name: /^HPA/ }).click();
  await expect(page).toHaveURL(/&policy=/);
  await page.reload();
  await expect(own).toHaveAttribute("aria-pressed", "false");
  await expect(notice).toContainText("The recorded answers end at 2:30.", LONG_SIMULATION);
  await page.getByRole("button", { name: "To the start" }).click();
  await lab.arrivedAt(0);
  await expect(notice).toBeEmpty();
});
