// How long a visitor waits for the first picture, how long the page works per frame, and what it looks like.
//
//   cargo xtask build && cd e2e && npm ci && npm run measure [-- DIRECTORY FOR SCREENSHOTS]
import { chromium, expect } from "@playwright/test";
import { LAUNCH } from "./browser.mjs";
import { scenario } from "./fleet.mjs";
import { DIST, serve, serveSlowly } from "./serve.mjs";

const PORT = 4174;
const SLOW_PORT = 4175;
const SECONDS = 10;
const VISITS = 7;
const shots = process.argv[2];

const server = await serve(DIST, PORT);
const browser = await chromium.launch(LAUNCH);

const percentile = (sorted, share) => sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * share))];

async function open(width, height, colorScheme) {
  const page = await browser.newPage({ viewport: { width, height }, colorScheme });
  await page.goto(`http://127.0.0.1:${PORT}/`);
  await page.getByRole("button", { name: /^n\d+, leader,/i }).first().waitFor({ timeout: 60_000 });
  return page;
}

async function measure(name, slower, faster, fleet) {
  const page = await open(1440, 900, "light");
  if (fleet) {
    const buffer = Buffer.from(fleet);
    const file = { name: "scenario.json", mimeType: "application/json", buffer };
    await page.getByLabel("Load trace or scenario file").setInputFiles(file);
  }
  const press = async (key, times) => {
    for (let i = 0; i < times; i += 1) await page.keyboard.press(key);
  };
  await press("[", slower);
  await press("]", faster);
  if (fleet) await page.getByRole("button", { name: /^n50, / }).waitFor();
  const result = await page.evaluate(async (seconds) => {
    const intervals = [];
    window.quorateFrames.length = 0;
    const end = performance.now() + seconds * 1_000;
    for (let last = performance.now(); last < end; ) {
      const now = await new Promise(requestAnimationFrame);
      intervals.push(now - last);
      last = now;
    }
    return { work: [...window.quorateFrames], intervals };
  }, SECONDS);
  const work = result.work.sort((a, b) => a - b);
  const late = result.intervals.filter((interval) => interval > 25).length;
  const [p50, p95, p99] = [0.5, 0.95, 0.99].map((share) => percentile(work, share).toFixed(2));
  const nodes = await page.getByRole("group", { name: "Nodes" }).getByRole("button").count();
  console.log(
    `${name}: ${nodes} nodes, ${work.length} frames, work p50 ${p50} ms, p95 ${p95} ms, p99 ${p99} ms, ` +
      `${((100 * late) / result.intervals.length).toFixed(1)} % of intervals over 25 ms`,
  );
  await page.close();
}

/** Notes on the page itself when it has drawn the first node: a question from outside would come late. */
function noteFirstPicture() {
  window.firstPicture = new Promise((resolve) => {
    // Asked for a frame ahead, so that it comes before what the page puts off until its stage is painted.
    requestAnimationFrame(function look() {
      if (!document.querySelector("[role=group][aria-label=Nodes] button")) return void requestAnimationFrame(look);
      // The frame's own work is over, and its picture on the way, when the task after it runs.
      setTimeout(() => resolve(performance.now()));
    });
  });
}

/** Waits until the browser's processes use the processor no more: a visitor's browser has started before the visit. */
async function browserAtRest() {
  const session = await browser.newBrowserCDPSession();
  let used = -Infinity;
  const secondsSinceLastLook = async () => {
    const { processInfo } = await session.send("SystemInfo.getProcessInfo");
    const before = used;
    used = processInfo.reduce((sum, { cpuTime }) => sum + cpuTime, 0);
    return Math.abs(used - before);
  };
  await expect.poll(secondsSinceLastLook, { intervals: [250], timeout: 30_000 }).toBeLessThan(0.03);
  await session.detach();
}

/** How long a new visitor waits for the first picture, over so many megabits a second and with a slower processor. */
async function firstPicture(megabits, slowdown) {
  const line = await serveSlowly(DIST, SLOW_PORT, megabits);
  const waits = [];
  for (let visit = 0; visit < VISITS; visit += 1) {
    const context = await browser.newContext({ viewport: { width: 1440, height: 900 } });
    const page = await context.newPage();
    await page.addInitScript(noteFirstPicture);
    await browserAtRest();
    const session = await context.newCDPSession(page);
    await session.send("Emulation.setCPUThrottlingRate", { rate: slowdown });
    await page.goto(`http://127.0.0.1:${SLOW_PORT}/`, { waitUntil: "commit" });
    waits.push((await page.evaluate(() => window.firstPicture)) / 1_000);
    await context.close();
  }
  line.close();
  waits.sort((a, b) => a - b);
  const [fastest, median, slowest] = [0, 0.5, 1].map((share) => percentile(waits, share).toFixed(2));
  console.log(
    `first picture at ${megabits} Mbit/s, processor ${slowdown} times slower: ` +
      `${median} s (${fastest} to ${slowest} in ${VISITS} visits)`,
  );
}

await firstPicture(20, 1);
await firstPicture(9, 4);

// The page starts at a tenth of real time; three stops faster is real time, six is tenfold.
await measure("1x", 20, 4);
await measure("10x", 20, 7);
await measure("fifty nodes, 10x", 20, 7, scenario(7, 50));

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
