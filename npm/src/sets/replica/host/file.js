// The file of a replica, as operations on a storage.

import { QuorateError } from "../../../shared/error.js";
import { concatenate } from "../../../shared/hosting/browser/bytes.js";
import { TagReplica } from "../replica.js";

const FILE = "tags";
/** Collects the torn and the damaged records that were dropped from the file. */
export const DROPPED = "tags.dropped";
/** A directory removes a file with this name if a crash has left it behind. */
const UNFINISHED = "new-0";

/** @typedef {import("../../../shared/hosting/storage.js").HostStorage} HostStorage */

/** @param {HostStorage} storage @returns {Promise<Uint8Array | undefined>} */
export async function readFile(storage) {
  const saved = await storage.read(FILE);
  // A process that was killed may have left its last write in the page cache. The replica takes all of it for durable.
  if (saved) await storage.run([{ do: "sync", file: FILE }, { do: "syncDirectory" }]);
  return saved;
}

/**
 * @param {HostStorage} storage @param {import("../types.js").TagWrite} write
 * @param {Uint8Array} [dropped] The torn end of the file, which this write overwrites.
 */
export async function writeFile(storage, { replaces, bytes }, dropped) {
  try {
    if (dropped) await keep(storage, dropped);
    if (replaces) await replace(storage, FILE, bytes);
    else await storage.run([{ do: "append", file: FILE, bytes }, { do: "sync", file: FILE }]);
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message : cause;
    const advice = "Every edit that was reported as durable is stored. Repair the storage, and open it again";
    const message = `the host has stopped, because it could not store the tags (${reason}). ${advice}`;
    throw new QuorateError("storage-failed", message, undefined, undefined, { cause });
  }
}

/** Drops the damaged record from the file, and returns its length. @param {HostStorage} storage */
export async function recoverFile(storage) {
  const file = await storage.read(FILE);
  if (!file) throw new QuorateError("bad-argument", "there is no file of tags to recover: check the path or the name");
  const { saved, dropped } = TagReplica.recover(file);
  if (dropped.length > 0) {
    await keep(storage, dropped);
    await replace(storage, FILE, saved);
  }
  return dropped.length;
}

/** Keeps a copy of bytes that are about to leave the file. @param {HostStorage} storage @param {Uint8Array} dropped */
export async function keep(storage, dropped) {
  if (dropped.every((byte) => byte === 0)) return;
  const earlier = (await storage.read(DROPPED)) ?? new Uint8Array();
  // Every start finds the same torn end, until a write replaces it.
  const start = earlier.length - dropped.length;
  if (dropped.every((byte, at) => byte === earlier[start + at])) return;
  await replace(storage, DROPPED, concatenate([earlier, dropped]));
}

/** @param {HostStorage} storage @param {string} file @param {Uint8Array} bytes */
function replace(storage, file, bytes) {
  return storage.run([
    { do: "write", file: UNFINISHED, bytes },
    { do: "sync", file: UNFINISHED },
    { do: "rename", file: UNFINISHED, to: file },
    { do: "syncDirectory" },
  ]);
}
