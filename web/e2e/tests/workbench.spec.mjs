// An operator's steps through the Scaling workbench.
import { execFileSync } from "node:child_process";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { basename } from "node:path";
import { fileURLToPath } from "node:url";
import { AxeBuilder } from "@axe-core/playwright";
import { expect, test as base } from "@playwright/test";
import { scenario } from "../fleet.mjs";
import { Lab } from "./lab.mjs";
import { BOTH } from "./tags.mjs";
import { drop, shared, Workbench, WORLD_CUP } from "./workbench.mjs";

/** The command line's scores. To record them again, set `QUORATE_RECORD_WITH` to the path of `quorate`. */
const SCORES = new URL("workbench-scores.json", import.meta.url);
const FLASH_DAY = fileURLToPath(new URL("../../../sim/replay/data/flash_day.csv", import.meta.url));

const MANIFEST = `
apiVersion: autoscaling/v1
kind: HorizontalPodAutoscaler
metadata: {name: checkout, namespace: store}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: StatefulSet, name: checkout}
  minReplicas: 2
  maxReplicas: 10
  targetCPUUtilizationPercentage: 40
`;

/** 100 requests per second from 2025-06-02, with 500 during the one minute at 10:01. */
function traffic(minutes = 3_000) {
  const row = (_, minute) => `${1_748_822_400 + 60 * minute},${minute === 601 ? 30_000 : 6_000}`;
  return ["time,requests", ...Array.from({ length: minutes }, row)].join("\n");
}

const test = base.extend({
  bench: async ({ page }, use) => {
    const { complaints } = new Lab(page);
    const bench = new Workbench(page);
    await bench.open();
    await use(bench);
    expect(complaints).toEqual([]);
  },
});

test("the result says when its baseline has no margin, and when another policy wins", async ({ bench, page }) => {
  await expect(bench.verdict).toContainText("than HPA");
  await expect(page.getByRole("note")).toHaveText(/^HPA targets 80%.*KPA beats Quorate on both cost and overload\.$/);
  await page.getByRole("combobox", { name: "Baseline" }).selectOption("KPA");
  await expect(page.getByRole("note")).toHaveCount(0);
});

test("an operator compares a manifest, inspects an overload and runs it on the cluster", BOTH, async ({ bench, page }) => {
  await drop(page, { "week.csv": traffic(), "hpa.yaml": MANIFEST });
  await expect(bench.card("Recording")).toContainText("3,000, one every 1 min");
  await expect(bench.card("Fleet and demand")).toContainText("peak 500 requests/s");
  await expect(bench.verdict).toContainText(/^Quorate is \d+% more expensive than your policy “checkout”/);
  await bench.button("Fit the peak to 10 nodes").click();
  await expect(bench.verdict).toContainText(/^Quorate is \d+% cheaper than your policy “checkout”/);
  await bench.button("Set the fleet minimum to 2").click();
  await expect(bench.card("Export")).toContainText("minReplicas: 2");
  expect(await bench.download("Download")).toMatch(/namespace: store.*kind: StatefulSet.*minReplicas: 2/s);
  expect(await bench.download("Save report")).toMatch(/^<!doctype html>.*checkout.*--peak-nodes 8/is);

  await bench.button("Next overload").click();
  const decisions = bench.card("Decisions");
  await expect(decisions.getByRole("heading")).toHaveText("Decisions at 2025-06-02 10:01");
  await expect(decisions.getByRole("listitem").last()).toContainText(/checkout4 ready, 6 short.*What would change it/);
  const link = page.getByRole("link", { name: "Run this on the cluster" });
  const [popup] = await Promise.all([page.context().waitForEvent("page"), link.click()]);
  await expect(popup.getByText(/^Quorate at 2025-06-02 10:01/)).toBeVisible();
  await expect(new Lab(popup).time).toContainText("2:45.000");
  await expect(popup.getByRole("tabpanel")).toContainText("week.csv (excerpt)");
});

test("the scores equal those of the command that the page shows", BOTH, async ({ bench }) => {
  const expected = JSON.parse(readFileSync(SCORES, "utf8"));
  const cases = [
    [400, FLASH_DAY],
    [700, shared("traces/nab_elb_request_count_8c0756.csv"), shared("samples/manifests/v1.yaml")],
    [120, WORLD_CUP, shared("samples/manifests/v1.yaml")],
  ];
  for (const [startUp, ...files] of existsSync(WORLD_CUP) ? cases : cases.slice(0, 1)) {
    await bench.set("Start-up time", startUp);
    await bench.input.setInputFiles(files.toReversed());
    await bench.settled(basename(files[0]));
    const command = await bench.card("How the replay works").getByRole("code").textContent();
    if (process.env.QUORATE_RECORD_WITH) {
      expected[command] = scoresOf(process.env.QUORATE_RECORD_WITH, command, files);
      writeFileSync(SCORES, `${JSON.stringify(expected, null, 2)}\n`);
    }
    expect((await bench.scores()).map((it) => Object.values(it).slice(1).join(" "))).toEqual(expected[command]);
  }
});

/** Runs a command, and rounds its scores as the table does. */
function scoresOf(program, command, files) {
  const [, ...words] = command.split(" ").map((word) => files.find((path) => basename(path) === word) ?? word);
  const { policies } = JSON.parse(execFileSync(program, [...words, "--json"], { stdio: "pipe" }));
  return policies.map((it) => {
    const [hours, cost] = [Math.round(it.node_hours * 10) / 10, Math.round(it.billed_node_hours * 0.1 * 100) / 100];
    return [it.under_provisioned_min, hours, cost, it.flips, it.largest_fleet].join(" ");
  });
}

test("the laboratory opens with the whole fleet ready", async ({ bench, page }) => {
  await bench.chart.press("PageUp");
  const ready = await bench.card("Decisions").getByText(/^\d+ ready$/).first().textContent();
  await page.goto(await page.getByRole("link", { name: "Run this on the cluster" }).getAttribute("href"));
  const lab = new Lab(page);
  await expect(lab.time).toContainText("2:45.000");
  await expect(lab.nodes).toHaveCount(parseInt(ready));
  await expect(lab.nodes.last()).not.toHaveAccessibleName(/boot|start/i);
});

test("a policy with a metric that the recording lacks gets no verdict until that is ignored", async ({ bench, page }) => {
  const metrics = [
    { type: "fleet_average", name: "parcels", target: 5_000 },
    { type: "utilization", resource: "cpu", target_percent: 80 },
  ];
  await drop(page, { "depot.json": JSON.stringify({ strategy: { kind: "hpa", metrics } }) });
  await page.getByRole("combobox", { name: "Candidate" }).selectOption("HPA");
  await expect(bench.verdict).toContainText("No fair comparison yet");
  await bench.button("Use only its other metrics").click();
  await expect(bench.verdict).toHaveText("HPA costs the same as your policy “depot”, with the same amount of overload.");
});

test("doubtful and invalid files are not used until the user decides", async ({ bench, page }) => {
  const rows = Array.from({ length: 12 }, (_, hour) => `05/06/2025 ${hour + 8}:00;${hour * 90};${hour * 70}`);
  await drop(page, { "shops.csv": ["Time;north;south", ...rows].join("\n") });
  await bench.button("south").click();
  await expect(bench.card("Recording")).toContainText("flash-sale.csv");
  await page.getByRole("button", { name: "5 June 2025" }).click();
  await expect(bench.card("Recording")).toContainText(/south.*2025-06-05 08:00/);

  await drop(page, { "bad.csv": traffic().replace(",30000", ",many"), "bad.yaml": MANIFEST.replace("10", "ten") });
  await expect(page.getByRole("alert")).toContainText([/bad\.csv was not loaded.*603/, /bad\.yaml.*maxReplicas/]);
  await bench.button("Skip invalid rows").click();
  await expect(bench.card("Recording")).toContainText("Invalid rows skipped: 1.");
  await bench.button("Rates").click();
  await expect(bench.card("Recording")).toContainText("6,000 requests/s");
});

test("the result follows the settings, and a link restores them", async ({ bench, page }) => {
  const before = await bench.scores();
  await page.getByRole("slider", { name: "Start-up time" }).hover();
  await page.mouse.down();
  await expect.poll(async () => (await bench.scores())[1].minutes).toBeGreaterThan(before[1].minutes);
  await page.mouse.up();
  await bench.button("Settings", page.getByRole("group", { name: "Threshold" })).click();
  await bench.set("Scale in below", 95);
  await expect(bench.verdict).toContainText("cannot be replayed. Threshold:");
  await bench.set("Scale in below", 45);
  await bench.set("Price per node-hour", 2);
  await drop(page, { "week.csv": traffic() });
  await bench.settled("week.csv");
  const edited = await bench.scores();

  await bench.button("Copy link").click();
  await page.reload();
  await expect(bench.verdict).toContainText("Drop week.csv");
  await drop(page, { "week.csv": traffic() });
  await bench.settled("week.csv");
  expect(await bench.scores()).toEqual(edited);
  await page.goto(page.url().slice(0, -20));
  await expect(page.getByRole("alert")).toContainText("This link cannot be opened.");
});

test("the chart zooms and selects by pointer and by keyboard", async ({ bench }) => {
  const [chart, { width }] = [bench.card("Fleet and demand"), await bench.chart.boundingBox()];
  const at = (hour) => ({ x: (width * hour) / 24, y: 50 });
  await bench.chart.dragTo(bench.chart, { sourcePosition: at(6.5), targetPosition: at(12.5) });
  await expect(chart).toContainText(/06:\d\d to 2025-06-02 12:/);
  await bench.chart.click();
  await expect(bench.card("Decisions")).toContainText("Decisions at 2025-06-02 09:");
  await bench.button("Show the whole recording").click();
  await expect(chart).toContainText("00:00 to 2025-06-02 23:59");
  await bench.chart.press("End");
  await expect(bench.chart).toHaveAttribute("aria-valuetext", /23:5/);
  await bench.chart.press("+");
  await expect(chart).toContainText(/(11:5\d|12:00) to/);
});

test("a sweep's point becomes the candidate, and a sweep can be stopped", async ({ bench, page }) => {
  const sweep = bench.card("Sweep");
  await page.getByRole("combobox", { name: "Candidate" }).selectOption("HPA");
  await bench.button("Run sweep").click();
  const row = sweep.getByRole("row").last();
  const minutes = Number(await row.getByRole("cell").first().textContent());
  await bench.button("Use", row).click();
  await expect(bench.verdict).toContainText(/^HPA-tuned is \d+% more expensive than HPA, but has \d+ fewer minutes/);
  expect((await bench.scores()).at(-1)).toMatchObject({ name: "HPA-tuned", minutes });

  // Both clicks happen in one task, so the sweep cannot finish between them.
  const label = await bench.button("Run sweep").evaluate(async (button) => {
    const changed = new Promise((resolve) => {
      new MutationObserver(resolve).observe(button, { subtree: true, characterData: true });
    });
    button.click();
    await changed;
    button.click();
    return button.textContent;
  });
  expect(label).toBe("Stop");
  await bench.download("Save report");
  await expect(sweep).not.toContainText("Tried");
});

test("the page is accessible in both themes, and fits a phone", async ({ bench, page }) => {
  await drop(page, { "hpa.yaml": MANIFEST, "empty.csv": "" });
  await bench.button("Settings", page.getByRole("group", { name: "checkout" })).click();
  await bench.button("Run sweep").click();
  await bench.chart.press("Home");
  await expect(bench.card("Sweep").getByRole("table")).toBeVisible();
  for (const [width, colorScheme] of [[1440, "light"], [390, "dark"]]) {
    await page.setViewportSize({ width, height: 900 });
    await page.emulateMedia({ colorScheme, reducedMotion: "reduce" });
    const { violations } = await new AxeBuilder({ page }).analyze();
    expect(violations.map(({ id, nodes }) => `${id}: ${nodes[0].html}`)).toEqual([]);
    expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(width);
  }
});

test("the laboratory loads the workbench only when traffic or a manifest is dropped", BOTH, async ({ page }) => {
  const [lab, bench, requests] = [new Lab(page), new Workbench(page), []];
  page.on("request", (request) => requests.push(request.url()));
  await lab.open();
  await drop(page, { "three.json": scenario(3, 3) });
  await expect(lab.nodes).toHaveCount(3);
  await lab.give("week.csv", traffic());
  await expect(page.getByTitle("Peak load")).toHaveText("500");
  await expect(page.getByText("Start-up times and cooldowns are not sped up.")).toBeVisible();
  expect(requests.filter((url) => /workbench|\.css$/.test(url))).toEqual([]);
  await drop(page, { "week.csv": traffic(), "hpa.yaml": MANIFEST });
  await bench.settled("week.csv");
  await expect(bench.verdict).toContainText("your policy “checkout”");
});

base("a workbench that is still building says so, and opens when it is ready", async ({ page }) => {
  const path = fileURLToPath(new URL("../../workbench/building.js", import.meta.url));
  let isBuilt = false;
  // The route stays in place. Removing it while it answers one of the page's polls fails the test.
  await page.route("**/quorate-workbench.js", (route) => (isBuilt ? route.continue() : route.fulfill({ path })));
  await page.goto("/workbench.html");
  await expect(page.getByText("The workbench is still building")).toBeVisible();
  isBuilt = true;
  await new Workbench(page).settled("flash-sale.csv");
});
