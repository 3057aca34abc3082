// Timing and randomness for all workloads.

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
