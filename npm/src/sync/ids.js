// The replica IDs of ended sessions, kept for new sessions to reuse.
//
// Every ID that ever wrote stays in a document. A session that ends therefore names its last event, and another
// session continues from there. An ID is removed from the disk before it is lent. The ID of a session that breaks off
// is never reused, because that session may have written more than has arrived.
//
// Losing an ID only costs a few bytes in the document, so disk errors are not reported here.

import { stat } from "node:fs/promises";

import { LAST_EVENT } from "./wire.js";

/** @typedef {import("../disk/directory.js").Directory} Directory */

export const IDS_FILE = "ids";
export const MOST_IDS = 1_000;

export class Ids {
  #directory;
  #inode;
  /** The last event of each ID, the longest unused first. */
  #free;
  /** Whether the latest write succeeded. Writes run in order, so that an older list never replaces a newer one. */
  #written = Promise.resolve(true);
  #isWriteQueued = false;
  #isClosed = false;

  /**
   * @param {Directory} directory
   * @param {string} inode
   * @param {string[]} free
   */
  constructor(directory, inode, free) {
    this.#directory = directory;
    this.#inode = inode;
    this.#free = free;
  }

  /** @param {Directory} directory */
  static async open(directory) {
    // A copy of the directory has another inode. It must not lend the IDs that the original lends.
    const inode = `${(await stat(directory.path, { bigint: true })).ino}`;
    const text = await directory.read(IDS_FILE).catch(() => undefined);
    const [written, ...free] = `${text ?? ""}`.split("\n");
    return new Ids(directory, inode, written === inode ? free.filter((last) => LAST_EVENT.test(last)) : []);
  }

  /** Resolves when the writes for all calls of `take` and `give` so far have ended. */
  get saved() {
    return this.#written.then(() => {});
  }

  /** Lends an ID that no other session uses, if there is one. */
  async take() {
    const last = this.#isClosed ? undefined : this.#free.shift();
    return last && (await this.#write()) ? last : undefined;
  }

  /**
   * Keeps the ID of an ended session.
   *
   * @param {string} last The last event of the session.
   */
  async give(last) {
    if (this.#isClosed || !LAST_EVENT.test(last)) return;
    if (this.#free.length >= MOST_IDS || this.#free.includes(last)) return;
    this.#free.push(last);
    await this.#write();
  }

  /** Waits for the writes in flight. Later calls of `take` and `give` have no effect. */
  async close() {
    this.#isClosed = true;
    await this.#written;
  }

  #write() {
    if (this.#isWriteQueued) return this.#written;
    this.#isWriteQueued = true;
    this.#written = this.#written.then(async () => {
      this.#isWriteQueued = false;
      try {
        await this.#directory.replace(IDS_FILE, [this.#inode, ...this.#free].join("\n"));
        return true;
      } catch {
        return false;
      }
    });
    return this.#written;
  }
}
