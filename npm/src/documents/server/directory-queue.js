// The followers' queues for a directory. They are in memory, and are rebuilt by comparing each document with the state
// that the follower last handled. Writers therefore store nothing for followers.

import { createHash } from "node:crypto";
import { open, readFile, rmdir } from "node:fs/promises";
import { join } from "node:path";

import { Directory, JOURNAL } from "../../shared/disk/directory.js";
import { directoryOf, exists, ifMissing } from "./directory-names.js";
import { IN_PROGRESS, Progress } from "./directory-progress.js";
import { MOST_LISTED_FAILURES, requireSamePrefix } from "./follow/queue.js";
import { scheduleLoad } from "./scheduler.js";

/** @typedef {import("./follow/queue.js").Settings} Settings */

/**
 * @typedef {object} Documents
 * @property {string} root
 * @property {(prefix: string) => AsyncIterable<string>} list
 * @property {(doc: import("./storage.js").Doc, path: string, journal: Uint8Array) => void} merge
 */

/**
 * @typedef {object} Entry
 * @property {number} id The position of the oldest unhandled change, or 0 for the backfill.
 * @property {number} due
 * @property {number} attempts
 * @property {string} error
 */

const BACKFILL_NAMES = 200;
/** Work that grows with the number of documents is followed by a pause this many times as long. */
const PAUSE_FACTOR = 200;
const [SHORTEST_SCAN_PAUSE_MS, SHORTEST_ERASE_PAUSE_MS] = [2_000, 100];

export class DirectoryQueues {
  #documents;
  /** @type {Map<string, DirectoryQueue>} */
  #queues = new Map();

  /** @param {Documents} documents */
  constructor(documents) {
    this.#documents = documents;
  }

  /** @type {import("./follow/queue.js").Queues["open"]} */
  async open(follower, settings) {
    const progress = await Progress.open(this.#pathOf(follower), settings.prefix);
    if (progress.prefix !== settings.prefix) await progress.close();
    requireSamePrefix(follower, progress.prefix, settings.prefix);
    const queue = new DirectoryQueue(this.#documents, progress, settings);
    this.#queues.set(follower, queue);
    return queue;
  }

  /** @param {string} follower */
  async remove(follower) {
    const path = this.#pathOf(follower);
    this.#queues.delete(follower);
    if (!(await exists(path, JOURNAL))) return false;
    const directory = await Directory.open(path);
    await directory.remove(JOURNAL).finally(() => directory.close());
    // Another process may have started the follower again.
    await rmdir(path).catch(() => {});
    return true;
  }

  /** Call it after a write or a deletion, and before acknowledging it. @param {string} name */
  changed(name) {
    for (const queue of this.#queues.values()) queue.add(name);
  }

  /** Without the suffix, a follower named `journal` would look like a document's file. @param {string} follower */
  #pathOf(follower) {
    return join(this.#documents.root, ".followers", `${follower}.d`);
  }
}

class DirectoryQueue {
  #documents;
  #progress;
  #settings;
  /** In the order in which they are due. A name here may also be taken. @type {Map<string, Entry>} */
  #waiting = new Map();
  /** @type {Map<string, Entry>} */
  #taken = new Map();
  /** Those that wait for a retry. @type {Map<string, Entry>} */
  #failed = new Map();
  #position = 0;
  /** The names that the current scan has yet to compare, last first. @type {string[]} */
  #unscanned = [];
  #hasScanned = false;
  #scanMs = 0;
  #scanAt = 0;
  #eraseAt = 0;
  #isClosed = false;

  /**
   * @param {Documents} documents
   * @param {Progress} progress
   * @param {Settings} settings
   */
  constructor(documents, progress, settings) {
    this.#documents = documents;
    this.#progress = progress;
    this.#settings = settings;
  }

  /** @param {string} name */
  add(name, id = ++this.#position) {
    const { prefix, delayMs } = this.#settings;
    if (!name.startsWith(prefix) || this.#waiting.has(name) || this.#failed.has(name)) return;
    this.#waiting.set(name, { id, due: performance.now() + delayMs, attempts: 0, error: "" });
  }

  /** @type {import("./follow/queue.js").Queue["take"]} */
  async take() {
    const next = this.#oldest();
    if (!next || next[1].due > performance.now()) return "empty";
    const [name, entry] = next;
    // This precedes the read, so that a change which the read misses is queued again.
    this.#waiting.delete(name);
    this.#failed.delete(name);
    this.#taken.set(name, entry);
    /** @type {string | undefined} */
    let digest;
    return {
      name,
      attempts: entry.attempts,
      hasMore: true,
      load: async (doc) => {
        digest = await this.#load(name, doc);
        return digest !== undefined;
      },
      run: async (call) => void (await call()),
      finish: async () => {
        this.#progress.record(name, digest);
        this.#taken.delete(name);
      },
      retry: async (error, afterMs) => {
        this.#taken.delete(name);
        this.#waiting.delete(name);
        this.#failed.set(name, { id: entry.id, due: performance.now() + afterMs, attempts: entry.attempts + 1, error });
      },
    };
  }

  async maintain() {
    const start = performance.now();
    if (start >= this.#eraseAt) {
      await this.#progress.erase();
      this.#eraseAt = afterPause(performance.now() - start, SHORTEST_ERASE_PAUSE_MS);
    }
    // Later scans find what other processes have written, such as an import.
    if (start >= this.#scanAt) await this.#continueScan();
  }

  async position() {
    return this.#position;
  }

  /** @param {number} position */
  async hasHandled(position) {
    if (!this.#hasScanned) return false;
    for (const [, { id }] of this.#entries()) if (id <= position) return false;
    await this.#progress.erase();
    return true;
  }

  async status() {
    const entries = [...new Map(this.#entries())];
    const failing = entries.flatMap(([name, { attempts, error }]) => (attempts > 0 ? [{ name, attempts, error }] : []));
    return {
      backfilling: !this.#hasScanned || entries.some(([, { id, attempts }]) => id === 0 && attempts === 0),
      pending: entries.length,
      failing: failing.sort((a, b) => (a.name < b.name ? -1 : 1)).slice(0, MOST_LISTED_FAILURES),
      failingCount: failing.length,
    };
  }

  close() {
    this.#isClosed = true;
    return this.#progress.close();
  }

  *#entries() {
    for (const entries of [this.#waiting, this.#taken, this.#failed]) yield* entries;
  }

  #oldest() {
    let oldest;
    for (const candidate of this.#waiting) {
      if (this.#taken.has(candidate[0])) continue;
      oldest = candidate;
      break;
    }
    for (const candidate of this.#failed) if (!oldest || candidate[1].due < oldest[1].due) oldest = candidate;
    return oldest;
  }

  /** Whether so many documents are due that a scan would delay new changes. */
  #isLong() {
    let count = 0;
    for (const { due } of this.#waiting.values()) if (++count === BACKFILL_NAMES) return due <= performance.now();
    return false;
  }

  /**
   * @param {string} name
   * @param {import("./storage.js").Doc} doc
   */
  async #load(name, doc) {
    // Otherwise, after a crash during the call, nothing would show that the handler knows a name that is then deleted.
    this.#progress.record(name, IN_PROGRESS);
    await this.#progress.flush();
    const path = await directoryOf(this.#documents.root, name);
    const journal = await readDurably(path).catch(ifMissing);
    if (journal) await scheduleLoad(journal.length, () => this.#documents.merge(doc, path, journal));
    return digestOf(journal);
  }

  async #continueScan() {
    const start = performance.now();
    if (this.#unscanned.length === 0) {
      const names = new Set(this.#progress.digests.keys());
      for await (const name of this.#documents.list(this.#settings.prefix)) names.add(name);
      this.#unscanned = [...names].reverse();
      this.#scanMs = 0;
    }
    for (let name; !this.#isClosed && !this.#isLong() && (name = this.#unscanned.pop());) await this.#compare(name);
    this.#scanMs += performance.now() - start;
    if (this.#unscanned.length > 0) return;
    this.#hasScanned = true;
    this.#scanAt = afterPause(this.#scanMs, SHORTEST_SCAN_PAUSE_MS);
  }

  /** @param {string} name */
  async #compare(name) {
    const handled = this.#progress.digests.get(name);
    try {
      const path = await directoryOf(this.#documents.root, name);
      if (handled && handled === digestOf(await readFile(join(path, JOURNAL)))) return;
    } catch {
      // The document is gone, or its job will report why it cannot be read.
    }
    const queued = this.#taken.get(name) ?? this.#failed.get(name) ?? this.#waiting.get(name);
    // The backfill includes a document that has also changed since the start.
    if (queued && !this.#hasScanned) queued.id = 0;
    if (!queued && handled === this.#progress.digests.get(name)) this.add(name, this.#hasScanned ? undefined : 0);
  }
}

/**
 * A write is readable before its fsync has ended. A handler must not see what a power failure could still undo.
 *
 * @param {string} path
 */
async function readDurably(path) {
  const file = await open(join(path, JOURNAL), "r");
  try {
    const journal = await file.readFile();
    await file.datasync();
    const directory = await open(path, "r");
    await directory.sync().finally(() => directory.close());
    return journal;
  } finally {
    await file.close();
  }
}

/** @param {Uint8Array | undefined} journal */
function digestOf(journal) {
  return journal && createHash("sha256").update(journal).digest().toString("base64url", 0, 16);
}

/**
 * @param {number} workMs
 * @param {number} shortestMs
 */
function afterPause(workMs, shortestMs) {
  return performance.now() + Math.max(workMs * PAUSE_FACTOR, shortestMs);
}
