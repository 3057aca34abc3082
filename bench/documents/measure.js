// Timing and randomness for all workloads.

import { existsSync, readFileSync } from "node:fs";

const SCHEDULER = "/proc/thread-self/schedstat";

/**
 * The CPU time of a call on the main thread, in milliseconds. Outside Linux, this needs `process.threadCpuUsage`.
 *
 * @param {() => unknown} run
 */
export function mainThreadTime(run) {
  const start = threadClock();
  run();
  return threadClock() - start;
}

function threadClock() {
  if (!existsSync(SCHEDULER)) {
    const { user, system } = process.threadCpuUsage();
    return (user + system) / 1_000;
  }
  // This makes Linux account for the current time slice.
  process.cpuUsage();
  return parseInt(readFileSync(SCHEDULER, "utf8")) / 1e6;
}

/**
 * The CPU time of a call, in milliseconds.
 *
 * @param {() => unknown} run
 */
export function cpuTime(run) {
  const start = process.cpuUsage();
  run();
  return cpuTimeSince(start);
}

/** @param {NodeJS.CpuUsage} start */
export function cpuTimeSince(start) {
  const { user, system } = process.cpuUsage(start);
  return (user + system) / 1_000;
}

/** @param {number[]} figures */
export function mean(figures) {
  return figures.reduce((sum, figure) => sum + figure, 0) / figures.length;
}

/** @param {number[]} figures */
export function median(figures) {
  return figures.toSorted((a, b) => a - b)[figures.length >> 1] ?? NaN;
}

/**
 * The same numbers for every library.
 *
 * @param {number} seed
 */
export function generator(seed) {
  let state = seed;
  return (/** @type {number} */ below) => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return Math.floor((state / 2 ** 32) * below);
  };
}
