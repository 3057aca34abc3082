// The subject Scaling, and the timeline for each subject.
import { AxeBuilder } from "@axe-core/playwright";
import { expect } from "@playwright/test";
import { scenario } from "../fleet.mjs";
import { test } from "./lab.mjs";
import { BOTH, CI } from "./tags.mjs";

const settingsOf = (page) => page.getByRole("region", { name: "Settings" });
const trackOf = (page) => page.getByRole("slider", { name: "Simulated time" });

test("the first flash crowd pauses at its scale-out, with the whole reason in view", CI, async ({ lab, page }) => {
  await page.setViewportSize({ width: 1366, height: 650 });
  await lab.choose("flash-crowd");
  const pauses = settingsOf(page).getByRole("switch", { name: "Pause at each decision" });
  await expect(pauses).toBeChecked();
  await expect(lab.decision.getByRole("heading", { name: "decision at 1:30" })).toBeVisible({ timeout: 60_000 });
  await expect(page.getByRole("button", { name: "Run", exact: true })).toBeVisible();
  const columns = lab.decision.getByRole("listitem");
  await expect(columns).toHaveText([/CPU 100%Above the limit of 80%/, /8 nodes5 plus 50%/, /No cooldown/, /Add 3/]);
  await expect(lab.decision).toBeInViewport({ ratio: 1 });
  await expect(lab.decision.getByText("What would change it")).toBeInViewport({ ratio: 1 });
  await expect(lab.headline).toHaveText(/^Threshold's fleet grows from 5 to 8 nodes\. CPU was 100% at 1:30/);
  await lab.tab("Scaling");
  await expect(lab.panel).toContainText("Proposed");
  await expect(page.getByRole("listitem").filter({ hasText: "Proposals" })).toContainText("80%");
  expect((await new AxeBuilder({ page }).include(".side").include(".timeline").analyze()).violations).toEqual([]);

  await lab.explain("Elections");
  await expect(lab.headline).toContainText("Paused at a scaling decision");
  await lab.explain("Scaling");
  await pauses.uncheck();
  await lab.ensureRunning();
  // At this speed, the cooldown lasts only seconds.
  await lab.moveTo(125);
  await expect(lab.decision.locator(".settled")).toContainText("Cooldown");
  await expect(trackOf(page)).toHaveAttribute("aria-valuetext", /8 nodes$/);
  await page.getByRole("button", { name: "+3 at 1:30" }).click();
  await expect(columns.last()).toContainText("Add 3");
  await lab.decision.getByRole("button", { name: "Show the latest" }).click();
  await expect(columns.last()).toContainText("The size stays at 8");
});

test("the load slider overloads the fleet, and all policies are scored on that load", BOTH, async ({ lab, page }) => {
  await lab.navigation.getByRole("link", { name: "Scaling" }).click();
  await expect(lab.time).toContainText("0:34.500");
  const slider = page.getByRole("slider", { name: "Load in requests a second" });
  await slider.fill("1300");
  await expect(page.getByRole("button", { name: "Undo" })).toHaveAttribute("title", /load changes to 1300/);
  await lab.pause();
  await lab.goto(`${new URL(page.url()).hash.replace(/&t=[\d.]+/, "&t=100")}`);
  await expect(lab.headline).toContainText("8 nodes serve 800 of 1,300 requests a second.");
  await expect(lab.headline).toContainText("CPU is at 100%. First check after the cooldown: in 20 s.");
  await expect(lab.node("n1")).toHaveAccessibleName(/CPU: 100%; own queue: [\d,]{3,}/);

  const policies = page.getByRole("group", { name: "Policies under the same load" });
  const overloads = policies.locator(".overloaded b");
  await expect(overloads).toHaveText(["66 s", "66 s", "24 s", "31 s"]);
  await expect(page.locator(".waits p")).toHaveText(["Next check", "Boot", "Cooldown"]);
  await expect(page.getByRole("button", { name: "Check at 1:30" })).toHaveAttribute("aria-pressed", "true");
  await policies.getByRole("button", { name: "Quorate" }).click();
  await expect(lab.nodes).toHaveCount(14);
  await lab.ensureRunning();
  await expect(overloads.first()).not.toHaveText("66 s");
  await lab.pause();
  await expect(slider).toHaveValue("1300");
  expect((await new AxeBuilder({ page }).include(".stage").analyze()).violations).toEqual([]);
});

test("a decision that was not carried out says so in the headline, the card and the timeline", async ({ lab, page }) => {
  const load = { kind: "diurnal", low: 120, high: 800, period_s: 300 };
  const autoscale = { strategy: { kind: "threshold" }, guards: { bounds: { min_nodes: 5, max_nodes: 14 } } };
  await lab.give("scenario.json", scenario(5, 5, { seed: 42, load, autoscale }));
  await expect(page).toHaveTitle(/^5 nodes/);
  await lab.pause();
  await lab.tab("Scaling");
  await page.evaluate(() => (location.hash = `${location.hash.replace(/&t=[\d.]+/, "")}&t=280`));
  await expect(lab.time).toContainText("4:40.000", { timeout: 60_000 });
  await expect(lab.headline).toContainText("Threshold's fleet did not shrink from 11 to 10 nodes.");
  await expect(lab.decision.locator(".settled")).toContainText("one was still in progress");
  await settingsOf(page).getByRole("button", { name: "Previous decision" }).click();
  await expect(lab.decision).toContainText("One fewer than 12");
  await page.getByRole("button", { name: "Share" }).click();
  await page.reload();
  await expect(lab.time).toContainText("4:40.000", { timeout: 60_000 });
  await expect(lab.decision).toContainText("One fewer than 12");
  await expect(page.getByRole("button", { name: "-1 at 4:30" })).toHaveCount(0);
  await trackOf(page).press("<");
  await expect(lab.time).toContainText("4:30.000");
  await expect(trackOf(page)).toHaveAccessibleDescription(/^4:30\.000: Not carried out/);
});

test("an impossible fleet is refused in plain words", async ({ lab, page }) => {
  await lab.pause();
  await lab.tab("Scaling");
  const least = page.getByRole("spinbutton", { name: "Minimum nodes" });
  await least.fill("2");
  await least.press("Enter");
  await expect(page.getByText("The minimum must be at least 5 nodes").first()).toBeVisible();
  await expect(least).toHaveValue("5");
});

test("the timeline follows the subject", async ({ lab, page }) => {
  const legend = page.getByRole("note", { name: "Timeline legend" });
  await expect(legend).toContainText("split vote");
  await lab.visit("three-carts", /carts/, 15);
  await expect(trackOf(page)).toHaveCount(0);
  await lab.tab("Scaling");
  await expect(legend).toContainText("not carried out");
});

test("requests flow only while the clock runs, and not under reduced motion", async ({ lab, page }) => {
  const flows = () => page.locator(".fleet").evaluate((it) => it.getAnimations({ subtree: true }).length);
  await lab.goto("#scaling");
  await lab.follow("Explore freely");
  expect(await flows()).toBe(0);
  await lab.ensureRunning();
  await expect.poll(flows).toBeGreaterThan(0);
  await page.emulateMedia({ reducedMotion: "reduce" });
  await expect.poll(flows).toBe(0);
});

test("the subject opens while nodes boot, also if the engine answers late", CI, async ({ lab, page }) => {
  await lab.give("scenario.json", scenario(7, 20));
  await expect(page).toHaveTitle(/^20 nodes/);
  await lab.moveTo(4);
  await lab.tab("Merges");
  await expect(lab.history).toBeVisible();
  await page.evaluate(() => {
    const [held, { postMessage }] = [[], Worker.prototype];
    Worker.prototype.postMessage = function (...message) {
      held.push(() => postMessage.apply(this, message));
    };
    window.release = () => {
      Worker.prototype.postMessage = postMessage;
      for (const send of held) send();
    };
  });
  await lab.explain("Scaling");
  await expect(page.getByRole("region", { name: "Load and capacity over time" })).toBeVisible();
  await page.evaluate(() => window.release());
  await expect(page.getByText("After boot")).toBeVisible();
  expect(lab.complaints).toEqual([]);
});

test("all four policies are rows, which select a policy and keep the focus on its orders", async ({ lab, page }) => {
  await lab.goto("#scaling");
  await lab.openStep("spike", /^Step 3/);
  await lab.follow("Explore freely");
  await page.getByRole("button", { name: "All four" }).click();
  const race = page.getByRole("region", { name: "Policies under the same load" });
  await expect(race.locator(".overloaded b")).toHaveText(["16 s", "16 s", "16 s", "16 s"]);
  await race.getByRole("button", { name: /^Knative/ }).click();
  await expect(lab.decision).toContainText("Knative’s decision");
  await expect(settingsOf(page).getByRole("slider", { name: "Target usage" })).toHaveValue("70");
  await lab.faster(1);
  await race.getByRole("button", { name: /^\+\d+ at 0:40/ }).focus();
  await page.getByRole("button", { name: "Run", exact: true }).dispatchEvent("click");
  await expect(race.getByRole("button", { name: /^-\d/ }).first()).toBeVisible();
  await expect(page.locator(":focus")).toHaveAccessibleName(/ at 0:40\b/);
});
