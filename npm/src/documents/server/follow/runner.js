// Calls one follower's handler for the documents in its queue.

import { setMaxListeners } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";

import { QuorateError } from "../../../shared/error.js";
import { messageOf } from "../../sync/failures.js";
import { withTemporaryDoc } from "../temporary.js";

/**
 * @typedef {object} FollowedChange
 * @property {string} name
 * @property {import("../../doc/doc.js").Doc<any> | undefined} doc A private copy of the latest stored state, or
 *   `undefined` after a deletion. It is freed after the call.
 * @property {import("./queue.js").Sql} [sql] On PostgreSQL, the transaction that records the change as handled.
 * @property {AbortSignal} signal Aborts at the timeout, when the follower stops, and if `sql` loses its connection.
 */

/** @typedef {(change: FollowedChange) => unknown} FollowHandler */

/**
 * @typedef {object} RunnerHooks
 * @property {(text: string) => void} warn
 * @property {(follower: string, outcome: "handled" | "failed") => void} [onCall]
 */

const [POLL_MS, IDLE_POLL_MS] = [25, 250];
const POLLS_UNTIL_IDLE = 40;
const [FIRST_RETRY_MS, LONGEST_RETRY_MS] = [1_000, 60_000];
const LONGEST_ERROR = 1_000;

export class Runner {
  #handler;
  #settings;
  #queue;
  #hooks;
  #stopping = new AbortController();
  /** @type {Promise<void> | undefined} */
  #stopped;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #timer;
  #workers = 0;
  #idlePolls = 0;
  #isMaintaining = false;
  /** What failed at its last attempt, so that an outage causes one warning. @type {Set<string>} */
  #outages = new Set();

  /**
   * @param {string} name
   * @param {FollowHandler} handler
   * @param {import("./queue.js").Settings} settings
   * @param {import("./queue.js").Queue} queue
   * @param {RunnerHooks} hooks
   */
  constructor(name, handler, settings, queue, hooks) {
    this.name = name;
    this.#handler = handler;
    this.#settings = settings;
    this.#queue = queue;
    this.#hooks = hooks;
    setMaxListeners(0, this.#stopping.signal);
    this.#poll();
  }

  get isStopped() {
    return this.#stopping.signal.aborted;
  }

  caughtUp() {
    return unlessAborted(this.#stopping.signal, async () => {
      for (let position; !this.isStopped; await sleep(this.#outages.size > 0 ? IDLE_POLL_MS : POLL_MS)) {
        this.#wake();
        try {
          position ??= await this.#queue.position();
          if (await this.#queue.hasHandled(position)) return;
        } catch {
          // The workers report an outage.
        }
      }
    });
  }

  status() {
    return this.#queue.status();
  }

  stop() {
    clearTimeout(this.#timer);
    this.#stopping.abort(new QuorateError("closed", `the follower "${this.name}" has stopped`));
    return (this.#stopped ??= this.#queue.close().catch((error) => {
      this.#warn(`did not stop cleanly, so it may repeat calls: ${messageOf(error)}`);
    }));
  }

  #poll() {
    clearTimeout(this.#timer);
    const isSlow = ++this.#idlePolls > POLLS_UNTIL_IDLE || this.#outages.size > 0;
    this.#timer = setTimeout(() => this.#poll(), isSlow ? IDLE_POLL_MS : POLL_MS);
    void this.#maintain();
    void this.#work();
  }

  #wake() {
    const wasIdle = this.#idlePolls > POLLS_UNTIL_IDLE;
    this.#idlePolls = 0;
    if (wasIdle) this.#poll();
  }

  async #maintain() {
    if (this.#isMaintaining) return;
    this.#isMaintaining = true;
    await this.#attempt("update its queue", () => this.#queue.maintain());
    this.#isMaintaining = false;
  }

  async #work() {
    if (this.#workers >= this.#settings.concurrency) return;
    this.#workers++;
    while (!this.isStopped) {
      const job = await this.#attempt("read its queue", () => this.#queue.take());
      if (this.isStopped || !job || job === "empty") break;
      if (job === "removed") {
        this.#warn("has stopped, because the storage no longer has it, as after unfollow in another server");
        await this.stop();
        break;
      }
      this.#wake();
      if (job.hasMore) void this.#work();
      await this.#handle(job);
      if (!job.hasMore) break;
    }
    this.#workers--;
  }

  /** @param {import("./queue.js").Job} job */
  async #handle(job) {
    try {
      await withTemporaryDoc((doc) => this.#call(job, doc));
      await job.finish();
      this.#hooks.onCall?.(this.name, "handled");
    } catch (error) {
      if (this.isStopped) return;
      const message = String(messageOf(error)).slice(0, LONGEST_ERROR);
      const ms = Math.min(FIRST_RETRY_MS * 2 ** job.attempts, LONGEST_RETRY_MS);
      // If this fails too, the document is still in the queue.
      await job.retry(message, ms).catch(() => {});
      this.#hooks.onCall?.(this.name, "failed");
      this.#warn(`failed on the document ${JSON.stringify(job.name)} (${message}). Retrying in ${ms / 1_000} s.`);
    }
  }

  /**
   * @param {import("./queue.js").Job} job
   * @param {import("../../doc/doc.js").Doc<any>} copy
   */
  async #call(job, copy) {
    const { timeoutMs } = this.#settings;
    const handler = this.#handler;
    const call = new AbortController();
    const { signal } = call;
    const stop = () => call.abort(this.#stopping.signal.reason);
    this.#stopping.signal.addEventListener("abort", stop);
    job.lost?.addEventListener("abort", () => call.abort(job.lost?.reason));
    let timer;
    try {
      const doc = (await job.load(copy)) ? copy : undefined;
      timer = setTimeout(() => call.abort(new Error(`the handler timed out after ${timeoutMs} ms`)), timeoutMs);
      await unlessAborted(signal, () => job.run((sql) => handler({ name: job.name, doc, sql, signal }), signal));
    } finally {
      clearTimeout(timer);
      this.#stopping.signal.removeEventListener("abort", stop);
    }
  }

  /**
   * @template R
   * @param {string} what
   * @param {() => Promise<R>} task
   */
  async #attempt(what, task) {
    try {
      const result = await task();
      this.#outages.delete(what);
      return result;
    } catch (error) {
      if (!this.isStopped && this.#outages.size === 0) this.#warn(`cannot ${what} (${messageOf(error)}). Retrying.`);
      this.#outages.add(what);
      return undefined;
    }
  }

  /** @param {string} text */
  #warn(text) {
    this.#hooks.warn(`the follower "${this.name}" ${text}`);
  }
}

/**
 * Rejects as soon as the signal aborts, without waiting for the task.
 *
 * @template R
 * @param {AbortSignal} signal
 * @param {() => Promise<R>} task
 * @returns {Promise<R>}
 */
function unlessAborted(signal, task) {
  return new Promise((resolve, reject) => {
    signal.throwIfAborted();
    const abort = () => reject(signal.reason);
    signal.addEventListener("abort", abort);
    void task()
      .then(resolve, reject)
      .finally(() => signal.removeEventListener("abort", abort));
  });
}
