// What a person does in the first five minutes.
import { AxeBuilder } from "@axe-core/playwright";
import { expect, test } from "@playwright/test";
import { Lab } from "./lab.mjs";
import { BOTH, RELEASE } from "./tags.mjs";

let lab;

test.beforeEach(async ({ page }) => {
  lab = new Lab(page);
});

test.afterEach(() => {
  expect(lab.complaints).toEqual([]);
});

test("a leader appears, and another when it crashes", BOTH, async () => {
  await lab.open();
  await lab.ensureRunning();
  await lab.faster(3);
  const first = await lab.leaderName();
  await lab.node(first).click();
  await lab.page.keyboard.press("c");
  await expect(lab.node(first)).toHaveAccessibleName(/crashed/i);
  await expect(async () => {
    expect(await lab.leaderName()).not.toBe(first);
  }).toPass();
  await lab.node(first).click();
  await lab.page.keyboard.press("r");
  await expect(lab.node(first)).not.toHaveAccessibleName(/crashed/i);
});

test("an element added on each side of a partition survives it", BOTH, async ({ page }) => {
  await lab.open();
  await lab.ensureRunning();
  await lab.faster(3);
  const cutOff = await lab.leaderName();
  await lab.node(cutOff).click();
  await page.keyboard.press("p");
  await expect(page.getByRole("button", { name: "Heal", exact: true })).toBeEnabled();
  await expect(async () => {
    const names = await lab.leader.evaluateAll((all) =>
      all.map((node) => node.getAttribute("aria-label").split(",")[0]),
    );
    expect(names.some((name) => name !== cutOff)).toBe(true);
  }).toPass();
  const majority = (await lab.leader.evaluateAll((all) =>
    all.map((node) => node.getAttribute("aria-label").split(",")[0]),
  )).find((name) => name !== cutOff);
  await lab.tab("Merges");
  await lab.add(cutOff, "saffron");
  await lab.add(majority, "vanilla");
  await expect(lab.card(cutOff)).toContainText("saffron");
  await expect(lab.card(majority)).toContainText("vanilla");
  await expect(lab.card(majority)).not.toContainText("saffron");
  await lab.heal();
  for (const node of [cutOff, majority]) {
    await expect(lab.card(node)).toContainText("saffron");
    await expect(lab.card(node)).toContainText("vanilla");
  }
  await expect(lab.disclosure("Invariants")).toContainText("no violations");
});

/** A quarter of an hour of calm, then six times the load: 60 times faster, in 15 seconds. */
function trace() {
  const minutes = Array.from({ length: 240 }, (_, minute) => {
    const two = (number) => String(number).padStart(2, "0");
    const time = `${two(Math.floor(minute / 60))}:${two(minute % 60)}:00`;
    return `1998-07-07 ${time},${minute < 15 ? 9_000 : 54_000}`;
  });
  return ["period,count", ...minutes].join("\n");
}

test("a load trace makes the fleet grow", BOTH, async () => {
  await lab.open();
  await lab.give("rush.csv", trace());
  await lab.ensureRunning();
  await lab.faster(7);
  await lab.tab("Scaling");
  await expect(lab.nodes).not.toHaveCount(5);
  await expect(lab.panel).toContainText("rush.csv");
});

test("an answer of Prometheus is a load, too", async () => {
  await lab.open();
  const values = Array.from({ length: 60 }, (_, minute) => [1_750_000_000 + 60 * minute, `${100 + minute}`]);
  const data = { resultType: "matrix", result: [{ metric: { job: "shop" }, values }] };
  await lab.give("answer.json", JSON.stringify({ status: "success", data }));
  await expect(lab.panel).toContainText("answer.json");
});

test("a bad trace is refused with its place, and the run goes on", async ({ page }) => {
  await lab.open();
  await lab.ensureRunning();
  await lab.give("broken.csv", "period,count\n1998-07-07 00:00:00,5\n1998-07-07 00:01:00,many\n");
  await expect(page.getByText(/line 3/i).first()).toBeVisible();
  await expect(lab.leader).toHaveCount(1);
});

test("a file that can be read in more than one way is asked about", async ({ page }) => {
  await lab.open();
  const rows = Array.from({ length: 12 }, (_, hour) => `05/06/2025 ${hour + 8}:00;${hour * 90};${hour * 70}`);
  await lab.give("shops.csv", ["Time;north;south", ...rows].join("\n"));
  const notice = page.getByRole("alert");
  await expect(notice).toContainText(/several columns have numbers/i);
  await notice.getByRole("button", { name: "Sum of all columns" }).click();
  await expect(notice).toContainText("may be 5 June 2025 or 6 May 2025");
  await notice.getByRole("button", { name: "5 June 2025" }).click();
  await expect(notice).toContainText("column `north` + column `south`");
  await expect(lab.panel).toContainText("shops.csv");
});

test("a link reproduces the run, and a damaged one says so", BOTH, async ({ page }) => {
  await lab.open();
  await lab.ensureRunning();
  await lab.faster(3);
  const crashed = await lab.leaderName();
  await lab.node(crashed).click();
  await page.keyboard.press("c");
  await expect(lab.node(crashed)).toHaveAccessibleName(/crashed/i);
  await expect(page).toHaveURL(/#v1\./);
  const link = new URL(page.url()).hash;
  await page.goto("about:blank");
  await lab.open(link);
  await lab.ensureRunning();
  await lab.faster(3);
  await expect(lab.node(crashed)).toHaveAccessibleName(/crashed/i);
  await page.goto("about:blank");
  await lab.open(link.slice(0, 40));
  await expect(page.getByText(/truncated or damaged/)).toBeVisible();
});

test("going back finds what was", BOTH, async ({ page }) => {
  await lab.open();
  await lab.ensureRunning();
  await lab.faster(3);
  await lab.leaderName();
  await page.keyboard.press("Space");
  await page.keyboard.press("Home");
  await expect(page.getByText("Waiting for the first election").first()).toBeVisible();
  await expect(lab.leader).toHaveCount(0);
});

test("a wasm file that does not load is reported in words", async ({ page }) => {
  await page.route("**/*.wasm", (route) => route.abort());
  await lab.goto();
  await expect(page.getByRole("alertdialog")).toBeVisible();
  lab.complaints.length = 0;
});

for (const [width, height] of [[1440, 900], [390, 844]]) {
  for (const colorScheme of ["light", "dark"]) {
    const details = width === 1440 && colorScheme === "light" ? {} : RELEASE;
    test(`axe finds nothing at ${width} in ${colorScheme}`, details, async ({ page }) => {
      await page.setViewportSize({ width, height });
      await page.emulateMedia({ colorScheme, reducedMotion: "reduce" });
      await lab.open();
      await expect(lab.leader).toHaveCount(1);
      for (const tab of ["Raft", "Merges", "Scaling", "Invariants", "Events", "Scenario"]) {
        await lab.tab(tab);
        // Elsewhere, the sticky timeline can cover half of a button, which axe then counts as too small.
        await page.evaluate(() => scrollTo(0, document.documentElement.scrollHeight));
        const { violations } = await new AxeBuilder({ page })
          .withTags(["wcag2a", "wcag2aa", "wcag21aa", "wcag22aa", "best-practice"])
          .analyze();
        expect(violations.map(({ id, nodes }) => `${tab}: ${id}: ${nodes[0].html}`)).toEqual([]);
      }
      const overflow = await page.evaluate(
        () => document.documentElement.scrollWidth - document.documentElement.clientWidth,
      );
      expect(overflow).toBe(0);
    });
  }
}
