// Deletes a document from its directory, and keeps the records of its deletions there.
//
// A deletion writes the new list of records beside the current one, removes the journal, and renames the
// list. Removing the journal commits it: after a crash, the new list counts if and only if the journal is gone.

import { readFile, readdir, rename } from "node:fs/promises";
import { join } from "node:path";

import { JOURNAL } from "../../shared/disk/directory.js";
import { forgetIds } from "../sync/ids.js";
import { NAME_FILE, exists, ifMissing } from "./directory-names.js";

/** @typedef {import("../../shared/disk/directory.js").Directory} Directory */

/** Holds one record on each line, in Base64. */
const DELETIONS_FILE = "deletions";
const NEXT_FILE = `${DELETIONS_FILE}.next`;

/**
 * Reads a directory that another process may be changing.
 *
 * @param {string} path
 * @returns {Promise<import("./storage.js").Status>}
 */
export async function statusOf(path) {
  const read = (/** @type {string} */ file) => readFile(join(path, file), "utf8").catch(ifMissing);
  const hasJournal = await exists(path, JOURNAL);
  const text = (hasJournal ? undefined : await read(NEXT_FILE)) ?? (await read(DELETIONS_FILE)) ?? "";
  const lines = text.split("\n").filter((line) => line !== "");
  return { exists: hasJournal, deletions: lines.map((line) => new Uint8Array(Buffer.from(line, "base64"))) };
}

/**
 * Completes or undoes a deletion that was interrupted. Call it before any other change to the directory.
 *
 * @param {Directory} directory
 */
export async function settle(directory) {
  const { path } = directory;
  if (await exists(path, NEXT_FILE)) {
    if (!(await exists(path, JOURNAL))) {
      await removeDocument(directory);
      await rename(join(path, NEXT_FILE), join(path, DELETIONS_FILE));
    }
    // This also makes the rename durable.
    await directory.remove(NEXT_FILE);
  }
  return statusOf(path);
}

/**
 * @param {Directory} directory
 * @param {Uint8Array[]} records All records, with the new one.
 * @param {boolean} deletes Whether the document is removed with it.
 */
export async function writeRecords(directory, records, deletes) {
  const text = records.map((record) => `${record.toBase64()}\n`).join("");
  if (!deletes) return directory.replace(DELETIONS_FILE, text);
  await directory.replace(NEXT_FILE, text);
  await removeDocument(directory);
  await settle(directory);
}

/**
 * Removes every file except the deletion records and the name that they belong to.
 *
 * @param {Directory} directory
 */
async function removeDocument(directory) {
  forgetIds(directory.path);
  await directory.remove(JOURNAL);
  const entries = await readdir(directory.path, { withFileTypes: true });
  const files = entries.filter((entry) => entry.isFile()).map((entry) => entry.name);
  const kept = [DELETIONS_FILE, NEXT_FILE, NAME_FILE];
  for (const file of files) if (!kept.includes(file)) await directory.remove(file);
}
