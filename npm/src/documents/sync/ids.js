// The replica IDs of ended sessions, kept for new sessions to reuse.
//
// Every ID that ever wrote stays in a document. A session that ends therefore names its last event, and another
// session continues from there. The ID of a session that breaks off is never reused, because that session may have
// written more than has arrived.
//
// These IDs are never stored: a backup, a snapshot or a standby would lend them a second time. Losing one only costs a
// few bytes in its document.

import { LAST_EVENT } from "./wire.js";

/** Where releases up to 0.2.0 keep the IDs of a directory. */
export const IDS_FILE = "ids";

/** The limits for one document, and for the process. */
const MOST_IDS = 1_000;
const MOST_IDS_IN_ALL = 100_000;

/**
 * The last event of each ID, by document. The longest unused come first, among both.
 *
 * @type {Map<string, string[]>}
 */
const free = new Map();
let count = 0;

/** The IDs of one open document. They outlive it, until the process ends. */
export class Ids {
  #key;
  #isClosed = false;

  /** @param {string} key Identifies the document within this process. */
  constructor(key) {
    this.#key = key;
  }

  /** Resolves at once, because the IDs are not stored. */
  get saved() {
    return Promise.resolve();
  }

  /** Lends an ID that no other session uses, if there is one. */
  async take() {
    if (this.#isClosed) return undefined;
    const [last, ...others] = forgetIds(this.#key);
    remember(this.#key, others);
    return last;
  }

  /**
   * Keeps the ID of an ended session.
   *
   * @param {string} last The last event of the session.
   */
  async give(last) {
    if (this.#isClosed || !LAST_EVENT.test(last)) return;
    const ids = forgetIds(this.#key);
    if (ids.length < MOST_IDS && !ids.includes(last)) ids.push(last);
    remember(this.#key, ids);
  }

  /** Later calls of `take` and `give` have no effect. */
  async close() {
    this.#isClosed = true;
  }
}

/**
 * Drops the IDs of a document, and returns them.
 *
 * @param {string} key
 */
export function forgetIds(key) {
  const ids = free.get(key) ?? [];
  free.delete(key);
  count -= ids.length;
  return ids;
}

/**
 * @param {string} key
 * @param {string[]} ids
 */
function remember(key, ids) {
  if (ids.length > 0) free.set(key, ids);
  count += ids.length;
  for (const oldest of free.keys()) {
    if (count <= MOST_IDS_IN_ALL) break;
    forgetIds(oldest);
  }
}
