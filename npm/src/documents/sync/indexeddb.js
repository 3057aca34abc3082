// `quorate/indexeddb`: stores a document in the browser's database.
//
// Each write adds a record, and several tabs may add records at the same time. A write starts at once, without
// waiting for earlier ones, because a page that is closing can only finish what the browser already knows about.

import { sessionOf } from "../doc/session.js";
import { QuorateError } from "../../shared/error.js";
import { Backoff } from "./backoff.js";
import { bindName } from "./bound-names.js";
import { causedBy, handled, messageOf, notify, throwLater } from "./failures.js";
import { OtherTabs } from "./other-tabs.js";
import {
  addRecord,
  beginWrite,
  deleteRecords,
  ensureDatabaseId,
  mergeRecords,
  openDatabase,
  readDatabaseId,
  readDeletions,
  readRecords,
} from "./records.js";
import { guardUnload } from "./unload-guard.js";
import { Writer } from "./writer.js";

/** @typedef {import("../doc/doc.js").Doc} Doc */
/** @typedef {BrowserStore} Store */

/** The records of a document are merged when there are more than this, or when they outweigh it and are not small. */
const MOST_RECORDS = 200;
const SMALL_BYTES = 256 << 10;
/** Tells the other stores of a name that it has new records. */
const WRITTEN = "written";

/**
 * Loads what is stored under a name into a document, and stores every later change there. It also merges what other
 * tabs store under the name, and makes the browser ask before the page closes with edits that are not stored.
 *
 * @param {Doc} doc
 * @param {string} name
 * @param {object} [options]
 * @param {(error: unknown) => void} [options.onError] Called with the browser's error after each failed write, for
 *   example a `QuotaExceededError`. The write is retried until it succeeds. By default the error is uncaught.
 *   It is also called with `deleted` if another store deletes the document, or the site's data is cleared. That ends
 *   this store.
 * @returns {Promise<Store>}
 */
export async function storeInBrowser(doc, name, { onError } = {}) {
  const unbind = bindName(doc, "in IndexedDB", `${name}`);
  try {
    return await BrowserStore.open(doc, name, onError);
  } catch (error) {
    unbind();
    throw error;
  }
}

/** Carries `WRITTEN`, and the number of each deletion, to the other stores of a name. @param {string} name */
function storeChannel(name) {
  return new BroadcastChannel(`quorate-deletions:${name}`);
}

class BrowserStore {
  #session;
  #name;
  #onError;
  #writer;
  #otherTabs;
  /** @type {ReturnType<typeof guardUnload> | undefined} */
  #guard;
  #backoff = new Backoff(250, 30_000);
  /** @type {IDBDatabase | undefined} */
  #database;
  /** The ID of the database that this store has read. @type {number | undefined} */
  #databaseId;
  /** After most errors, a connection may stay unusable. It stays open until it is replaced, to notice a deletion. */
  #isSuspect = false;
  /** How often the name had been deleted when this store read it. */
  #deletions = Infinity;
  /** @type {BroadcastChannel | undefined} */
  #channel;
  /** Set once the document is deleted. Nothing is written afterwards. @type {QuorateError | undefined} */
  #deleted;
  /** A write that waits for the database to open again. @type {Promise<void> | undefined} */
  #reopening;
  /** Resolves when the writer knows the outcome of every write so far. */
  #reported = Promise.resolve();
  /** Resolves when the merges so far have ended. They run in turn, because overlapping ones must be repeated. */
  #merged = Promise.resolve();
  #records = 0;
  /** About the size of the records that this store knows of. */
  #bytes = 0;
  #isScheduled = false;
  /** @type {Promise<void> | undefined} */
  #closed;
  /** What `saved` returns after `close`. @type {Promise<void> | undefined} */
  #lastSaved;

  /**
   * @param {Doc} doc
   * @param {string} name
   * @param {(error: unknown) => void} [onError]
   */
  constructor(doc, name, onError) {
    this.#session = sessionOf(doc);
    this.#name = name;
    this.#onError = onError;
    this.#writer = new Writer(doc, { layout: "records", onPending: () => this.#schedule(), origin: this });
    this.#otherTabs = new OtherTabs(doc, name, {
      database: () => (this.#closed || this.#session.isFreed ? undefined : this.#database),
      checkDeletions: (deletions) => this.#checkDeletions(deletions),
      origin: this,
    });
  }

  /**
   * @param {Doc} doc
   * @param {string} name
   * @param {(error: unknown) => void} [onError]
   */
  static async open(doc, name, onError) {
    const store = new BrowserStore(doc, name, onError);
    try {
      store.#listenToOtherStores();
      await store.load();
    } catch (error) {
      store.#release();
      throw error;
    }
    store.#guard = guardUnload(doc, store.#writer);
    globalThis.addEventListener?.("pagehide", store.#flush);
    globalThis.document?.addEventListener?.("visibilitychange", store.#flush);
    globalThis.document?.addEventListener?.("freeze", store.#beginDoubt);
    globalThis.document?.addEventListener?.("resume", store.#onResume);
    store.#flush();
    return store;
  }

  /** Reads the stored records into the document. `storeInBrowser` has already done this once. */
  async load() {
    if (this.#deleted) throw this.#deleted;
    if (this.#closed) throw new QuorateError("closed", `the store "${this.#name}" is closed. Open it again.`);
    const database = this.#usableDatabase ?? (await this.#connect());
    const { records, keys, deletions } = await readRecords(database, this.#name);
    this.#checkDeletions(deletions);
    try {
      this.#writer.loadRecords(records);
    } catch (cause) {
      if (!(cause instanceof QuorateError && cause.is("bad-bytes"))) throw cause;
      const message =
        `a record of "${this.#name}" in IndexedDB is damaged, or a newer version wrote it (${cause.message}). ` +
        "Nothing was changed. Upgrade Quorate, or store the document under another name.";
      throw causedBy("bad-bytes", message, cause);
    }
    this.#records = records.length;
    this.#bytes = records.reduce((sum, record) => sum + record.length, 0);
    this.#otherTabs.loaded(keys);
  }

  /**
   * Resolves when every edit made so far is stored. Rejects with `storage-failed` if a write fails first; reading it
   * again retries the write at once. After a deletion, it rejects with `deleted`.
   *
   * @returns {Promise<void>}
   */
  get saved() {
    if (this.#deleted) return handled(Promise.reject(this.#deleted));
    if (this.#lastSaved) return this.#lastSaved;
    this.#schedule();
    return this.#writer.saved;
  }

  /**
   * Writes the pending edits and stops storing. What is stored stays. Rejects with `storage-failed` if edits remain
   * unwritten.
   *
   * @returns {Promise<void>}
   */
  close() {
    // `onError` has reported the failure, so a caller that does not wait need not hear of it twice.
    return handled(this.#stop().then(() => (this.#deleted || this.#session.isFreed ? undefined : this.#lastSaved)));
  }

  /** Deletes what is stored, and ends every store of this name, in all tabs. */
  async delete() {
    await this.#stop();
    const database = await openDatabase();
    const deletions = await deleteRecords(database, this.#name).finally(() => database.close());
    this.#end();
    const channel = storeChannel(this.#name);
    channel.postMessage(deletions);
    channel.close();
  }

  #stop() {
    return (this.#closed ??= this.#close());
  }

  async #close() {
    // `close` may be called inside a step, whose edits are pending only when it ends.
    await Promise.resolve();
    this.#flush();
    this.#lastSaved = this.#writer.saved;
    this.#backoff.cancel();
    await this.#reopening;
    await this.#reported;
    await this.#merged;
    this.#release();
  }

  #release() {
    globalThis.removeEventListener?.("pagehide", this.#flush);
    globalThis.document?.removeEventListener?.("visibilitychange", this.#flush);
    globalThis.document?.removeEventListener?.("freeze", this.#beginDoubt);
    globalThis.document?.removeEventListener?.("resume", this.#onResume);
    this.#backoff.cancel();
    this.#guard?.close();
    this.#channel?.close();
    this.#channel = undefined;
    this.#writer.close(this.#deleted);
    this.#endDoubt();
    this.#disconnect();
  }

  #listenToOtherStores() {
    this.#channel = storeChannel(this.#name);
    this.#channel.addEventListener("message", ({ data }) => {
      if (data === WRITTEN) this.#otherTabs.catchUp();
      // The number tells a store that has opened since the deletion to go on.
      else if (data > this.#deletions) this.#onDeleted();
    });
    // It must not keep Node running.
    /** @type {any} */ (this.#channel).unref?.();
  }

  /**
   * Throws if the document has been deleted.
   *
   * @param {number} deletions It is lower than before if the browser has cleared a database without an ID.
   */
  #checkDeletions(deletions) {
    if (deletions > this.#deletions) this.#onDeleted();
    if (this.#deleted) throw this.#deleted;
    this.#deletions = deletions;
  }

  /** The application has asked for the deletion, so without `onError` it is no uncaught error. */
  #onDeleted = () => {
    if (this.#deleted) return;
    this.#end();
    if (this.#onError) notify(this.#onError, this.#deleted);
  };

  /** The browser may have evicted the data without the application's knowledge, so this error must not go unseen. */
  #onCleared() {
    if (this.#deleted) return;
    this.#end("was deleted with the site's data");
    notify(this.#onError ?? throwLater, this.#deleted);
  }

  #end(event = "was deleted from IndexedDB") {
    if (this.#deleted) return;
    const message = `"${this.#name}" ${event}, so its edits are no longer stored. Close its view.`;
    this.#deleted = new QuorateError("deleted", message);
    // Otherwise this copy would pass the deleted contents to the next document of that name, which would store them.
    for (const { close } of [...this.#session.tabs]) close();
    this.#release();
  }

  #schedule() {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    queueMicrotask(() => {
      this.#isScheduled = false;
      this.#flush();
    });
  }

  #flush = () => {
    if (this.#lastSaved || this.#reopening || !this.#writer.isPending) return;
    let transaction;
    try {
      transaction = this.#usableDatabase && this.#beginWrite(this.#usableDatabase);
    } catch {
      // The browser has closed the connection without an event.
      this.#connectionLost();
    }
    if (transaction) this.#write(transaction);
    else this.#reopening = this.#reopenAndWrite();
  };

  async #reopenAndWrite() {
    try {
      const database = await this.#connect();
      this.#checkDeletions(await readDeletions(database, this.#name));
      this.#write(this.#beginWrite(database));
    } catch (error) {
      // The browser aborts requests while it clears the data. Any other failure may last, and must not stop the tabs.
      if (/** @type {Error | undefined} */ (error)?.name !== "AbortError") this.#endDoubt();
      if (this.#writer.next()) this.#report(Promise.reject(error));
    } finally {
      this.#reopening = undefined;
    }
  }

  /** @param {IDBDatabase} database */
  #beginWrite(database) {
    // The message of a deletion can arrive after a write, which would then be stored without the records before it.
    return beginWrite(database, this.#name, this.#deletions, this.#onDeleted);
  }

  /** @param {IDBTransaction} transaction */
  #write(transaction) {
    const write = this.#writer.next();
    // Left open, the transaction would wait for this page.
    if (!write || write.replaces) transaction.abort();
    if (!write) return;
    this.#records = write.replaces ? 1 : this.#records + 1;
    if (write.replaces) this.#report(this.#merge(transaction.db, write.bytes));
    else this.#report(addRecord(transaction, this.#name, write.bytes));
    this.#bytes = (write.replaces ? 0 : this.#bytes) + write.bytes.length;
    // After `prune()`, the new edits have gone first, and the write that replaces the records follows.
    if (this.#writer.isPending) return void this.#write(this.#beginWrite(transaction.db));
    const { documentBytes } = this.#writer;
    if (this.#records <= MOST_RECORDS && this.#bytes <= Math.max(SMALL_BYTES, 2 * documentBytes)) return;
    this.#records = 1;
    this.#bytes = Math.min(this.#bytes, documentBytes);
    // The merge has its own transaction, so that neither its failure nor a closing page takes the write with it.
    this.#merge(transaction.db);
  }

  /**
   * @param {IDBDatabase} database
   * @param {Uint8Array[]} added
   */
  #merge(database, ...added) {
    const merged = this.#merged.then(() => mergeRecords(database, this.#name, () => this.#beginWrite(database), added));
    this.#merged = merged.catch(() => {});
    return merged;
  }

  /**
   * Passes the outcome of a write to the writer, after the outcomes of all earlier writes.
   *
   * @param {Promise<void>} outcome
   */
  #report(outcome) {
    handled(outcome);
    this.#reported = this.#reported
      .then(() => outcome)
      .then(
        () => {
          this.#writer.finish();
          this.#guard?.update();
          this.#channel?.postMessage(WRITTEN);
          this.#otherTabs.resume();
          if (this.#writer.isPending) this.#schedule();
          else this.#backoff.reset();
        },
        (error) => this.#failed(error),
      );
  }

  /** @param {unknown} cause */
  #failed(cause) {
    if (this.#deleted) return;
    const isFull = /** @type {Error | undefined} */ (cause)?.name === "QuotaExceededError";
    const advice = isFull ? "Free some of the site's storage." : "Check that the site may store data.";
    const message = `cannot store "${this.#name}" in IndexedDB (${messageOf(cause)}). ${advice}`;
    this.#writer.fail(causedBy("storage-failed", message, cause));
    this.#isSuspect ||= !isFull;
    if (!this.#lastSaved) this.#backoff.schedule(this.#flush);
    notify(this.#onError ?? throwLater, cause);
  }

  get #usableDatabase() {
    return this.#isSuspect ? undefined : this.#database;
  }

  async #connect() {
    const database = await openDatabase();
    database.onclose = () => this.#database === database && this.#connectionLost();
    database.onversionchange = ({ newVersion }) => {
      database.close();
      if (newVersion === null) this.#onDeleted();
      else if (this.#database === database) this.#connectionLost();
    };
    try {
      await this.#checkDatabase(database);
      if (this.#deleted) throw this.#deleted;
    } catch (error) {
      database.close();
      throw error;
    }
    this.#disconnect();
    [this.#database, this.#isSuspect] = [database, false];
    this.#endDoubt();
    return database;
  }

  /**
   * Ends the store if the site's data was cleared. Otherwise an open tab would store the document again after a logout.
   *
   * @param {IDBDatabase} database
   */
  async #checkDatabase(database) {
    if (this.#databaseId === undefined) this.#databaseId = await ensureDatabaseId(database);
    else if (this.#databaseId !== (await readDatabaseId(database))) this.#onCleared();
  }

  /** The browser may have lost records too, so the whole document is written again. */
  #connectionLost() {
    this.#disconnect();
    this.#beginDoubt();
    this.#writer.invalidate();
  }

  /** A frozen page in Chromium still answers other tabs, but learns of a closed connection only when it resumes. */
  #beginDoubt = () => void this.#session.storesInDoubt.add(this);

  #onResume = async () => {
    const database = this.#database;
    // Without a connection, the next attempt to write ends the doubt.
    if (!database) return;
    try {
      await readDatabaseId(database);
      if (this.#database === database) this.#endDoubt();
    } catch {
      if (this.#database === database) this.#connectionLost();
    }
  };

  #endDoubt() {
    if (!this.#session.storesInDoubt.delete(this)) return;
    for (const { restart } of this.#session.tabs) restart();
  }

  #disconnect() {
    this.#database?.close();
    this.#database = undefined;
  }

  /** Keeps Vue from wrapping this object in a proxy, which cannot reach its private state. @protected */
  get [Symbol.toStringTag]() {
    return "BrowserStore";
  }
}
