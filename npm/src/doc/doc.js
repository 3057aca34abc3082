// A document: containers by name, steps, events, and the exchange with others.

import { module } from "../crdt.js";
import { QuorateError } from "../error.js";
import { refuseFreed } from "../freed.js";
import { DocState } from "../quorate.js";
import { Presence } from "../sync/presence.js";
import { Counter, Flag, SHAPES, SharedList, SharedMap, SharedSet } from "./containers.js";
import { Names } from "./names.js";
import { checkFunction, checkText, unpack } from "./values.js";

/** @typedef {import("../types.js").Bytes} Bytes */

/**
 * Something that is different now.
 *
 * @typedef {object} Change
 * @property {string[]} path The name of the container, and the keys within. An item of a list is named by its id.
 * @property {number} [index] Where the item is now that the path ends with.
 * @property {any} old What was there; `undefined` if nothing.
 * @property {any} new What is there; `undefined` if nothing. Of an item that was moved, the same as `old`.
 */

/**
 * @typedef {object} Events
 * @property {(update: Bytes, origin: unknown) => void} update Something is new, here or by `apply`: bytes for others.
 * @property {(changes: Change[], origin: unknown) => void} change What it was, with old and new values.
 */

/** Updates that wait for others are kept up to this many bytes. */
const WAITING_AT_MOST = 4_000_000;

refuseFreed(DocState);

/** What a document and its containers share. */
export class Session {
  /** @type {{ [E in keyof Events]: Set<Events[E]> }} */
  listeners = { update: new Set(), change: new Set() };
  keepsHistory = false;
  #depth = 0;
  #names = new Names();

  /** @param {DocState} state */
  constructor(state) {
    this.state = state;
  }

  /**
   * Runs a step. Steps within a step are a part of it.
   *
   * @template R
   * @param {() => R} body
   * @param {unknown} [origin]
   * @param {boolean} [isOwn] Whether it can be undone.
   * @param {import("./names.js").Element | null} [element] What is changed, if only that; `null` where `body` makes
   *   steps of its own.
   * @returns {R}
   */
  transact(body, origin, isOwn = true, element) {
    this.#depth++;
    try {
      return body();
    } finally {
      this.#names.change(element);
      this.#depth--;
      if (this.#depth === 0) this.#commit(origin, isOwn);
    }
  }

  /**
   * The keys of a map, the elements of a set.
   *
   * @param {Uint8Array} address
   */
  names(address) {
    return this.#names.of(this.state, address);
  }

  watch() {
    const { update, change } = this.listeners;
    this.state.watch(update.size > 0, change.size > 0, this.keepsHistory);
  }

  /**
   * @param {unknown} origin
   * @param {boolean} isOwn
   */
  #commit(origin, isOwn) {
    const news = this.state.commit(isOwn);
    if (news === undefined) return;
    const [update, changes] = news;
    if (update) this.#tell("update", update, origin);
    if (changes && this.listeners.change.size > 0) this.#tell("change", unpack(changes), origin);
  }

  /**
   * @template {keyof Events} E
   * @param {E} event
   * @param {any} news
   * @param {unknown} origin
   */
  #tell(event, news, origin) {
    for (const listener of [...this.listeners[event]]) {
      try {
        listener(news, origin);
      } catch (error) {
        // The step is done, and the other listeners must hear of it.
        queueMicrotask(() => {
          throw error;
        });
      }
    }
  }
}

/**
 * A document that several can change at the same time, offline too.
 *
 * @template {object} [T=Record<string, any>] What `toJSON` returns: `Doc<{ todos: { title: string }[] }>`.
 */
export class Doc {
  #session;
  /** @type {{ bytes: Uint8Array, origin: unknown }[]} */
  #waiting = [];
  /** Who is here, as long as something connects this document with others. */
  presence = new Presence();

  /** @param {{ node?: number }} [options] A number for this user or device, if there is one. */
  constructor(options) {
    module.require("new Doc");
    const state =
      options instanceof DocState ? options : new DocState(options?.node === undefined ? undefined : options);
    this.#session = new Session(state);
    /** The whole document as plain data. */
    this.toJSON = () => /** @type {Partial<T>} */ (unpack(this.#session.state.json(new Uint8Array())));
  }

  /**
   * Opens what `encode` returned, in as many tabs and processes as you like. What an `OrSet` or a `GCounter` saved
   * opens, too: as the set or the counter of the given name.
   *
   * @template {object} [T=Record<string, any>]
   * @param {Uint8Array} bytes
   * @param {{ name?: string }} [options]
   * @returns {Doc<T>}
   */
  static load(bytes, { name = "default" } = {}) {
    module.require("Doc.load");
    return new Doc(/** @type {any} */ (DocState.load(bytes, checkText(name, "options.name"))));
  }

  /**
   * @template {keyof T & string} K
   * @param {K} name
   * @returns {SharedMap<Extract<T[K], object>>}
   */
  map(name) {
    return new SharedMap(this.#session, place(name, SHAPES.map));
  }

  /**
   * @template {keyof T & string} K
   * @param {K} name
   * @returns {SharedList<T[K] extends (infer I)[] ? I : any>}
   */
  list(name) {
    return new SharedList(this.#session, place(name, SHAPES.list));
  }

  /** @param {keyof T & string} name */
  set(name) {
    return new SharedSet(this.#session, place(name, SHAPES.set));
  }

  /** @param {keyof T & string} name */
  counter(name) {
    return new Counter(this.#session, place(name, SHAPES.counter));
  }

  /** @param {keyof T & string} name */
  flag(name) {
    return new Flag(this.#session, place(name, SHAPES.flag));
  }

  /**
   * Makes one step of all changes in `body`: one update, one event, one thing to undo. What was done before `body`
   * throws stays.
   *
   * @template R
   * @param {() => R} body
   * @param {unknown} [origin] What listeners are told.
   * @returns {R}
   */
  transact(body, origin) {
    checkFunction(body, "a step");
    return this.#session.transact(body, origin, true, null);
  }

  /**
   * Listens, and returns what ends it.
   *
   * @template {keyof Events} E
   * @param {E} event
   * @param {Events[E]} listener
   * @returns {() => void}
   */
  on(event, listener) {
    if (event !== "update" && event !== "change") {
      throw new QuorateError("bad-argument", 'there are the events "update" and "change"');
    }
    checkFunction(listener, "a listener");
    const listeners = this.#session.listeners[event];
    listeners.add(listener);
    this.#session.watch();
    return () => {
      listeners.delete(listener);
      this.#session.watch();
    };
  }

  /** Remembers what is changed here from now on, so that it can be undone. */
  keepHistory() {
    this.#session.keepsHistory = true;
    this.#session.watch();
    return new History(this.#session);
  }

  /**
   * What was seen here, to ask others with.
   *
   * @returns {Bytes}
   */
  version() {
    return /** @type {Bytes} */ (this.#session.state.greeting());
  }

  /**
   * What a replica lacks whose `version` this is; `undefined` if nothing. Everything, if it is left out.
   *
   * @param {Uint8Array} [version]
   * @returns {Bytes | undefined}
   */
  deltaSince(version) {
    return /** @type {Bytes | undefined} */ (this.#session.state.answer(version));
  }

  /**
   * Joins an update of another replica: late, twice, in any order. One that builds on something that was not seen
   * here waits for it, and `false` is returned: then ask with `version`.
   *
   * @param {Uint8Array} update
   * @param {unknown} [origin] What listeners are told.
   */
  apply(update, origin) {
    if (!this.#join(update, origin)) {
      this.#waiting.push({ bytes: update.slice(), origin });
      const size = () => this.#waiting.reduce((sum, { bytes }) => sum + bytes.length, 0);
      // What is dropped comes with the answer to the next `version`.
      while (size() > WAITING_AT_MOST) this.#waiting.shift();
      return false;
    }
    for (let joined = true; joined;) {
      const before = this.#waiting.length;
      this.#waiting = this.#waiting.filter(({ bytes, origin }) => !this.#join(bytes, origin));
      joined = this.#waiting.length < before;
    }
    return true;
  }

  /**
   * Goes on after the code `replica-reused`, with everything that the other side has: its `deltaSince()`. Whatever
   * either side had is there afterwards.
   *
   * @param {Uint8Array} everything
   * @param {unknown} [origin]
   */
  reconcile(everything, origin) {
    this.#session.transact(() => this.#session.state.reconcile(everything), origin, false);
  }

  /**
   * Everything, to be stored and opened with `Doc.load`.
   *
   * @returns {Bytes}
   */
  encode() {
    return /** @type {Bytes} */ (this.#session.state.encode());
  }

  /**
   * The same in fewer bytes, which versions without this method cannot read.
   *
   * @returns {Bytes}
   */
  encodeCompact() {
    return /** @type {Bytes} */ (this.#session.state.encodeCompact());
  }

  /** The replica that writes here: another one each time that a document is opened. */
  get replica() {
    return this.#session.state.replica;
  }

  /**
   * Ends writing under the present replica id, and names its last event, from which one other session may go on. What
   * is written here after that has another id. `undefined` if nothing was written under it.
   *
   * @returns {string | undefined}
   */
  handOver() {
    return this.#session.state.handOver();
  }

  /**
   * Goes on from the last event of a session that has ended, so that the document gets no further replica id. `false`
   * if this session has written already, has taken over another id, or has not seen all that the other one wrote.
   *
   * @param {string} last What `handOver` returned, given to this session alone.
   */
  takeOver(last) {
    return this.#session.state.takeOver(checkText(last, "the event"));
  }

  /** Gives its memory back at once; otherwise the garbage collector does, some time. */
  free() {
    this.#session.state.free();
  }

  /** For `using doc = new Doc()`. */
  [Symbol.dispose]() {
    this.free();
  }

  /**
   * @param {Uint8Array} bytes
   * @param {unknown} origin
   */
  #join(bytes, origin) {
    try {
      this.#session.transact(() => this.#session.state.apply(bytes), origin, false);
      return true;
    } catch (error) {
      if (error instanceof QuorateError && error.code === "gap") return false;
      throw error;
    }
  }
}

/** What was changed here since `keepHistory`, step by step. What others change is not undone. */
export class History {
  #session;

  /** @param {Session} session */
  constructor(session) {
    this.#session = session;
  }

  /** Takes the last step back, and says whether there was one. */
  undo() {
    return this.#revert(false);
  }

  /** Makes the last step again that was undone, and says whether there was one. */
  redo() {
    return this.#revert(true);
  }

  get canUndo() {
    return this.#session.state.historyLength(false) > 0;
  }

  get canRedo() {
    return this.#session.state.historyLength(true) > 0;
  }

  /** @param {boolean} again */
  #revert(again) {
    return this.#session.transact(() => this.#session.state.revert(again), this, false);
  }
}

/**
 * Addresses by shape and name: programs open the same few containers again and again.
 *
 * @type {Map<string, Uint8Array>}
 */
const places = new Map();
const PLACES_AT_MOST = 1_000;

/**
 * @param {string} name
 * @param {number} shape
 */
function place(name, shape) {
  const key = shape + checkText(name, "the name");
  let address = places.get(key);
  if (!address) {
    address = DocState.place(name, shape);
    if (places.size === PLACES_AT_MOST) places.clear();
    places.set(key, address);
  }
  return address;
}
