// The callers who wait until the local state meets a condition.

import { QuorateError } from "../../shared/error.js";

/** A longer timer fires at once. In milliseconds. */
export const LONGEST_TIMER = 2 ** 31 - 1;
const UNMET = "the state did not meet the condition in time";
const LOADING = "the node has not loaded its state: wait, and check that it was added to the group";
const ASYNCHRONOUS = "the condition of `waitFor` returned a promise, which is always truthy: make it synchronous";

/**
 * @typedef {object} Waiter
 * @property {() => unknown} condition
 * @property {number} [checkedAt] The applied index at its last check.
 * @property {(value: any) => void} resolve
 * @property {(error: unknown) => void} reject
 */

export class Conditions {
  #host;
  #signal;
  /** @type {Set<Waiter>} */
  #waiters = new Set();

  /** @param {import("../../quorate_host.js").Host} host @param {AbortSignal} signal Aborted when the node stops. */
  constructor(host, signal) {
    this.#host = host;
    this.#signal = signal;
    signal.addEventListener("abort", () => this.check());
  }

  /** @param {() => unknown} condition @param {number} timeout In microseconds. @returns {Promise<any>} */
  add(condition, timeout) {
    /** @type {Waiter} */
    let waiter;
    const result = new Promise((resolve, reject) => this.#waiters.add((waiter = { condition, resolve, reject })));
    const expire = () => waiter.reject(new QuorateError("timeout", waiter.checkedAt === undefined ? LOADING : UNMET));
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
    if (this.#waiters.size === 0) return;
    const index = this.#host.loadedIndex;
    for (const waiter of this.#waiters) {
      try {
        if (this.#signal.aborted) throw new QuorateError("closed", "the node is closed");
        if (index === undefined || waiter.checkedAt === index) continue;
        waiter.checkedAt = index;
        const value = waiter.condition();
        if (typeof Object(value).then === "function") {
          // Nobody else could handle its rejection.
          Promise.resolve(value).catch(() => {});
          throw new QuorateError("bad-argument", ASYNCHRONOUS);
        }
        if (value) waiter.resolve(value);
      } catch (error) {
        waiter.reject(error);
      }
    }
  }
}
