// Promises that end: with an answer, after a time, or when the node is closed.

import { QuorateError } from "../../error.js";
import { refuse } from "./options.js";

/** Node fires a longer timer at once. In milliseconds. */
export const LONGEST_TIMER = 2 ** 31 - 1;

/**
 * @typedef {object} Request
 * @property {boolean} isOpen It waits for its answer.
 * @property {boolean} isSent Something may come of it, even if it is not waited for any more.
 * @property {(value: any) => void} resolve
 * @property {(error: unknown) => void} reject
 */

export class Requests {
  /** @type {Set<Request>} */
  #open = new Set();
  /** @type {QuorateError | undefined} */
  #closed;

  /**
   * A promise for the answer to a request.
   *
   * @param {number} timeout In microseconds.
   * @param {(request: Request) => unknown} begin
   * @param {(request: Request) => Error} late What to say when the time is over.
   * @returns {Promise<any>}
   */
  add(timeout, begin, late) {
    return new Promise((resolve, reject) => {
      if (this.#closed) throw this.#closed;
      refuse(Number.isNaN(Number(timeout)), "timeout must be a number of microseconds");
      /** @type {NodeJS.Timeout} */
      let timer;
      const end = () => {
        clearTimeout(timer);
        request.isOpen = false;
        this.#open.delete(request);
      };
      /** @type {Request} */
      const request = {
        isOpen: true,
        isSent: false,
        resolve: (value) => (end(), resolve(value)),
        reject: (error) => (end(), reject(error)),
      };
      const wait = (/** @type {number} */ delay) => {
        const next = () => (delay > LONGEST_TIMER ? wait(delay - LONGEST_TIMER) : request.reject(late(request)));
        timer = setTimeout(next, Math.min(delay, LONGEST_TIMER));
      };
      wait(timeout / 1000);
      this.#open.add(request);
      try {
        begin(request);
      } catch (error) {
        request.reject(error);
      }
    });
  }

  /** Refuses all requests, now and later. @param {unknown} [cause] */
  close(cause) {
    const message = "the node is closed; a command in flight may have been executed, or may be executed later";
    this.#closed ??= new QuorateError("closed", message, undefined, undefined, { cause });
    for (const request of this.#open) request.reject(this.#closed);
  }
}
