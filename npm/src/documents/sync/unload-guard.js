// Makes the browser ask before a page closes with edits that are not stored yet.

import { sessionOf } from "../doc/session.js";

/**
 * A browser can drop a write that starts as its tab closes, and a full disk refuses every write. Updates from a
 * connection cause no question, because their sender still has them.
 *
 * @param {import("../doc/doc.js").Doc<any>} doc
 * @param {import("./writer.js").Writer} writer
 * @returns {{ update: () => void, close: () => void }} Call `update` after each successful write.
 */
export function guardUnload(doc, writer) {
  const session = sessionOf(doc);
  /** The revision of the latest edit. */
  let revision = 0;
  const ask = (/** @type {Event} */ event) => writer.lacks(revision) && event.preventDefault();
  // Some browsers keep no page with such a listener for the Back button, so it is there only while it is needed.
  const allow = () => globalThis.removeEventListener?.("beforeunload", ask);
  const stop = session.listen("edit", () => {
    revision = session.state.revision;
    globalThis.addEventListener?.("beforeunload", ask);
  });
  return {
    update() {
      if (!writer.lacks(revision)) allow();
    },
    close() {
      stop();
      allow();
    },
  };
}
