// The file of a replica, as operations on a storage.

import { QuorateError } from "../../error.js";

const FILE = "tags";
/** A directory removes a file with this name if a crash has left it behind. */
const UNFINISHED = "new-0";

/** @typedef {import("../../hosting/storage.js").HostStorage} HostStorage */

/** @param {HostStorage} storage @returns {Promise<Uint8Array | undefined>} */
export async function readFile(storage) {
  const saved = await storage.read(FILE);
  // A process that was killed may have left its last write in the page cache. The replica takes all of it for durable.
  if (saved) await storage.run([{ do: "sync", file: FILE }, { do: "syncDirectory" }]);
  return saved;
}

/** @param {HostStorage} storage @param {import("../types.js").TagWrite} write */
export async function writeFile(storage, { replaces, bytes }) {
  /** @type {import("../../hosting/storage.js").StorageOperation[]} */
  const operations = replaces
    ? [
        { do: "write", file: UNFINISHED, bytes },
        { do: "sync", file: UNFINISHED },
        { do: "rename", file: UNFINISHED, to: FILE },
        { do: "syncDirectory" },
      ]
    : [{ do: "append", file: FILE, bytes }, { do: "sync", file: FILE }];
  try {
    await storage.run(operations);
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message : cause;
    const advice = "Every edit that was reported as durable is stored. Repair the storage, and open it again";
    const message = `the host has stopped, because it could not store the tags (${reason}). ${advice}`;
    throw new QuorateError("storage-failed", message, undefined, undefined, { cause });
  }
}
