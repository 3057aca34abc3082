// What the dashboard costs: its download, its frames, its memory over many loops, and its CPU while nobody looks.
//
//   cargo xtask build && cd web/e2e && npm ci && npm run measure-dashboard
import { setTimeout as sleep } from "node:timers/promises";
import { chromium } from "@playwright/test";
import { atRest, LAUNCH } from "./browser.mjs";
import { DIST, serveSlowly } from "./serve.mjs";
import { Dashboard } from "./tests/dashboard.mjs";

const TOUR_SECONDS = 90;
const LOOPS = 20;
const IDLE_SECONDS = 10;

const server = await serveSlowly(DIST, 0, 20);
const browser = await chromium.launch(LAUNCH);
const page = await browser.newPage({ viewport: { width: 1440, height: 900 }, serviceWorkers: "block" });
const [session, system] = [await page.context().newCDPSession(page), await browser.newBrowserCDPSession()];
const dashboard = new Dashboard(page);
await session.send("Performance.enable", { timeDomain: "threadTicks" });

async function metric(name) {
  const { metrics } = await session.send("Performance.getMetrics");
  return metrics.find((it) => it.name === name).value;
}

/** The CPU seconds of all of the browser's processes. */
async function cpuSeconds() {
  const { processInfo } = await system.send("SystemInfo.getProcessInfo");
  return processInfo.reduce((sum, { cpuTime }) => sum + cpuTime, 0);
}

/** Counts the engine's answers, of which each frame has one, without asking for frames itself. */
function countFrames(seconds) {
  return page.evaluate(async (ms) => {
    let count = 0;
    window.quorateEngine.addEventListener("message", () => (count += 1), { signal: AbortSignal.timeout(ms) });
    await new Promise((resolve) => setTimeout(resolve, ms));
    return count;
  }, seconds * 1_000);
}

async function memory() {
  const wasmBytes = async (name) => (await (await import(`/${name}`)).default()).memory.buffer.byteLength;
  const engine = page.workers().find((it) => it.url().includes("quorate-engine"));
  await session.send("HeapProfiler.collectGarbage");
  const sizes = [
    await engine.evaluate(wasmBytes, "quorate-engine.js"),
    await page.evaluate(wasmBytes, "quorate-web.js"),
    await metric("JSHeapUsedSize"),
  ];
  const [inEngine, inPage, inScripts] = sizes.map((bytes) => (bytes / 1e6).toFixed(2));
  return `engine ${inEngine} MB, page ${inPage} MB, scripts ${inScripts} MB, ${await metric("Nodes")} DOM nodes`;
}

await dashboard.goto(`http://127.0.0.1:${server.address().port}`, { waitUntil: "commit" });
await dashboard.started();
const startedMs = await page.evaluate(() => performance.now());
console.log(`The cluster moves after ${(startedMs / 1_000).toFixed(2)} s at 20 Mbit/s.`);

const busyBefore = await metric("TaskDuration");
const frames = await countFrames(TOUR_SECONDS);
const perFrame = (((await metric("TaskDuration")) - busyBefore) * 1_000) / frames;
console.log(`${(frames / TOUR_SECONDS).toFixed(1)} frames a second, ${perFrame.toFixed(2)} ms of the main thread each`);

await dashboard.pause();
for (let loop = 1; loop <= LOOPS; loop += 1) {
  // Each step has its own view and its own messages, and is drawn.
  for (let step = 0; step < 2 * TOUR_SECONDS; step += 1) await dashboard.advance(0.5);
  if ([1, 2, LOOPS / 2, LOOPS].includes(loop)) console.log(`After loop ${loop}: ${await memory()}`);
}

await dashboard.button("Play").click();
await page.evaluate(() => scrollTo(0, document.body.scrollHeight));
await atRest(browser);
const cpuBefore = await cpuSeconds();
await sleep(IDLE_SECONDS * 1_000);
console.log(`Out of view: ${((await cpuSeconds()) - cpuBefore).toFixed(2)} CPU seconds in ${IDLE_SECONDS} s`);

await browser.close();
server.close();
