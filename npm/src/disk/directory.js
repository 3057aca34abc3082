// A locked directory whose files survive a crash: the journal of a document or a Raft node, and the files beside it.
//
// A file is replaced atomically: written under a temporary name, synced, renamed, and the directory synced. Only the
// journal is appended to. Its reader recognizes a torn last write.

import { createHash, randomBytes } from "node:crypto";
import { mkdir, open, readFile, readdir, rename, rm, truncate } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";

import { QuorateError } from "../error.js";
import { lock } from "./lock.js";

/**
 * A write to the journal. One that `replaces` holds everything that those before it had.
 *
 * @typedef {{ record: Uint8Array, replaces?: boolean, done: () => unknown }} Write
 */

export const JOURNAL = "journal";
const SNAPSHOT = "snapshot-";
/** Files that are not whole yet. */
const BESIDE = "new-";
const HASH_BYTES = 32;

export class Directory {
  #path;
  #lock;
  /** @type {import("node:fs/promises").FileHandle | undefined} */
  #journal;
  /** @type {Write[]} */
  #writes = [];
  /** @type {Promise<void> | undefined} */
  #writing;
  #fail;
  /** Files that are being replaced. @type {Set<Promise<void>>} */
  #replacing = new Set();
  /** Bytes in the journal, with those that are being written. */
  size = 0;

  /** @param {string} path @param {import("./lock.js").Lock} held @param {(error: unknown) => void} fail */
  constructor(path, held, fail) {
    this.#path = path;
    this.#lock = held;
    this.#fail = fail;
  }

  /**
   * Takes a directory for this process, and creates it if there is none.
   *
   * @param {string} path
   * @param {(error: unknown) => void} [fail] Called when a `write` fails. No later `write` is performed.
   */
  static async open(path, fail = () => {}) {
    const absolute = resolve(path);
    await create(absolute);
    const held = await lock(absolute);
    try {
      const unfinished = (await readdir(absolute)).filter((name) => name.startsWith(BESIDE));
      await Promise.all(unfinished.map((name) => rm(join(absolute, name), { force: true })));
    } catch (error) {
      await held.release();
      throw error;
    }
    return new Directory(absolute, held, fail);
  }

  /** The absolute path. */
  get path() {
    return this.#path;
  }

  /** @returns {Promise<Buffer | undefined>} */
  readJournal() {
    return this.read(JOURNAL);
  }

  /**
   * Begins to write behind the first `whole` bytes. What comes after them is the torn end of the last write.
   *
   * @param {number} whole
   */
  async continueJournal(whole) {
    const path = join(this.#path, JOURNAL);
    await (await open(path, "a")).close();
    await truncate(path, whole);
    this.#journal = await open(path, "a");
    await this.#journal.sync();
    await sync(this.#path);
    this.size = whole;
  }

  /**
   * Writes to the journal. Records that arrive while a write is in flight share the next write and its fsync.
   *
   * @param {Write} write `done` is called when it and all before it are durable.
   */
  write(write) {
    this.size = write.replaces ? write.record.length : this.size + write.record.length;
    this.#writes.push(write);
    this.#writing ??= this.#writeAll().catch(this.#fail);
  }

  async #writeAll() {
    while (this.#writes.length > 0) {
      const writes = this.#writes.splice(0);
      const start = writes.findLastIndex((write) => write.replaces);
      const bytes = Buffer.concat(writes.slice(Math.max(start, 0)).map((write) => write.record));
      await (start < 0 ? this.appendJournal(bytes) : this.replaceJournal(bytes));
      for (const write of writes) await write.done();
    }
    this.#writing = undefined;
  }

  /**
   * Appends to the journal durably, for a caller that orders its own writes instead of using `write`. After a
   * failure the end of the journal is unknown, so the next write must replace it.
   *
   * @param {Uint8Array} bytes
   */
  async appendJournal(bytes) {
    await this.#journal?.appendFile(bytes);
    await this.#journal?.datasync();
  }

  /**
   * Replaces the journal atomically and durably, for a caller that orders its own writes.
   *
   * @param {Uint8Array} bytes
   */
  async replaceJournal(bytes) {
    await this.replace(JOURNAL, bytes);
    await this.#journal?.close();
    this.#journal = await open(join(this.#path, JOURNAL), "a");
  }

  /**
   * Keeps the state of a snapshot. It is durable afterwards.
   *
   * @param {number} index @param {Uint8Array} state
   */
  async writeSnapshot(index, state) {
    const hash = createHash("sha256").update(state).digest();
    await this.replace(SNAPSHOT + index, Buffer.concat([hash, state]));
  }

  /** The state of a snapshot. @param {number} index @returns {Promise<Uint8Array>} */
  async readSnapshot(index) {
    const bytes = await readFile(join(this.#path, SNAPSHOT + index));
    const state = bytes.subarray(HASH_BYTES);
    if (createHash("sha256").update(state).digest().equals(bytes.subarray(0, HASH_BYTES))) return state;
    const file = join(this.#path, SNAPSHOT + index);
    throw new QuorateError(
      "bad-bytes",
      `${file} is damaged: remove this node from its group, and add one with a new ID`,
    );
  }

  /** Removes the snapshots before this one. @param {number} index */
  async forgetSnapshots(index) {
    const names = await readdir(this.#path);
    const old = names.filter(
      (name) => name.startsWith(SNAPSHOT) && Number(name.slice(SNAPSHOT.length)) < index,
    );
    await Promise.all(old.map((name) => rm(join(this.#path, name), { force: true })));
  }

  /** @param {string} name @returns {Promise<Buffer | undefined>} Nothing if there is no such file. */
  async read(name) {
    try {
      return await readFile(join(this.#path, name));
    } catch (error) {
      if (/** @type {NodeJS.ErrnoException} */ (error).code === "ENOENT") return undefined;
      throw error;
    }
  }

  /**
   * Puts a file in the place of another, as a whole. It is durable afterwards.
   *
   * @param {string} name @param {Uint8Array | string} bytes
   */
  async replace(name, bytes) {
    const replaced = this.#replace(name, bytes);
    this.#replacing.add(replaced);
    await replaced.finally(() => this.#replacing.delete(replaced));
  }

  /** @param {string} name @param {Uint8Array | string} bytes */
  async #replace(name, bytes) {
    const beside = join(this.#path, BESIDE + randomBytes(6).toString("hex"));
    const file = await open(beside, "wx");
    try {
      try {
        await file.writeFile(bytes);
        await file.sync();
      } finally {
        await file.close();
      }
      await rename(beside, join(this.#path, name));
    } catch (error) {
      // On a full disk, the partial file holds the space that the next attempt needs.
      await rm(beside, { force: true }).catch(() => {});
      throw error;
    }
    await sync(this.#path);
  }

  /** Removes a file durably, if it exists. @param {string} name */
  async remove(name) {
    await rm(join(this.#path, name), { force: true });
    await sync(this.#path);
  }

  /** Waits for the writes in flight and releases the lock. */
  async close() {
    await Promise.allSettled([this.#writing, ...this.#replacing]);
    try {
      await this.#journal?.close();
    } finally {
      await this.#lock.release();
    }
  }
}

/** Creates a directory and its missing ancestors durably. @param {string} path An absolute path. */
async function create(path) {
  const first = await mkdir(path, { recursive: true });
  if (first === undefined) return;
  for (let at = path; at.length >= first.length; at = dirname(at)) await sync(dirname(at));
}

/** Makes the names in a directory durable. @param {string} path */
async function sync(path) {
  const directory = await open(path, "r");
  try {
    await directory.sync();
  } finally {
    await directory.close();
  }
}
