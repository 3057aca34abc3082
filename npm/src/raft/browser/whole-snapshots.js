// Snapshots on a storage that reads and writes whole files. Each is in memory while it is used.

import { QuorateError } from "../../shared/error.js";
import { concatenate } from "../../shared/hosting/browser/bytes.js";
import { REPLACE } from "../host/files.js";
import { sha256Now } from "../host/hash.js";

const HASH_BYTES = 32;

/** @typedef {import("../host/snapshots.js").SnapshotReader} SnapshotReader */

/** A file holds a SHA-256 hash and then the bytes that it covers, as in the directory of a `RaftNode`. */
export class WholeSnapshots {
  #storage;

  /** @param {import("../../shared/hosting/storage.js").HostStorage} storage */
  constructor(storage) {
    this.#storage = storage;
  }

  /** @param {string} file @param {AsyncIterable<Uint8Array>} pieces */
  async write(file, pieces) {
    const copies = [new Uint8Array(HASH_BYTES)];
    for await (const piece of pieces) copies.push(new Uint8Array(piece));
    const bytes = concatenate(copies);
    bytes.set(await sha256(bytes.subarray(HASH_BYTES)));
    await this.#storage.run([{ do: "write", file, bytes }]);
    return bytes.length - HASH_BYTES;
  }

  /** @param {string} file @param {(snapshot: SnapshotReader) => Promise<void>} use */
  async read(file, use) {
    const stored = await this.#storage.read(file);
    if (!stored) throw new Error(`${file} is missing`);
    const bytes = stored.subarray(HASH_BYTES);
    await use({
      size: bytes.length,
      async verify() {
        const isIntact = (await sha256(bytes)).every((byte, at) => byte === stored[at]);
        if (!isIntact) throw new QuorateError("bad-bytes", `${file} is damaged: ${REPLACE}`);
      },
      read: async (start, length) => new Uint8Array(bytes.subarray(start, start + length)),
      *pieces(start, length) {
        for (let at = start; at < bytes.length; at += length) yield bytes.subarray(at, at + length);
      },
    });
  }

  /** @returns {import("../host/snapshots.js").Hash} */
  hash() {
    /** @type {Uint8Array[]} */
    const copies = [];
    return {
      update: (piece) => void copies.push(new Uint8Array(piece)),
      hex: async () => (await sha256(concatenate(copies))).toHex(),
    };
  }
}

/** @param {Uint8Array} bytes */
async function sha256(bytes) {
  // A page from plain HTTP lacks the browser's own function, which is faster and does not block.
  if (!crypto.subtle) return sha256Now(bytes);
  return new Uint8Array(await crypto.subtle.digest("SHA-256", /** @type {BufferSource} */ (bytes)));
}
