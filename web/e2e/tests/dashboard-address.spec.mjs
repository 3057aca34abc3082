// The dashboard keeps the visitor's cluster. The engine's tests check that a restored view equals the saved one.
import { expect, test } from "@playwright/test";
import { currentAddress } from "./address.mjs";
import { Dashboard } from "./dashboard.mjs";
import { CI } from "./tags.mjs";

const OPENING = "/#c1.&t=30000000&paused";

/** @param {Dashboard} dashboard */
const textOf = ({ root }) => root.innerText();

/** @param {Dashboard} dashboard @param {string} text */
const expectText = (dashboard, text) => expect.poll(() => textOf(dashboard)).toBe(text);

test("a reload, Back, the masthead and the address all restore a paused cluster", CI, async ({ page, browser }) => {
  const dashboard = new Dashboard(page);
  await dashboard.open(OPENING);
  await dashboard.press("Cut off n3");
  await dashboard.press("Crash the leader");
  await dashboard.advance(7.77);
  const text = await textOf(dashboard);

  await page.reload();
  await expectText(dashboard, text);
  for (const goBack of [() => page.goBack(), () => page.getByRole("link", { name: "Dashboard" }).click()]) {
    await dashboard.tile("Elections").getByRole("link").click();
    await expect(page).toHaveURL(/lab\.html/);
    await goBack();
    await expectText(dashboard, text);
  }

  const link = await currentAddress(page);
  expect(link).toMatch(/#c1\..*&paused$/);
  const other = new Dashboard(await browser.newPage({ viewport: page.viewportSize() }));
  await other.page.goto(link);
  await expectText(other, text);
  await other.page.close();
});

test("a reload right after a click keeps the click, and the run plays on", async ({ page }) => {
  const dashboard = new Dashboard(page);
  await dashboard.open(OPENING);
  await dashboard.button("Cut off n3").click();
  await dashboard.button("Raise the load").click();
  await dashboard.button("Lower the load").waitFor();
  await page.reload();
  for (const name of ["Reconnect n3", "Lower the load", "Pause"]) await expect(dashboard.button(name)).toBeVisible();
});

test("a reload keeps a step that the page took after the reload had begun", async ({ page }) => {
  const dashboard = new Dashboard(page);
  const link = "#c1.31000000.cut.3&t=40000000&paused";
  await dashboard.open(`/${link}`);
  await dashboard.press("Raise the load");
  await expect(page).toHaveURL(/load\.520.*&paused$/);
  // The reload still has the address from before that step.
  await page.evaluate((address) => history.replaceState(null, "", address), link);
  await page.reload();
  await expect(dashboard.button("Lower the load")).toBeVisible();
});

test("the tour keeps its moment, and leaves the address empty", async ({ page }) => {
  const dashboard = new Dashboard(page);
  await dashboard.open(OPENING);
  await dashboard.advanceTo(64.1);
  await expect(page).toHaveURL(/\/$/);
  await page.reload();
  await dashboard.started();
  expect(await dashboard.time()).toBe(64.1);
});

test("Back undoes Replay the tour, and a pasted link opens in the same tab", async ({ page }) => {
  const dashboard = new Dashboard(page);
  await dashboard.open("/#c1.31000000.cut.3&t=40000000&paused");
  const text = await textOf(dashboard);
  await dashboard.button("Replay the tour").click();
  await expect(dashboard.root).toContainText("This is a tour.");
  // A frame of the tour can arrive after Back has changed the address, and before the page is told so.
  await page.evaluate(() => {
    addEventListener("popstate", () => window.quorateDashboard.keep("c1.&t=31000000", false, false), { once: true });
  });
  await page.goBack();
  await expectText(dashboard, text);
  await page.goto("/#c1.31000000.crash.1&t=32000000&paused");
  await expect(dashboard.sentence).toContainText("The leader, n1, crashes.");
  await page.goto("/#c1.31000000.cr");
  await expect(dashboard.sentence).toContainText("This link is damaged.");
  await expect(page).toHaveURL(/\/$/);
});

test("a long run shows its progress, survives a reload meanwhile, and says that it has ended", async ({ page }) => {
  const dashboard = new Dashboard(page);
  await page.goto("/#c1.31000000.cut.3&t=3599500000");
  await expect(dashboard.sentence).toContainText("Restoring your cluster");
  await page.reload();
  await expect(dashboard.sentence).toContainText("Your run has ended.", { timeout: 40_000 });
  await expect(dashboard.button("Reconnect n3")).toBeDisabled();
  await dashboard.button("Replay the tour").click();
  await expect(dashboard.root.locator(".journal")).toContainText("lemon");
});
