// The documents that a server has open. A document stays open while it has users or edits that are not yet stored.

import { QuorateError } from "../error.js";
import { Doc } from "../node.js";
import { messageOf } from "../sync/failures.js";

/**
 * Where a server keeps its documents.
 *
 * @typedef {object} Storage
 * @property {(name: string, doc: Doc, onError: (error: unknown) => void) => Promise<Store>} open Loads a document and
 *   stores its changes through a `Writer`. A failed write is passed to `onError` and retried until `close`.
 */

/**
 * The storage of one open document.
 *
 * @typedef {object} Store
 * @property {Promise<void>} saved Resolves when every edit so far is durable, and rejects if a write fails first.
 * @property {{ take(): Promise<string | undefined>, give(last: string): Promise<void> }} ids The replica IDs of ended
 *   sessions. Neither method rejects.
 * @property {(prefix: string) => Promise<string>} recordPrefix Records a path prefix durably unless the document has
 *   one, and returns the recorded prefix.
 * @property {() => Promise<void>} close
 */

/**
 * One user's hold on an open document.
 *
 * @typedef {object} Lease
 * @property {Doc} doc
 * @property {Store} store
 * @property {() => boolean} isWritable False after a failed write until one succeeds, and after the server closed.
 * @property {() => Promise<void>} release Resolves when the edits so far are stored. Further calls have no effect.
 */

/**
 * @typedef {object} Room
 * @property {string} name
 * @property {Doc} doc
 * @property {Promise<Store>} store
 * @property {Set<{ onFailure: () => void }>} users
 * @property {boolean} isFailing
 * @property {Promise<void>} [closed]
 */

export class Rooms {
  #storage;
  #warn;
  /** The latest room of each name, until it has closed. @type {Map<string, Room>} */
  #rooms = new Map();
  #isClosed = false;

  /**
   * @param {Storage} storage
   * @param {(text: string) => void} warn
   */
  constructor(storage, warn) {
    this.#storage = storage;
    this.#warn = warn;
  }

  /**
   * Opens a document, or joins it if it is open.
   *
   * @param {string} name
   * @param {() => void} [onFailure] Called after each failed write.
   * @returns {Promise<Lease>}
   */
  async enter(name, onFailure = () => {}) {
    if (this.#isClosed) {
      throw new QuorateError("closed", `cannot open ${JSON.stringify(name)}, because the server is closed`);
    }
    const latest = this.#rooms.get(name);
    const room = latest && !latest.closed ? latest : this.#create(name, latest?.closed);
    const user = { onFailure };
    room.users.add(user);
    const store = await room.store;
    /** @type {Promise<void> | undefined} */
    let released;
    const leave = async () => {
      try {
        await store.saved;
      } finally {
        room.users.delete(user);
        await this.#closeIfIdle(room);
      }
    };
    return {
      doc: room.doc,
      store,
      isWritable: () => !room.isFailing && !room.closed,
      release: () => (released ??= leave()),
    };
  }

  /** Closes every document, whether it has users or not. Rejects afterwards if edits could not be stored. */
  async close() {
    this.#isClosed = true;
    const outcomes = await Promise.allSettled([...this.#rooms.values()].map((room) => this.#close(room)));
    for (const outcome of outcomes) if (outcome.status === "rejected") throw outcome.reason;
  }

  /**
   * @param {string} name
   * @param {Promise<void> | undefined} previous The closing of the document's previous room.
   */
  #create(name, previous) {
    const doc = new Doc();
    const open = async () => {
      await previous?.catch(() => {});
      try {
        return await this.#storage.open(name, doc, (error) => this.#failed(room, error));
      } catch (error) {
        this.#forget(room);
        this.#warn(`cannot open the document ${JSON.stringify(name)}: ${messageOf(error)}`);
        doc.free();
        throw error;
      }
    };
    /** @type {Room} */
    const room = { name, doc, store: open(), users: new Set(), isFailing: false };
    this.#rooms.set(name, room);
    return room;
  }

  /**
   * @param {Room} room
   * @param {unknown} error
   */
  #failed(room, error) {
    const name = JSON.stringify(room.name);
    if (!room.isFailing) {
      const next = "Its clients are refused until a write succeeds. Check the disk and its free space.";
      this.#warn(`cannot store the document ${name} (${messageOf(error)}). ${next}`);
    }
    room.isFailing = true;
    for (const { onFailure } of [...room.users]) onFailure();
    const recover = async () => {
      await (
        await room.store
      ).saved;
      room.isFailing = false;
      this.#warn(`the document ${name} is being stored again`);
      await this.#closeIfIdle(room);
    };
    // If the next attempt fails too, this method is called again.
    recover().catch(() => {});
  }

  /** @param {Room} room */
  async #closeIfIdle(room) {
    if (room.users.size > 0 || room.isFailing) return;
    try {
      await this.#close(room);
    } finally {
      room.doc.free();
    }
  }

  /** @param {Room} room */
  #close(room) {
    const close = async () => {
      try {
        await (await room.store.catch(() => undefined))?.close();
      } catch (error) {
        this.#warn(`the document ${JSON.stringify(room.name)} did not close cleanly: ${messageOf(error)}`);
        throw error;
      } finally {
        this.#forget(room);
      }
    };
    return (room.closed ??= close());
  }

  /** @param {Room} room */
  #forget(room) {
    if (this.#rooms.get(room.name) === room) this.#rooms.delete(room.name);
  }
}
