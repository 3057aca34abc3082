// Group commit: while the appends of several documents overlap, they share transactions. A lone writer never waits.
//
// A transaction costs far more than a small append in it, so a batch gathers longer unless it is awaited.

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
const [AWAITED_MS, UNAWAITED_MS] = [5, 20];
const MOST_APPENDS = 64;
/** A larger update, or a compaction, has a transaction of its own. */
const MOST_BYTES = 4 << 10;

export class Appends {
  #tables;
  /** @type {(Append & { resolve(outcome: Outcome | Promise<Outcome>): void, reject(error: unknown): void })[]} */
  #queue = [];
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #gathering;
  /** Whether `AWAITED_MS` have passed since the last batch. */
  #isDue = false;
  #isAwaited = false;
  #batches = 0;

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

  /**
   * Shortens the wait of a document's append, if it has one in the queue.
   *
   * @param {string} id
   */
  hurry(id) {
    this.#isAwaited ||= this.#queue.some((append) => append.id === id);
    if (this.#isAwaited && this.#isDue) void this.#send();
  }

  #gather() {
    this.#gathering = setTimeout(() => {
      this.#isDue = true;
      if (this.#isAwaited || this.#queue.length === 0) void this.#send();
      else this.#gathering = setTimeout(() => this.#send(), UNAWAITED_MS - AWAITED_MS);
    }, AWAITED_MS);
  }

  #stopGathering() {
    clearTimeout(this.#gathering);
    this.#gathering = undefined;
    this.#isDue = this.#isAwaited = false;
  }

  async #send() {
    this.#stopGathering();
    const batch = this.#queue.splice(0);
    if (batch.length === 0) return;
    const number = ++this.#batches;
    this.#gather();
    try {
      const outcomes = await this.#tables.appendUnlocked(batch);
      if (this.#batches === number && batch.length + this.#queue.length === 1) this.#stopGathering();
      batch.forEach(({ id, fields, resolve }, at) => {
        const outcome = outcomes[at] ?? null;
        resolve(outcome === 0 ? this.#tables.append(id, fields) : outcome);
      });
    } catch (error) {
      for (const { reject } of batch) reject(error);
    }
  }
}
