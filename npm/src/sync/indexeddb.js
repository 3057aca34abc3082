// `quorate/indexeddb`: stores a document in the browser's database.
//
// Each write adds a record, and several tabs may add records at the same time. A write starts at once, without
// waiting for earlier ones, because a page that is closing can only finish what the browser already knows about.

import { QuorateError } from "../error.js";
import { Backoff } from "./backoff.js";
import { causedBy, handled, messageOf, notify, throwLater } from "./failures.js";
import { addRecord, beginWrite, deleteRecords, mergeRecords, openDatabase, readRecords } from "./records.js";
import { Writer } from "./writer.js";

/** @typedef {import("../doc/doc.js").Doc} Doc */
/** @typedef {BrowserStore} Store */

/** The records of a document are merged when there are more than this, or when they outweigh it and are not small. */
const MOST_RECORDS = 200;
const SMALL_BYTES = 256 << 10;

/**
 * Loads what is stored under a name into a document, and stores every later change there.
 *
 * @param {Doc} doc
 * @param {string} name
 * @param {object} [options]
 * @param {(error: unknown) => void} [options.onError] Called with the browser's error after each failed write, for
 *   example a `QuotaExceededError`. The write is retried until it succeeds. By default the error is uncaught.
 * @returns {Promise<Store>}
 */
export async function storeInBrowser(doc, name, { onError = throwLater } = {}) {
  return BrowserStore.open(doc, name, onError);
}

class BrowserStore {
  #name;
  #onError;
  #writer;
  #backoff = new Backoff(250, 30_000);
  /** @type {IDBDatabase | undefined} */
  #database;
  /** A write that waits for the database to open again. @type {Promise<void> | undefined} */
  #reopening;
  /** Resolves when the writer knows the outcome of every write so far. */
  #reported = Promise.resolve();
  /** The transactions that merge records. @type {Set<IDBTransaction>} */
  #merges = new Set();
  /** Set by `pagehide`. It resolves only if the page lives on. @type {Promise<void> | undefined} */
  #hiding;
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
   * @param {(error: unknown) => void} onError
   */
  constructor(doc, name, onError) {
    this.#name = name;
    this.#onError = onError;
    this.#writer = new Writer(doc, { layout: "records", onPending: () => this.#schedule(), origin: this });
  }

  /**
   * @param {Doc} doc
   * @param {string} name
   * @param {(error: unknown) => void} onError
   */
  static async open(doc, name, onError) {
    const store = new BrowserStore(doc, name, onError);
    try {
      await store.load();
    } catch (error) {
      store.#writer.close();
      store.#disconnect();
      throw error;
    }
    globalThis.addEventListener?.("pagehide", store.#onPageHide);
    globalThis.document?.addEventListener?.("visibilitychange", store.#flush);
    store.#flush();
    return store;
  }

  /** Reads the stored records into the document. `storeInBrowser` has already done this once. */
  async load() {
    if (this.#closed) throw new QuorateError("closed", `the store "${this.#name}" is closed. Open it again.`);
    const records = await readRecords(this.#database ?? (await this.#connect()), this.#name);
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
  }

  /**
   * Resolves when every edit made so far is stored. Rejects with `storage-failed` if a write fails first; reading it
   * again retries the write at once.
   *
   * @returns {Promise<void>}
   */
  get saved() {
    if (this.#lastSaved) return this.#lastSaved;
    this.#schedule();
    return this.#writer.saved;
  }

  /** Writes the pending edits and stops storing. What is stored stays. A failure goes to `onError` and `saved`. */
  async close() {
    await (this.#closed ??= this.#close());
  }

  /** Stops storing, and deletes what is stored. */
  async delete() {
    await this.close();
    const database = await openDatabase();
    try {
      await deleteRecords(beginWrite(database), this.#name);
    } finally {
      database.close();
    }
  }

  async #close() {
    globalThis.removeEventListener?.("pagehide", this.#onPageHide);
    globalThis.document?.removeEventListener?.("visibilitychange", this.#flush);
    // `close` may be called inside a step, whose edits are pending only when it ends.
    await Promise.resolve();
    this.#flush();
    this.#lastSaved = this.#writer.saved;
    this.#backoff.cancel();
    await this.#reopening;
    await this.#reported;
    this.#writer.close();
    this.#disconnect();
  }

  #schedule() {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    queueMicrotask(() => {
      this.#isScheduled = false;
      this.#flush();
    });
  }

  #onPageHide = () => {
    this.#hiding = new Promise((resolve) => setTimeout(resolve)).then(() => (this.#hiding = undefined));
    this.#interruptMerges();
    this.#flush();
  };

  /** A merge waits for a read, which a closing page never receives. The writes behind it would be lost with it. */
  #interruptMerges() {
    for (const transaction of this.#merges) {
      try {
        transaction.abort();
        this.#merges.delete(transaction);
      } catch {
        // It is committing, and no longer needs the page.
      }
    }
  }

  #flush = () => {
    if (this.#lastSaved || this.#reopening || !this.#writer.isPending) return;
    let transaction;
    try {
      transaction = this.#database && beginWrite(this.#database);
    } catch {
      // The browser has closed the connection without an event.
      this.#connectionLost();
    }
    if (transaction) this.#write(transaction);
    else this.#reopening = this.#reopenAndWrite();
  };

  async #reopenAndWrite() {
    try {
      this.#write(beginWrite(await this.#connect()));
    } catch (error) {
      if (this.#writer.next()) this.#report(Promise.reject(error));
    } finally {
      this.#reopening = undefined;
    }
  }

  /** @param {IDBTransaction} transaction */
  #write(transaction) {
    const write = this.#writer.next();
    if (!write) return;
    this.#records = write.replaces ? 1 : this.#records + 1;
    if (write.replaces) this.#report(this.#merge(transaction, write.bytes));
    else this.#report(addRecord(transaction, this.#name, write.bytes));
    this.#bytes = (write.replaces ? 0 : this.#bytes) + write.bytes.length;
    // After `prune()`, the new edits have gone first, and the write that replaces the records follows.
    if (this.#writer.isPending) return void this.#write(beginWrite(transaction.db));
    const { documentBytes } = this.#writer;
    if (this.#records <= MOST_RECORDS && this.#bytes <= Math.max(SMALL_BYTES, 2 * documentBytes)) return;
    this.#records = 1;
    this.#bytes = Math.min(this.#bytes, documentBytes);
    // The merge has its own transaction, so that neither its failure nor a closing page takes the write with it.
    handled(this.#merge(beginWrite(transaction.db)));
  }

  /**
   * Merges the records, and starts again if `pagehide` interrupts that.
   *
   * @param {IDBTransaction} transaction
   * @param {Uint8Array[]} added
   * @returns {Promise<void>}
   */
  async #merge(transaction, ...added) {
    const merged = mergeRecords(transaction, this.#name, ...added);
    this.#merges.add(transaction);
    if (this.#hiding) this.#interruptMerges();
    try {
      await merged;
    } catch (error) {
      if (this.#merges.has(transaction)) throw error;
      await this.#hiding;
      await this.#merge(beginWrite(transaction.db), ...added);
    } finally {
      this.#merges.delete(transaction);
    }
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
          if (this.#writer.isPending) this.#schedule();
          else this.#backoff.reset();
        },
        (error) => this.#failed(error),
      );
  }

  /** @param {unknown} cause */
  #failed(cause) {
    const isFull = /** @type {Error | undefined} */ (cause)?.name === "QuotaExceededError";
    const advice = isFull ? "Free some of the site's storage." : "Check that the site may store data.";
    const message = `cannot store "${this.#name}" in IndexedDB (${messageOf(cause)}). ${advice}`;
    this.#writer.fail(causedBy("storage-failed", message, cause));
    // After other errors, a connection may stay unusable without ever closing.
    if (!isFull) this.#disconnect();
    if (!this.#lastSaved) this.#backoff.schedule(this.#flush);
    notify(this.#onError, cause);
  }

  async #connect() {
    const database = await openDatabase();
    this.#disconnect();
    this.#database = database;
    database.onclose = database.onversionchange = () => {
      if (this.#database === database) this.#connectionLost();
    };
    return database;
  }

  /** The stored data may be gone too, so the whole document is written again. */
  #connectionLost() {
    this.#disconnect();
    this.#writer.invalidate();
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
