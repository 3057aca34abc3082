// Group commit: while the appends of several documents overlap, they share transactions. A lone writer never waits.

/**
 * From `DocState.nextRequest`.
 *
 * @typedef {[
 *   afterNumber: number, afterStamp: number, stamp: number, authors: number[],
 *   bytes: Uint8Array, snapshot: Uint8Array | null
 * ]} Fields
 */
/** @typedef {{ id: string, fields: Fields }} Append */
/** @typedef {number | null} Outcome The number of the new row, or `null` after a conflict. */

/** The time between batches. A batch does not wait for the last one, so a slow connection delays no other. */
const GATHER_MS = 5;
const MOST_APPENDS = 64;
/** A larger update, or a compaction, has a transaction of its own. */
const MOST_BYTES = 4 << 10;

export class Appends {
  #tables;
  /** @type {(Append & { resolve(outcome: Outcome | Promise<Outcome>): void, reject(error: unknown): void })[]} */
  #queue = [];
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #gathering;

  /** @param {import("./tables.js").Tables} tables */
  constructor(tables) {
    this.#tables = tables;
  }

  /**
   * Like `Tables.append`, but an error may be caused by another document. Retry with `Tables.append`.
   *
   * @param {string} id
   * @param {Fields} fields
   * @returns {Promise<Outcome>}
   */
  append(id, fields) {
    const [, , , , bytes, snapshot] = fields;
    if (snapshot || bytes.length > MOST_BYTES) return this.#tables.append(id, fields);
    return new Promise((resolve, reject) => {
      this.#queue.push({ id, fields, resolve, reject });
      if (!this.#gathering || this.#queue.length >= MOST_APPENDS) void this.#send();
    });
  }

  #stopGathering() {
    clearTimeout(this.#gathering);
    this.#gathering = undefined;
  }

  async #send() {
    this.#stopGathering();
    const batch = this.#queue.splice(0);
    if (batch.length === 0) return;
    const timer = (this.#gathering = setTimeout(() => this.#send(), GATHER_MS));
    try {
      const outcomes = await this.#tables.appendUnlocked(batch);
      if (this.#gathering === timer && batch.length + this.#queue.length === 1) this.#stopGathering();
      batch.forEach(({ id, fields, resolve }, at) => {
        const outcome = outcomes.get(at);
        resolve(outcome === undefined ? this.#tables.append(id, fields) : outcome);
      });
    } catch (error) {
      for (const { reject } of batch) reject(error);
    }
  }
}
