// Merges one name into another storage: first its deletion records, then its document.

import { isDeletedCopy, missingFrom } from "../deletion-records.js";
import { withTemporaryDoc } from "../temporary.js";

/** @typedef {import("../storage.js").Doc} Doc */
/** @typedef {import("../storage.js").Storage} Storage */
/** @typedef {{ doc: Doc, prefix?: string, deletions: Uint8Array[] }} Source */

/** The source's document is a copy of one that was deleted permanently. */
class DeletedCopy extends Error {}

/**
 * Adds the records that the target lacks.
 *
 * @param {Storage} target
 * @param {string} name
 * @param {Uint8Array[]} deletions
 * @returns {Promise<import("../storage.js").DeletionOutcome[]>} One for each added record.
 */
export async function mergeDeletions(target, name, deletions) {
  if (deletions.length === 0) return [];
  /** @type {import("../storage.js").DeletionOutcome[]} */
  const outcomes = [];
  for (const version of missingFrom(deletions, (await target.status(name)).deletions)) {
    outcomes.push(await target.addDeletion(name, version));
  }
  return outcomes;
}

/**
 * Resolves with `false`, and changes nothing, if the document was deleted permanently.
 *
 * @param {Storage} target
 * @param {string} name
 * @param {Source} source
 */
export async function mergeDocument(target, name, source) {
  const fill = async (/** @type {Doc} */ doc, /** @type {Uint8Array[]} */ deletions) => {
    requireNewer(source, deletions);
    doc.apply(source.doc.deltaSince(doc.version()));
  };
  const { prefix } = source;
  const merge = async (/** @type {Doc} */ doc) => {
    // `saved` reports both kinds of failure.
    const store = await target.open(name, doc, { fill, onError() {}, onEnd() {} });
    try {
      requireNewer(source, store.deletions);
      const recorded = prefix && (await store.recordPrefix(prefix));
      if (recorded !== prefix) throw new Error(`it belongs below ${prefix}, but the target has one below ${recorded}`);
      await fill(doc, []);
      await store.saved;
    } finally {
      await store.close();
    }
  };
  try {
    await withTemporaryDoc(merge);
    return true;
  } catch (error) {
    if (error instanceof DeletedCopy) return false;
    throw error;
  }
}

/**
 * Throws unless the source's document was created after all of the target's deletions. A record does not identify
 * every older copy: its version is empty if the storage did not have the document. But a storage with a later document
 * has the record too.
 *
 * @param {Source} source
 * @param {Uint8Array[]} deletions
 */
function requireNewer(source, deletions) {
  if (deletions.some((version) => isDeletedCopy(source.doc, version))) throw new DeletedCopy();
  if (missingFrom(deletions, source.deletions).length === 0) return;
  throw new Error("the name was deleted permanently in the target, and this document may be from before that");
}
