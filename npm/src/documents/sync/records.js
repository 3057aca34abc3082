// The records of documents in IndexedDB. The key of a record is `[name, time, random number]`.
//
// Each deletion of a name leaves a *marker* with the key `[[name], number]`, which counts from 1.
//
// Every transaction makes all of its requests at once, and commits without waiting for their results. One that waited
// would block all other tabs while this page is frozen, and a closing page would lose the writes behind it.

import { unlessClosed } from "../../shared/unless-closed.js";
import { compactRecords } from "./writer.js";

const DATABASE = "quorate";
const STORE = "updates";
const EMPTY = new Uint8Array();
/** The key of the random number that tells this database from one that is created after the site's data is cleared. */
const DATABASE_ID = "id";

/** @returns {Promise<IDBDatabase>} */
export function openDatabase() {
  const request = indexedDB.open(DATABASE, 1);
  request.onupgradeneeded = () => request.result.createObjectStore(STORE);
  return resultOf(request);
}

/**
 * @param {IDBDatabase} database
 * @returns {Promise<number | undefined>}
 */
export function readDatabaseId(database) {
  return readAtOnce(database, (store) => resultOf(store.get(DATABASE_ID)));
}

/**
 * Gives the database an ID unless it has one. Resolves with the ID, or with `undefined` if it cannot be stored.
 *
 * @param {IDBDatabase} database
 */
export async function ensureDatabaseId(database) {
  const id = await readDatabaseId(database);
  if (id !== undefined) return id;
  try {
    const transaction = begin(database);
    transaction.objectStore(STORE).add(Math.random(), DATABASE_ID);
    await commit(transaction);
  } catch {
    // Another store was first, or the quota is full. The documents must open in both cases.
  }
  return readDatabaseId(database);
}

/**
 * @param {IDBDatabase} database
 * @param {string} name
 * @returns {Promise<{ records: Uint8Array[], keys: IDBValidKey[], deletions: number }>}
 */
export async function readRecords(database, name) {
  const [records, keys, deletions] = await readAtOnce(database, (store) =>
    Promise.all([
      resultOf(store.getAll(rangeOf(name))),
      resultOf(store.getAllKeys(rangeOf(name))),
      countMarkers(store, name),
    ]),
  );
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
  return readAtOnce(database, (store) => countMarkers(store, name));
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
  await commit(transaction);
}

/**
 * Replaces the records of a document by their merge. If one of them is unreadable, all of them stay.
 *
 * @param {IDBDatabase} database
 * @param {string} name
 * @param {() => IDBTransaction} beginChecked Calls `beginWrite`.
 * @param {Uint8Array[]} added New records to store with them.
 */
export async function mergeRecords(database, name, beginChecked, added) {
  for (;;) {
    const { records, keys } = await readRecords(database, name);
    const merged = tryToCompact([...added, ...records]);
    const replaced = merged ? keys : [];
    const transaction = beginChecked();
    const store = transaction.objectStore(STORE);
    const found = store.getAllKeys(rangeOf(name));
    // Records that were added since the read are not in the merge, so they must stay.
    for (const key of replaced) store.delete(key);
    for (const record of merged ?? added) store.add(record, newKey(name));
    await commit(transaction);
    // If another tab has merged meanwhile, one of the two results can hold data that the other has erased.
    const present = new Set(found.result.map(String));
    if (replaced.every((key) => present.has(String(key)))) return;
  }
}

/**
 * Resolves with how often the name has now been deleted.
 *
 * @param {IDBDatabase} database
 * @param {string} name
 */
export async function deleteRecords(database, name) {
  for (;;) {
    const deletions = (await readDeletions(database, name)) + 1;
    const transaction = begin(database);
    const store = transaction.objectStore(STORE);
    store.add(EMPTY, [[name], deletions]);
    store.delete(rangeOf(name));
    try {
      await commit(transaction);
      return deletions;
    } catch (error) {
      // Try the next number if another tab has taken this one.
      if ((await readDeletions(database, name)) < deletions) throw error;
    }
  }
}

/**
 * @template R
 * @param {IDBDatabase} database
 * @param {(store: IDBObjectStore) => Promise<R>} read
 */
function readAtOnce(database, read) {
  const transaction = database.transaction(STORE, "readonly");
  const result = read(transaction.objectStore(STORE));
  transaction.commit();
  return unlessClosed(database, result);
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
function commit(transaction) {
  transaction.commit();
  /** @type {Promise<void>} */
  const outcome = new Promise((resolve, reject) => {
    transaction.oncomplete = () => resolve();
    transaction.onabort = () =>
      reject(transaction.error ?? new DOMException("the transaction was aborted", "AbortError"));
  });
  return unlessClosed(transaction.db, outcome);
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
