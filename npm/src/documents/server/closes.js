// The close code and the reason that a client gets for each error. Details of the storage go to the log only.

import { QuorateError } from "../../shared/error.js";
import { messageOf } from "../sync/failures.js";
import { CLOSE, REFUSED } from "../sync/wire.js";
import { NotCreated } from "./creation.js";

/** @typedef {[code: number, reason: string]} Close */

/** @type {Close} */
export const STORAGE_FAILED = [
  CLOSE.storageFailed,
  "the server cannot store the document at the moment; see the server's log",
];

/** @type {Record<string, Close>} */
const STORAGE_CLOSES = {
  "bad-bytes": [CLOSE.storageFailed, "the stored document is damaged or too new; see the server's log"],
  deleted: [REFUSED, "the document was deleted"],
  "directory-in-use": [CLOSE.serverError, "another process has the document open"],
  "replica-reused": [CLOSE.reconnect, "the server has to reload the document"],
  unavailable: [CLOSE.serverError, "the document is not available at the moment; see the server's log"],
};

/**
 * @param {unknown} error Why a document cannot be opened or stored.
 * @returns {Close}
 */
export function closeForStorage(error) {
  if (error instanceof NotCreated) return [error.obstacle === "oldCopy" ? REFUSED : CLOSE.notFound, error.message];
  return (error instanceof QuorateError && STORAGE_CLOSES[error.code]) || STORAGE_FAILED;
}

/**
 * @param {unknown} error What a step of the sync protocol threw.
 * @returns {Close}
 */
export function closeForProtocol(error) {
  if (!(error instanceof QuorateError)) return [CLOSE.serverError, messageOf(error)];
  if (error.is("storage-failed")) return STORAGE_FAILED;
  if (error.is("deleted")) return [REFUSED, error.message];
  if (error.is("sync-stuck")) return [CLOSE.syncStuck, error.message];
  if (!error.is("too-large")) return [CLOSE.unreadable, error.message];
  return [CLOSE.documentTooLarge, error.message.replace("raise the limit", "raise limits.documentBytes")];
}
