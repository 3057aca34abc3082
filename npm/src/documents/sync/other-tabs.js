// Merges what other tabs store under a name into this tab's document.
//
// Otherwise the edits of a tab that closed while offline would reach no server, although an open tab reports the
// document as saved. Only committed records are read, so nothing comes from a copy that has since been deleted.

import { readKeys, readRecordsAt } from "./records.js";

/**
 * @typedef {object} Source
 * @property {() => IDBDatabase | undefined} database It is `undefined` while the store has no connection.
 * @property {(deletions: number) => void} checkDeletions Throws if the document has been deleted.
 * @property {unknown} origin What listeners are told about the records.
 */

export class OtherTabs {
  #doc;
  #name;
  #source;
  /** The keys of the records that the document has, as strings. @type {Set<string> | undefined} */
  #known;
  #isDue = false;
  #isReading = false;

  /**
   * @param {import("../doc/doc.js").Doc<any>} doc
   * @param {string} name
   * @param {Source} source
   */
  constructor(doc, name, source) {
    this.#doc = doc;
    this.#name = name;
    this.#source = source;
  }

  /** Notes the records that the store has loaded. Nothing is read before that. @param {IDBValidKey[]} keys */
  loaded(keys) {
    this.#known = new Set(keys.map(String));
    this.resume();
  }

  /** Reads the new records. The calls that arrive during one read share the next. */
  catchUp() {
    this.#isDue = true;
    this.resume();
  }

  /** Makes up for a read that had no database, or that failed. */
  async resume() {
    const [database, known] = [this.#source.database(), this.#known];
    if (!this.#isDue || this.#isReading || !database || !known) return;
    [this.#isDue, this.#isReading] = [false, true];
    try {
      await this.#read(database, known);
    } catch {
      // The records stay stored. The next write reports a broken database, and the next load a damaged record.
      this.#isDue = true;
      return;
    } finally {
      this.#isReading = false;
    }
    this.resume();
  }

  /** @param {IDBDatabase} database @param {Set<string>} known */
  async #read(database, known) {
    const keys = await readKeys(database, this.#name);
    const unknown = keys.filter((key) => !known.has(String(key)));
    const { records, deletions } = await readRecordsAt(database, this.#name, unknown);
    if (!this.#source.database()) {
      this.#isDue = true;
      return;
    }
    this.#source.checkDeletions(deletions);
    // A merge has replaced the missing ones by a record with a new key.
    this.#isDue ||= records.length < unknown.length;
    // Loading them as stored records would make the next write hold the whole document.
    for (const record of records) this.#doc.apply(record, this.#source.origin);
    this.#known = new Set(keys.map(String));
  }
}
