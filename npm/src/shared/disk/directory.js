// A locked directory whose files survive a crash: the journal of a document or a Raft node, and the files beside it.
//
// A file is replaced atomically: written under a temporary name, synced, renamed, and the directory synced. Only the
// journal is appended to. Its reader recognizes a torn last write.

import { randomBytes } from "node:crypto";
import { constants } from "node:fs";
import { mkdir, open, readFile, readdir, rename, rm, stat, truncate } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";

import { lock } from "./lock.js";

/** @typedef {Uint8Array | string | ((file: import("node:fs/promises").FileHandle) => Promise<void>)} Contents */

export const JOURNAL = "journal";
/** Files that are not whole yet. */
const BESIDE = "new-";
/** Their names, also those of a Raft node. Any other file with that prefix belongs to someone else. */
const UNFINISHED = /^new-([0-9a-f]{12}|(incoming-)?\d+)$/;
/**
 * With these flags, a write includes its `fdatasync`, which saves a trip through the thread pool. They are used only
 * on Linux: on macOS, for example, they do not flush the drive's cache.
 */
const SYNCED_APPEND = constants.O_WRONLY | constants.O_APPEND | constants.O_DSYNC;

export class Directory {
  #path;
  #lock;
  /** @type {import("node:fs/promises").FileHandle | undefined} */
  #journal;
  #journalFlags = process.platform === "linux" ? SYNCED_APPEND : "a";
  /** Files that are being replaced. @type {Set<Promise<void>>} */
  #replacing = new Set();

  /** @param {string} path @param {import("./lock.js").Lock} held */
  constructor(path, held) {
    this.#path = path;
    this.#lock = held;
  }

  /**
   * Takes a directory for this process, and creates it if there is none.
   *
   * @param {string} path
   */
  static async open(path) {
    const absolute = resolve(path);
    await create(absolute);
    const directory = new Directory(absolute, await lock(absolute));
    try {
      await directory.removeUnfinished();
    } catch (error) {
      await directory.close();
      throw error;
    }
    return directory;
  }

  /** Removes the files that were never completed. */
  async removeUnfinished() {
    const unfinished = (await readdir(this.#path)).filter((name) => UNFINISHED.test(name));
    await Promise.all(unfinished.map((name) => rm(join(this.#path, name), { force: true })));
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
    // Truncating changes the modification time, by which an unchanged log is recognized.
    if ((await stat(path)).size !== whole) await truncate(path, whole);
    this.#journal = await open(path, this.#journalFlags);
    await this.#journal.sync();
    await sync(this.#path);
  }

  /**
   * Appends to the journal durably. After a failure the end of the journal is unknown, so the next write must
   * replace it.
   *
   * @param {Uint8Array} bytes
   */
  async appendJournal(bytes) {
    const journal = this.#journal;
    if (!journal) throw new Error("the journal is not open");
    for (let at = 0; at < bytes.length;) at += (await journal.write(bytes, at)).bytesWritten;
    if (this.#journalFlags !== SYNCED_APPEND) await journal.datasync();
  }

  /**
   * Replaces the journal atomically and durably.
   *
   * @param {Uint8Array} bytes
   */
  async replaceJournal(bytes) {
    await this.replace(JOURNAL, bytes);
    await this.#journal?.close();
    this.#journal = await open(join(this.#path, JOURNAL), this.#journalFlags);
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
   * @param {string} name @param {Contents} bytes The contents, or a function that writes them.
   */
  async replace(name, bytes) {
    const replaced = this.#replace(name, bytes);
    this.#replacing.add(replaced);
    await replaced.finally(() => this.#replacing.delete(replaced));
  }

  /** @param {string} name @param {Contents} bytes */
  async #replace(name, bytes) {
    const beside = join(this.#path, BESIDE + randomBytes(6).toString("hex"));
    const file = await open(beside, "wx");
    try {
      try {
        await (typeof bytes === "function" ? bytes(file) : file.writeFile(bytes));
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
    await Promise.allSettled(this.#replacing);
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
