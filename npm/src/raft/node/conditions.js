// The callers who wait until the local state meets a condition.

import { QuorateError } from "../../error.js";

/** Node fires a longer timer at once. In milliseconds. */
export const LONGEST_TIMER = 2 ** 31 - 1;

/**
 * @typedef {object} Waiter
 * @property {() => unknown} condition
 * @property {number} [checkedAt] The number of changes at its last check.
 * @property {(value: any) => void} resolve
 * @property {(error: unknown) => void} reject
 */

export class Conditions {
  #machine;
  #signal;
  /** @type {Set<Waiter>} */
  #waiters = new Set();

  /** @param {import("./machine.js").Machine} machine @param {AbortSignal} signal Aborted when the node stops. */
  constructor(machine, signal) {
    this.#machine = machine;
    this.#signal = signal;
    signal.addEventListener("abort", () => this.check());
  }

  /** @param {() => unknown} condition @param {number} timeout In microseconds. @returns {Promise<any>} */
  add(condition, timeout) {
    /** @type {Waiter} */
    let waiter;
    const result = new Promise((resolve, reject) => this.#waiters.add((waiter = { condition, resolve, reject })));
    const expire = () => waiter.reject(new QuorateError("timeout", "the state did not meet the condition in time"));
    const timer = timeout / 1000 <= LONGEST_TIMER ? setTimeout(expire, timeout / 1000) : undefined;
    // The caller may be `apply`, in the middle of a change.
    queueMicrotask(() => this.check());
    return result.finally(() => {
      clearTimeout(timer);
      this.#waiters.delete(waiter);
    });
  }

  /** Runs the conditions that have not seen the current state. */
  check() {
    const { changes, isRestoring } = this.#machine;
    for (const waiter of this.#waiters) {
      try {
        if (this.#signal.aborted) throw new QuorateError("closed", "the node is closed");
        if (isRestoring || waiter.checkedAt === changes) continue;
        waiter.checkedAt = changes;
        const value = waiter.condition();
        if (value) waiter.resolve(value);
      } catch (error) {
        waiter.reject(error);
      }
    }
  }
}
