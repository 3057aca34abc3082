// How long a visitor waits for the first picture, how long the page works per frame, and what it looks like.
//
//   cargo xtask build && cd web/e2e && npm ci && npm run measure [-- DIRECTORY FOR SCREENSHOTS]
import { chromium, expect } from "@playwright/test";
import { atRest, LAUNCH } from "./browser.mjs";
import { scenario } from "./fleet.mjs";
import { DIST, serve, serveSlowly } from "./serve.mjs";
import { Lab, openAdvanced, PATH } from "./tests/lab.mjs";

const PORT = 4174;
const SLOW_PORT = 4175;
const SECONDS = 10;
const VISITS = 7;
/** Where speeds lie on their scale. */
const STOPS = { 1: 4, 10: 7, 100: 10 };
const shots = process.argv[2];

const server = await serve(DIST, PORT);
const browser = await chromium.launch(LAUNCH);

const percentile = (sorted, share) => sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * share))];

async function open(width, height, colorScheme) {
  const page = await browser.newPage({ viewport: { width, height }, colorScheme });
  await page.addInitScript(noteLongTasks);
  await openAdvanced(page);
  await page.goto(`http://127.0.0.1:${PORT}${PATH}`);
  await page.getByRole("button", { name: /^n\d+, leader,/i }).first().waitFor({ timeout: 60_000 });
  return page;
}

/** Notes how long each task of the main thread took that took more than 50 ms. */
function noteLongTasks() {
  window.longTasks = [];
  const note = (list) => window.longTasks.push(...list.getEntries().map(({ duration }) => duration));
  new PerformanceObserver(note).observe({ type: "longtask" });
}

/** Opens a run of a scenario, at so many times real time. */
async function run(text, speed) {
  const page = await open(1440, 900, "light");
  const file = { name: "scenario.json", mimeType: "application/json", buffer: Buffer.from(text) };
  await page.getByLabel("Load trace or scenario file").setInputFiles(file);
  await expect(page).toHaveTitle(new RegExp(`^${JSON.parse(text).name}`));
  await page.getByRole("slider", { name: "Speed" }).fill(String(STOPS[speed]));
  return page;
}

/** The simulated time that a page shows, in seconds. */
async function simulated(page) {
  const [clock] = (await page.getByRole("status", { name: "Simulated time" }).textContent()).match(/[\d:.]+/);
  return clock.split(":").reduce((sum, part) => sum * 60 + Number(part), 0);
}

/** A row of the table of frames. */
async function frames(nodes, speed, panel = "Raft", section = undefined) {
  const page = await run(scenario(Math.min(nodes, 7), nodes, { until: 3_000e6 }), 10);
  const lab = new Lab(page);
  await lab.tab(panel);
  // By then all nodes have started.
  await expect.poll(() => simulated(page), { timeout: 60_000 }).toBeGreaterThan(60);
  if (panel === "Raft") await expect(lab.nodes).toHaveCount(nodes);
  if (section) await page.getByRole("heading", { name: section }).evaluate((heading) => heading.scrollIntoView());
  await page.getByRole("slider", { name: "Speed" }).fill(String(STOPS[speed]));
  const [from, began] = [await simulated(page), performance.now()];
  const { work, count, long } = await page.evaluate(async (seconds) => {
    window.quorateFrames.length = window.longTasks.length = 0;
    const end = performance.now() + seconds * 1_000;
    let count = 0;
    while ((await new Promise(requestAnimationFrame)) < end) count += 1;
    return { work: window.quorateFrames.toSorted((a, b) => a - b), count, long: window.longTasks.length };
  }, SECONDS);
  const reached = (((await simulated(page)) - from) * 1_000) / (performance.now() - began);
  const times = [0.5, 0.95].map((share) => percentile(work, share).toFixed(1)).join("/");
  const rate = Math.round(count / SECONDS);
  const what = `${nodes}, ${speed}×, ${panel}${section ? ` at ${section}` : ""}`;
  console.log(`| ${what} | ${times} ms | ${long} | ${rate} | ${Math.round(reached)}× |`);
  await page.close();
}

/** Notes on the page itself when it has drawn the first node: a question from outside would come late. */
function noteFirstPicture() {
  window.firstPicture = new Promise((resolve) => {
    // Asked for a frame ahead, so that it comes before what the page puts off until its stage is painted.
    requestAnimationFrame(function look() {
      const node = document.querySelector("[role=group][aria-label=Nodes] button");
      if (!node || document.getElementById("loading")) return void requestAnimationFrame(look);
      // The frame's own work is over, and its picture on the way, when the task after it runs.
      setTimeout(() => resolve(performance.now()));
    });
  });
}

/** Waits on the page for the first leader. A locator would put its own script there, which is a long task. */
async function longestTaskOfStart() {
  while (!document.querySelector("[aria-label*=', Leader,']")) await new Promise(requestAnimationFrame);
  return Math.max(0, ...window.longTasks) || "none";
}

/** How long a new visitor waits for the first picture, over so many megabits a second and with a slower processor. */
async function firstPicture(megabits, slowdown) {
  const line = await serveSlowly(DIST, SLOW_PORT, megabits);
  const [waits, longest] = [[], []];
  for (let visit = 0; visit < VISITS; visit += 1) {
    const context = await browser.newContext({ viewport: { width: 1440, height: 900 } });
    const page = await context.newPage();
    await page.addInitScript(noteFirstPicture);
    await page.addInitScript(noteLongTasks);
    await atRest(browser);
    const session = await context.newCDPSession(page);
    await session.send("Emulation.setCPUThrottlingRate", { rate: slowdown });
    await page.goto(`http://127.0.0.1:${SLOW_PORT}${PATH}`, { waitUntil: "commit" });
    waits.push((await page.evaluate(() => window.firstPicture)) / 1_000);
    longest.push(await page.evaluate(longestTaskOfStart));
    await context.close();
  }
  line.close();
  waits.sort((a, b) => a - b);
  const [fastest, median, slowest] = [0, 0.5, 1].map((share) => percentile(waits, share).toFixed(2));
  console.log(
    `first picture at ${megabits} Mbit/s, processor ${slowdown} times slower: ` +
      `${median} s (${fastest} to ${slowest} in ${VISITS} visits); longest task over 50 ms: ${longest.join(", ")}`,
  );
}

/** How long the chart of "A spike arrives" takes to follow a slider, from the event to the new headline. */
async function sliderDelay() {
  const lab = new Lab(await browser.newPage({ viewport: { width: 1440, height: 900 } }), { isAdvanced: false });
  await lab.open("#scaling", { origin: `http://127.0.0.1:${PORT}` });
  await lab.openStep("spike", "Your turn");
  const delays = [];
  for (const seconds of [50, 40, 30, 25, 15, 5, 90]) {
    await atRest(browser);
    const delay = await lab.page.getByRole("slider", { name: "Cooldown" }).evaluate(async (slider, value) => {
      const start = performance.now();
      slider.value = value;
      for (const type of ["input", "change"]) slider.dispatchEvent(new Event(type, { bubbles: true }));
      const headline = document.querySelector("h1");
      while (!headline.textContent.includes(`of ${value} s`)) await new Promise(requestAnimationFrame);
      return performance.now() - start;
    }, seconds);
    delays.push(delay);
  }
  delays.sort((a, b) => a - b);
  const [fastest, median, slowest] = [0, 0.5, 1].map((share) => Math.round(percentile(delays, share)));
  console.log(`the chart follows a slider after ${median} ms (${fastest} to ${slowest} in ${delays.length} moves)`);
  await lab.page.close();
}

await sliderDelay();
await firstPicture(20, 1);
await firstPicture(9, 4);

console.log("\n| nodes, speed, panel | frame, p50/p95 | tasks over 50 ms | frames/s | speed reached |");
console.log("|---|---:|---:|---:|---:|");
for (const nodes of [5, 50]) {
  for (const speed of [1, 10, 100]) await frames(nodes, speed);
}
for (const panel of ["Merges", "Tombstones", "Scaling"]) await frames(5, 1, panel);
await frames(50, 10, "Merges");
await frames(50, 10, "Tombstones");
await frames(50, 10, "Tombstones", "Cost over time");
for (const panel of ["Scaling", "Invariants", "Events"]) await frames(50, 10, panel);

if (shots) {
  for (const [width, height, scheme] of [
    [1440, 900, "light"], [1440, 900, "dark"], [390, 844, "light"], [390, 844, "dark"],
  ]) {
    const page = await open(width, height, scheme);
    await page.screenshot({ path: `${shots}/lab-${scheme}-${width}.png` });
    await page.close();
  }
}
await browser.close();
server.close();
