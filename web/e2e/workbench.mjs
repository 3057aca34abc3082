// Measures the workbench in `dist`, from choosing a file to the painted chart, under the five default policies.
// First measures the time until the advice appears, for a week of one-minute rows and a manifest.
// Usage: node workbench.mjs [ROWS of the generated file, default 10000000] [RUNS of the World Cup trace, default 5]
import { appendFileSync, existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { chromium } from "@playwright/test";
import { LAUNCH } from "./browser.mjs";
import { DIST, serve } from "./serve.mjs";
import { Workbench, WORLD_CUP } from "./tests/workbench.mjs";

const [rows = 10_000_000, runs = 5] = process.argv.slice(2).map(Number);
const BATCH = 100_000;
const MANIFEST = `apiVersion: autoscaling/v1
kind: HorizontalPodAutoscaler
metadata: {name: shop}
spec: {scaleTargetRef: {kind: Deployment, name: shop}, minReplicas: 5, maxReplicas: 80}
`;

/** Writes a daily cycle with noise, one row per second. */
function generate(path) {
  const row = (at) => `${1_748_822_400 + at},${Math.round(900 + 600 * Math.sin(at / 13_751)) + ((at * 7_919) % 97)}\n`;
  appendFileSync(path, "time,requests\n");
  for (let from = 0; from < rows; from += BATCH) {
    appendFileSync(path, Array.from({ length: Math.min(BATCH, rows - from) }, (_, at) => row(from + at)).join(""));
  }
  return path;
}

/** Runs in the page. */
function observe(file) {
  let [start, read, longest] = [Infinity, undefined, 0];
  const progress = new Set();
  addEventListener("change", () => (start = performance.now()), true);
  new PerformanceObserver((tasks) => {
    for (const task of tasks.getEntries()) if (task.startTime >= start) longest = Math.max(longest, task.duration);
  }).observe({ type: "longtask" });
  const elapsed = () => Math.round(performance.now() - start);
  const text = (selector) => document.querySelector(selector)?.textContent;
  window.measured = new Promise((resolve, reject) => {
    const finish = () =>
      resolve({ "read, ms": read, "chart, ms": elapsed(), "longest task, ms": longest || "< 50", updates: progress.size });
    new MutationObserver(() => {
      const failure = text("[role=alert]") || text("#failure-detail");
      if (failure) reject(new Error(failure));
      if (text(".progress")) progress.add(text(".progress"));
      if (text(".files summary").includes(file)) read ??= elapsed();
      if (read && text(".command")?.includes(file) && text(".strip")) requestAnimationFrame(() => setTimeout(finish));
    }).observe(document.body, { subtree: true, childList: true, characterData: true });
  });
}

const server = await serve(DIST, 0);
const browser = await chromium.launch(LAUNCH);
const folder = mkdtempSync(join(tmpdir(), "quorate-workbench-"));
const session = await browser.newBrowserCDPSession();

/** Seconds of CPU time by renderer process. Unlike elapsed time, it changes little on a busy machine. */
async function cpuTimes() {
  const { processInfo } = await session.send("SystemInfo.getProcessInfo");
  return new Map(processInfo.filter(({ type }) => type === "renderer").map(({ id, cpuTime }) => [id, cpuTime]));
}

async function measure(path) {
  const page = await browser.newPage({ viewport: { width: 1440, height: 900 } });
  const bench = new Workbench(page);
  await bench.advance();
  await page.goto(`http://127.0.0.1:${server.address().port}/workbench.html`);
  await bench.card("Fleet and demand").getByText("peak").waitFor();
  await page.evaluate(observe, basename(path));
  const before = await cpuTimes();
  await bench.input.setInputFiles(path);
  const result = await page.evaluate(() => window.measured);
  const cpu = Math.max(...[...(await cpuTimes())].map(([id, seconds]) => seconds - (before.get(id) ?? 0)));
  console.log(basename(path), JSON.stringify({ ...result, "CPU, ms": Math.round(cpu * 1_000) }));
  await page.close();
}

async function measureAdvice() {
  const page = await browser.newPage({ viewport: { width: 1440, height: 900 } });
  const bench = new Workbench(page);
  await bench.advance();
  await page.goto(`http://127.0.0.1:${server.address().port}/workbench.html`);
  await bench.button("Work week").click();
  await bench.card("Recording").getByText("work-week.csv").waitFor();
  const [week, manifest] = [join(folder, "week.csv"), join(folder, "shop.yaml")];
  writeFileSync(week, await bench.download("Save as CSV"));
  writeFileSync(manifest, MANIFEST);
  const start = performance.now();
  await bench.input.setInputFiles([week, manifest]);
  await bench.guess.click();
  await bench.verdict.getByText(/^(Raise|Lower|Keep|No advice).*shop/).waitFor({ timeout: 120_000 });
  console.log("week.csv and shop.yaml", JSON.stringify({ "advice, ms": Math.round(performance.now() - start) }));
  await page.close();
}

try {
  await measureAdvice();
  if (existsSync(WORLD_CUP)) for (let run = 0; run < runs; run += 1) await measure(WORLD_CUP);
  else console.log(`Skipped, because the file is missing: ${WORLD_CUP}`);
  if (rows > 0) await measure(generate(join(folder, `${rows}-rows.csv`)));
} finally {
  await browser.close();
  server.close();
  rmSync(folder, { recursive: true });
}
