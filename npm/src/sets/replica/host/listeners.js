// The subscribers of a host.

import { refuse } from "../../../shared/hosting/checks.js";

/** @template Value */
export class Listeners {
  /** Each is wrapped, so that a function can subscribe twice. @type {Set<{ listener: (value: Value) => void }>} */
  #all = new Set();

  get isEmpty() {
    return this.#all.size === 0;
  }

  /** @param {(value: Value) => void} listener @returns {() => void} A function that unsubscribes. */
  add(listener) {
    refuse(typeof listener !== "function", "`subscribe` takes a function");
    const entry = { listener };
    this.#all.add(entry);
    return () => void this.#all.delete(entry);
  }

  /** @param {Value} value */
  call(value) {
    for (const entry of [...this.#all]) {
      try {
        if (this.#all.has(entry)) entry.listener(value);
      } catch (error) {
        // The error is reported as uncaught, but neither stops the host nor hides the change from other listeners.
        queueMicrotask(() => {
          throw error;
        });
      }
    }
  }
}
