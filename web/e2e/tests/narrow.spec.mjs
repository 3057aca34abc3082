// The devices, the workbench and the manual on the narrowest phone.
import { AxeBuilder } from "@axe-core/playwright";
import { expect, test } from "@playwright/test";
import { smallControls } from "./small-controls.mjs";
import { Workbench } from "./workbench.mjs";

const WIDTH = 320;

test.use({ viewport: { width: WIDTH, height: 640 }, hasTouch: true, isMobile: true, reducedMotion: "reduce" });

/** @param {import("@playwright/test").Page} page */
async function expectUsable(page) {
  expect(await smallControls(page)).toEqual([]);
  expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(WIDTH);
  expect((await new AxeBuilder({ page }).analyze()).violations).toEqual([]);
}

test("every control of the devices has a name and 24 pixels", async ({ page }) => {
  await page.goto("/documents.html");
  await expect(page.getByRole("button", { name: "Prune anyway" })).toBeVisible();
  await expectUsable(page);
  const download = page.waitForEvent("download");
  await page.getByRole("button", { name: "Save the note above" }).tap();
  await page.getByLabel("Drop a saved document").setInputFiles(await (await download).path());
  await page.getByRole("button", { name: "Open list" }).first().click();
  await page.getByRole("button", { name: "Open map" }).first().click();
  await expect(page.getByLabel("Add a key").first()).toBeVisible();
  await expectUsable(page);
});

test("every control of the workbench has a name and 24 pixels", async ({ page }) => {
  const bench = new Workbench(page);
  await bench.advance();
  await bench.open();
  await bench.tuned();
  await bench.button("Settings").first().tap();
  await expectUsable(page);
});

test("every control of the manual has a name and 24 pixels, and its tree has Raft in a browser", async ({ page }) => {
  await page.goto("/manual/guides/raft-javascript.html");
  await page.getByRole("button", { name: "Pages" }).tap();
  expect(await smallControls(page)).toEqual([]);
  await page.getByRole("navigation", { name: "Manual" }).getByRole("link", { name: "Raft in a browser" }).tap();
  await expect(page.getByRole("heading", { level: 1 })).toHaveText("Raft in a browser");
  await expectUsable(page);
});
