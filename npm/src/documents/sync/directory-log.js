// Performs the writes of a document's log in a directory.
//
// One write is in flight at a time. The edits that arrive meanwhile share the next write and its fsync.

import { rm, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";

import { JOURNAL } from "../../shared/disk/directory.js";
import { sessionOf } from "../doc/session.js";
import { QuorateError } from "../../shared/error.js";
import { Backoff } from "./backoff.js";
import { causedBy, handled, messageOf, notify, storageAdvice } from "./failures.js";
import { IDS_FILE, Ids } from "./ids.js";
import { Writer } from "./writer.js";

/** @typedef {import("../../shared/disk/directory.js").Directory} Directory */
/** @typedef {import("../doc/doc.js").Doc<any>} Doc */
/**
 * @typedef {object} Scheduler Decides when a log is merged, and when a write is encoded.
 * @property {<R>(bytes: number, load: () => R) => Promise<R>} scheduleLoad
 * @property {<R>(encode: () => R) => Promise<R>} scheduleWrite
 */

/**
 * @typedef {object} LogOptions
 * @property {(error: unknown) => void} onError
 * @property {(error: unknown) => void} [onPruneError] Called instead if the failed write held no new edit.
 * @property {boolean} lendsIds
 * @property {Scheduler} [scheduler]
 */

/** @type {Scheduler} */
const AT_ONCE = { scheduleLoad: async (_, load) => load(), scheduleWrite: async (encode) => encode() };

/** A packed update unpacks to at most this many times its size. */
const MOST_EXPANSION = 32;

/** Collects the torn writes that were cut off the log. */
const TORN_FILE = `${JOURNAL}.torn`;
/**
 * Holds the length of the log if its last writer ended with everything stored. This file needs no fsync: after a power
 * failure, whatever can be read of the log is on the disk. It stays until the log changes, because a full disk could
 * not take it again.
 */
const CLOSED_FILE = "closed";

export class DirectoryLog {
  #doc;
  #directory;
  #onError;
  #onPruneError;
  #scheduler;
  #writer;
  #backoff = new Backoff(100, 10_000);
  /** @type {"loading" | "open" | "closing"} */
  #state = "loading";
  /** Whether the document has edits that no successful or running write holds. */
  #isBehind = false;
  /** Whether the directory has a `CLOSED_FILE` that describes the log. */
  #isMarkedClosed = false;
  /** The session's count of erasures at the last successful write. */
  #erasures;
  /** @type {Promise<void> | undefined} */
  #writing;
  /** @type {Promise<void> | undefined} */
  #closed;

  /**
   * @param {Doc} doc
   * @param {Directory} directory
   * @param {Ids} ids
   * @param {LogOptions} options
   */
  constructor(doc, directory, ids, { onError, onPruneError = onError, scheduler = AT_ONCE }) {
    this.#scheduler = scheduler;
    this.#doc = doc;
    this.#directory = directory;
    this.#onError = onError;
    this.#onPruneError = onPruneError;
    this.#erasures = sessionOf(doc).erasures;
    this.#writer = new Writer(doc, { layout: "log", onPending: () => this.#schedule() });
    /** The replica IDs of ended sessions. */
    this.ids = ids;
  }

  /**
   * Loads the log of a directory into a document. The log owns the directory, and closes it if loading fails.
   *
   * @param {Doc} doc
   * @param {Directory} directory
   * @param {LogOptions} options
   */
  static async open(doc, directory, options) {
    let log;
    try {
      const bytes = (await directory.readJournal()) ?? new Uint8Array();
      log = new DirectoryLog(doc, directory, new Ids(directory.path), options);
      await log.#load(bytes);
      const last = options.lendsIds ? undefined : await log.ids.take();
      if (last && !doc.takeOver(last)) await log.ids.give(last);
    } catch (error) {
      if (log) log.#writer.close();
      await directory.close();
      throw error;
    }
    log.#state = "open";
    if (log.#writer.isPending) log.#schedule();
    return log;
  }

  /**
   * Resolves when every edit made so far is on disk. Rejects with `storage-failed` if a write fails first; read it
   * again to wait for the next attempt. After `close`, it has the outcome of `close`.
   *
   * @returns {Promise<void>}
   */
  get saved() {
    return this.#closed ? handled(this.#closed) : this.#writer.saved;
  }

  /**
   * Writes the pending edits and releases the directory. Rejects with `storage-failed` if they could not be written;
   * the directory is released in that case too.
   *
   * @returns {Promise<void>}
   */
  async close() {
    await (this.#closed ??= this.#close());
  }

  /** @param {Uint8Array} bytes */
  async #load(bytes) {
    const { path } = this.#directory;
    const wasClosed = await isMarkedClosed(this.#directory, bytes.length);
    const load = () => loadJournal(this.#writer, path, bytes, wasClosed);
    const intact = await this.#scheduler.scheduleLoad(bytes.length * MOST_EXPANSION, load);
    const torn = bytes.subarray(intact);
    if (torn.some((byte) => byte !== 0)) {
      const earlier = (await this.#directory.read(TORN_FILE)) ?? new Uint8Array();
      await this.#directory.replace(TORN_FILE, Buffer.concat([earlier, torn]));
    }
    this.#isMarkedClosed = wasClosed && torn.length === 0;
    if (!this.#isMarkedClosed) await this.#unmarkClosed();
    await rm(join(path, IDS_FILE), { force: true });
    await this.#directory.continueJournal(intact);
  }

  async #unmarkClosed() {
    await rm(join(this.#directory.path, CLOSED_FILE), { force: true });
    this.#isMarkedClosed = false;
  }

  #schedule() {
    this.#isBehind = true;
    // The microtask lets the steps of one turn share a write.
    if (this.#state === "open") this.#writing ??= Promise.resolve().then(() => this.#writeAll());
  }

  async #writeAll() {
    let failure;
    do failure = await this.#writeNext();
    while (!failure && this.#state === "open" && this.#writer.isPending);
    this.#writing = undefined;
    if (!failure) this.#backoff.reset();
    else if (this.#state === "open") this.#backoff.schedule(() => this.#schedule());
  }

  /** @returns {Promise<QuorateError | undefined>} Why the write failed. */
  async #writeNext() {
    const directory = this.#directory;
    try {
      const write = await this.#scheduler.scheduleWrite(() => {
        const next = this.#writer.next();
        if (next) this.#isBehind = false;
        return next && { ...next, erasures: sessionOf(this.#doc).erasures };
      });
      if (!write) return undefined;
      // An append whose fsync fails stays readable, so the mark must be gone by then. A replacement is atomic.
      if (write.replaces) await directory.replaceJournal(write.bytes);
      if (this.#isMarkedClosed) await this.#unmarkClosed();
      if (!write.replaces) await directory.appendJournal(write.bytes);
      if (write.erasures > this.#erasures) await directory.remove(TORN_FILE);
      this.#erasures = write.erasures;
    } catch (cause) {
      const what = `cannot write ${join(directory.path, JOURNAL)} (${messageOf(cause)})`;
      const failure = causedBy("storage-failed", `${what}. ${storageAdvice(cause)}`, cause);
      this.#isBehind = !this.#writer.fail(failure);
      // This runs before anyone sees `saved` reject. After `close`, its promise reports the failure.
      if (this.#state === "open") notify(this.#isBehind ? this.#onError : this.#onPruneError, cause);
      return failure;
    }
    this.#writer.finish();
    return undefined;
  }

  async #close() {
    this.#state = "closing";
    this.#backoff.cancel();
    const session = sessionOf(this.#doc);
    try {
      const last = session.isFreed ? undefined : this.#doc.handOver();
      await this.#writing;
      if (session.isFreed && this.#isBehind) {
        const what = `the document was freed before its edits were written to ${this.#directory.path}`;
        throw new QuorateError("freed", `${what}. Await close() before you call free().`);
      }
      const failure = await this.#writeNext();
      if (failure && this.#isBehind) throw failure;
      if (last) await this.ids.give(last);
      // Without the file, the next start rewrites the log.
      if (!this.#isMarkedClosed) await markClosed(this.#directory.path).catch(() => {});
      if (failure) throw failure;
    } finally {
      this.#writer.close();
      await this.ids.close();
      await this.#directory.close();
    }
  }

  /** Keeps Vue from wrapping this object in a proxy, which cannot reach its private state. @protected */
  get [Symbol.toStringTag]() {
    return "DirectoryLog";
  }
}

/**
 * @param {Directory} directory
 * @param {number} length Of the log.
 */
async function isMarkedClosed(directory, length) {
  const mark = await directory.read(CLOSED_FILE);
  if (mark?.length !== 0 || length === 0) return `${mark}` === `${length}`;
  // A full disk took the file, but not its contents. A power loss can undo the removal of a mark, so its time must
  // show that nothing was written since.
  const timeOf = async (/** @type {string} */ file) => (await stat(join(directory.path, file))).mtimeMs;
  return (await timeOf(CLOSED_FILE)) >= (await timeOf(JOURNAL));
}

/** @param {string} dir */
async function markClosed(dir) {
  const { size } = await stat(join(dir, JOURNAL));
  await writeFile(join(dir, CLOSED_FILE), `${size}`);
}

/**
 * Like `Writer.loadLog`, with an error that says how to recover the directory.
 *
 * @param {Writer} writer
 * @param {string} dir
 * @param {Uint8Array} bytes
 * @param {boolean} [wasClosed]
 */
export function loadJournal(writer, dir, bytes, wasClosed) {
  try {
    return writer.loadLog(bytes, wasClosed);
  } catch (error) {
    throw error instanceof QuorateError && error.is("bad-bytes") ? damaged(dir, error) : error;
  }
}

/**
 * @param {string} dir
 * @param {QuorateError} cause
 */
function damaged(dir, cause) {
  const byte = cause.byte ?? 0;
  const message =
    `cannot open ${join(dir, JOURNAL)}: ${cause.message}. ` +
    "The file was not changed. If a newer version wrote it, upgrade Quorate. Otherwise restore a backup, or call " +
    `recoverDirectory(${JSON.stringify(dir)}, { reapply: false }) from "quorate/directory"; other replicas then ` +
    "send what is missing. If this is the only copy, pass reapply: true to keep every readable edit.";
  return Object.assign(causedBy("bad-bytes", message, cause), { byte });
}
