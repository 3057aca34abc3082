// Files in IndexedDB.
//
// Version 1 of the database has two object stores. `files` maps a name to `{ id, chunks }`, and `chunks` maps
// `[id, number]` to bytes. An append adds one chunk, and a rename copies none.

import { QuorateError } from "../../error.js";
import { refuse } from "../checks.js";
import { concatenate } from "./bytes.js";
import { hasLocks, takeLock } from "./locks.js";

const VERSION = 1;
const PREFIX = "quorate-storage:";
const STORES = ["files", "chunks"];

/** @typedef {import("../storage.js").StorageOperation} StorageOperation */
/** @typedef {{ id: number, chunks: number }} File */

/** Durable files in IndexedDB, for one tab or worker at a time. */
export class IndexedDbStorage {
  #database;
  #release;
  /** Whether the connection was closed on purpose, and must stay closed. */
  #isClosed = false;
  /** The files after the last completed transaction. @type {Map<string, File>} */
  #files;
  /** The end of the latest call. @type {Promise<unknown>} */
  #queue = Promise.resolve();

  /**
   * Opens the storage with this name, and creates it if there is none. It rejects with `directory-in-use` if another
   * tab or worker keeps it open for five more seconds.
   *
   * @param {string} name
   * @returns {Promise<IndexedDbStorage>}
   */
  static async open(name) {
    const release = await lock(name);
    try {
      const { database, files } = await connect(PREFIX + name, true);
      return new IndexedDbStorage(database, files, release);
    } catch (error) {
      await release();
      throw storageFailed(error);
    }
  }

  /**
   * Deletes the storage with this name, which must not be open. A member without its files cannot return to its group.
   *
   * @param {string} name
   * @returns {Promise<void>}
   */
  static async delete(name) {
    const release = await lock(name);
    await resultOf(indexedDB.deleteDatabase(PREFIX + name)).finally(release);
  }

  /** @private @param {IDBDatabase} database @param {Map<string, File>} files @param {() => Promise<void>} release */
  constructor(database, files, release) {
    refuse(!(files instanceof Map), "open a storage with `await IndexedDbStorage.open(name)`");
    this.#database = database;
    this.#files = files;
    this.#release = release;
    // Someone deletes the database. Later writes must fail, because they would not be found again.
    database.onversionchange = () => this.#disconnect();
  }

  /** Returns the names of all files. @returns {Promise<string[]>} */
  names() {
    return this.#inOrder(async () => [...this.#files.keys()]);
  }

  /** Returns a whole file, if it exists. @param {string} file @returns {Promise<Uint8Array | undefined>} */
  read(file) {
    return this.#connected(async () => {
      const found = this.#files.get(file);
      if (!found) return undefined;
      const store = this.#database.transaction("chunks").objectStore("chunks");
      const chunks = await resultOf(store.getAll(chunksOf(found)));
      if (chunks.length !== found.chunks) throw new Error(`a part of ${file} is missing`);
      return concatenate(chunks);
    });
  }

  /**
   * Performs all of the operations or none, after those of earlier calls. When it resolves, they are durable.
   *
   * @param {StorageOperation[]} operations
   * @returns {Promise<void>}
   */
  async run(operations) {
    refuse(!Array.isArray(operations), "`run` takes an array of operations");
    const copies = operations.map(withOwnBytes);
    return this.#connected(async () => {
      // With the default durability, a transaction may complete before the disk has it.
      const transaction = this.#database.transaction(STORES, "readwrite", { durability: "strict" });
      const files = new Map(this.#files);
      await new Promise((resolve, reject) => {
        transaction.oncomplete = resolve;
        transaction.onabort = () => reject(transaction.error);
        try {
          for (const operation of copies) perform(operation, files, transaction);
          transaction.commit();
        } catch (error) {
          reject(error);
          transaction.abort();
        }
      });
      this.#files = files;
    });
  }

  /** Finishes the earlier calls, and releases the storage. @returns {Promise<void>} */
  close() {
    return this.#inOrder(async () => {
      this.#disconnect();
      await this.#release();
    });
  }

  #disconnect() {
    this.#isClosed = true;
    this.#database.close();
  }

  /**
   * Repeats work on a new connection if the browser has closed the old one, as Safari does in the background.
   *
   * @template T @param {() => Promise<T>} work @returns {Promise<T>}
   */
  #connected(work) {
    return this.#inOrder(async () => {
      try {
        return await work();
      } catch (error) {
        if (this.#isClosed || isOpen(this.#database)) throw error;
        await this.#reconnect();
        return work();
      }
    });
  }

  async #reconnect() {
    const { database, files } = await connect(this.#database.name, false);
    database.onversionchange = () => this.#disconnect();
    this.#database = database;
    /** @param {[string, File]} entry */
    const isKept = ([name, { id, chunks }]) => files.get(name)?.id === id && files.get(name)?.chunks === chunks;
    if (files.size === this.#files.size && [...this.#files].every(isKept)) return;
    // A member that has lost a write could vote twice, and a write that did complete must not be repeated.
    this.#disconnect();
    throw new Error("the browser closed the connection, and the files have changed since: open the storage again");
  }

  /** @template T @param {() => Promise<T>} work @returns {Promise<T>} */
  #inOrder(work) {
    const result = this.#queue.then(work);
    this.#queue = result.catch(() => {});
    return result.catch((error) => Promise.reject(storageFailed(error)));
  }
}

/**
 * Opens a database, and reads its table of files.
 *
 * @param {string} name @param {boolean} creates Whether a missing database is created.
 */
async function connect(name, creates) {
  const request = indexedDB.open(name, VERSION);
  let isMissing = false;
  request.onupgradeneeded = () => {
    isMissing = !creates;
    if (creates) for (const store of STORES) request.result.createObjectStore(store);
    else request.transaction?.abort();
  };
  const database = await resultOf(request).catch((error) => {
    throw isMissing ? new Error("the browser has deleted the database") : error;
  });
  try {
    const store = database.transaction("files").objectStore("files");
    const [names, files] = await Promise.all([resultOf(store.getAllKeys()), resultOf(store.getAll())]);
    return { database, files: /** @type {Map<string, File>} */ (new Map(names.map((it, at) => [it, files[at]]))) };
  } catch (error) {
    database.close();
    throw error;
  }
}

/** The event `close` comes only after the transactions have failed, so this tries one. @param {IDBDatabase} database */
function isOpen(database) {
  try {
    database.transaction("files");
    return true;
  } catch {
    return false;
  }
}

/**
 * Copies the bytes of an operation. IndexedDB would store the whole buffer of a view, and the caller may reuse it.
 *
 * @param {StorageOperation} operation @returns {StorageOperation}
 */
function withOwnBytes(operation) {
  if (operation.do !== "write" && operation.do !== "append") return operation;
  // `Uint8Array` would turn a string into no bytes, and cut off the items of a wider array.
  const type = Object.prototype.toString.call(operation.bytes).slice("[object ".length, -1);
  const message = `the \`bytes\` for the file ${operation.file} must be a Uint8Array: encode a string with TextEncoder`;
  refuse(type !== "Uint8Array" && type !== "ArrayBuffer", message);
  return { ...operation, bytes: new Uint8Array(type === "Uint8Array" ? operation.bytes : operation.bytes.slice(0)) };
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

/**
 * Takes the lock of a storage. Two hosts on the files of one member could vote twice in a term.
 *
 * @param {string} name
 * @returns {Promise<() => Promise<void>>} A function that releases it.
 */
async function lock(name) {
  refuse(typeof name !== "string" || name === "", "a storage needs a name");
  if (!hasLocks() || !globalThis.indexedDB) {
    throw new QuorateError("unsupported", "IndexedDbStorage needs a browser, and a page from HTTPS or localhost");
  }
  const release = await takeLock(PREFIX + name).catch((error) => Promise.reject(storageFailed(error)));
  if (release) return release;
  const message = `the storage "${name}" is open in another tab or worker: close that one first`;
  throw new QuorateError("directory-in-use", message);
}

/** @template T @param {IDBRequest<T>} request @returns {Promise<T>} */
function resultOf(request) {
  return new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error);
  });
}

/** @param {unknown} cause */
function storageFailed(cause) {
  return new QuorateError("storage-failed", `IndexedDB failed: ${cause}`, undefined, undefined, { cause });
}
