// The clocks of a controller: the system's, and one that a test advances.

import { QuorateError } from "../../shared/error.js";

/** @typedef {import("../../shared/types.js").Micros} Micros */

/** `setTimeout` fires at once for a longer delay, in milliseconds. */
const LONGEST_TIMEOUT = 2 ** 31 - 1;

/** @type {import("./controller-types.js").Clock} */
export const systemClock = {
  now: () => Date.now() * 1000,
  setTimer(callback, delay) {
    const timer = setTimeout(callback, Math.min(Math.ceil(delay / 1000), LONGEST_TIMEOUT));
    return () => clearTimeout(timer);
  },
};

/**
 * A clock for tests of a `Controller`, on which time passes only when you call `advance`.
 *
 * @example
 * import { ManualClock } from "quorate/autoscale";
 *
 * const clock = new ManualClock();
 * clock.setTimer(() => console.log(clock.now()), 2_000_000); // 2000000
 * await clock.advance(60_000_000);
 */
export class ManualClock {
  #now;
  /** @type {Set<{ at: Micros, callback: () => void }>} */
  #timers = new Set();

  /** @param {Micros} [now] The initial time. */
  constructor(now = 0) {
    this.#now = checkTime(now, "now");
  }

  /** Returns the time in microseconds. */
  now() {
    return this.#now;
  }

  /**
   * Calls `callback` when the clock has advanced by `delay`, and returns a function that cancels the timer.
   *
   * @param {() => void} callback
   * @param {Micros} delay
   * @returns {() => void}
   */
  setTimer(callback, delay) {
    const timer = { at: this.#now + delay, callback };
    this.#timers.add(timer);
    return () => void this.#timers.delete(timer);
  }

  /**
   * Resolves when the clock has advanced by `duration`. Use it to make a fake provider or executor slow.
   *
   * @param {Micros} duration
   * @returns {Promise<void>}
   */
  sleep(duration) {
    return new Promise((resolve) => this.setTimer(resolve, checkTime(duration, "duration")));
  }

  /**
   * Advances the time by `duration`, and fires the timers that become due, in order. Promise callbacks run after each
   * timer, but real I/O is not awaited.
   *
   * @param {Micros} duration
   */
  async advance(duration) {
    const end = this.#now + checkTime(duration, "duration");
    for (;;) {
      await nextTask();
      let first;
      for (const timer of this.#timers) {
        if (timer.at <= end && (!first || timer.at < first.at)) first = timer;
      }
      this.#now = Math.max(this.#now, first?.at ?? end);
      if (!first) return;
      this.#timers.delete(first);
      first.callback();
    }
  }
}

/** Resolves after all pending promise callbacks. Unlike a timeout, a message has no minimum delay. */
function nextTask() {
  const { port1, port2 } = new MessageChannel();
  return new Promise((resolve) => {
    port1.onmessage = () => resolve(port1.close());
    port2.postMessage(0);
  });
}

/** @param {Micros} time @param {string} name */
function checkTime(time, name) {
  if (Number.isSafeInteger(time) && time >= 0) return time;
  throw new QuorateError("bad-argument", `${name} must be a whole number of microseconds, not ${String(time)}`);
}
