// The documents that a server has open. A document stays open while it has users or edits that are not yet stored.

import { sessionOf } from "../doc/session.js";
import { QuorateError } from "../../shared/error.js";
import { Doc } from "../../node.js";
import { messageOf, storageAdvice } from "../sync/failures.js";
import { NotCreated, chooseFill } from "./creation.js";
import { keepOwnId, reuseOwnId } from "./own-ids.js";

/** @typedef {import("./storage.js").Store} Store */
/** @typedef {import("./creation.js").Caller} Caller */

/**
 * @typedef {object} RoomHooks
 * @property {(text: string) => void} warn
 * @property {import("./options.js").ServeOptions["onCreate"]} [onCreate]
 * @property {(seconds: number) => void} [onStored] Receives the time that an edit took to become durable.
 */

/**
 * One user's hold on an open document.
 *
 * @typedef {object} Lease
 * @property {Doc} doc
 * @property {Store} store
 * @property {AbortSignal} signal Aborts when the room ends.
 * @property {() => boolean} isWritable False after a failed write until one succeeds, and after the server closed.
 * @property {() => Promise<void>} release Resolves when the edits so far are stored. Further calls have no effect.
 */

/**
 * @typedef {object} Room
 * @property {string} name
 * @property {Doc} doc
 * @property {Promise<Store>} store
 * @property {Set<{ onFailure?: (error: unknown) => void }>} users
 * @property {AbortController} ending
 * @property {boolean} isFailing
 * @property {Promise<void>} [closed]
 */

export class Rooms {
  #storage;
  #hooks;
  #warn;
  /** The latest room of each name, until it has closed. @type {Map<string, Room>} */
  #rooms = new Map();
  /** The latest deletion of each name, until it has ended. @type {Map<string, Promise<boolean>>} */
  #deletions = new Map();
  #isClosed = false;

  /**
   * @param {import("./storage.js").Storage} storage
   * @param {RoomHooks} hooks
   */
  constructor(storage, hooks) {
    this.#storage = storage;
    this.#hooks = hooks;
    this.#warn = hooks.warn;
  }

  get size() {
    return this.#rooms.size;
  }

  /** How many documents cannot be stored at the moment. */
  get failing() {
    return [...this.#rooms.values()].filter((room) => room.isFailing).length;
  }

  /** @param {string} name */
  has(name) {
    return this.#rooms.has(name);
  }

  /**
   * Opens a document, or joins it if it is open. It then has every edit that any process has acknowledged.
   *
   * @param {string} name
   * @param {Caller} caller If it cannot create a missing document, this rejects with `NotCreated`.
   * @param {(error: unknown) => void} [onFailure] Called after each failed write, and when the room ends.
   * @returns {Promise<Lease>}
   */
  async enter(name, caller, onFailure = () => {}) {
    this.#checkOpen(name);
    const latest = this.#rooms.get(name);
    const room = latest && !latest.closed ? latest : this.#create(name, caller, latest?.closed);
    const { signal } = room.ending;
    /** @type {{ onFailure?: typeof onFailure }} */
    const user = {};
    room.users.add(user);
    const store = await room.store.catch((error) => {
      if (room !== latest || !(error instanceof NotCreated)) throw error;
    });
    // The user who came first could not create the document.
    if (!store) return this.enter(name, caller, onFailure);
    /** @type {Promise<void> | undefined} */
    let released;
    const leave = async () => {
      try {
        signal.throwIfAborted();
        store.hurry();
        await store.saved;
      } finally {
        room.users.delete(user);
        await this.#closeIfIdle(room);
      }
    };
    try {
      if (room === latest) await store.refresh();
      signal.throwIfAborted();
    } catch (error) {
      leave().catch(() => {});
      // The copy was out of date: another process may have deleted the document and created it again.
      if (signal.aborted && room === latest && !this.#deletions.has(name)) return this.enter(name, caller, onFailure);
      throw error;
    }
    user.onFailure = onFailure;
    return {
      doc: room.doc,
      store,
      signal,
      isWritable: () => !room.isFailing && !room.closed,
      release: () => (released ??= leave()),
    };
  }

  /**
   * Ends a document's room and deletes the document. Those who open it in the meantime get a new one afterwards.
   *
   * @param {string} name
   */
  async delete(name) {
    this.#checkOpen(name);
    const room = this.#rooms.get(name);
    if (room) this.#end(room, new QuorateError("deleted", "the document was deleted"));
    const earlier = Promise.allSettled([room?.closed, this.#deletions.get(name)]);
    const deletion = earlier.then(() => this.#storage.delete(name));
    this.#deletions.set(name, deletion);
    try {
      return await deletion;
    } finally {
      if (this.#deletions.get(name) === deletion) this.#deletions.delete(name);
    }
  }

  /** Closes every document, whether it has users or not. Rejects afterwards if edits could not be stored. */
  async close() {
    this.#isClosed = true;
    const outcomes = await Promise.allSettled([...this.#rooms.values()].map((room) => this.#close(room)));
    await Promise.allSettled(this.#deletions.values());
    for (const outcome of outcomes) if (outcome.status === "rejected") throw outcome.reason;
  }

  /** @param {string} name */
  #checkOpen(name) {
    if (!this.#isClosed) return;
    throw new QuorateError("closed", `cannot use ${JSON.stringify(name)}, because the server is closed`);
  }

  /**
   * @param {string} name
   * @param {Caller} caller
   * @param {Promise<void> | undefined} previous The closing of the document's previous room.
   */
  #create(name, caller, previous) {
    const doc = new Doc();
    const { onCreate, onStored } = this.#hooks;
    const open = async () => {
      await Promise.allSettled([previous, this.#deletions.get(name)]);
      try {
        const store = await this.#storage.open(name, doc, {
          fill: chooseFill(name, await this.#storage.status(name), caller, onCreate),
          onError: (error) => this.#failed(room, error),
          onEnd: (error) => this.#end(room, error),
        });
        for (const version of store.deletions) sessionOf(doc).state.refuseCopiesOf(version);
        reuseOwnId(name, doc);
        if (onStored) timeWrites(doc, store, onStored);
        return store;
      } catch (error) {
        this.#forget(room);
        const what = `cannot open the document ${JSON.stringify(name)}`;
        if (!(error instanceof NotCreated)) this.#warn(`${what}: ${messageOf(error)}`);
        doc.free();
        throw error;
      }
    };
    /** @type {Room} */
    const room = { name, doc, store: open(), users: new Set(), ending: new AbortController(), isFailing: false };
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
      const next = `Its clients are refused until a write succeeds. ${storageAdvice(error)}`;
      this.#warn(`cannot store the document ${name} (${messageOf(error)}). ${next}`);
    }
    room.isFailing = true;
    for (const { onFailure } of [...room.users]) onFailure?.(error);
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

  /**
   * Discards an open copy, with the edits that are not yet stored. No client has been told of those.
   *
   * @param {Room} room
   * @param {Error} error
   */
  #end(room, error) {
    if (!(error instanceof QuorateError && error.is("deleted"))) {
      this.#warn(`closed the document ${JSON.stringify(room.name)}: ${error.message}`);
    }
    this.#close(room).catch(() => {});
    room.ending.abort(error);
    for (const { onFailure } of [...room.users]) onFailure?.(error);
    this.#closeIfIdle(room).catch(() => {});
  }

  /** @param {Room} room */
  async #closeIfIdle(room) {
    if (room.users.size > 0 || (room.isFailing && !room.ending.signal.aborted)) return;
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
        const store = await room.store.catch(() => undefined);
        if (!sessionOf(room.doc).isFreed) keepOwnId(room.name, room.doc);
        await store?.close();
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

/**
 * Measures one edit at a time.
 *
 * @param {Doc} doc
 * @param {Store} store
 * @param {(seconds: number) => void} onStored
 */
function timeWrites(doc, store, onStored) {
  const session = sessionOf(doc);
  let isTiming = false;
  session.attachStore(() => {
    if (isTiming || session.state.isStored()) return;
    isTiming = true;
    const start = performance.now();
    const measured = store.saved.then(() => onStored((performance.now() - start) / 1_000));
    void measured.catch(() => {}).then(() => (isTiming = false));
  });
}
