// What the menu Save writes.
import { expect } from "@playwright/test";
import { scenario } from "../fleet.mjs";
import { test } from "./lab.mjs";
import { BOTH } from "./tags.mjs";

/** On the page: how many pixels of the first picture are not paper, and how many of them the second has otherwise. */
async function compare(addresses) {
  const images = addresses.map((src) => Object.assign(new Image(), { src }));
  await Promise.all(images.map((image) => image.decode()));
  const [png, svg] = images.map((image) => {
    // At half the size, the smoothing of edges and letters matters no more.
    const [width, height] = [images[0].width >> 1, images[0].height >> 1];
    const whole = new OffscreenCanvas(images[0].width, images[0].height);
    whole.getContext("2d").drawImage(image, 0, 0, whole.width, whole.height);
    const context = new OffscreenCanvas(width, height).getContext("2d");
    context.drawImage(whole, 0, 0, width * 2, height * 2, 0, 0, width, height);
    return context.getImageData(0, 0, width, height).data;
  });
  const counts = { drawn: 0, different: 0 };
  const differs = (at, other, from) => [0, 1, 2].some((part) => Math.abs(png[at + part] - other[from + part]) > 48);
  for (let at = 0; at < png.length; at += 4) {
    counts.drawn += differs(at, png, 0);
    counts.different += differs(at, svg, at);
  }
  return counts;
}

async function expectSamePictures(lab) {
  for (const part of ["Stage", "Timeline"]) {
    const png = await lab.save(`${part} (PNG)`, `${part.toLowerCase()}.png`);
    const svg = await lab.save(`${part} (SVG)`, `${part.toLowerCase()}.svg`);
    const addresses = [["png", png], ["svg+xml", svg]].map(([type, it]) => `data:image/${type};base64,${it.toString("base64")}`);
    const { drawn, different } = await lab.page.evaluate(compare, addresses);
    expect(drawn, part).toBeGreaterThan(300);
    expect(different / drawn, part).toBeLessThan(0.05);
    expect(svg.toString(), part).toContain(">n1</text>");
  }
}

test("the scenario is saved as a file that opens again", async ({ lab, page }) => {
  const saved = JSON.parse(await lab.save("Scenario (JSON)", "scenario.json"));
  await lab.give("scenario.json", JSON.stringify({ ...saved, name: "Again" }));
  await expect(page).toHaveTitle(/^Again/);
});

for (const [colorScheme, width, height] of [["light", 1440, 900], ["dark", 2560, 1440]]) {
  test.describe(`${colorScheme}, ${width} pixels wide`, () => {
    test.use({ colorScheme, viewport: { width, height } });

    test("SVG and PNG show the same partition, whatever the run is called", BOTH, async ({ lab, page }) => {
      await lab.give("scenario.json", scenario(5, 5, { name: "<b> & \"c\"" }));
      await expect(page).toHaveTitle(/^<b>/);
      await lab.leaderName();
      await lab.pause();
      await page.getByRole("button", { name: "Partition", exact: true }).click();
      await expect(page.getByRole("button", { name: "Heal", exact: true })).toBeEnabled();
      await lab.diagram();
      // The open panel narrows the stage.
      await lab.tab("Scenario");
      await expectSamePictures(lab);
    });
  });
}

test("a stage that is shown as a table has no picture, and the page says so", async ({ lab, page }) => {
  await lab.leaderName();
  await page.getByRole("group", { name: "Tools" }).getByRole("button", { name: "Table" }).click();
  await lab.tab("Scenario");
  await page.getByRole("combobox", { name: "Save" }).selectOption({ label: "Stage (SVG)" });
  await expect(page.getByRole("alert")).toContainText("The stage cannot be saved while it shows a table.");
});
