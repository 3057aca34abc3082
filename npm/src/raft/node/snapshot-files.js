// Reads and writes snapshot files piece by piece. A file holds a SHA-256 hash, and then the bytes that it covers.

import { createHash } from "node:crypto";
import { open, readdir, rm } from "node:fs/promises";
import { join } from "node:path";

import { QuorateError } from "../../error.js";
import { REPLACE } from "./roster.js";

const PREFIX = "snapshot-";
const HASH_BYTES = 32;
const READ_BYTES = 1 << 20;

export class SnapshotFiles {
  #directory;

  /** @param {import("../../disk/directory.js").Directory} directory */
  constructor(directory) {
    this.#directory = directory;
  }

  /**
   * Stores a snapshot durably. If `pieces` throws, no file remains.
   *
   * @param {number} index @param {AsyncIterable<Uint8Array>} pieces
   */
  write(index, pieces) {
    return this.#directory.replace(PREFIX + index, async (file) => {
      const hash = createHash("sha256");
      await file.writeFile(Buffer.alloc(HASH_BYTES));
      for await (const piece of pieces) {
        hash.update(piece);
        await file.writeFile(piece);
      }
      await file.write(hash.digest(), 0, HASH_BYTES, 0);
    });
  }

  /**
   * Opens a snapshot for the duration of `use`. It stays readable even if it is removed meanwhile.
   *
   * @param {number} index @param {(snapshot: SnapshotReader) => Promise<void>} use
   */
  async read(index, use) {
    const path = join(this.#directory.path, PREFIX + index);
    const file = await open(path);
    try {
      await use(new SnapshotReader(path, file, (await file.stat()).size - HASH_BYTES));
    } finally {
      await file.close();
    }
  }

  /** @param {number} index */
  async removeBefore(index) {
    const { path } = this.#directory;
    const isOld = (/** @type {string} */ name) => name.startsWith(PREFIX) && Number(name.slice(PREFIX.length)) < index;
    await Promise.all((await readdir(path)).filter(isOld).map((name) => rm(join(path, name), { force: true })));
  }
}

/** An open snapshot. Offsets and `size` exclude the hash. */
export class SnapshotReader {
  #path;
  #file;

  /** @param {string} path @param {import("node:fs/promises").FileHandle} file @param {number} size */
  constructor(path, file, size) {
    this.#path = path;
    this.#file = file;
    this.size = size;
  }

  /** Throws `bad-bytes` if the file is damaged. */
  async verify() {
    const expected = await this.fill(Buffer.alloc(HASH_BYTES), -HASH_BYTES);
    const hash = createHash("sha256");
    for await (const piece of this.pieces(0, READ_BYTES)) hash.update(piece);
    if (!hash.digest().equals(expected)) throw this.#damaged();
  }

  /**
   * Yields the bytes from `start` on. Each piece overwrites the last.
   *
   * @param {number} start @param {number} length
   * @returns {AsyncGenerator<Buffer>}
   */
  async *pieces(start, length) {
    const buffer = Buffer.alloc(Math.min(length, this.size));
    for (let at = start; at < this.size; at += length) yield this.fill(buffer.subarray(0, this.size - at), at);
  }

  /**
   * Fills a buffer with the bytes from `start` on.
   *
   * @param {Buffer} buffer @param {number} start
   * @returns {Promise<Buffer>}
   */
  async fill(buffer, start) {
    for (let at = 0; at < buffer.length; ) {
      const length = Math.min(buffer.length - at, READ_BYTES);
      const { bytesRead } = await this.#file.read(buffer, at, length, HASH_BYTES + start + at);
      if (bytesRead === 0) throw this.#damaged();
      at += bytesRead;
    }
    return buffer;
  }

  #damaged() {
    return new QuorateError("bad-bytes", `${this.#path} is damaged: ${REPLACE}`);
  }
}
