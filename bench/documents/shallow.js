// Loro's shallow snapshots, which leave out the history.

/** The column for their sizes. */
export const SHALLOW = "Loro, shallow";

/**
 * Exports a shallow snapshot at the latest version. Loro keeps all history since the common ancestor of concurrent
 * heads, so an edit in a separate map joins the heads first.
 *
 * @param {import("loro-crdt").LoroDoc} doc
 */
export function shallowSnapshot(doc) {
  if (doc.oplogFrontiers().length > 1) {
    doc.getMap("m").set("m", true);
    doc.commit();
  }
  return doc.export({ mode: "shallow-snapshot", frontiers: doc.oplogFrontiers() });
}
