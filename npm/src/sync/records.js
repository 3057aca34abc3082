// The records of documents in IndexedDB. The key of a record is `[name, time, random number]`.
//
// Each deletion of a name leaves a *marker* with the key `[[name], number]`, which counts from 1.

import { compactRecords } from "./writer.js";

const DATABASE = "quorate";
const STORE = "updates";
const EMPTY = new Uint8Array();

/** @returns {Promise<IDBDatabase>} */
export function openDatabase() {
  const request = indexedDB.open(DATABASE, 1);
  request.onupgradeneeded = () => request.result.createObjectStore(STORE);
  return resultOf(request);
}

/**
 * @param {IDBDatabase} database
 * @param {string} name
 * @returns {Promise<{ records: Uint8Array[], keys: IDBValidKey[], deletions: number }>}
 */
export async function readRecords(database, name) {
  const store = database.transaction(STORE, "readonly").objectStore(STORE);
  const [records, keys, deletions] = await Promise.all([
    resultOf(store.getAll(rangeOf(name))),
    resultOf(store.getAllKeys(rangeOf(name))),
    countMarkers(store, name),
  ]);
  return { records, keys, deletions };
}

/**
 * @param {IDBDatabase} database
 * @param {string} name
 */
export function readKeys(database, name) {
  return readAtOnce(database, (store) => resultOf(store.getAllKeys(rangeOf(name))));
}

/**
 * Leaves out the records that a merge has replaced since their keys were read.
 *
 * @param {IDBDatabase} database
 * @param {string} name
 * @param {IDBValidKey[]} keys
 * @returns {Promise<{ records: Uint8Array[], deletions: number }>}
 */
export async function readRecordsAt(database, name, keys) {
  const [deletions, ...records] = await readAtOnce(database, (store) =>
    Promise.all([countMarkers(store, name), ...keys.map((key) => resultOf(store.get(key)))]),
  );
  return { records: records.filter(Boolean), deletions };
}

/**
 * @param {IDBDatabase} database
 * @param {string} name
 */
export function readDeletions(database, name) {
  return countMarkers(database.transaction(STORE, "readonly").objectStore(STORE), name);
}

/**
 * Starts a transaction that is on disk when it completes. Throws if the connection is closed.
 *
 * @param {IDBDatabase} database
 * @param {string} name
 * @param {number} deletions How often the name had been deleted when its records were read.
 * @param {() => void} onDeleted Called if it has been deleted since. The transaction then aborts.
 */
export function beginWrite(database, name, deletions, onDeleted) {
  const transaction = begin(database);
  const [store, nextMarker] = [transaction.objectStore(STORE), [[name], deletions + 1]];
  // A closing page never receives the result of a read. Adding a key that exists fails without the page's help.
  const check = store.add(EMPTY, nextMarker);
  check.onerror = () => check.error?.name === "ConstraintError" && onDeleted();
  store.delete(nextMarker);
  return transaction;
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
 * Resolves with how often the name has now been deleted.
 *
 * @param {IDBDatabase} database
 * @param {string} name
 */
export async function deleteRecords(database, name) {
  const transaction = begin(database);
  const store = transaction.objectStore(STORE);
  store.delete(rangeOf(name));
  const markers = store.count(markersOf(name));
  markers.onsuccess = () => store.add(EMPTY, [[name], markers.result + 1]);
  await completionOf(transaction);
  return markers.result + 1;
}

/**
 * Commits without waiting for the results. A closing page never receives those, and the writes behind the read would
 * be lost with it.
 *
 * @template R
 * @param {IDBDatabase} database
 * @param {(store: IDBObjectStore) => R} read
 */
function readAtOnce(database, read) {
  const transaction = database.transaction(STORE, "readonly");
  const result = read(transaction.objectStore(STORE));
  transaction.commit?.();
  return result;
}

/** @param {IDBDatabase} database */
function begin(database) {
  return database.transaction(STORE, "readwrite", { durability: "strict" });
}

/**
 * @param {IDBObjectStore} store
 * @param {string} name
 */
function countMarkers(store, name) {
  return resultOf(store.count(markersOf(name)));
}

/** @param {string} name */
function markersOf(name) {
  return IDBKeyRange.bound([[name], 1], [[name], Infinity]);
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
