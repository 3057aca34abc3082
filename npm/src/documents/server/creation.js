// Whether and how a document that does not exist is created. `products/documents/core/src/sync/template.rs` has the
// rules by which a client's copy is recognized.

import { sessionOf } from "../doc/session.js";
import { Doc } from "../../node.js";
import { DocState } from "../../quorate.js";
import { causedBy, messageOf } from "../sync/failures.js";
import { withinDeadline } from "./deadline.js";

/** What `DocState.arrival` returns. */
const ARRIVALS = /** @type {const} */ ([undefined, "empty", "edits", "filled"]);

/**
 * Someone who opens a document.
 *
 * @typedef {object} Caller
 * @property {boolean} canWrite
 * @property {Uint8Array} [request] Its first message for which `isRequest` holds, once that is known.
 */

/** The request of a caller that has no copy. */
export const NO_COPY = new Uint8Array();

/** Why a caller cannot create a document. After `needsRequest`, it can try again with its request. */
const OBSTACLES = {
  needsRequest: "the client has not sent its sync request",
  oldCopy: "the document was deleted permanently; only a client with an empty document can start it again",
  readOnly: "the document does not exist, and a client that may only read cannot create it",
};

/** This caller cannot create the document, but another may. */
export class NotCreated extends Error {
  /** @param {keyof typeof OBSTACLES} obstacle */
  constructor(obstacle) {
    super(OBSTACLES[obstacle]);
    this.obstacle = obstacle;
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
 * @param {Caller} caller
 * @param {import("./options.js").ServeOptions["onCreate"]} onCreate
 * @returns {import("./storage.js").StoreHooks["fill"]}
 */
export function chooseFill(name, { exists, deletions }, { canWrite, request }, onCreate) {
  // After a deletion, even an empty template marks the new document, so that its copies are recognized.
  if (canWrite && !onCreate && deletions.length === 0) return undefined;
  if (!exists) {
    if (!request) throw new NotCreated("needsRequest");
    const arrival = ARRIVALS[DocState.arrival(keyOf(name, deletions), request)];
    if (arrival === "edits" && deletions.length > 0) throw new NotCreated("oldCopy");
    if (!canWrite) throw new NotCreated("readOnly");
    if (arrival === "filled") return undefined;
  }
  return async (_, records) => {
    // Another process has deleted the document since `exists` was read.
    if (!canWrite) throw new NotCreated("readOnly");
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
 * Identifies a document. A name that starts again after a deletion is another document.
 *
 * @param {string} name
 * @param {Uint8Array[]} deletions
 */
function keyOf(name, deletions) {
  return Buffer.concat([Buffer.from(`${name}\0`), ...deletions.toSorted(Buffer.compare)]);
}
