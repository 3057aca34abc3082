// Files in IndexedDB, for one host. `database.js` describes their layout.

import { QuorateError } from "../../error.js";
import { refuse } from "../checks.js";
import * as idb from "./database.js";
import { hasLocks, takeLock } from "./locks.js";

/** @typedef {import("../storage.js").StorageOperation} StorageOperation */
/** @typedef {{ id: number, chunks: number }} File */

const CHANGED = "the browser closed the connection, and the files have changed since: open the storage again";

/** @type {WeakMap<object, Promise<QuorateError>>} */
const losses = new WeakMap();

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
  /** @type {PromiseWithResolvers<QuorateError>} */
  #lost = Promise.withResolvers();
  /** Why the files are lost. @type {unknown} */
  #loss;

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
      const { database, files } = await connectWithFiles(idb.PREFIX + name, true);
      return new IndexedDbStorage(database, files, release);
    } catch (error) {
      await release();
      throw idb.storageFailed(error);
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
    await idb.resultOf(indexedDB.deleteDatabase(idb.PREFIX + name)).finally(release);
  }

  /** @private @param {IDBDatabase} database @param {Map<string, File>} files @param {() => Promise<void>} release */
  constructor(database, files, release) {
    refuse(!(files instanceof Map), "open a storage with `await IndexedDbStorage.open(name)`");
    this.#database = database;
    this.#files = files;
    this.#release = release;
    losses.set(this, this.#lost.promise);
    this.#watch();
  }

  /** Returns the names of all files. @returns {Promise<string[]>} */
  names() {
    return this.#inOrder(async () => [...this.#files.keys()]);
  }

  /** Returns a whole file, if it exists. @param {string} file @returns {Promise<Uint8Array | undefined>} */
  read(file) {
    return this.#connected(() => idb.readFile(this.#database, this.#files, file));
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
      this.#files = await idb.writeFiles(idb.beginWrite(this.#database), this.#files, copies);
    });
  }

  /** Finishes the earlier calls, and releases the storage. @returns {Promise<void>} */
  close() {
    return this.#inOrder(async () => {
      this.#disconnect();
      await this.#release();
    });
  }

  #watch() {
    // Someone deletes the database. Later writes must fail, because they would not be found again.
    this.#database.onversionchange = () => this.#lose(new idb.Deleted());
    // The browser closes the connection when it clears the site's data, but also for other reasons.
    this.#database.onclose = () => {
      const check = () => this.#connected(() => idb.listFiles(this.#database.transaction("files")));
      check().catch(() => {});
    };
  }

  /** @param {unknown} reason */
  #lose(reason) {
    this.#disconnect();
    this.#loss = reason;
    this.#lost.resolve(idb.storageFailed(reason));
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
        // The database can be deleted during that check, so `#isClosed` is read afterwards.
        if ((await idb.isOpen(this.#database)) || this.#isClosed) throw this.#loss ?? error;
        await this.#reconnect();
        return work();
      }
    });
  }

  async #reconnect() {
    const { database, files } = await connectWithFiles(this.#database.name, false).catch((error) => {
      if (error instanceof idb.Deleted) this.#lose(error);
      throw error;
    });
    this.#database = database;
    this.#watch();
    /** @param {[string, File]} entry */
    const isKept = ([name, { id, chunks }]) => files.get(name)?.id === id && files.get(name)?.chunks === chunks;
    if (files.size === this.#files.size && [...this.#files].every(isKept)) return;
    // A member that has lost a write could vote twice, and a write that did complete must not be repeated.
    this.#lose(new Error(CHANGED));
    throw this.#loss;
  }

  /** @template T @param {() => Promise<T>} work @returns {Promise<T>} */
  #inOrder(work) {
    const result = this.#queue.then(work);
    this.#queue = result.catch(() => {});
    return result.catch((error) => Promise.reject(idb.storageFailed(error)));
  }
}

/**
 * Resolves with an error once the browser or a script has deleted the files of this storage. A host that kept running
 * would answer from memory, although the user has cleared the site's data.
 *
 * @param {object} storage Any other storage than an `IndexedDbStorage` is never reported.
 * @returns {Promise<QuorateError>}
 */
export function whenLost(storage) {
  return losses.get(storage) ?? new Promise(() => {});
}

/** @param {string} name @param {boolean} creates Whether a missing database is created. */
async function connectWithFiles(name, creates) {
  const database = await idb.connect(name, creates);
  try {
    return { database, files: await idb.listFiles(database.transaction("files")) };
  } catch (error) {
    database.close();
    throw error;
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

/**
 * Takes the lock of a storage. Two hosts on the files of one member could vote twice in a term.
 *
 * @param {string} name @param {"shared"} [mode] Those who share the lock must keep each other from writing.
 * @returns {Promise<() => Promise<void>>} A function that releases it.
 */
export async function lock(name, mode) {
  refuse(typeof name !== "string" || name === "", "a storage needs a name");
  if (!hasLocks() || !globalThis.indexedDB) {
    throw new QuorateError("unsupported", "IndexedDbStorage needs a browser, and a page from HTTPS or localhost");
  }
  const release = await takeLock(idb.PREFIX + name, mode).catch((error) => Promise.reject(idb.storageFailed(error)));
  if (release) return release;
  const message = `the storage "${name}" is open in another tab or worker: close that one first`;
  throw new QuorateError("directory-in-use", message);
}
