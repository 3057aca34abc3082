// The replica IDs under which this process has edited documents, so that it adds one ID to each, not one per opening.
//
// No ID gets two writers, whatever happens to the storage:
//
// - `handOver` names the last event that was ever made under an ID, stored or not. A handle that is kept afterwards
//   writes under another ID.
// - `takeOver` fails unless the document has exactly that event as the ID's last. So it fails after a lost write, a
//   restore or a deletion, and for another document with the same name or hash.
// - An entry is removed when it is used, and is never stored: a backup or a standby would offer it a second time.
// - The IDs of clients have their own pool, `sync/ids.js`, because the server cannot check that a client has stopped.

import { createHash } from "node:crypto";

/** With 65,536 buckets, this makes two million entries. A full bucket drops the one that was unused for longest. */
const BUCKET_ENTRIES = 32;

/**
 * A hash table. Each bucket is one string of entries with spaces between them, newest first. An entry is a fingerprint
 * of the name followed by a result of `handOver`. It takes about 30 bytes, however long the name is.
 *
 * @type {Map<number, string>}
 */
const buckets = new Map();

/**
 * Lets a document that was just loaded continue under an ID that this process has used for it, if possible.
 *
 * @param {string} name
 * @param {import("./storage.js").Doc} doc
 */
export function reuseOwnId(name, doc) {
  const { bucket, fingerprint, entries } = lookUp(name);
  for (const entry of entries) {
    if (entry.startsWith(fingerprint) && doc.takeOver(entry.slice(fingerprint.length))) {
      buckets.set(bucket, entries.filter((other) => other !== entry).join(" "));
      return;
    }
  }
}

/**
 * Takes the ID from a document that is closing, and keeps it for the next opening.
 *
 * @param {string} name
 * @param {import("./storage.js").Doc} doc
 */
export function keepOwnId(name, doc) {
  const last = doc.handOver();
  if (!last) return;
  const { bucket, fingerprint, entries } = lookUp(name);
  buckets.set(bucket, [fingerprint + last, ...entries].slice(0, BUCKET_ENTRIES).join(" "));
}

/** @param {string} name */
function lookUp(name) {
  const hash = createHash("sha256").update(name).digest();
  const bucket = hash.readUInt16BE();
  const text = buckets.get(bucket);
  return { bucket, fingerprint: hash.toString("base64", 2, 5), entries: text ? text.split(" ") : [] };
}
