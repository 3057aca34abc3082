// The snapshots of a node, wherever they are stored.

import { Host } from "../../quorate_host.js";

/**
 * An open snapshot.
 *
 * @typedef {object} SnapshotReader
 * @property {number} size
 * @property {() => Promise<void>} verify Throws `bad-bytes` if the snapshot is damaged.
 * @property {(start: number, length: number) => Promise<Uint8Array>} read
 * @property {(start: number, length: number) => AsyncIterable<Uint8Array> | Iterable<Uint8Array>} pieces Yields the
 *   bytes from `start` on. Each piece may overwrite the last.
 * @property {(start: number) => { destroy(): void, readableDidRead: boolean }} [stream] Returns what a streaming state
 *   machine reads.
 */
/**
 * @typedef {object} Hash SHA-256.
 * @property {(piece: Uint8Array) => void} update
 * @property {() => Promise<string> | string} hex
 */
/**
 * @typedef {object} SnapshotStore
 * @property {(name: string, pieces: AsyncIterable<Uint8Array>) => Promise<number>} write Writes a file without syncing
 *   it, and resolves with its size. Each piece may overwrite the last. If `pieces` throws, no file remains.
 * @property {(name: string, use: (snapshot: SnapshotReader) => Promise<void>) => Promise<void>} read Opens a file for
 *   the duration of `use`. It stays readable even if it is removed meanwhile.
 * @property {() => Hash} hash
 */

export class Snapshots {
  #work;
  #lastIncoming = 0;

  /** @param {SnapshotStore} store @param {import("./work.js").Work} work */
  constructor(store, work) {
    this.store = store;
    this.#work = work;
  }

  /** Writes a peer's snapshot, and resolves with the number of its file. @param {AsyncIterable<Uint8Array>} pieces */
  async receive(pieces) {
    const number = ++this.#lastIncoming;
    const written = this.store.write(Host.incomingFile(number), pieces);
    this.#work.add(written);
    await written;
    return number;
  }

  /** @param {number} index @param {(snapshot: SnapshotReader) => Promise<void>} use */
  read(index, use) {
    return this.store.read(snapshotName(index), use);
  }
}

/** @param {number} index */
export function snapshotName(index) {
  return `snapshot-${index}`;
}
