// Measures `quorate-tags` beside Redis, on Linux. `docs/benchmarks/tag-store.md` has the command and the method.

import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";

import { QUERIES, readPackages, scan } from "./packages.js";
import { quorate, redis } from "./systems.js";

/** @import { Tagged } from "./packages.js" */
/** @import { System } from "./systems.js" */

const MICROSECONDS_PER_TICK = 10_000;

/** @type {(system: System) => number} The CPU time of the servers and of their children, in microseconds. */
function cpu({ pids }) {
  const ticks = pids.flatMap((pid) => readFileSync(`/proc/${pid}/stat`, "utf8").split(" ").slice(13, 17));
  return ticks.reduce((sum, it) => sum + Number(it), 0) * MICROSECONDS_PER_TICK;
}

/** @type {(system: System, count: number, work: (at: number) => Promise<unknown>) => Promise<[number, number]>} */
async function measure(system, count, work) {
  const [before, latencies] = [cpu(system), new Float64Array(count)];
  for (let at = 0; at < count; at++) {
    const start = performance.now();
    await work(at);
    latencies[at] = performance.now() - start;
  }
  await system.settle();
  return [(cpu(system) - before) / count, latencies.sort()[Math.ceil(count * 0.99) - 1]];
}

/** @type {(system: System, objects: Tagged[]) => AsyncGenerator<[string, number]>} */
async function* rows(system, objects) {
  const tags = objects.reduce((sum, object) => sum + Object.keys(object.tags).length, 0);
  yield ["Loading a tag, CPU µs", (await measure(system, 1, () => system.load(objects)))[0] / tags];
  const status = readFileSync(`/proc/${system.pids[1]}/status`, "utf8");
  yield ["Resident memory of a node, MB", (parseInt(status.split("VmRSS:")[1]) * 1024) / 1e6];
  /** @type {(at: number) => Tagged} */
  const review = (at) => ({ key: objects[(at * 7_919) % objects.length].key, tags: { "review:state": `s${at % 5}` } });
  const [time, latency] = await measure(system, 3_000, (at) => system.write(review(at)));
  yield* [["A single durable write, CPU µs", time], ["A single durable write, p99 ms", latency]];
  for (const [at, size] of ["Small", "Medium", "Large"].entries()) {
    const expected = scan(objects, QUERIES[at]);
    assert.deepEqual((await system.query(QUERIES[at])).sort(), expected);
    console.error(`The query finds the right ${expected.length} objects, among ${tags} tags.`);
    const [time, latency] = await measure(system, [3_000, 300, 100][at], () => system.query(QUERIES[at]));
    yield* [[`${size} query, CPU µs`, time], [`${size} query, p99 ms`, latency]];
  }
}

const [program, index, ...sizes] = process.argv.slice(2);
if (sizes.length === 0) {
  console.error("usage: node bench/tags/main.js PROGRAM PACKAGE_INDEX COPIES...");
  process.exit(2);
}

/** @type {Record<string, string[]>} */
const table = {};
for (const copies of sizes) {
  const objects = readPackages(readFileSync(index, "utf8"), Number(copies));
  for (const start of [quorate, redis]) {
    // The folder for temporary files may be in memory, where a sync costs nothing.
    const folder = mkdtempSync(join(dirname(program), "tags-"));
    const system = await start(folder, program);
    try {
      for await (const [label, value] of rows(system, objects)) {
        (table[label] ??= []).push(value.toLocaleString("en", { maximumSignificantDigits: 3 }));
        console.error(`${start.name}, ${copies}×: ${label}: ${table[label].at(-1)}`);
      }
    } finally {
      await system.stop();
      rmSync(folder, { recursive: true });
    }
  }
}
console.log(`| | ${sizes.map((copies) => `Quorate, ${copies}× | Redis, ${copies}× |`).join(" ")}`);
console.log(`|---|${"---:|".repeat(2 * sizes.length)}`);
for (const [label, values] of Object.entries(table)) console.log(`| ${label} | ${values.join(" | ")} |`);
