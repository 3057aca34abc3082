// Measures `quorate-tags` beside Redis, on Linux. `docs/benchmarks/tags.md` has the command and the method.

import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";

import { TURNS, measure, memory } from "./measure.js";
import { QUERIES, readPackages, scan } from "./packages.js";
import { MOST_CLIENTS, quorate, redis } from "./systems.js";

/** @import { Workload } from "./measure.js" */
/** @import { Tagged } from "./packages.js" */
/** @import { System } from "./systems.js" */

/** @type {(objects: Tagged[], copies: number) => Generator<[string, Workload]>} */
function* workloads(objects, copies) {
  const answers = QUERIES.map((conditions) => scan(objects, conditions));
  /** @type {(size: number) => Workload["send"]} */
  const query = (size) => async (system, client) => {
    assert.equal((await system.query(client, QUERIES[size])).length, answers[size].length);
  };
  /** @type {Workload["send"]} */
  const count = async (system, client) => assert.equal(await system.count(client, QUERIES[1]), answers[1].length);
  const few = TURNS * Math.ceil(20 / copies);
  yield ["Small query", { requests: 5_000, clients: 1, send: query(0) }];
  yield ["Medium query", { requests: 5 * few, clients: 1, send: query(1) }];
  yield ["Count of the medium query", { requests: 5 * few, clients: 1, send: count }];
  yield ["Large query", { requests: few, clients: 1, send: query(2) }];

  // Each workload goes on to other objects and values, so that no write repeats an earlier one.
  let done = 0;
  const pick = (/** @type {number} */ at) => objects[((done + at) * 7_919) % objects.length];
  /** @type {Workload["send"]} */
  const write = (system, client, at) => {
    return system.write(client, { key: pick(at).key, tags: { "review:state": `s${done + (at % 5)}` } });
  };
  /** @type {Workload["send"]} */
  const read = async (system, client, at) => {
    assert.equal((await system.read(client, pick(at).key))["deb:Version"], pick(at).tags["deb:Version"]);
  };
  const mixed = [write, read, query(0), read, read];
  /** @type {Workload["send"]} */
  const mix = (system, client, at) => mixed[at % mixed.length](system, client, at);
  for (const [name, send] of Object.entries({ Read: read, Write: write, Mix: mix })) {
    for (const clients of [1, 16, MOST_CLIENTS]) {
      const requests = clients === 1 ? 3_000 : 15_000;
      yield [`${name}, ${clients} ${clients === 1 ? "client" : "clients"}`, { requests, clients, send }];
      done += requests;
    }
  }
}

/** @type {(systems: System[], objects: Tagged[]) => Promise<number[]>} Returns the CPU time for each tag. */
async function load(systems, objects) {
  const tags = objects.reduce((sum, object) => sum + Object.keys(object.tags).length, 0);
  const share = Math.ceil(objects.length / TURNS);
  /** @type {Workload["send"]} */
  const send = (system, _, turn) => system.load(objects.slice(turn * share, (turn + 1) * share));
  console.error(`Loading ${tags} tags.`);
  const results = await measure(systems, { requests: TURNS, clients: 1, send });
  return results.map(({ cpu }) => (cpu * TURNS) / tags);
}

/** @type {(label: string, costs: number[], rates?: number[], p99s?: number[]) => void} Redis comes last. */
function printRow(label, costs, rates = [], p99s = []) {
  const format = (/** @type {number} */ value) => value.toLocaleString("en", { maximumSignificantDigits: 3 });
  const ratios = costs.slice(0, -1).map((cost) => (cost / costs.at(-1)).toFixed(2));
  const cells = [ratios, ...[costs, rates, p99s].map((values) => values.map(format))];
  console.log(`| ${label} | ${cells.map((cell) => cell.join(" / ")).join(" | ")} |`);
}

/** @type {(systems: System[], objects: Tagged[], copies: number) => Promise<void>} */
async function printTable(systems, objects, copies) {
  console.log(`\n| ${copies}× | ratio | CPU µs | requests a second | p99 ms |\n|---|---:|---:|---:|---:|`);
  printRow("Loading a tag", await load(systems, objects));
  printRow("Memory of a node, MB", systems.map(memory));
  for (const conditions of QUERIES) {
    const expected = scan(objects, conditions);
    for (const system of systems) assert.deepEqual((await system.query(0, conditions)).sort(), expected);
    console.error(`A query finds the right ${expected.length} objects.`);
  }
  for (const [label, workload] of workloads(objects, copies)) {
    const results = await measure(systems, workload);
    printRow(label, results.map((it) => it.cpu), results.map((it) => it.rate), results.map((it) => it.p99));
  }
}

const [list, index, ...sizes] = process.argv.slice(2);
if (sizes.length === 0) {
  console.error("usage: node bench/tags/main.js PROGRAM[,PROGRAM...] PACKAGE_INDEX COPIES...");
  process.exit(2);
}

const programs = list.split(",");
for (const copies of sizes.map(Number)) {
  // The folder for temporary files may be in memory, where a sync costs nothing.
  const folder = mkdtempSync(join(dirname(programs[0]), "tags-"));
  const systems = [];
  try {
    for (const program of programs) systems.push(await quorate(folder, program));
    systems.push(await redis(folder));
    await printTable(systems, readPackages(readFileSync(index, "utf8"), copies), copies);
  } finally {
    for (const system of systems) await system.stop();
    rmSync(folder, { recursive: true });
  }
}
