// Benchmark of scaling advice on a later week, for six HPAs on each load trace.
//
// Usage: node later-week.js QUORATE TRACE.csv...

import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";

const WEEK = 7 * 86_400;
/** The busiest row of the recording uses the CPU request of this many pods. */
const PEAK_PODS = 20;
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
  return JSON.parse(execFileSync(program, [...args, ...POD, "--json"], { encoding: "utf8", stdio: "pipe" }));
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

/** Writes the recording, of at most two weeks, and the week after it. Both are in cores. */
function split(file) {
  const lines = readFileSync(file, "utf8").trim().split("\n").slice(1);
  const rows = lines.map((line) => line.split(",")).map(([time, load]) => [Date.parse(`${time}Z`) / 1_000, +load]);
  const end = Math.min(rows[0][0] + 2 * WEEK, rows.at(-1)[0] - WEEK);
  const recording = rows.filter(([time]) => time < end);
  const later = rows.filter(([time]) => time >= end && time < end + WEEK);
  const peak = Math.max(...recording.map(([, load]) => load));
  const inCores = ([time, load]) => `${time},${((load * PEAK_PODS) / peak).toFixed(3)}`;
  const csv = (part) => ["time,cpu_cores", ...part.map(inCores)].join("\n");
  return [write("recording.csv", csv(recording)), write("later.csv", csv(later))];
}

const cost = (outcome) => outcome.billed_node_hours;
const overload = (outcome) => outcome.under_provisioned_min;
const saving = (before, after) => `${(100 - (100 * cost(after)) / cost(before)).toFixed(1)}%`;

/** Whether a proposal keeps its promise, without any tolerance. */
const HOLDS = {
  cheapest: (before, after) => cost(after) < cost(before) && overload(after) <= overload(before),
  safest: (before, after) => overload(after) < overload(before) && cost(after) <= cost(before),
  trade_off: (before, after) => overload(after) < overload(before),
};

console.log("| trace | HPA | proposal | promised saving | later saving | later overload, min | holds |");
console.log("|---|---|---|---:|---:|---:|---|");
for (const trace of traces) {
  const [recording, later] = split(trace);
  const replay = (text) => quorate("scale", later, "--policy", write("later.yaml", text)).policies[0];
  for (const hpa of HPAS) {
    const names = [basename(trace, ".csv"), Object.values(hpa).join(" / ")];
    const row = (...cells) => console.log(`| ${[...names, ...cells].join(" | ")} |`);
    const { advice, warnings } = quorate("advise", recording, "--policy", write("hpa.yaml", manifest(hpa)));
    const mark = warnings.some((it) => it.kind === "untested") ? ", untested" : "";
    const kinds = Object.keys(HOLDS).filter((kind) => advice[kind]?.proposal);
    if (kinds.length === 0) row("none", "", "", "", "");
    const before = replay(manifest(hpa));
    for (const kind of kinds) {
      const { proposal } = advice[kind];
      const after = replay(proposal.manifest);
      row(
        `${kind}${mark}: ${proposal.summary}`,
        saving(advice.today, proposal.tested),
        saving(before, after),
        `${Math.round(overload(before))} → ${Math.round(overload(after))}`,
        HOLDS[kind](before, after) ? "yes" : "no",
      );
    }
  }
}
