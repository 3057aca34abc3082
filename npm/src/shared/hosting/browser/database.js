// The layout of files in IndexedDB.
//
// Version 1 of the database has two object stores. `files` maps a name to `{ id, chunks }`, and `chunks` maps
// `[id, number]` to bytes. An append adds one chunk, and a rename copies none.
//
// Every transaction is committed in the task that creates it. If it waited for a callback, a tab that freezes meanwhile
// would keep all others from the database.

import { QuorateError } from "../../error.js";
import { unlessClosed } from "../../unless-closed.js";
import { concatenate } from "./bytes.js";

/** Starts the name of a storage's database, and that of its lock. */
export const PREFIX = "quorate-storage:";
const VERSION = 1;
const STORES = ["files", "chunks"];
/** Between the attempts to open a database, in milliseconds. */
const [FIRST_PAUSE, LONGEST_PAUSE] = [10, 3_000];
const FULL =
  "the browser's quota for this site is full, and a removal needs space too. Free space on the disk, or delete other " +
  "data of this site, such as its caches. As a last resort, `IndexedDbStorage.delete` discards this storage";

/** @typedef {import("../storage.js").StorageOperation} StorageOperation */
/** @typedef {{ id: number, chunks: number }} File */

/** The reason why a storage whose database is gone fails. */
export class Deleted extends Error {
  constructor() {
    super("the database was deleted, as when the site's data is cleared. If you open the storage again, it is empty");
  }
}

/** Opens a database. @param {string} name @param {boolean} creates Whether a missing database is created. */
export async function connect(name, creates) {
  for (let pause = FIRST_PAUSE; ; pause *= 2) {
    try {
      return await connectOnce(name, creates);
    } catch (error) {
      // Chromium aborts the request for as long as it is clearing the site's data.
      if (Object(error).name !== "AbortError" || pause > LONGEST_PAUSE) throw error;
    }
    await new Promise((resolve) => setTimeout(resolve, pause));
  }
}

/** @param {string} name @param {boolean} creates */
function connectOnce(name, creates) {
  const request = indexedDB.open(name, VERSION);
  let isMissing = false;
  request.onupgradeneeded = () => {
    isMissing = !creates;
    if (creates) for (const store of STORES) request.result.createObjectStore(store);
    else request.transaction?.abort();
  };
  return resultOf(request).catch((error) => {
    throw isMissing ? new Deleted() : error;
  });
}

/** Reads the table of files, and commits. @param {IDBTransaction} transaction @returns {Promise<Map<string, File>>} */
export async function listFiles(transaction) {
  const store = transaction.objectStore("files");
  const [names, files] = [store.getAllKeys(), store.getAll()];
  await commit(transaction);
  return new Map(names.result.map((name, at) => [String(name), files.result[at]]));
}

/** @param {IDBDatabase} database @param {Map<string, File>} files @param {string} name */
export async function readFile(database, files, name) {
  const file = files.get(name);
  if (!file) return undefined;
  const transaction = database.transaction("chunks");
  const chunks = transaction.objectStore("chunks").getAll(chunksOf(file));
  await commit(transaction);
  if (chunks.result.length !== file.chunks) throw new Error(`a part of ${name} is missing`);
  return concatenate(chunks.result);
}

/** @param {IDBDatabase} database */
export function beginWrite(database) {
  // With the default durability, a transaction may complete before the disk has it.
  return database.transaction(STORES, "readwrite", { durability: "strict" });
}

/**
 * Performs all of the operations or none, and resolves with the new table of files once they are durable.
 *
 * @param {IDBTransaction} transaction @param {Map<string, File>} before @param {StorageOperation[]} operations
 */
export async function writeFiles(transaction, before, operations) {
  const files = new Map(before);
  try {
    for (const operation of operations) perform(operation, files, transaction);
  } catch (error) {
    transaction.abort();
    throw error;
  }
  await commit(transaction);
  return files;
}

/** @param {IDBTransaction} transaction @returns {Promise<unknown>} */
export function commit(transaction) {
  const outcome = new Promise((resolve, reject) => {
    transaction.oncomplete = resolve;
    transaction.onabort = () => reject(transaction.error);
    transaction.commit();
  });
  return unlessClosed(transaction.db, outcome);
}

/** The event `close` comes only after the transactions have failed, so this tries one. @param {IDBDatabase} database */
export async function isOpen(database) {
  try {
    // Chromium fails a running transaction before it tells the page that the connection is closed.
    await commit(database.transaction("files")).catch(() => {});
    database.transaction("files").commit();
    return true;
  } catch {
    return false;
  }
}

/** @template T @param {IDBRequest<T>} request @returns {Promise<T>} */
export function resultOf(request) {
  return new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error);
  });
}

/** @param {unknown} cause */
export function storageFailed(cause) {
  const advice = Object(cause).name === "QuotaExceededError" ? `; ${FULL}` : "";
  return new QuorateError("storage-failed", `IndexedDB failed: ${cause}${advice}`, undefined, undefined, { cause });
}

/** @param {StorageOperation} operation @param {Map<string, File>} files @param {IDBTransaction} transaction */
function perform(operation, files, transaction) {
  // Every transaction is durable.
  if (operation.do === "sync" || operation.do === "syncDirectory") return;
  const [names, chunks] = [transaction.objectStore("files"), transaction.objectStore("chunks")];
  /** @param {string} name @param {File | undefined} file */
  const assign = (name, file) => {
    const replaced = files.get(name);
    if (replaced && replaced.id !== file?.id) chunks.delete(chunksOf(replaced));
    if (file) names.put(file, name);
    else names.delete(name);
    if (file) files.set(name, file);
    else files.delete(name);
  };
  /** @param {File} file @param {Uint8Array} bytes */
  const extend = ({ id, chunks: count }, bytes) => {
    chunks.put(bytes, [id, count]);
    assign(operation.file, { id, chunks: count + 1 });
  };
  const existing = () => {
    const file = files.get(operation.file);
    if (!file) throw new Error(`there is no file ${operation.file}`);
    return file;
  };
  switch (operation.do) {
    case "write":
      return extend({ id: 1 + Math.max(0, ...[...files.values()].map(({ id }) => id)), chunks: 0 }, operation.bytes);
    case "append":
      return extend(existing(), operation.bytes);
    case "remove":
      return assign(operation.file, undefined);
    case "rename": {
      const file = existing();
      files.delete(operation.file);
      names.delete(operation.file);
      return assign(operation.to, file);
    }
    default:
      throw new Error(`there is no operation ${Object(operation).do}`);
  }
}

/** @param {File} file */
function chunksOf({ id }) {
  return IDBKeyRange.bound([id, 0], [id, Infinity]);
}
