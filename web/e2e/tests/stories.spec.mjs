// Stories, as a first visitor meets them. The engine's own tests check each chapter's text against its run.
import { readFile } from "node:fs/promises";
import { AxeBuilder } from "@axe-core/playwright";
import { expect, test } from "@playwright/test";
import { Lab } from "./lab.mjs";
import { BOTH, CI } from "./tags.mjs";

async function open(page, fragment, width = 1366, height = 650) {
  const lab = new Lab(page, { isAdvanced: false });
  await page.setViewportSize({ width, height });
  await lab.open(fragment);
  return lab;
}

test("a story follows its buttons and the stage, and judges the guess after a reload", BOTH, async ({ page }) => {
  const lab = await open(page, "#merges");
  await lab.follow("Take n3 offline");
  await expect(lab.card("n3")).toContainText("Offline");
  await lab.add("n3", "milk");
  await page.getByRole("button", { name: "Remove milk at n1" }).press("Enter");
  await expect(page.getByRole("textbox", { name: "Element at n1" })).toBeFocused();
  await expect(lab.headline).toContainText("Will milk survive");
  await expect(page.locator("main")).not.toContainText(/survives|wins|cancels/, { useInnerText: true });
  await lab.story.getByRole("button", { name: "Only on n3" }).press("Enter");
  await page.reload();
  await lab.follow("Reconnect n3");
  await lab.follow("Let n3 merge");
  await expect(lab.story).toContainText("You guessed “Only on n3”. The answer is “Yes, everywhere”.");
  expect((await new AxeBuilder({ page }).analyze()).violations).toEqual([]);

  // The guide embeds the same story, which must not replace the visitor's run.
  await lab.story.getByRole("link", { name: "Read the guide" }).click();
  await expect(page.frameLocator("iframe").getByRole("heading", { level: 1 })).toContainText("Three replicas hold");
  await page.getByRole("link", { name: "Merges", exact: true }).click();
  await expect(lab.story).toContainText("You guessed");
  expect(lab.complaints).toEqual([]);
});

test("a story steps aside for a crash, and Advanced is remembered", async ({ page }) => {
  const lab = await open(page, "#elections");
  await lab.follow("Write A");
  await expect(lab.headline).toContainText("A is committed");
  await expect(lab.logs.getByText("A", { exact: true })).toHaveCount(5);
  await page.getByRole("button", { name: "Crash" }).click();
  await expect(lab.node("n1")).toHaveAccessibleName(/Crashed/);
  await lab.follow("Back to the story");
  await expect(lab.headline).toContainText("A is committed");
  await page.getByLabel("Cluster size").press("ArrowDown");
  await expect(lab.nodes).toHaveCount(9);
  await expect(lab.disclosure("Events")).toHaveCount(0);
  await lab.disclosure("Advanced").click();
  await page.reload();
  await expect(lab.disclosure("Events")).toBeVisible();
});

/** The parts that the story points at and that are hidden or not highlighted, and its notation that nothing shows. */
function missingParts() {
  const isInView = (element) => {
    const { x, y, width, height } = element.getBoundingClientRect();
    const tops = [y + 2, y + height - 2].map((at) => document.elementFromPoint(x + width / 2, at));
    return height > 0 && tops.every((it) => element.contains(it));
  };
  const isMarked = (element) => getComputedStyle(element).outlineStyle === "solid";
  const { dataset, classList } = document.querySelector(".app");
  const parts = dataset.focus.split(" ");
  const all = (part) => [...document.querySelectorAll(`[data-part~="${part}"]`)];
  const shown = [...document.querySelectorAll(".stage, .side")].map((it) => it.innerText).join();
  const notation = document.querySelector(".narration").innerText.match(/n\d[·:][\d–]+|\d:\d\d|Has seen|\(.\)/g);
  return [
    ...parts.filter((part) => all(part).length === 0 || !all(part).every(isInView)),
    ...(classList.contains("turn") || all(parts[0]).some(isMarked) ? [] : ["an outline"]),
    ...[...document.querySelectorAll(".stage *")]
      .filter((it) => isMarked(it) && !all(parts[0]).includes(it))
      .map((it) => `an outline around ${it.className}`),
    ...(notation ?? []).filter((it) => !shown.includes(it)),
  ];
}

for (const [width, height] of [[1366, 650], [390, 664]]) {
  test(`at ${width}, one button leads through the course, and each step shows its parts`, async ({ page }) => {
    test.slow();
    const lab = await open(page, "#merges", width, height);
    const [next, steps] = [lab.story.locator(".next"), lab.story.getByRole("listitem")];
    const overflow = () => lab.story.locator(".narration").evaluate((it) => it.scrollHeight - it.clientHeight);
    const sizeOfHeadline = () => lab.headline.evaluate((it) => getComputedStyle(it).fontSize);
    const [place, size] = [await next.boundingBox(), await sizeOfHeadline()];
    for (let chapter = 1; chapter <= 11; chapter += 1) {
      await expect(lab.story).toContainText(`Chapter ${chapter} of 11`);
      await lab.faster(6);
      for (const [index, step] of (await steps.all()).entries()) {
        const where = `chapter ${chapter}, step ${index + 1}`;
        await expect(step).toHaveAttribute("aria-current", "step");
        await expect.poll(() => page.evaluate(missingParts), where).toEqual([]);
        await expect(lab.headline).toBeInViewport({ ratio: 0.9 });
        expect(await overflow(), where).toBe(0);
        expect(await sizeOfHeadline(), where).toBe(size);
        expect(Math.abs((await next.boundingBox()).y - place.y), where).toBeLessThan(1);
        await page.mouse.click(place.x + place.width / 2, place.y + place.height / 2);
      }
    }
    await expect(lab.disclosure("Bugs")).toHaveAttribute("aria-expanded", "true");
    expect(lab.complaints).toEqual([]);
  });
}

test("Back and the arrow keys take steps, also across chapters", CI, async ({ page }) => {
  const lab = await open(page, "#tombstones");
  await page.keyboard.press("ArrowRight");
  await expect(lab.headline).toContainText("n3 is offline.");
  await lab.follow("Back");
  await expect(lab.headline).toContainText("Two kinds of set");
  await page.keyboard.press("ArrowLeft");
  await expect(lab.headline).toContainText("Your turn: make the removal win.");
  await page.keyboard.press("ArrowRight");
  await expect(lab.story).toContainText("Chapter 2 of 11");
});

test("on a phone, each picture is accessible, and names contain their visible text", async ({ page }) => {
  const lab = await open(page, "#merges", 390, 2_000);
  for (const chapter of ["tombstones", "elections", "spike", "pile-up", "race", "order-survives"]) {
    await lab.story.getByLabel("Chapter").selectOption(chapter);
    await expect(lab.story.getByRole("listitem").first()).toHaveAttribute("aria-current", "step");
    await lab.story.getByRole("button", { name: /^Step/ }).last().click();
    await expect(lab.story.getByRole("link")).toBeVisible();
    const axe = new AxeBuilder({ page }).options({ rules: { "label-content-name-mismatch": { enabled: true } } });
    expect((await axe.analyze()).violations.map(({ id, nodes }) => `${id}: ${nodes[0].html}`)).toEqual([]);
  }
});

test("a link of 0.4.0 opens its run, and leads back to its chapter if that remains", CI, async ({ page }) => {
  const lab = await open(page, "#merges");
  const links = JSON.parse(await readFile(new URL("chapter-links.json", import.meta.url)));
  const remaining = ["Two edits collide", "Pruning a tombstone", "A leader is cut off"];
  for (const [title, link] of Object.entries(links).reverse()) {
    await lab.goto(link);
    await expect(page).toHaveTitle(`${title} · Quorate`);
    await expect(page.getByText("the run may differ")).toBeVisible();
    const back = lab.story.getByRole("button", { name: "Back to the story" });
    await expect(back).toHaveCount(remaining.includes(title) ? 1 : 0);
  }
});

test("a crashed replica shows its disk, and another size asks before it discards that", async ({ page }) => {
  const lab = await open(page, "#tombstones");
  await page.getByRole("button", { name: "Crash" }).click();
  await expect(lab.card("n1")).toContainText(/Crashed.*milk.*Has seenn1·1–2/);
  await expect(lab.card("n1").getByRole("switch")).not.toBeChecked();
  await page.getByLabel("Cluster size").selectOption("50");
  await page.getByRole("alert").getByRole("button", { name: "Start with 50 nodes" }).click();
  await expect(lab.headline).toContainText("n50 is cut off");
  await expect(lab.card("n50")).toContainText(/Offline.*milk/);
  await expect(page.getByRole("list", { name: "Classic set of n50" })).toBeInViewport({ ratio: 1 });
});

test("on a phone, no element is hidden", async ({ page }) => {
  const lab = await open(page, "#merges", 390, 750);
  for (const element of ["rice", "tea", "yogurt"]) await lab.add("n1", element);
  await expect(lab.card("n1").getByRole("list").getByText("yogurt")).toBeInViewport({ ratio: 1 });
});

test("a refused edit keeps its text", async ({ page }) => {
  const lab = await open(page, "#merges");
  await page.keyboard.press("End");
  await expect(page.getByRole("alert")).toContainText("The run has ended.");
  await lab.add("n1", "rice");
  await expect(page.getByRole("alert")).toContainText("Action refused");
  await expect(page.getByRole("textbox", { name: "Element at n1" })).toHaveValue("rice");
});
