// Runs one workload on all systems in turns, so that a change in the machine's speed affects them alike.

import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";

/** @import { System } from "./systems.js" */

/**
 * @typedef {object} Workload
 * @property {number} requests A multiple of `TURNS`.
 * @property {number} clients Each sends its next request when the last is answered.
 * @property {(system: System, client: number, at: number) => Promise<unknown>} send
 */

/** @typedef {{ cpu: number, rate: number, p99: number }} Result In µs for each request, in requests a second, in ms. */

export const TURNS = 5;

const MICROSECONDS_PER_TICK = 10_000;
// Node cannot read another process's CPU clock. Linux derives the ID of that clock from the ID of the process.
const READ_CLOCKS = `
import sys, time
print(sum(time.clock_gettime_ns(~int(pid) << 3 | 2) for pid in sys.argv[1:]))`;

/** @type {(systems: System[], workload: Workload) => Promise<Result[]>} */
export async function measure(systems, { requests, clients, send }) {
  const runs = systems.map((system) => ({ system, next: 0, cpu: 0, ms: 0, latencies: new Float64Array(requests) }));
  for (let turn = 1; turn <= TURNS; turn++) {
    for (const run of runs) {
      const [before, start] = [cpuTime(run.system), performance.now()];
      const loops = Array.from({ length: clients }, async (_, client) => {
        while (run.next < (requests * turn) / TURNS) {
          const [at, sent] = [run.next++, performance.now()];
          await send(run.system, client, at);
          run.latencies[at] = performance.now() - sent;
        }
      });
      await Promise.all(loops);
      run.ms += performance.now() - start;
      await run.system.settle();
      run.cpu += cpuTime(run.system) - before;
    }
  }
  return runs.map(({ cpu, ms, latencies }) => ({
    cpu: cpu / requests,
    rate: (requests * 1_000) / ms,
    p99: latencies.sort()[Math.ceil(requests * 0.99) - 1],
  }));
}

/** @type {(system: System) => number} The resident memory of the second process, in MB. */
export function memory({ pids }) {
  return (parseInt(readFileSync(`/proc/${pids[1]}/status`, "utf8").split("VmRSS:")[1]) * 1024) / 1e6;
}

/** @type {(system: System) => number} The CPU time of the servers and of their finished children, in µs. */
function cpuTime({ pids }) {
  const own = Number(execFileSync("python3", ["-S", "-c", READ_CLOCKS, ...pids.map(String)])) / 1_000;
  const ticks = pids.flatMap((pid) => readFileSync(`/proc/${pid}/stat`, "utf8").split(" ").slice(15, 17));
  return own + ticks.reduce((sum, it) => sum + Number(it), 0) * MICROSECONDS_PER_TICK;
}
