// The records of documents in IndexedDB. The key of a record is `[name, time, random number]`.

import { compactRecords } from "./writer.js";

const DATABASE = "quorate";
const STORE = "updates";

/** @returns {Promise<IDBDatabase>} */
export function openDatabase() {
  const request = indexedDB.open(DATABASE, 1);
  request.onupgradeneeded = () => request.result.createObjectStore(STORE);
  return resultOf(request);
}

/**
 * @param {IDBDatabase} database
 * @param {string} name
 * @returns {Promise<Uint8Array[]>}
 */
export function readRecords(database, name) {
  return resultOf(database.transaction(STORE, "readonly").objectStore(STORE).getAll(rangeOf(name)));
}

/**
 * Starts a transaction that is on disk when it completes. Throws if the connection is closed.
 *
 * @param {IDBDatabase} database
 */
export function beginWrite(database) {
  return database.transaction(STORE, "readwrite", { durability: "strict" });
}

/**
 * @param {IDBTransaction} transaction
 * @param {string} name
 * @param {Uint8Array} record
 */
export async function addRecord(transaction, name, record) {
  transaction.objectStore(STORE).add(record, newKey(name));
  transaction.commit?.();
  await completionOf(transaction);
}

/**
 * Replaces the records of a document by their merge. If one of them is unreadable, all of them stay.
 *
 * @param {IDBTransaction} transaction
 * @param {string} name
 * @param {Uint8Array[]} added New records to store with them.
 * @returns {Promise<void>}
 */
export function mergeRecords(transaction, name, ...added) {
  return new Promise((resolve, reject) => {
    const store = transaction.objectStore(STORE);
    const request = store.getAll(rangeOf(name));
    // An exception in this handler aborts the transaction.
    request.onsuccess = () => {
      const merged = tryToCompact([...added, ...request.result]);
      if (merged) store.delete(rangeOf(name));
      for (const record of merged ?? added) store.add(record, newKey(name));
      transaction.commit?.();
    };
    completionOf(transaction).then(resolve, reject);
  });
}

/**
 * @param {IDBTransaction} transaction
 * @param {string} name
 */
export async function deleteRecords(transaction, name) {
  transaction.objectStore(STORE).delete(rangeOf(name));
  await completionOf(transaction);
}

/** @param {Uint8Array[]} records */
function tryToCompact(records) {
  try {
    return compactRecords(records);
  } catch {
    return undefined;
  }
}

/** @param {string} name */
function newKey(name) {
  return [name, Date.now(), Math.random()];
}

/** @param {string} name */
function rangeOf(name) {
  return IDBKeyRange.bound([name], [name, []]);
}

/**
 * A request can succeed and its transaction still fail: a full quota is reported only by `abort`.
 *
 * @param {IDBTransaction} transaction
 * @returns {Promise<void>}
 */
function completionOf(transaction) {
  return new Promise((resolve, reject) => {
    transaction.oncomplete = () => resolve();
    transaction.onabort = () =>
      reject(transaction.error ?? new DOMException("the transaction was aborted", "AbortError"));
  });
}

/**
 * @template R
 * @param {IDBRequest<R>} request
 * @returns {Promise<R>}
 */
function resultOf(request) {
  return new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error);
  });
}
