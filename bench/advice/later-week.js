// Benchmark of scaling advice on a later week, for six HPAs on every three weeks of each load trace.
//
// Usage: node later-week.js QUORATE TRACE.csv...

import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";

const WEEK = 7 * 86_400;
/** The busiest row of the recording uses the CPU request of this many pods. */
const PEAK_PODS = 20;
/** The most overload that a harmless change adds to a day. */
const HARMLESS_MINUTES = 5;
const POD = ["--cpu-request", "1", "--cpu-limit", "1"];
const HPAS = [
  { target: 30, min: 2 },
  { target: 50, min: 2 },
  { target: 70, min: 2 },
  { target: 80, min: 2 },
  { target: 50, min: 10 },
  { target: 60, min: 3, window: 1_800 },
];

const [program, ...traces] = process.argv.slice(2);
if (traces.length === 0) {
  console.error("usage: node later-week.js QUORATE TRACE.csv...");
  process.exit(2);
}
const scratch = mkdtempSync(join(tmpdir(), "quorate-later-week-"));
process.on("exit", () => rmSync(scratch, { recursive: true }));

function write(name, text) {
  writeFileSync(join(scratch, name), text);
  return join(scratch, name);
}

function quorate(...args) {
  return execFileSync(program, [...args, ...POD, "--sensors=perfect"], { encoding: "utf8", stdio: "pipe" });
}

function manifest({ target, min, window = 300 }) {
  return `apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: web}
spec:
  scaleTargetRef: {kind: Deployment, name: web}
  minReplicas: ${min}
  maxReplicas: 100
  metrics:
  - type: Resource
    resource: {name: cpu, target: {type: Utilization, averageUtilization: ${target}}}
  behavior:
    scaleDown:
      stabilizationWindowSeconds: ${window}
`;
}

/** Cuts a trace into periods of three weeks that do not overlap. A shorter trace is one period. */
function periods(file) {
  const lines = readFileSync(file, "utf8").trim().split("\n").slice(1);
  const rows = lines.map((line) => line.split(",")).map(([time, load]) => [Date.parse(`${time}Z`) / 1_000, +load]);
  const periodOf = ([time]) => Math.floor((time - rows[0][0]) / (3 * WEEK));
  const length = Math.max(periodOf(rows.at(-1)), 1);
  return Array.from({ length }, (_, index) => rows.filter((row) => periodOf(row) === index));
}

/** Writes the recording, of at most two weeks, and the week after it. Both are in cores. */
function split(rows) {
  const end = Math.min(rows[0][0] + 2 * WEEK, rows.at(-1)[0] - WEEK);
  const recording = rows.filter(([time]) => time < end);
  const later = rows.filter(([time]) => time >= end && time < end + WEEK);
  const peak = Math.max(...recording.map(([, load]) => load));
  const inCores = ([time, load]) => `${time},${((load * PEAK_PODS) / peak).toFixed(3)}`;
  const csv = (part) => ["time,cpu_cores", ...part.map(inCores)].join("\n");
  return [write("recording.csv", csv(recording)), write("later.csv", csv(later))];
}

const saving = (before, after) => 100 - (100 * after.billed_node_hours) / before.billed_node_hours;

/** Advises one HPA, and replays the step and the possible settings on the later week. Logs the details. */
function trial(trace, [recording, later], hpa) {
  const replay = (file) => JSON.parse(quorate("scale", later, "--policy", file, "--json")).policies[0];
  const today = write("hpa.yaml", manifest(hpa));
  const proposal = join(mkdtempSync(join(scratch, "proposal-")), "cheapest");
  // With `--json`, the command would also search for a frontier, which takes several times as long.
  const printed = quorate("advise", recording, "--policy", today, "--write-cheapest", proposal);
  const before = replay(today);
  const judge = (file) => {
    const after = replay(file);
    const added = (after.under_provisioned_min - before.under_provisioned_min) / 7;
    return { saved: saving(before, after), added, isHarmless: added <= HARMLESS_MINUTES };
  };
  const changes = /could be saved in the end \((.*)\)/.exec(printed)?.[1] ?? "";
  const target = /target \d+% → (\d+)/.exec(changes)?.[1] ?? hpa.target;
  const min = /minimum \d+ → (\d+)/.exec(changes)?.[1] ?? hpa.min;
  const step = existsSync(proposal) ? judge(proposal) : undefined;
  const possible = changes ? judge(write("possible.yaml", manifest({ ...hpa, target, min }))) : step;
  const result = { trace, hpa, headline: printed.split("\n\n")[0], step, possible };
  console.error(JSON.stringify(result));
  return result;
}

function printRow(name, trials) {
  const spread = (kind) => {
    const all = trials.filter((it) => it.hpa.target <= 60).map((it) => it[kind]?.saved ?? 0);
    const mean = all.reduce((sum, it) => sum + it) / all.length;
    return `${mean.toFixed(1)}% (${Math.round(Math.min(...all))} to ${Math.round(Math.max(...all))})`;
  };
  const savings = [...new Set(trials.flatMap((it) => [it.step, it.possible]))].filter(Boolean);
  const cells = [
    name,
    trials.length / HPAS.length,
    spread("step"),
    spread("possible"),
    `${savings.filter((it) => it.isHarmless).length} of ${savings.length}`,
    Math.max(0, ...savings.map((it) => it.added)).toFixed(1),
  ];
  console.log(`| ${cells.join(" | ")} |`);
}

console.log("| trace | periods | first step | possible saving | harmless | most added, min a day |");
console.log("|---|---:|---:|---:|---:|---:|");
const all = [];
for (const file of traces) {
  const name = basename(file, ".csv");
  const trials = periods(file).flatMap((rows) => {
    const files = split(rows);
    return HPAS.map((hpa) => trial(name, files, hpa));
  });
  printRow(name, trials);
  all.push(...trials);
}
printRow("all", all);
