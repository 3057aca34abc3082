// Lets the reads of one turn share a statement. Another process announces many documents at once.

import { setImmediate } from "node:timers";

/** @typedef {Awaited<ReturnType<import("./tables.js").Tables["read"]>>} Found */
/** @typedef {{ id: string, cursor: number[] }} Read */

const MOST_READS = 64;

export class Reads {
  #tables;
  /** @type {(Read & { resolve(found: Found | Promise<Found>): void, reject(error: unknown): void })[]} */
  #queue = [];

  /** @param {import("./tables.js").Tables} tables */
  constructor(tables) {
    this.#tables = tables;
  }

  /**
   * Like `Tables.read`, but an error may be caused by another document. Retry with `Tables.read`.
   *
   * @param {string} id
   * @param {number[]} cursor
   * @returns {Promise<Found>}
   */
  read(id, cursor) {
    if (cursor[0] === 0) return this.#tables.read(id, cursor);
    return new Promise((resolve, reject) => {
      const count = this.#queue.push({ id, cursor, resolve, reject });
      if (count === 1) setImmediate(() => this.#send());
      if (count >= MOST_READS) void this.#send();
    });
  }

  async #send() {
    const batch = this.#queue.splice(0);
    if (batch.length === 0) return;
    try {
      const tails = await this.#tables.readTails(batch);
      batch.forEach(({ id, cursor, resolve }, at) => {
        const rows = tails[at];
        resolve(rows ? { rows, isWhole: false } : this.#tables.read(id, cursor));
      });
    } catch (error) {
      for (const { reject } of batch) reject(error);
    }
  }
}
