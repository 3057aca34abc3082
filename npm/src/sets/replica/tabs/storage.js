// The files of the tabs' replica, which the next leader can take from one that has frozen.
//
// A new leader *revokes* every other that may still live: it stores the key `["revoked", ID]` among the chunks. Each
// write first tries to add its own such key, which makes the database abort the transaction of a revoked leader.

import * as idb from "../../../shared/hosting/browser/database.js";
import { lock } from "../../../shared/hosting/browser/indexeddb.js";

/** @typedef {import("../../../shared/hosting/storage.js").StorageOperation} StorageOperation */
/**
 * @typedef {object} Claim
 * @property {number} id The ID of the new leader.
 * @property {number[]} others Every other ID whose lock was held after this leader had taken its own.
 * @property {AbortController} term Once it is aborted, the storage starts no transaction. The storage aborts it if this
 *   leader is revoked, or the database is closed or deleted.
 */

const REVOKED = "revoked";

/** A `HostStorage` for a driver, which never has two calls in flight. */
export class TabStorage {
  #database;
  #claim;
  #release;
  /** @type {Map<string, import("../../../shared/hosting/browser/database.js").File>} */
  #files = new Map();

  /** @param {string} name @param {Claim} claim */
  static async open(name, claim) {
    // The lock keeps out those who do not revoke: `IndexedDbStorage`, and so the tabs of Quorate 0.9.0.
    const release = await lock(name, "shared");
    claim.term.signal.addEventListener("abort", release);
    let storage;
    try {
      claim.term.signal.throwIfAborted();
      storage = new TabStorage(await idb.connect(idb.PREFIX + name, true), claim, release);
      await storage.#revokeOthers();
      return storage;
    } catch (error) {
      await (storage ? storage.close() : release());
      throw storage ? error : idb.storageFailed(error);
    }
  }

  /** @private @param {IDBDatabase} database @param {Claim} claim @param {() => Promise<void>} release */
  constructor(database, claim, release) {
    this.#database = database;
    this.#claim = claim;
    this.#release = release;
    // The next leader reads what is left, which after a logout is nothing.
    database.onversionchange = database.onclose = () => claim.term.abort();
    claim.term.signal.addEventListener("abort", () => database.close());
  }

  async names() {
    return [...this.#files.keys()];
  }

  /** @param {string} file */
  read(file) {
    return this.#guarded(() => idb.readFile(this.#database, this.#files, file));
  }

  /** @param {StorageOperation[]} operations */
  run(operations) {
    return this.#guarded(async () => {
      this.#files = await idb.writeFiles(this.#beginWrite(), this.#files, operations);
    });
  }

  /** Rejects unless these are still the files of the tags, and no other leader may have changed them. */
  confirm() {
    return this.#guarded(async () => {
      const transaction = this.#database.transaction("chunks");
      const revocations = transaction.objectStore("chunks").count([REVOKED, this.#claim.id]);
      await idb.commit(transaction);
      if (revocations.result > 0) this.#claim.term.abort();
      this.#claim.term.signal.throwIfAborted();
    });
  }

  async close() {
    this.#database.close();
    await this.#release();
  }

  #revokeOthers() {
    return this.#guarded(async () => {
      // Of two leaders that start together, the later has seen the earlier. So an outdated list erases no revocation.
      const transaction = this.#beginWrite();
      const chunks = transaction.objectStore("chunks");
      chunks.delete(IDBKeyRange.bound([REVOKED, 0], [REVOKED, Infinity]));
      for (const other of this.#claim.others) chunks.put(true, [REVOKED, other]);
      this.#files = await idb.listFiles(transaction);
    });
  }

  #beginWrite() {
    const transaction = idb.beginWrite(this.#database);
    const [chunks, own] = [transaction.objectStore("chunks"), [REVOKED, this.#claim.id]];
    chunks.add(true, own);
    chunks.delete(own);
    return transaction;
  }

  /** @template T @param {() => Promise<T>} work */
  async #guarded(work) {
    const { term } = this.#claim;
    try {
      term.signal.throwIfAborted();
      return await work();
    } catch (error) {
      if (Object(error).name === "ConstraintError" || !(await idb.isOpen(this.#database))) term.abort();
      throw idb.storageFailed(error);
    }
  }
}
