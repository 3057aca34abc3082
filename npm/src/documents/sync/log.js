// `quorate/directory`: stores a document in a directory.

import { access, realpath } from "node:fs/promises";
import { join } from "node:path";

import { Directory, JOURNAL } from "../../shared/disk/directory.js";
import { QuorateError } from "../../shared/error.js";
import { init } from "../../node.js";
import { bindName } from "./bound-names.js";
import { DirectoryLog } from "./directory-log.js";
import { causedBy, messageOf, throwLater } from "./failures.js";
import { IDS_FILE, forgetIds } from "./ids.js";
import { recoverLog } from "./writer.js";

/** @typedef {import("../doc/doc.js").Doc} Doc */
/** @typedef {DirectoryLog} Log */

/**
 * @typedef {object} Recovery
 * @property {number} records How many records were readable.
 * @property {number} dependent How many of them build on a lost record.
 * @property {number} unreadableBytes
 * @property {string} backup The path of the unchanged copy of the damaged log.
 */

const CHOOSE_REAPPLY =
  "some readable edits build on a lost record, so options.reapply is required. Pass false if other replicas have " +
  "the document, and true if this is the only copy. Nothing was changed.";

/**
 * Loads what a directory holds into a document, and stores every later change there. Only one process can use a
 * directory at a time. A damaged log rejects with `bad-bytes` and is left unchanged: see `recoverDirectory`.
 *
 * @param {Doc} doc
 * @param {string} dir It is created if it does not exist.
 * @param {object} [options]
 * @param {(error: unknown) => void} [options.onError] Called with the system's error after each failed write. The
 *   write is retried until it succeeds. By default the error is uncaught and ends the process.
 * @param {boolean} [options.lendsIds] Leaves the replica IDs of ended sessions to clients. Otherwise the document
 *   continues under one of them, so that it does not gain an ID each time this process opens it.
 * @returns {Promise<Log>}
 */
export async function storeInDirectory(doc, dir, { onError = throwLater, lendsIds = false } = {}) {
  const directory = await Directory.open(dir);
  let unbind;
  try {
    unbind = bindName(doc, "on disk", await realpath(directory.path));
  } catch (error) {
    await directory.close();
    throw error;
  }
  return DirectoryLog.open(doc, directory, { onError, lendsIds }).catch((error) => {
    unbind();
    throw error;
  });
}

/**
 * Replaces a damaged log with one that holds its readable records, and keeps a copy of the damaged file. The
 * document must not be open.
 *
 * @param {string} dir
 * @param {object} [options]
 * @param {boolean} [options.reapply] Whether edits that build on a lost record are made again under a new replica
 *   ID. It is required if there are such edits. Pass `false` if other replicas have the document, because they send
 *   the originals with their next sync. Pass `true` if this is the only copy.
 * @returns {Promise<Recovery>}
 */
export async function recoverDirectory(dir, { reapply } = {}) {
  await init();
  await access(join(dir, JOURNAL)).catch((cause) => {
    const advice = "Pass the directory of one document.";
    throw causedBy(
      "bad-argument",
      `there is no log to recover in ${dir} (${messageOf(cause)}). ${advice}`,
      cause,
    );
  });
  const directory = await Directory.open(dir);
  try {
    const damaged = (await directory.readJournal()) ?? new Uint8Array();
    const { log, ...counts } = recoverLog(damaged, reapply ?? false);
    // Neither default is safe: one drops the only copy of these edits, and the other can undo a replica's deletions.
    if (reapply === undefined && counts.dependent > 0) throw new QuorateError("bad-argument", CHOOSE_REAPPLY);
    const backup = `${JOURNAL}.damaged-${new Date().toISOString().replace(/[-:.]/g, "")}`;
    await directory.replace(backup, damaged);
    // The lost records may hold events of these IDs.
    forgetIds(directory.path);
    await directory.remove(IDS_FILE);
    await directory.replace(JOURNAL, log);
    return { ...counts, backup: join(directory.path, backup) };
  } finally {
    await directory.close();
  }
}
