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
  await expect(page.getByRole("heading", { name: "Timeline" })).toBeVisible();
  // Both programs ask for it when they have shown something, and neither waits for it.
  await expect.poll(() => asked).toEqual(["fetch", "fetch"]);
  await lab.node("n2").click();
  await lab.tab("Sets");
  await expect(page.getByRole("tabpanel")).toHaveText("Loading…");
  letThrough();
  await expect(lab.replica("n1")).toBeVisible();
  await lab.tab("Lessons");
  await expect(page.getByRole("heading", { name: "Ten lessons" })).toBeVisible();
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
  await expect(page.getByRole("combobox", { name: "Break a rule" })).toBeVisible();
  expect(asked).toEqual([]);
  await lab.breakRule();
  await expect(page.getByRole("tabpanel")).toContainText("These nodes break a rule");
  expect(asked).toEqual(["engine"]);
  await lab.tab("Lessons");
  await expect(page.getByRole("heading", { name: "Ten lessons" })).toBeVisible();
  expect(asked).toEqual(["engine", "web"]);
});

test("a part that does not arrive is named, and can be asked for again", RELEASE, async ({ page }) => {
  const lab = new Lab(page);
  const missing = "A part of the program did not arrive.";
  await page.route("**/*_extras.wasm*", (route) => route.abort());
  await lab.open();
  await lab.breakRule();
  await expect(page.getByText(missing).first()).toBeVisible();
  await lab.tab("Lessons");
  const panel = page.getByRole("tabpanel");
  await expect(panel).toContainText(missing);
  await page.unrouteAll();
  await panel.getByRole("button", { name: "Try again" }).click();
  await expect(panel).toContainText("Ten lessons");
  await lab.breakRule();
  await expect(panel).toContainText("These nodes break a rule");
});

test("the keyboard has its tips also if the rest arrives at the second attempt", RELEASE, async ({ page }) => {
  const lab = new Lab(page);
  await page.route("**/quorate-web*_rest.wasm*", (route) => route.abort());
  await lab.open();
  await lab.leaderName();
  await page.getByRole("tab", { name: "Sets" }).click();
  const again = page.getByRole("tabpanel").getByRole("button", { name: "Try again" });
  await expect(again).toBeVisible();
  await page.unrouteAll();
  await again.click();
  await expect(lab.replica("n1")).toBeVisible();
  await lab.node("n1").focus();
  await page.keyboard.press("Tab");
  await page.keyboard.press("Shift+Tab");
  await expect(page.getByRole("tooltip")).toContainText("n1");
});
