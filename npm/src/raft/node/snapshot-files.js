// Reads and writes snapshot files piece by piece. A file holds a SHA-256 hash, and then the bytes that it covers.

import { createHash } from "node:crypto";
import { statfsSync } from "node:fs";
import { open, rm } from "node:fs/promises";
import { Readable } from "node:stream";

import { QuorateError } from "../../shared/error.js";
import { PRIVATE } from "../../shared/hosting/node/storage.js";
import { REPLACE } from "../host/files.js";

const HASH_BYTES = 32;
const READ_BYTES = 1 << 20;
const STREAM_BYTES = 64 << 10;

export class SnapshotFiles {
  #storage;
  #reserve;

  /**
   * @param {import("../../shared/hosting/node/storage.js").Storage} storage
   * @param {() => number} reserve Returns the free bytes that a journal on the same volume needs.
   */
  constructor(storage, reserve) {
    this.#reserve = reserve;
    this.#storage = storage;
  }

  /**
   * Writes a file without syncing it, and resolves with its size without the hash. If `pieces` throws, no file remains.
   *
   * @param {string} name @param {AsyncIterable<Uint8Array>} pieces
   */
  async write(name, pieces) {
    const [path, hash] = [this.#storage.path(name), createHash("sha256")];
    const file = await open(path, "wx", PRIVATE);
    let size = 0;
    try {
      this.#storage.setMode(name);
      this.requireSpace(HASH_BYTES);
      await file.writeFile(Buffer.alloc(HASH_BYTES));
      for await (const piece of pieces) {
        this.requireSpace(piece.length);
        hash.update(piece);
        size += piece.length;
        await file.writeFile(piece);
      }
      await file.write(hash.digest(), 0, HASH_BYTES, 0);
      return size;
    } catch (error) {
      await rm(path, { force: true }).catch(() => {});
      throw error;
    } finally {
      await file.close();
    }
  }

  /** A failed snapshot is retried, but a failed write to the journal stops the node. @param {number} bytes */
  requireSpace(bytes) {
    const reserve = this.#reserve();
    if (freeBytes(this.#storage.path(".")) >= bytes + reserve) return;
    const message = `ENOSPC: the disk is almost full, and ${reserve} bytes are kept for the journal; free some space`;
    throw Object.assign(new Error(message), { code: "ENOSPC" });
  }

  /** @param {string} name @param {(snapshot: SnapshotReader) => Promise<void>} use */
  read(name, use) {
    return readSnapshot(this.#storage.path(name), use);
  }

  /** @returns {import("../host/snapshots.js").Hash} */
  hash() {
    const hash = createHash("sha256");
    return { update: (piece) => void hash.update(piece), hex: () => hash.digest("hex") };
  }
}

/** A file system that does not report its size counts as unlimited. @param {string} path */
function freeBytes(path) {
  try {
    const { blocks, bavail, bsize } = statfsSync(path);
    return blocks > 0 ? bavail * bsize : Infinity;
  } catch {
    return Infinity;
  }
}

/** @param {string} path @param {(snapshot: SnapshotReader) => Promise<void>} use */
export async function readSnapshot(path, use) {
  const file = await open(path);
  try {
    await use(new SnapshotReader(path, file, (await file.stat()).size - HASH_BYTES));
  } finally {
    await file.close();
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
    const expected = await this.read(-HASH_BYTES, HASH_BYTES);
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
    for (let at = start; at < this.size; at += length) yield this.#fill(buffer.subarray(0, this.size - at), at);
  }

  /** @param {number} start @param {number} length */
  read(start, length) {
    return this.#fill(Buffer.alloc(length), start);
  }

  /** @param {number} start */
  stream(start) {
    return Readable.from(copies(this.pieces(start, STREAM_BYTES)), { objectMode: false });
  }

  /**
   * Fills a buffer with the bytes from `start` on.
   *
   * @param {Buffer} buffer @param {number} start
   * @returns {Promise<Buffer>}
   */
  async #fill(buffer, start) {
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

/** @param {AsyncIterable<Uint8Array>} pieces */
async function* copies(pieces) {
  for await (const piece of pieces) yield Buffer.from(piece);
}
