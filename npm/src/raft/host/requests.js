// The promises of the requests that the host is working on.

import { QuorateError } from "../../shared/error.js";
import { refuse } from "../../shared/hosting/checks.js";
import { text } from "./machine.js";

/**
 * @typedef {import("../../shared/error.js").QuorateErrorCode} Code
 * @typedef {object} Details
 * @property {() => unknown} [view] What a read calls.
 * @property {Code[]} [timeouts] The codes that this kind of request reports as `timeout`.
 * @property {string} [late] The message for those.
 */
/**
 * @typedef {object} Request
 * @property {(value: unknown) => void} resolve
 * @property {(error: unknown) => void} reject
 * @property {number} timeout
 * @property {Details} [details]
 */

/** A shorter timeout was probably meant as milliseconds. It is not refused, because a quick call may need no more. */
const SHORT_TIMEOUT = 100_000;

export class Requests {
  #schedule;
  /** @type {Map<number, Request>} */
  #open = new Map();
  #lastId = 0;
  /** @type {QuorateError | undefined} */
  #closed;

  /** @param {() => void} schedule Requests a turn. */
  constructor(schedule) {
    this.#schedule = schedule;
  }

  /**
   * Returns a promise for the result of a request.
   *
   * @param {number} timeout In microseconds.
   * @param {(id: number, timeout: number) => void} submit Passes the request to the host.
   * @param {Details} [details]
   * @returns {Promise<any>}
   */
  add(timeout, submit, details) {
    return new Promise((resolve, reject) => {
      if (this.#closed) throw this.#closed;
      refuse(Number.isNaN(Number(timeout)), "timeout must be a number of microseconds");
      const id = ++this.#lastId;
      submit(id, Number(timeout));
      this.#open.set(id, { resolve, reject, timeout, details });
      this.#schedule();
    });
  }

  /** @param {number} id @param {unknown} value */
  resolve(id, value) {
    this.#take(id)?.resolve(value);
  }

  /** @param {number} id @param {Code} code @param {string} message */
  reject(id, code, message) {
    // `close` follows, and knows the cause.
    if (code === "closed") return;
    const request = this.#take(id);
    if (!request) return;
    const { timeouts = [], late = message } = request.details ?? {};
    const isLate = ["timeout", "no-leader", "busy", ...timeouts].includes(code);
    const isShort = isLate && request.timeout < SHORT_TIMEOUT;
    const unit = isShort ? `; the timeout was ${request.timeout / 1000} ms, because it counts microseconds` : "";
    const [reported, reason] = timeouts.includes(code) ? /** @type {const} */ (["timeout", late]) : [code, message];
    request.reject(new QuorateError(reported, reason + unit));
  }

  /** Tells each request what `apply` returned or threw. @param {Float64Array} ids @param {Uint8Array} replies */
  answer(ids, replies) {
    /** @type {import("./commands.js").Answer[]} */
    const answers = JSON.parse(text(replies));
    ids.forEach((id, at) => {
      const { value, error, executed } = answers[at] ?? {};
      if (error === undefined) this.resolve(id, value);
      else if (!executed) this.reject(id, "command-refused", error);
      else this.reject(id, "bad-result", `the command was executed, but its result is not a JSON value: ${error}`);
    });
  }

  /** Answers confirmed reads from the current state. @param {Float64Array} ids */
  read(ids) {
    for (const id of ids) {
      const request = this.#take(id);
      try {
        request?.resolve(/** @type {Required<Details>} */ (request.details).view());
      } catch (error) {
        request?.reject(error);
      }
    }
  }

  /** Rejects all requests, now and later. @param {unknown} [cause] */
  close(cause) {
    const message = "the node is closed; a command in flight may have been executed, or may be executed later";
    this.#closed ??= new QuorateError("closed", message, undefined, undefined, { cause });
    for (const request of this.#open.values()) request.reject(this.#closed);
    this.#open.clear();
  }

  /** @param {number} id */
  #take(id) {
    const request = this.#open.get(id);
    this.#open.delete(id);
    return request;
  }
}
