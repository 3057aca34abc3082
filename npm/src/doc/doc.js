// A document: containers by name, steps, events, and the exchange with others.

import { module } from "../crdt.js";
import { QuorateError } from "../error.js";
import { refuseFreed } from "../freed.js";
import { DocState } from "../quorate.js";
import { Counter, Flag, SHAPES, SharedList, SharedMap, SharedSet } from "./containers.js";
import { History } from "./history.js";
import { Presence } from "./presence.js";
import { Session, sessions } from "./session.js";
import { bytesOf, checkFunction, checkText, unpack } from "./values.js";

/** @typedef {import("../types.js").Bytes} Bytes */

/**
 * Something that a step changed. Apply the changes of a step in order to keep a plain copy up to date.
 *
 * @typedef {object} Change
 * @property {string[]} path The name of the container, and the keys within. An item of a list is named by its ID.
 * @property {(string | number)[]} [at] Where the path leads through a list: the same with indices in place of IDs,
 *   as they are after the changes before this one.
 * @property {number} [from] Of a moved item: the index at which to take it out, before you put it in at `at`.
 * @property {number} [index] The index after the step of the item that the path ends with.
 * @property {any} old The value before the step; `undefined` if there was none.
 * @property {any} new The value after the step; `undefined` if there is none. Of a moved item, the same as `old`.
 */

/**
 * @typedef {object} Events
 * @property {(update: Bytes, origin: unknown) => void} update Something is new, here or by `apply`: bytes for others.
 * @property {(changes: Change[], origin: unknown) => void} change What it was, with old and new values.
 */

refuseFreed(DocState);

/**
 * A document that several can change at the same time, offline too.
 *
 * @template {object} [T=Record<string, any>] What `toJSON` returns: `Doc<{ todos: { title: string }[] }>`.
 */
export class Doc {
  #session;

  /** @param {{ node?: number }} [options] A number for this user or device, if there is one. */
  constructor(options) {
    module.require("new Doc");
    const state =
      options instanceof DocState ? options : new DocState(options?.node === undefined ? undefined : options);
    this.#session = new Session(state);
    sessions.set(this, this.#session);
    /** Who is here, as long as something connects this document with others. */
    this.presence = new Presence(this.#session);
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
    this.#session.state.begin();
    return this.#session.transact(body, origin, null);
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
    return this.#session.listen(event, listener);
  }

  /**
   * Records this replica's steps from now on, so that they can be undone. Without options, every call returns the
   * same history. With options, each call starts an independent one.
   *
   * @param {import("./history.js").HistoryOptions} [options]
   * @returns {History}
   */
  keepHistory(options) {
    if (options && typeof options === "object") return new History(this.#session, options);
    return /** @type {History} */ (this.#session.history ??= new History(this.#session));
  }

  /**
   * What was seen here, to ask others with.
   *
   * @returns {Bytes}
   */
  version() {
    return /** @type {Bytes} */ (this.#session.state.version());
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
   * Merges an update of another replica. Updates may arrive late, twice and in any order.
   *
   * Returns `false` if something is missing: the update waits for an earlier one, or more than 64 MiB were waiting and
   * some were dropped. Ask the sender with `version` then.
   *
   * @param {Uint8Array} update
   * @param {unknown} [origin] What listeners are told.
   */
  apply(update, origin) {
    return this.#session.run((state, tag) => state.apply(bytesOf(update, "the update"), tag), true, origin);
  }

  /**
   * Goes on after the code `replica-reused`, with everything that the other side has: its `deltaSince()`. Whatever
   * either side had is there afterwards.
   *
   * @param {Uint8Array} everything
   * @param {unknown} [origin]
   */
  reconcile(everything, origin) {
    const bytes = bytesOf(everything, "the update");
    this.#session.run((state, tag) => state.reconcile(bytes, tag), true, origin);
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
    this.#session.free();
  }

  /** For `using doc = new Doc()`. */
  [Symbol.dispose]() {
    this.free();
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
