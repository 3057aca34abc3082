// Performs the host's file operations in the locked directory of a node.
//
// Operations on the page cache block, which is cheaper than a trip through the thread pool. That also keeps a save of
// the roster short, during which the node is silent. Syncs do not block, and neither does freeing the space of a file.

import {
  chmodSync, close, closeSync, constants, fdatasync, fstatSync, fsync, openSync, renameSync, writeFileSync, writeSync,
} from "node:fs";
import { readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";

import { Directory } from "../../disk/directory.js";

/** The default mode of a file: only this user can read it. */
export const PRIVATE = 0o600;

const closeDescriptor = promisify(close);
const syncData = promisify(fdatasync);
const syncAll = promisify(fsync);

/** @typedef {import("../storage.js").StorageOperation} Operation */

export class Storage {
  #directory;
  /** The descriptors of the files that are appended to, by name. @type {Map<string, number>} */
  #appending = new Map();
  /** What the operator does if a file was deleted while it was written. */
  remedy = "restart this node";

  /** @param {Directory} directory @param {number} [mode] */
  constructor(directory, mode) {
    this.mode = mode;
    this.#directory = directory;
  }

  /** @param {string} path @param {number} [mode] The permissions of the files. */
  static async open(path, mode) {
    return new Storage(await Directory.open(path), mode);
  }

  /** Gives a file the configured mode, whatever the umask is. @param {string} file */
  setMode(file) {
    if (this.mode !== undefined) chmodSync(this.path(file), this.mode);
  }

  /** @param {string} file */
  path(file) {
    return join(this.#directory.path, file);
  }

  names() {
    return readdir(this.#directory.path);
  }

  /** Returns a whole file, if it exists. @param {string} file @returns {Promise<Uint8Array | undefined>} */
  read(file) {
    return this.#directory.read(file);
  }

  /** Performs operations in order, and stops at the first failure. @param {Operation[]} operations */
  async run(operations) {
    for (const operation of operations) {
      const pending = this.#perform(operation);
      if (pending) await pending;
    }
  }

  /** @param {Operation} operation @returns {Promise<void> | void} */
  #perform(operation) {
    switch (operation.do) {
      case "append":
        return this.#append(operation.file, operation.bytes);
      case "sync":
        return this.#sync(operation.file);
      case "write":
        writeFileSync(this.path(operation.file), operation.bytes, { mode: PRIVATE });
        return this.setMode(operation.file);
      case "rename":
        return this.#rename(operation.file, operation.to);
      case "remove":
        return this.#release(operation.file).then(() => rm(this.path(operation.file), { force: true }));
      case "syncDirectory":
        return sync(this.#directory.path, "r");
    }
  }

  /** @param {string} file @param {Uint8Array} bytes */
  #append(file, bytes) {
    const descriptor = this.#appending.get(file) ?? openSync(this.path(file), constants.O_WRONLY | constants.O_APPEND);
    this.#appending.set(file, descriptor);
    for (let at = 0; at < bytes.length; ) at += writeSync(descriptor, bytes, at);
  }

  /** @param {string} file */
  async #sync(file) {
    const descriptor = this.#appending.get(file);
    if (descriptor === undefined) return sync(this.path(file), "r+");
    await syncData(descriptor);
    // A deleted file accepts writes until it is closed, and then they are lost.
    if (fstatSync(descriptor).nlink === 0) {
      throw Object.assign(new Error(`${this.path(file)} was deleted: ${this.remedy}`), { code: "ENOENT" });
    }
  }

  /** @param {string} from @param {string} to */
  async #rename(from, to) {
    renameSync(this.path(from), this.path(to));
    await Promise.all([this.#release(from), this.#release(to)]);
  }

  /** Closes a file that was appended to. @param {string} file */
  async #release(file) {
    const descriptor = this.#appending.get(file);
    this.#appending.delete(file);
    if (descriptor !== undefined) await closeDescriptor(descriptor);
  }

  /** Releases the directory. */
  async close() {
    // On a full disk, an unfinished file holds the space that the next start needs.
    const descriptors = [...this.#appending.values()].map((descriptor) => closeDescriptor(descriptor));
    await Promise.allSettled([...descriptors, this.#directory.removeUnfinished()]);
    await this.#directory.close();
  }
}

/** Syncs a file or a directory. @param {string} path @param {string} flags */
function sync(path, flags) {
  const descriptor = openSync(path, flags);
  return syncAll(descriptor).finally(() => closeSync(descriptor));
}
