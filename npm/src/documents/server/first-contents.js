// The first contents of a new document, for both kinds of storage.

import { QuorateError } from "../../shared/error.js";
import { withTemporaryDoc } from "./temporary.js";

/**
 * Calls `fill`, and passes `store` a temporary document with the result.
 *
 * @param {import("./storage.js").StoreHooks["fill"]} fill
 * @param {Uint8Array[]} deletions
 * @param {(doc: import("./storage.js").Doc) => Promise<void>} store
 */
export function withFirstContents(fill, deletions, store) {
  return withTemporaryDoc(async (filled) => {
    const update = await fill?.(filled, deletions);
    if (!(update instanceof Uint8Array)) return store(filled);
    // A log must start with a full state that can be read, so the update is not stored as it came.
    return withTemporaryDoc(async (doc) => {
      if (!doc.apply(update)) {
        throw new QuorateError("bad-bytes", "the first update of a document depends on others. Send the full state.");
      }
      await store(doc);
    });
  });
}
