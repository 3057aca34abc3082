// Elections: the ballot with each node's reason, and the ways to earlier ballots.
import { AxeBuilder } from "@axe-core/playwright";
import { expect } from "@playwright/test";
import { test } from "./lab.mjs";
import { CI } from "./tags.mjs";

test("the ballot explains a refusal, its pre-vote and a split vote", CI, async ({ lab, page }) => {
  await lab.visit("refused-vote", /vote/i, 2.315);
  await expect(lab.headline).toContainText("n2 wins term 3 with 3 of 5 votes.");
  await expect(lab.headline).toContainText("n4 refused, because its log is newer.");
  const ballot = page.getByRole("region", { name: "Ballot", exact: true });
  const rows = ballot.getByRole("listitem");
  await expect(rows).toHaveText([/^n2Yes/, /^n3Yes/, /^n5Yes/, /^n4NoIts log is newer/, /^n1No replyIt was down/]);
  expect((await new AxeBuilder({ page }).include(".ballot").analyze()).violations).toEqual([]);

  await ballot.getByRole("button", { name: "Earlier" }).press("Enter");
  await expect(ballot.getByRole("heading")).toHaveText("Pre-vote for n2");
  await expect(lab.headline).toContainText("n2 wins its pre-vote");
  await expect(ballot.getByRole("button", { name: "Earlier" })).toBeFocused();

  // The axis is three seconds long, and term 2 lasts from 1.86 s to 2.29 s.
  const track = page.getByRole("slider", { name: "Simulated time" });
  const { width } = await track.boundingBox();
  await track.click({ position: { x: 104 + ((width - 120) * 2.1) / 3, y: 28 } });
  await expect(lab.headline).toContainText("No one wins term 2.");
  await expect(ballot).toContainText("Majority: 3 of 5, not reached");
  await expect(rows.filter({ hasText: "It had already voted for itself" })).toHaveText(/^n5No/);
  const shown = await ballot.getByRole("heading").textContent();
  const rival = ballot.getByRole("button", { name: /^Ballot for/ }).filter({ hasNotText: shown });
  const name = await rival.textContent();
  await rival.click();
  await expect(ballot.getByRole("heading")).toHaveText(name);
});

test("a value is written to the logs, which stay in view", async ({ lab, page }) => {
  await page.setViewportSize({ width: 1366, height: 650 });
  await lab.visit("refused-vote", /vote/i, 2.315);
  const logs = page.getByRole("region", { name: "Raft logs" });
  await expect(logs).toContainText("Entry 5 on n1 and n4 will be lost.");
  await expect(logs).toBeInViewport({ ratio: 1 });
  await logs.getByRole("button", { name: "Write a value" }).click();
  await expect(logs).toContainText("Your write A is committed.");
});
