// Each program comes in three parts. `web/later.txt` says what is in which; these tests say whether it is right.
import { expect, test } from "@playwright/test";
import { Lab } from "./lab.mjs";
import { RELEASE } from "./tags.mjs";

// What a service worker fetches cannot be held back here.
test.use({ serviceWorkers: "block" });

test("the first picture needs one part of the program, and the page answers while the rest is under way", RELEASE, async ({ page }) => {
  const lab = new Lab(page);
  const asked = [];
  let letThrough;
  const gate = new Promise((open) => (letThrough = open));
  await page.route("**/*_rest.wasm*", async (route) => {
    asked.push(route.request().resourceType());
    await gate;
    await route.continue();
  });
  await lab.open();
  await expect(page.getByRole("region", { name: "Timeline" })).toBeVisible();
  // Both programs ask for it when they have shown something, and neither waits for it.
  await expect.poll(() => asked).toEqual(["fetch", "fetch"]);
  await lab.node("n2").click();
  await lab.tab("Raft");
  await expect(lab.panel).toHaveText("Loading…");
  letThrough();
  await expect(page.getByRole("region", { name: "Log grid" })).toBeVisible();
  await lab.tab("Sets");
  await expect(lab.replica("n1")).toBeVisible();
  await lab.tab("Lessons");
  await expect(page.getByRole("heading", { name: "Lessons", exact: true })).toBeVisible();
  await lab.choose("Flash crowd");
  await expect(page).toHaveTitle(/Flash crowd/);
  await lab.ensureRunning();
  expect(lab.complaints.filter((complaint) => !complaint.includes("Service Worker"))).toEqual([]);
});

test("lessons and deliberate bugs are loaded when they are asked for", RELEASE, async ({ page }) => {
  const lab = new Lab(page);
  const asked = [];
  page.on("request", (request) => asked.push(...(request.url().match(/(web|engine)(?=.*_extras\.wasm)/g) ?? [])));
  await lab.open();
  await lab.leaderName();
  for (const tab of ["Sets", "Scaling", "Events", "Invariants"]) await lab.tab(tab);
  expect(asked).toEqual([]);
  await lab.tab("Lessons");
  await expect(page.getByRole("heading", { name: "Lessons", exact: true })).toBeVisible();
  expect(asked).toEqual(["web"]);
  await lab.injectBug();
  await expect(lab.panel).toContainText("Without the bug");
  expect(asked).toEqual(["web", "engine"]);
});

test("a part that does not arrive is named, and can be asked for again", RELEASE, async ({ page }) => {
  const lab = new Lab(page);
  const missing = "Part of the page could not be downloaded.";
  await page.route("**/*_extras.wasm*", (route) => route.abort());
  await lab.open();
  await lab.tab("Lessons");
  const panel = lab.panel;
  await expect(panel).toContainText(missing);
  await page.unrouteAll();
  await page.route("**/*engine*_extras.wasm*", (route) => route.abort());
  await panel.getByRole("button", { name: "Try again" }).click();
  await expect(panel).toContainText("A split vote");
  await lab.injectBug();
  await expect(page.getByText(missing).first()).toBeVisible();
  await page.unrouteAll();
  await lab.injectBug();
  await expect(panel).toContainText("Without the bug");
});

test("the keyboard has its tips also if the rest arrives at the second attempt", RELEASE, async ({ page }) => {
  const lab = new Lab(page);
  await page.route("**/quorate-web*_rest.wasm*", (route) => route.abort());
  await lab.open();
  await lab.leaderName();
  await lab.tab("Raft");
  const again = lab.panel.getByRole("button", { name: "Try again" });
  await expect(again).toBeVisible();
  await page.unrouteAll();
  await again.click();
  await expect(page.getByRole("region", { name: "Log grid" })).toBeVisible();
  await lab.node("n1").focus();
  await page.keyboard.press("Tab");
  await page.keyboard.press("Shift+Tab");
  await expect(page.getByRole("tooltip")).toContainText("n1");
});
