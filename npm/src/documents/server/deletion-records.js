// What a deletion record holds and which copies it applies to, for both kinds of storage.

import { sessionOf } from "../doc/session.js";

/**
 * Receives the stored document, which is empty if there is none. Returns the record to add, and whether to delete the
 * document with it.
 *
 * @typedef {(stored: import("./storage.js").Doc) => { version: Uint8Array, deletes: boolean }} Decide
 */

/** @type {Decide} */
export const deleteStored = (stored) => ({ version: stored.version(), deletes: true });

/**
 * @param {Uint8Array} version A record of another storage.
 * @returns {Decide}
 */
export function adoptRecord(version) {
  return (stored) => ({ version, deletes: isDeletedCopy(stored, version) });
}

/**
 * Whether a document has edits of a replica that the deleted document had too.
 *
 * @param {import("./storage.js").Doc} doc
 * @param {Uint8Array} version
 * @returns {boolean}
 */
export function isDeletedCopy(doc, version) {
  return sessionOf(doc).state.overlaps(version);
}

/**
 * The records that `others` lacks. Equal records count separately, because each stands for a deletion.
 *
 * @param {Uint8Array[]} records
 * @param {Uint8Array[]} others
 */
export function missingFrom(records, others) {
  const unmatched = [...others];
  return records.filter((record) => {
    const at = unmatched.findIndex((other) => Buffer.compare(record, other) === 0);
    if (at >= 0) unmatched.splice(at, 1);
    return at < 0;
  });
}
