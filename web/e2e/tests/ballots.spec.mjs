// Elections: the table with each node's log and vote, and the ways to earlier ballots.
import { AxeBuilder } from "@axe-core/playwright";
import { expect } from "@playwright/test";
import { test } from "./lab.mjs";
import { CI } from "./tags.mjs";

test("the ballot explains a refusal, its pre-vote and a split vote", CI, async ({ lab, page }) => {
  await lab.visit("refused-vote", /vote/i, 2.315);
  await expect(lab.headline).toContainText("n2 wins term 3 with 3 of 5 votes.");
  await expect(lab.headline).toContainText("n4 refused, because its log is newer.");
  const answers = lab.logs.locator("td.remark");
  await expect(answers).toHaveText([/^No reply It was down/, /^Yes/, /^Yes/, /^No It has entry 3, which n2/, /^Yes/]);
  expect((await new AxeBuilder({ page }).include(".logs").analyze()).violations).toEqual([]);

  await lab.logs.getByRole("button", { name: "Earlier" }).press("Enter");
  await expect(lab.logs.getByRole("columnheader").last()).toHaveText("Pre-vote for n2", { useInnerText: true });
  await expect(lab.headline).toContainText("n2 wins its pre-vote");
  await expect(lab.logs.getByRole("button", { name: "Earlier" })).toBeFocused();

  // The axis is three seconds long, and term 2 lasts from 1.86 s to 2.29 s.
  const track = page.getByRole("slider", { name: "Simulated time" });
  const { width } = await track.boundingBox();
  await track.click({ position: { x: 104 + ((width - 120) * 2.1) / 3, y: 28 } });
  await expect(lab.headline).toContainText("No one wins term 2.");
  await expect(lab.logs.locator(".meter").last()).toHaveText(/^Votes for n\d 2 of 5 Not elected$/);
  await expect(answers.filter({ hasText: "It had already voted for itself." })).toHaveText(/^No/);
});

test("the election after a kill says why it started early", CI, async ({ lab, page }) => {
  await lab.visit("refused-vote", /vote/i, 1.4);
  await expect(lab.headline).toContainText("n1 wins term 1");
  const faults = page.getByRole("group", { name: "Faults" });
  await faults.getByRole("button", { name: "Kill" }).click();
  await expect(lab.node("n1")).toHaveAccessibleName(/killed/i);
  // The kill has started the clock, and the election is soon over.
  await lab.moveTo(1.405);
  await expect(faults.getByRole("button", { name: "Kill" })).toBeDisabled();
  await lab.moveTo(1.49);
  await expect(lab.headline).toContainText(/n\d campaigned early, because its connection to leader n1 closed\./);
});

test("a value is written to the logs, which stay in view", async ({ lab, page }) => {
  await page.setViewportSize({ width: 1366, height: 650 });
  await lab.visit("refused-vote", /vote/i, 2.315);
  await expect(lab.headline).toContainText("n2 wins term 3");
  await expect(lab.logs).toBeInViewport({ ratio: 1 });
  await lab.logs.getByRole("button", { name: "Write a value" }).click();
  await expect(lab.logs).toContainText("Copies of A 4 of 5 Committed");
});

test("the logs are in view beside an injected bug", async ({ lab, page }) => {
  await page.setViewportSize({ width: 1366, height: 650 });
  await lab.injectBug("Figure 8");
  await expect(lab.headline).toContainText("was confirmed to the client");
  await expect(lab.logs).toContainText("Entry 5, term 1 1 of 5 Lost");
  await expect(lab.logs.getByRole("row").last()).toBeInViewport({ ratio: 1 });
  await expect(lab.logs.locator(".meter").last()).toBeInViewport({ ratio: 0.9 });
});
