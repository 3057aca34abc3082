// Measure: the visitor describes their own cluster, and takes it along.
import { expect, test } from "@playwright/test";
import { Lab } from "./lab.mjs";
import { Measure } from "./measure.mjs";
import { CI } from "./tags.mjs";

const CLUSTER = "virginia:2,west:1,europe:1,tokyo:1/ping:66,140,150,200,100,220/elements:50/edits:2/fault:region";

/** @param {import("@playwright/test").Page} page @param {string} label */
const field = (page, label) => page.getByRole("dialog").getByLabel(label, { exact: true });

/** @param {import("@playwright/test").Page} page @param {Record<string, string>} texts */
async function fill(page, texts) {
  for (const [label, text] of Object.entries(texts)) {
    await field(page, label).fill(text);
    await field(page, label).blur();
  }
}

test("a described cluster is in every question, the link, the command, the file and the laboratory", CI, async ({
  context,
  page,
}) => {
  await context.grantPermissions(["clipboard-read", "clipboard-write"]);
  const [measure, lab] = [new Measure(page), new Lab(page)];
  await measure.open();
  await measure.button("Describe your cluster…").click();
  await measure.button("Add a region").click();
  await fill(page, {
    "Name of region 1": "virginia",
    "Name of region 4": "tokyo",
    "Voters in west": "1",
    "Voters in tokyo": "1",
    "Ping time between virginia and west": "66",
    "Ping time between virginia and tokyo": "150 ms",
    "Ping time between west and tokyo": "100",
    "Ping time between europe and tokyo": "220",
    "Elements in the set": "50",
  });
  await field(page, "Fault").selectOption("A region goes silent");
  await expect(field(page, "Region of the fault")).toHaveValue("virginia");
  await field(page, "Edits per second").fill("2");
  await page.keyboard.press("Enter");
  await expect(page.getByRole("dialog")).toBeHidden();
  await expect(page).toHaveURL(/&cluster=/);
  await measure.finished(40);
  const cluster = /&cluster=([^&]+)/.exec(page.url())[1];
  expect(cluster).toContain(CLUSTER);

  await page.getByRole("button", { name: /^Merges/ }).click();
  await expect(page).toHaveURL(/#merges&/);
  await page.reload();
  await measure.button("Copy the command").click();
  await expect(page.getByRole("status")).toContainText(`--cluster ${cluster}`);

  const buffer = Buffer.from(await measure.download("Save the cluster"));
  await measure.open();
  await expect(measure.button("Describe your cluster…")).toBeVisible();
  await page.getByLabel("Scenario file").setInputFiles({ name: "cluster.json", mimeType: "text/plain", buffer });
  await measure.button("Edit your cluster…").click();
  await expect(field(page, "Ping time between europe and tokyo")).toHaveValue("220 ms");
  await page.keyboard.press("Escape");

  await page.getByRole("link", { name: "Open in the laboratory" }).click();
  await expect(lab.nodes).toHaveCount(5);
  await expect(page.getByText("Your cluster, with a sync interval of 200 ms.")).toBeVisible();
  expect(await lab.leaderName()).toMatch(/^n\d$/);
  expect(lab.complaints).toEqual([]);
});

test("a name with an accent and a decimal comma are in the address, and a saved file has every setting", async ({
  page,
}) => {
  await page.setViewportSize({ width: 390, height: 844 });
  const measure = new Measure(page);
  await measure.open();
  await measure.button("Describe your cluster…").click();
  const ping = "Ping time between São Paulo and west";
  await fill(page, { "Name of region 1": "São Paulo", [ping]: "150,4", "Elements in the set": "5.000" });
  await expect(field(page, ping)).toHaveValue("150.4 ms");
  expect(await field(page, ping).evaluate((input) => input.scrollWidth - input.clientWidth)).toBe(0);
  await measure.button("Measure").click();
  await measure.menu("Lost messages").selectOption("5% of messages lost");
  await expect(page).toHaveURL(/&loss=5&.*cluster=S%C3%A3o%20Paulo:2,.*ping:150.4,.*elements:5000/);
  await page.reload();
  await measure.finished(40);
  const [address, figures] = [page.url(), await page.locator(".chart").textContent()];

  const buffer = Buffer.from(await measure.download("Save the cluster"));
  await measure.open("merges");
  await expect(measure.button("Describe your cluster…")).toBeVisible();
  await page.getByLabel("Scenario file").setInputFiles({ name: "cluster.json", mimeType: "text/plain", buffer });
  await expect(page).toHaveURL(address);
  await expect(page.locator(".chart")).toHaveText(figures);
});

test("another setting gets one value for all rows, which a reload keeps", async ({ page }) => {
  const measure = new Measure(page);
  await measure.open(`elections&compare=/cluster/fault&values=leader&runs=20&cluster=${CLUSTER}&view=chart`);
  await measure.menu("Set another setting").selectOption("Election timeout");
  await measure.type("Election timeout", "5 s");
  await expect(page).toHaveURL(/&set=\/raft\/election_timeout:5s&/);
  await page.reload();
  await expect(measure.headline).toContainText(/median failover time is [4-9]\.\d+ s/);
  await measure.isAccessible();
  await measure.button("Reset Election timeout").click();
  await expect(page).not.toHaveURL(/&set=/);
});

for (const [width, height, colorScheme] of [[1366, 650, "dark"], [390, 844, "light"]]) {
  test(`an error names its field and loses nothing, at ${width} pixels`, async ({ page }) => {
    await page.setViewportSize({ width, height });
    await page.emulateMedia({ colorScheme });
    const measure = new Measure(page);
    await measure.open();
    await measure.button("Describe your cluster…").click();
    await fill(page, { "Ping time between east and europe": "far", "Elements in the set": "300" });
    await measure.button("Measure").click();
    const alert = page.getByRole("dialog").getByRole("alert");
    await expect(alert).toContainText("Ping time between east and europe");
    await expect(alert).toBeInViewport({ ratio: 1 });
    await expect(field(page, "Ping time between east and europe")).toHaveAttribute("aria-invalid", "true");
    await measure.isAccessible();

    await page.keyboard.press("Escape");
    await measure.button("Describe your cluster…").click();
    await expect(field(page, "Ping time between east and europe")).toHaveValue("far");
    await measure.button("Remove europe").click();
    await measure.button("Measure").click();
    await expect(page).toHaveURL(/&cluster=east:2,west:2\/ping:70\/elements:300/);
    await measure.isAccessible();
  });
}
