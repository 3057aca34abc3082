// Performs the requests of one document's shared log. `products/documents/core/src/sync/shared.rs` decides what they
// are.

import { sessionOf } from "../../doc/session.js";
import { QuorateError } from "../../../shared/error.js";
import { Backoff } from "../../sync/backoff.js";
import { causedBy, handled, messageOf } from "../../sync/failures.js";
import { scheduleLoad, scheduleWrite } from "../scheduler.js";

/** @typedef {{ isDone: () => boolean, resolve: () => void, reject: (error: unknown) => void }} Waiter */

/**
 * @typedef {object} LogEvents
 * @property {() => void} onAppend
 * @property {(error: unknown) => void} onError
 * @property {(error: Error) => void} onEnd
 */

/** Failures are retried silently for this long, so that clients stay connected through a restart or a failover. */
const GRACE_MS = 5_000;

export class PostgresLog {
  #session;
  #tables;
  #id;
  #events;
  #store;
  #detach;
  #backoff = new Backoff(50, 1_000);
  /** Whether a request is in flight or waits for a retry. */
  #isBusy = false;
  #wantsRefresh = false;
  /** The latest revision that a caller waits for. */
  #awaited = 0;
  /** The latest revision that was stored. Unlike `storedRevision`, it does not fall while `prune()` takes effect. */
  #durable = 0;
  /** How many requests were started. */
  #requests = 0;
  /** @type {number | undefined} */
  #failingSince;
  /** @type {Waiter[]} */
  #waiters = [];
  /** @type {Error | undefined} */
  #ended;

  /**
   * Call `refresh` to load the document.
   *
   * @param {import("../storage.js").Doc} doc
   * @param {import("./tables.js").Tables} tables
   * @param {string} id
   * @param {LogEvents} events
   */
  constructor(doc, tables, id, events) {
    this.#session = sessionOf(doc);
    this.#tables = tables;
    this.#id = id;
    this.#events = events;
    this.#store = this.#session.state.attachShared();
    this.#detach = this.#session.attachStore(() => this.#isBusy || this.#isStored() || this.#schedule());
  }

  /** The stamp of the last row that is known, while the log is idle. */
  get stamp() {
    return this.#isBusy || this.#hasEnded() ? undefined : this.#session.state.currentStamp();
  }

  /** @returns {Promise<void>} */
  get saved() {
    const revision = this.#hasEnded() ? 0 : this.#session.state.revision;
    return this.#wait(() => this.#isStored(revision));
  }

  /** Resolves when the document has every row that is committed now. */
  refresh() {
    const earlier = this.#requests;
    this.#wantsRefresh = true;
    this.hurry();
    this.#schedule();
    return this.#wait(() => this.#requests > earlier && this.#session.state.currentStamp() >= 0);
  }

  /** Notes that a caller waits for the edits so far. */
  hurry() {
    if (!this.#isBusy || this.#hasEnded()) return;
    this.#awaited = this.#session.state.revision;
    this.#tables.appends.hurry(this.#id);
  }

  /**
   * Makes no more requests. Messages that wait for a commit are never released.
   *
   * @param {Error} reason What `saved` rejects with.
   */
  stop(reason = new QuorateError("closed", "the store was closed before the edits were saved")) {
    this.#ended ??= reason;
    this.#backoff.cancel();
    this.#detach();
    for (const { reject } of this.#waiters.splice(0)) reject(reason);
  }

  #hasEnded() {
    if (this.#session.isFreed) this.#end(new QuorateError("freed", "the document was freed while it was open"));
    return this.#ended !== undefined;
  }

  #isStored(revision = this.#session.state.revision) {
    return this.#session.state.storedRevision(this.#store) >= revision;
  }

  /**
   * @param {() => boolean} isDone
   * @returns {Promise<void>}
   */
  #wait(isDone) {
    return handled(
      new Promise((resolve, reject) => {
        if (this.#hasEnded()) reject(this.#ended);
        else if (isDone()) resolve();
        else this.#waiters.push({ isDone, resolve, reject });
      }),
    );
  }

  #schedule() {
    if (this.#isBusy) return;
    this.#isBusy = true;
    // The microtask lets the steps of one turn share an append.
    queueMicrotask(() => this.#run());
  }

  async #run() {
    while (!this.#hasEnded()) {
      const request = await scheduleWrite(() => (this.#hasEnded() ? undefined : this.#nextRequest()));
      if (!request) return;
      const start = performance.now();
      try {
        await this.#perform(request);
      } catch (error) {
        this.#failingSince ??= start;
        return this.#failed(error, performance.now() - this.#failingSince);
      }
    }
  }

  #nextRequest() {
    const { state } = this.#session;
    const stored = state.storedRevision(this.#store);
    const request = state.nextRequest(this.#wantsRefresh);
    this.#wantsRefresh = false;
    this.#isBusy = request !== undefined;
    if (request) this.#requests++;
    // A step that added no event counts as stored without a write.
    if (state.storedRevision(this.#store) > stored) this.#session.run(() => this.#settle());
    return request;
  }

  /** @param {any[]} request */
  async #perform(request) {
    // A retry goes alone, so that a document that keeps failing does not fail others.
    const isRetry = this.#failingSince !== undefined;
    if (request.length > 2) {
      const target = isRetry ? this.#tables : this.#tables.appends;
      const appended = target.append(this.#id, /** @type {import("./appends.js").Fields} */ (request));
      if (!this.#hasEnded() && !this.#isStored(this.#awaited)) this.#tables.appends.hurry(this.#id);
      const number = await appended;
      this.#finish(number, false);
      if (number === null) return;
      this.#events.onAppend();
    } else {
      const found = await (isRetry ? this.#tables : this.#tables.reads).read(this.#id, request);
      if (typeof found === "string") return this.#end(missing(found));
      const bytes = found.rows.reduce((sum, row) => sum + row[2].length, 0);
      await scheduleLoad(bytes, () => this.#finish(found.rows, found.isWhole));
      // A database that is full or read-only still answers reads.
      if (this.#hasEnded() || !this.#isStored()) return;
    }
    this.#failingSince = undefined;
    this.#backoff.reset();
  }

  /**
   * @param {import("./tables.js").Row[] | number | null} outcome
   * @param {boolean} isWhole
   */
  #finish(outcome, isWhole) {
    if (this.#hasEnded()) return;
    try {
      this.#session.run((state, tag) => state.finishRequest(outcome, isWhole, tag), Array.isArray(outcome), "postgres");
      this.#settle();
    } catch (error) {
      this.#end(unmergeable(error));
    }
  }

  #settle() {
    this.#durable = Math.max(this.#durable, this.#session.state.storedRevision(this.#store));
    this.#waiters = this.#waiters.filter(({ isDone, resolve }) => !isDone() || resolve());
  }

  /**
   * @param {unknown} error
   * @param {number} ms How long requests have been failing.
   */
  #failed(error, ms) {
    this.#finish(null, false);
    if (this.#hasEnded()) return;
    this.#backoff.schedule(() => this.#run());
    if (ms < GRACE_MS) return;
    for (const { reject } of this.#waiters.splice(0)) reject(error);
    if (this.#durable < this.#session.state.revision) this.#events.onError(error);
  }

  /** @param {Error} error */
  #end(error) {
    if (this.#ended) return;
    this.stop(error);
    this.#events.onEnd(error);
  }
}

/**
 * Merges the rows of a document once, and writes nothing. Resolves with whether the document exists.
 *
 * @param {import("../storage.js").Doc} doc
 * @param {import("./tables.js").Tables} tables
 * @param {string} id
 */
export async function readOnce(doc, tables, id) {
  const session = sessionOf(doc);
  session.state.attachShared();
  const found = await tables.read(id, session.state.nextRequest(true) ?? [], { awaitsStandby: false });
  if (found === "deleted") return false;
  if (typeof found === "string") throw missing(found);
  try {
    session.run((state, tag) => state.finishRequest(found.rows, true, tag), true);
  } catch (error) {
    throw unmergeable(error);
  }
  return true;
}

/** @param {"deleted" | "lost" | "truncated"} reason */
function missing(reason) {
  if (reason === "truncated") return unmergeable(new Error("its last row is missing"));
  if (reason === "deleted") return new QuorateError("deleted", "the document was deleted");
  const what = "the database no longer has the document, as after a restore or a failover to a standby that lagged";
  return new QuorateError("unavailable", `${what}. Clients will upload their copies.`);
}

/** @param {unknown} cause */
function unmergeable(cause) {
  if (cause instanceof QuorateError && cause.is("replica-reused")) {
    return causedBy("replica-reused", "two clients used one replica ID. They reconcile when they reconnect.", cause);
  }
  const advice = "Nothing was changed. If a newer version wrote it, upgrade Quorate. Otherwise restore a backup.";
  return causedBy("bad-bytes", `cannot read the log in PostgreSQL: ${messageOf(cause)}. ${advice}`, cause);
}
