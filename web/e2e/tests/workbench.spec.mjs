// An operator's steps through the Scaling workbench.
import { execFileSync } from "node:child_process";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { basename } from "node:path";
import { fileURLToPath } from "node:url";
import { AxeBuilder } from "@axe-core/playwright";
import { expect, test as base } from "@playwright/test";
import { scenario } from "../fleet.mjs";
import { Lab } from "./lab.mjs";
import { BOTH, CI } from "./tags.mjs";
import { drop, shared, Workbench, WORLD_CUP } from "./workbench.mjs";

/** The command line's scores. To record them again, set `QUORATE_RECORD_WITH` to the path of `quorate`. */
const SCORES = new URL("workbench-scores.json", import.meta.url);
/** A `w1` link of a release with its scores, and the `w2` link that version 0.2.0 makes of it. */
const OLD_LINK = JSON.parse(readFileSync(new URL("workbench-link.json", import.meta.url), "utf8"));
const FLASH_DAY = fileURLToPath(new URL("../../../sim/traces/data/flash_day.csv", import.meta.url));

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

/** Rows with the load `count(index)`, from a minute after 2025-06-02 and in steps of minutes. */
function csv(count, rows, { from = 0, step = 1 } = {}) {
  const row = (_, index) => `${1_748_822_400 + 60 * (from + step * index)},${count(index)}`;
  return ["time,requests", ...Array.from({ length: rows }, row)].join("\n");
}

/** 100 requests per second, with 500 during the one minute at 10:01. */
const traffic = () => csv((minute) => (minute === 601 ? 30_000 : 6_000), 3_000);
const steady = (count, rows, times) => csv(() => count, rows, times);

const test = base.extend({
  bench: async ({ page }, use) => {
    const { complaints } = new Lab(page);
    const bench = new Workbench(page);
    await bench.advance();
    await bench.open();
    await use(bench);
    expect(complaints).toEqual([]);
  },
});

base("a phone shows the advice and its download, asks for a capacity, and remembers Advanced", BOTH, async ({ page }) => {
  const bench = new Workbench(page);
  await page.setViewportSize({ width: 390, height: 750 });
  await bench.open();
  await bench.button("An HPA").click();
  await expect(bench.verdict).toContainText(/minimum.* from 20 to \d+ replica.*That saves/);
  await page.evaluate(() => scrollTo(0, 0));
  for (const part of [bench.verdict, page.locator(".plot"), bench.button("Download the new shop.yaml")]) {
    await expect(part).toBeInViewport({ ratio: 0.99 });
  }
  await bench.input.setInputFiles(FLASH_DAY);
  await expect(bench.verdict).toContainText("How much load can one replica serve?");
  await expect(page.getByRole("textbox", { name: "Capacity of a replica" })).toBeInViewport();
  await bench.guess.click();
  await expect(page.getByText("The advice keeps the minimum and the maximum")).toBeVisible();
  await page.getByRole("button", { name: "Advanced" }).click();
  await page.reload();
  await expect(bench.card("Scores")).toBeVisible();
});

test("the saved manifest changes only the advised lines, and gives the promised cost", CI, async ({ bench, page }) => {
  // The capacity follows from the recorded replicas and the CPU target, which the advice changes.
  const replicas = (row) => 3 + Math.abs((row % 12) - 6);
  const day = csv((row) => [replicas(row) * 24_000, replicas(row)], 144, { step: 10 }).replace("\n", ",replicas\n");
  const commented = MANIFEST.replace("40", "40 # Chosen in 2019.");
  const tested = `---
kind: StatefulSet
metadata: {name: checkout, namespace: store, annotations: {quorate/full-at-millicores: "500"}}
spec: {template: {spec: {containers: [{name: app, resources: {requests: {cpu: 500m}}}]}}}
`;
  const manifest = `\ufeff# Owned by the store team.${commented}${tested}`.replaceAll("\n", "\r\n");
  await drop(page, { "day.csv": day, "hpa.yaml": manifest });
  await expect(bench.verdict).toContainText(/^Raise the CPU target of store\/checkout from 40%.*That saves/);
  await expect(bench.card("Recording")).toContainText(/derived One replica serves up to 100 requests/);
  const [minutes, , price] = await bench.advised("Cheapest", "After the change");
  const cost = Number(price.slice(1));
  expect(minutes).toBe("untested");
  await expect(bench.card("Advice")).toContainText("cannot reach 50% of their CPU request");
  await expect(bench.card("Advice")).toContainText("assumes that they share the load evenly");
  const offer = page.getByRole("group", { name: "Cheapest" });
  await expect(offer).toContainText("-  targetCPUUtilizationPercentage: 40 # Chosen in 2019.");
  const saved = await bench.download("Save hpa.yaml", offer);
  const withoutValues = (text) => text.replace(/(Percentage|minReplicas): \d+/g, "");
  expect(withoutValues(saved)).toBe(withoutValues(manifest));
  const report = await bench.download("Save report");
  expect(report).toContain(await bench.verdict.getByRole("paragraph").first().textContent());
  expect(report).toMatch(/less than four days of load/);
  expect(report).toContain("One replica serves up to 100 requests");

  await drop(page, { "hpa.yaml": saved });
  await expect(page.getByRole("combobox", { name: "Your autoscaler" })).toHaveValue("checkout-2");
  await expect.poll(() => bench.scores()).toContainEqual(expect.objectContaining({ name: "checkout-2", cost }));
  await expect(bench.card("How the replay works")).toContainText("--capacity 100");
  await bench.set("Added overload a day", 2);
  await expect(bench.card("How the replay works")).toContainText("--overload-budget 120s");
});

test("an operator cancels the tuning, inspects an overload and runs it on the cluster", BOTH, async ({ bench, page }) => {
  // The click comes in the task in which the tuning starts, so the tuning cannot end first.
  await bench.card("Result").evaluate((card) => {
    new MutationObserver((_, observer) => {
      if (!/Looking for better settings for checkout.*Tuning: /.test(card.textContent)) return;
      observer.disconnect();
      card.querySelector("button").click();
    }).observe(card, { subtree: true, childList: true, characterData: true });
  });
  await drop(page, { "week.csv": traffic(), "hpa.yaml": MANIFEST });
  await bench.guess.click();
  await expect(bench.verdict).toHaveText("The policies have not been tuned, so there is no advice.");
  await expect(bench.card("Advice")).toBeHidden();
  expect(await bench.download("Save report")).toMatch(/have not been tuned.*Assumed:.*hpa\.yaml#checkout/s);
  await expect(bench.card("Recording")).toContainText("3,000, one every 1 min");
  await expect(bench.card("Fleet and demand")).toContainText("peak 500 requests/s");
  await expect(bench.card("Recording")).toContainText("assumed One replica serves up to 100 requests");
  await bench.set("Capacity of a replica", 10);
  await bench.button("Fit the peak to 10 replicas").click();
  await expect(bench.card("Recording")).toContainText("given One replica serves up to 62.5 requests");
  await page.getByRole("combobox", { name: "Inspect" }).selectOption("Quorate");
  await bench.set("Fleet minimum", 2);
  await expect(bench.card("Export")).toContainText("minReplicas: 2");
  expect(await bench.download("Download")).toMatch(/namespace: store.*kind: StatefulSet.*minReplicas: 2/s);

  await bench.button("Next overload").click();
  const decisions = bench.card("Decisions");
  await expect(decisions.getByRole("heading")).toHaveText("Decisions at 2025-06-02 10:01");
  await expect(decisions.getByRole("listitem").first()).toContainText(/checkout4 ready, 6 short.*What would change it/);
  const link = decisions.getByRole("link", { name: "Run this on the cluster" });
  const [popup] = await Promise.all([page.context().waitForEvent("page"), link.click()]);
  await expect(popup.getByText(/^Quorate at 2025-06-02 10:01/)).toBeVisible();
  const lab = new Lab(popup, { isAdvanced: false });
  await expect(lab.time).toContainText("2:45.000");
  await expect(lab.panel).toContainText("week.csv (excerpt)");
});

test("a figure is the same wherever it appears, also for hourly rows", async ({ bench, page }) => {
  await bench.tuned();
  const [before, after] = [await bench.advised("Trade-off", "Today"), await bench.advised("Trade-off", "After")];
  await expect(bench.verdict).toContainText(`from ${before[0]} min to ${after[0]} min`);
  await expect.poll(() => bench.charted("With advice")).toBeCloseTo(Number(after[0]), 0);
  expect((await bench.scores())[0].minutes).toBe(Number(before[0]));
  await expect(bench.card("Today against the proposal")).toContainText(`above 80%)${before[0]} → ${after[0]}`);
  await expect(page.getByRole("main")).not.toContainText(/slo_utilization|[Hh]igh CPU|KPA/);
  const [, billed, cost] = await bench.advised("Table of scores", "Knative");
  expect(billed * 0.1).toBeCloseTo(Number(cost.slice(1)), 1);
  await expect(page.locator(".scatter .x")).toHaveText(/^(\$\d*[05]){2,}$/);
  const [, target] = /to (\d+)%/.exec(await bench.verdict.textContent());
  for (const button of ["Download the new HPA.yaml", "Download"]) {
    expect(await bench.download(button)).toContain(`averageUtilization: ${target}`);
  }
  const capacity = await page.getByRole("textbox", { name: "Capacity of a replica" }).inputValue();
  await expect(bench.card("Recording")).toContainText(`up to ${capacity} requests`);

  await drop(page, { "hourly.csv": csv((hour) => (hour % 6 ? 9_000 : 40_000), 24, { step: 60 }), "a.json": "{a: 1}" });
  await expect(page.getByRole("alert")).toContainText("a.json is neither a recording nor a manifest.");
  await bench.guess.click();
  await expect(bench.verdict).toContainText("the recording is too coarse");
  for (const { name, minutes } of await bench.scores()) expect(await bench.charted(name)).toBeCloseTo(minutes, 0);
});

test("the first sample has one warning, and its chart marks the overload that the figures count", async ({ bench, page }) => {
  await bench.tuned();
  await expect(page.locator(".warnings").getByRole("note")).toHaveCount(1);
  const overview = bench.card("Today against the proposal");
  await expect(overview.locator(".strip")).toHaveText(["Today", "Proposal"]);
  const marks = overview.locator(".strip path").first();
  const unbounded = await marks.getAttribute("d");
  expect(unbounded).toMatch(/^M/);
  await bench.set("Fleet maximum", 20);
  await expect(bench.button("Raise the maximum")).toBeVisible();
  await bench.tuned();
  await expect(marks).toHaveAttribute("d", unbounded);
});

test("the advice for an edited policy has a download", async ({ bench, page }) => {
  await bench.button("An HPA").click();
  await bench.button("Settings", page.getByRole("group", { name: "shop" })).click();
  await bench.set("Minimum replicas", 25);
  await expect(bench.verdict).toContainText(/from 25 to \d+ replica/);
  const [, minimum] = /from 25 to (\d+)/.exec(await bench.verdict.textContent());
  expect(await bench.download("Download the new edited-shop.yaml")).toContain(`minReplicas: ${minimum}\n`);
});

test("the headline does not say to keep settings that are often overloaded", async ({ bench, page }) => {
  await drop(page, { "spikes.csv": csv((row) => (row % 2 ? 240_000 : 12_000), 288, { step: 10 }), "hpa.yaml": MANIFEST });
  await bench.guess.click();
  await expect(bench.verdict).toContainText("No advice for store/checkout: it is overloaded in the replay");
});

test("a new result keeps typed digits, and a reload keeps the files", async ({ bench, page }) => {
  const capacity = page.getByRole("textbox", { name: "Capacity of a replica" });
  // In a private window, WebKit refuses to store a File.
  await page.workers()[0].evaluate(() => {
    const { put } = IDBObjectStore.prototype;
    IDBObjectStore.prototype.put = function (value, key) {
      return put.call(this, value instanceof File ? Symbol() : value, key);
    };
  });
  await drop(page, { "week.csv": traffic() });
  await bench.settled("week.csv");
  await capacity.fill("100");
  await drop(page, { "hpa.yaml": MANIFEST.replace("minReplicas: 2", "minReplicas: 9 # Raised for the last sale.") });
  await bench.settled("hpa.yaml");
  expect(await capacity.inputValue()).toBe("100");
  await capacity.press("Enter");
  await page.reload();
  await bench.settled("week.csv");
  await bench.tuned();
  await expect(bench.card("Advice")).toContainText("-  minReplicas: 9 # Raised for the last sale.");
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
    const command = await bench.command();
    if (process.env.QUORATE_RECORD_WITH) {
      expected[command] = scoresOf(process.env.QUORATE_RECORD_WITH, command, files);
      writeFileSync(SCORES, `${JSON.stringify(expected, null, 2)}\n`);
    }
    expect((await bench.scores()).map(numbers)).toEqual(expected[command].scores);
    if (files[0] === FLASH_DAY) {
      await bench.guess.click();
      await bench.tuned();
      await expect(bench.verdict).toContainText("does not justify a higher cost");
      const matched = bench.card("Cost against overload").locator("td:nth-child(3)");
      await expect(matched).toHaveText(expected[command].matched);
    }
  }
});

const numbers = (scores) => Object.values(scores).slice(1).join(" ");

/** Runs a command, and rounds its results as the page does. */
function scoresOf(program, command, files) {
  const [, , ...words] = command.split(" ").map((word) => files.find((path) => basename(path) === word) ?? word);
  const verb = files[0] === FLASH_DAY ? "advise" : "scale";
  const output = execFileSync(program, [verb, ...words, "--json"], { stdio: "pipe" });
  const { policies, advice, frontiers } = JSON.parse(output);
  const format = new Intl.NumberFormat("en", { maximumFractionDigits: 1, roundingMode: "halfEven" });
  const minutes = (it) => format.format(it.under_provisioned_min);
  const scores = policies.map((it) => {
    const [hours, cost] = [Math.round(it.node_hours * 10) / 10, Math.round(it.billed_node_hours * 0.1 * 100) / 100];
    return [minutes(it).replace(",", ""), hours, cost, it.flips, it.largest_fleet].join(" ");
  });
  if (!advice) return { scores };
  return { scores, matched: frontiers.map(({ matched }) => (matched ? minutes(matched.outcome) : "–")) };
}

test("the laboratory opens with the whole fleet ready", async ({ bench, page }) => {
  await bench.chart.press("PageUp");
  const ready = await bench.card("Decisions").getByText(/^\d+ ready$/).first().textContent();
  await page.goto(await bench.card("Decisions").getByRole("link").getAttribute("href"));
  const lab = new Lab(page);
  await expect(lab.time).toContainText("2:45.000");
  await expect(lab.nodes).toHaveCount(parseInt(ready));
  await expect(lab.nodes.last()).not.toHaveAccessibleName(/boot|start/i);
});

test("a policy whose metric is missing gets no score until the metric is mapped", async ({ bench, page }) => {
  const policy = { strategy: { kind: "hpa", metrics: [{ type: "fleet_average", name: "parcels", target: 5_000 }] } };
  const recording = steady("6000,35", 60).replace("requests", "requests,waiting");
  await drop(page, { "depot.json": JSON.stringify(policy), "hour.csv": recording });
  await bench.settled("hour.csv");
  await expect(bench.verdict).toContainText("depot has no score: it scales on parcels");
  expect((await bench.scores()).map(({ name }) => name)).toEqual(["Quorate", "HPA", "Knative", "Threshold", "Nomad"]);
  await expect(bench.card("Cost against overload")).not.toContainText(/depot|yours/);
  await expect(bench.button("Run sweep")).toBeDisabled();

  const source = page.getByRole("group", { name: "parcels" }).getByRole("combobox", { name: "Source" });
  const fleet = async () => (await bench.scores()).find(({ name }) => name === "depot")?.hours;
  await source.selectOption("Column waiting");
  await expect.poll(fleet).toBeLessThan(12);
  await source.selectOption("Requests in flight");
  await expect(bench.card("Recording")).toContainText("assumed A request takes 0.1 s.");
  await bench.set("Request duration", 1_000);
  await bench.set("Factor or value", 2);
  await expect.poll(fleet).toBeGreaterThan(38);
  await expect(bench.card("How the replay works")).toContainText("--metric 'parcels=concurrency*2' --request-duration 1000ms");
});

test("of several recordings, none is ignored without a word", async ({ bench, page }) => {
  const [recording, alerts] = [bench.card("Recording"), page.getByRole("alert")];
  await drop(page, { "shop.csv": steady(6_000, 120), "empty.csv": "", "search.csv": steady(3_000, 24, { from: 60, step: 5 }) });
  await expect(alerts).toContainText([/empty\.csv was not loaded/, /Which recording.*shop\.csv.*search\.csv/]);
  await expect(recording).toContainText("No recording yet");
  await bench.button("Add them up").click();
  await expect(recording).toContainText(/12, one every 5 min.*110 requests\/s.*Rows of shop\.csv left out.*: 60\./);
  await bench.button("Use only search.csv").click();
  await expect(recording).toContainText(/search\.csv.*10.0 requests\/s/);

  await drop(page, { "later.csv": steady(600, 60, { from: 59 }), "earlier.csv": steady(60, 60) });
  await bench.button("Join them in order").click();
  await expect(recording).toContainText("119, one every 1 min");
});

for (const version of ["w1", "w2"]) {
  test(`a ${version} link of a released workbench gives the same scores`, CI, async ({ bench, page }) => {
    await page.goto(`/workbench.html${OLD_LINK[version]}`);
    await expect(page.getByRole("combobox", { name: "Your autoscaler" })).toHaveValue("depot");
    const scores = async () => Object.fromEntries((await bench.scores()).map((it) => [it.name, numbers(it)]));
    // `threshold` of that release also counted the nodes that were still starting, and grew to 99.
    await expect.poll(scores).toEqual({ ...OLD_LINK.scores, Threshold: "21 415.5 41.79 0 38" });
    await expect(bench.button("Use exact timing")).toBeVisible();
  });
}

test("doubtful and invalid files are not used until the user decides", async ({ bench, page }) => {
  const rows = Array.from({ length: 12 }, (_, hour) => `05/06/2025 ${hour + 8}:00;${hour * 90};${hour * 70}`);
  await drop(page, { "shops.csv": ["Time;north;south", ...rows].join("\n") });
  await bench.button("south").click();
  await expect(bench.card("Recording")).toContainText("No recording yet");
  await page.getByRole("button", { name: "5 June 2025" }).click();
  await expect(bench.card("Recording")).toContainText(/south.*2025-06-05 08:00/);

  await drop(page, { "bad.csv": traffic().replace(",30000", ",many"), "bad.yaml": MANIFEST.replace("10", "ten") });
  await expect(page.getByRole("alert")).toContainText([/bad\.yaml.*maxReplicas/, /bad\.csv was not loaded.*603/]);
  await bench.button("Skip invalid rows").click();
  await expect(bench.card("Recording")).toContainText("Invalid rows skipped: 1.");
  await bench.button("Rates").click();
  await expect(bench.card("Recording")).toContainText("6,000 requests/s");
});

test("the summary shows the start-up time that a saved manifest records", async ({ bench, page }) => {
  const workload = `---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: checkout, namespace: store, annotations: {quorate/start-up-seconds: "45"}}
spec: {template: {spec: {containers: [{name: app, resources: {requests: {cpu: 500m}}}]}}}
`;
  await drop(page, { "week.csv": traffic(), "hpa.yaml": MANIFEST + workload });
  await bench.settled("week.csv");
  await expect(bench.card("Recording").locator("summary").first()).toContainText("45 s to start");
});

test("the result follows the settings, and a link restores them", async ({ bench, page }) => {
  const before = await bench.scores();
  await page.getByRole("slider", { name: "Start-up time" }).hover();
  await page.mouse.down();
  await expect.poll(async () => (await bench.scores())[0].minutes).toBeGreaterThan(before[0].minutes);
  await page.mouse.up();
  await bench.button("Settings", page.getByRole("group", { name: "Threshold" })).click();
  await page.getByRole("textbox", { name: "Scale in below" }).fill("95");
  await page.keyboard.press("Enter");
  await expect(bench.verdict).toContainText(/cannot be replayed.Threshold:/);
  await bench.set("Scale in below", 45);
  await bench.set("Price per replica-hour", 2);
  await drop(page, { "week.csv": traffic() });
  await bench.settled("week.csv");
  const edited = await bench.scores();

  const other = await bench.elsewhere(await bench.link());
  await expect(other.verdict).toContainText("Drop week.csv");
  await expect(other.page.getByRole("textbox", { name: "Fleet maximum" })).toHaveValue("");
  await drop(other.page, { "week.csv": traffic() });
  await other.settled("week.csv");
  expect(await other.scores()).toEqual(edited);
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

test("a sweep's point joins the policies, and a sweep can be stopped", async ({ bench }) => {
  const sweep = bench.card("Sweep");
  await bench.button("Run sweep").click();
  const row = sweep.getByRole("row").last();
  const minutes = Number(await row.getByRole("cell").first().textContent());
  await bench.button("Use", row).click();
  await expect.poll(async () => (await bench.scores()).at(-1)).toMatchObject({ name: "HPA-tuned", minutes });
  await bench.settled();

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
  await bench.download("Save as CSV");
  await expect(sweep).not.toContainText("Tried");
});

test("the page is accessible in both themes, and fits a phone", BOTH, async ({ bench, page }) => {
  await drop(page, { "hpa.yaml": MANIFEST, "empty.csv": "", "day.csv": readFileSync(FLASH_DAY, "utf8") });
  await bench.guess.click();
  await bench.button("Settings", page.getByRole("group", { name: "checkout" })).click();
  await bench.button("Run sweep").click();
  await bench.chart.press("Home");
  await expect(bench.card("Sweep").getByRole("table")).toBeVisible();
  await bench.tuned();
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
  await expect(lab.panel).toContainText("week.csv");
  await expect(page.getByText("Start-up times and cooldowns are not sped up.")).toBeVisible();
  expect(requests.filter((url) => /workbench|\.css$/.test(url))).toEqual([]);
  await drop(page, { "week.csv": traffic(), "hpa.yaml": MANIFEST });
  await bench.settled("week.csv");
  await expect(bench.card("Recording")).toContainText("checkout");
});

base("a workbench that is still building says so, and opens when it is ready", async ({ page }) => {
  const path = fileURLToPath(new URL("../../src/shared/building.html", import.meta.url));
  let isBuilt = false;
  // The route stays in place. Removing it while it answers one of the page's polls fails the test.
  await page.route("**/workbench.html", (route) => (isBuilt ? route.continue() : route.fulfill({ path })));
  await page.goto("/workbench.html");
  await expect(page.getByText("This page is still building")).toBeVisible();
  isBuilt = true;
  await new Workbench(page).settled("flash-sale.csv");
});
