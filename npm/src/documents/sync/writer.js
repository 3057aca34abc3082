// What a storage adapter has to write. The decisions are made in WebAssembly; the adapter only performs the writes.

import { sessionOf } from "../doc/session.js";
import { QuorateError } from "../../shared/error.js";
import { DocState } from "../../quorate.js";

/** @typedef {import("../../shared/types.js").Bytes} Bytes */

/**
 * @typedef {object} WriterOptions
 * @property {"log" | "records"} layout One file that grows, or separate records that several tabs may add.
 * @property {() => void} onPending Called after a step while `next` has something to return. It is not called
 *   between a failed write and the next successful one: retry on a timer.
 * @property {unknown} [origin] What listeners are told about loaded data.
 */

export class Writer {
  #session;
  #id;
  #origin;
  /** @type {{ revision: number, resolve: () => void, reject: (error: unknown) => void }[]} */
  #waiting = [];
  /** Why the last write failed, until a write succeeds. @type {{ error: unknown } | undefined} */
  #failure;
  /** @type {(() => void) | undefined} */
  #detach;

  /**
   * Attaches a store to a document. Nothing is written before `loadLog` or `loadRecords` has succeeded.
   *
   * @param {import("../doc/doc.js").Doc<any>} doc
   * @param {WriterOptions} options
   */
  constructor(doc, { layout, onPending, origin }) {
    this.#session = sessionOf(doc);
    this.#origin = origin;
    this.#id = this.#session.state.attachStore(layout === "log");
    const afterStep = () => {
      if (this.#failure === undefined && this.isPending) onPending();
    };
    this.#detach = this.#session.attachStore(afterStep, () => this.saved);
  }

  /**
   * Reads a log into the document. Damage, or a record of a newer version, throws `bad-bytes` with the offset in
   * `error.byte`, and changes nothing.
   *
   * @param {Uint8Array} bytes The whole file; empty if there is none.
   * @param {boolean} [wasClosed] Whether its last writer ended with everything stored. Otherwise it is replaced first.
   * @returns {number} How many bytes are intact. The rest is a torn last write: cut it off before appending.
   */
  loadLog(bytes, wasClosed = false) {
    return this.#session.run((state, tag) => state.loadLog(this.#id, bytes, wasClosed, tag), true, this.#origin);
  }

  /**
   * Reads records, in any order, into the document. An unreadable one throws `bad-bytes` and changes nothing.
   *
   * @param {Uint8Array[]} records
   */
  loadRecords(records) {
    this.#session.run((state, tag) => state.loadRecords(this.#id, records, tag), true, this.#origin);
  }

  /** The approximate size of the document in memory, which is more than it takes in a store. */
  get documentBytes() {
    return this.#session.state.footprint();
  }

  /** Whether `next` has something to return. */
  get isPending() {
    return this.#isOpen && this.#session.state.hasWrite(this.#id);
  }

  /** Whether a revision of the document is not durable yet. @param {number} revision */
  lacks(revision) {
    return this.#isOpen && this.#session.state.storedRevision(this.#id) < revision;
  }

  /**
   * Everything that is new since the last call, as one write. Call `finish` or `fail` once for each write, in the
   * same order. A log takes one write at a time; records may have several in flight.
   *
   * With `replaces`, the bytes hold the whole document. A log is then replaced atomically. Records are replaced by
   * `compactRecords([bytes, ...stored])` in one write.
   *
   * @returns {{ bytes: Bytes, replaces: boolean } | undefined}
   */
  next() {
    const write = this.#isOpen ? this.#session.state.nextWrite(this.#id) : undefined;
    return write && { bytes: write[0], replaces: write[1] };
  }

  /** Reports that the oldest write in flight is durable. */
  finish() {
    if (!this.#isOpen) return;
    this.#session.run((state) => {
      if (!state.finishWrite(this.#id, true)) return;
      this.#failure = undefined;
      const stored = state.storedRevision(this.#id);
      const later = this.#waiting.findIndex(({ revision }) => revision > stored);
      for (const { resolve } of this.#waiting.splice(0, later < 0 ? Infinity : later)) resolve();
    });
  }

  /**
   * Reports that the oldest write in flight has failed. The next write replaces everything, and until it succeeds
   * a server refuses edits.
   *
   * @param {unknown} error What `saved` rejects with.
   * @returns {boolean} Whether the store lacks nothing, because the write only removed deleted contents.
   */
  fail(error) {
    const isIntact = this.#isOpen && this.#session.state.finishWrite(this.#id, false);
    this.#failure = { error };
    for (const { reject } of this.#waiting.splice(0)) reject(error);
    return isIntact;
  }

  /** Reports that the stored data may be gone, as after a database was closed. The next write replaces everything. */
  invalidate() {
    if (this.#isOpen) this.#session.run((state) => state.invalidateStore(this.#id));
  }

  /**
   * Resolves when every edit made so far is durable. Rejects when a write fails first, or the writer is closed.
   * After a failure it waits for the next attempt.
   *
   * @returns {Promise<void>}
   */
  get saved() {
    /** @type {Promise<void>} */
    const saved = new Promise((resolve, reject) => {
      if (!this.#isOpen) throw closed();
      const { state } = this.#session;
      if (state.storedRevision(this.#id) >= state.revision) resolve();
      else this.#waiting.push({ revision: state.revision, resolve, reject });
    });
    // Reading the property without awaiting it must not end the process.
    saved.catch(() => {});
    return saved;
  }

  /**
   * Detaches the store from the document.
   *
   * @param {unknown} [error] What the pending promises of `saved` reject with.
   */
  close(error) {
    const isOpen = this.#isOpen;
    this.#detach?.();
    this.#detach = undefined;
    if (isOpen) this.#session.run((state) => state.detachStore(this.#id));
    for (const { reject } of this.#waiting.splice(0)) reject(error ?? closed());
  }

  get #isOpen() {
    return this.#detach !== undefined && !this.#session.isFreed;
  }
}

/**
 * Merges records into one. Records that build on a missing one are kept beside it. Throws `bad-bytes` if one is
 * unreadable: keep them all then.
 *
 * @param {Uint8Array[]} records
 * @returns {Bytes[]}
 */
export function compactRecords(records) {
  return DocState.compactRecords(records);
}

/**
 * Builds a new log from the readable records of a damaged one.
 *
 * @param {Uint8Array} bytes
 * @param {boolean} reapply Whether edits that depend on a lost record are made again under a new replica ID.
 * @returns {{ log: Bytes, records: number, dependent: number, unreadableBytes: number }} `records` were readable,
 *   and `dependent` of them build on a lost one.
 */
export function recoverLog(bytes, reapply) {
  const [log, records, dependent, unreadableBytes] = DocState.recoverLog(bytes, reapply);
  return { log, records, dependent, unreadableBytes };
}

function closed() {
  return new QuorateError("closed", "the store was closed before the edits were saved");
}
