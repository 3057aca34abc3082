// Moments: links, reloads, the way back, and what was done by hand.
import { expect } from "@playwright/test";
import { Lab, test } from "./lab.mjs";

test("a link and a reload lead to the moment that was shown", async ({ context, lab, page }) => {
  await lab.choose("three-carts");
  await expect(page.getByRole("button", { name: "Heal", exact: true })).toBeEnabled();
  await lab.pause();
  const time = await lab.time.textContent();
  await page.getByRole("button", { name: "Share" }).click();
  await page.getByRole("textbox", { name: "Caption" }).fill("Two sides, one set");
  await page.getByRole("button", { name: "Copy link with caption" }).click();
  const link = new URL(page.url()).hash;

  for (const there of [new Lab(await context.newPage()), lab]) {
    if (there === lab) await page.reload();
    else await there.open(link);
    await expect(there.time).toHaveText(time);
    await expect(there.page.getByText("Two sides, one set")).toBeVisible();
    await expect(there.page.getByRole("tab", { selected: true })).toHaveText("Sets");
    await expect(there.page.getByRole("button", { name: "Run", exact: true })).toBeVisible();
    expect(there.complaints).toEqual([]);
  }
});

test("a recorded load is found again after a reload", async ({ lab, page }) => {
  const rows = Array.from({ length: 24 }, (_, hour) => `2025-06-05 ${hour}:00:00,${600 + hour}`);
  await page.getByLabel("Load trace or scenario file").setInputFiles({
    name: "shop.csv", mimeType: "text/csv", buffer: Buffer.from(["period,count", ...rows].join("\n")),
  });
  await expect(page.getByRole("alert")).toContainText("shop.csv drives the load.");
  await lab.keptForOffline();
  await context.setOffline(true);
  await page.reload();
  await expect(lab.leader).toHaveCount(1);
});
