// Whether and how a document that does not exist is created. `core/crdt/src/sync/template.rs` has the rules by which
// a client's copy is recognized.

import { sessionOf } from "../doc/session.js";
import { QuorateError } from "../error.js";
import { Doc } from "../node.js";
import { DocState } from "../quorate.js";
import { causedBy, messageOf } from "../sync/failures.js";
import { withinDeadline } from "./deadline.js";

/** What `DocState.arrival` returns. */
const ARRIVALS = /** @type {const} */ ([undefined, "empty", "edits", "filled"]);

/**
 * @typedef {object} Request
 * @property {Uint8Array} message The first message of the caller for which `isRequest` holds.
 * @property {boolean} canUpload Whether the caller may write.
 */

/** The request of a caller that has no copy. @type {Request} */
export const NO_COPY = { message: new Uint8Array(), canUpload: false };

/** This caller cannot create the document, but another may. With `needsRequest`, it can try again with its request. */
export class NotCreated extends QuorateError {
  /** @param {boolean} needsRequest */
  constructor(needsRequest) {
    super("deleted", "the document was deleted permanently; only a client with an empty document can start it again");
    this.needsRequest = needsRequest;
  }
}

/**
 * Whether a client's message tells what the client has. Throws if it is a damaged sync request.
 *
 * @param {Uint8Array} message
 */
export function isRequest(message) {
  return ARRIVALS[DocState.arrival(new Uint8Array(), message)] !== undefined;
}

/**
 * Returns the hook that fills a document if it has to be created. Throws `NotCreated`.
 *
 * @param {string} name
 * @param {import("./storage.js").Status} status
 * @param {Request | undefined} request The request of the caller, if it is known.
 * @param {import("./options.js").ServeOptions["onCreate"]} onCreate
 * @returns {import("./storage.js").StoreHooks["fill"]}
 */
export function chooseFill(name, { exists, deletions }, request, onCreate) {
  // After a permanent deletion, even an empty template marks the new document, so that its copies are recognized.
  if (!onCreate && deletions.length === 0) return undefined;
  if (!exists) {
    if (!request) throw new NotCreated(true);
    const arrival = ARRIVALS[DocState.arrival(keyOf(name, deletions), request.message)];
    // A reader's copy never arrives, so the document would stay empty.
    if (arrival === "filled" && request.canUpload) return undefined;
    if (arrival === "edits" && deletions.length > 0) throw new NotCreated(false);
  }
  return async (_, records) => {
    const doc = new Doc(/** @type {any} */ (DocState.template(keyOf(name, records))));
    try {
      await withinDeadline(onCreate?.(doc, name));
      sessionOf(doc).run((state) => state.finishTemplate());
      return /** @type {Uint8Array} */ (doc.deltaSince());
    } catch (cause) {
      throw causedBy("unavailable", `options.onCreate failed: ${messageOf(cause)}`, cause);
    } finally {
      doc.free();
    }
  };
}

/**
 * Identifies a document. A name that starts again after a permanent deletion is another document.
 *
 * @param {string} name
 * @param {Uint8Array[]} deletions
 */
function keyOf(name, deletions) {
  return Buffer.concat([Buffer.from(`${name}\0`), ...deletions.toSorted(Buffer.compare)]);
}
