// A document: containers by name, steps, events, and the exchange with others.

import { module } from "../../sets/main-module.js";
import { QuorateError } from "../../shared/error.js";
import { DocState } from "../../quorate.js";
import { SHAPES } from "./container.js";
import { Counter, Flag, SharedList, SharedMap, SharedSet } from "./containers.js";
import { Deferred } from "./deferred.js";
import { apply } from "./direct.js";
import { History } from "./history.js";
import { Presence } from "./presence.js";
import { Session, sessions } from "./session.js";
import { SharedText } from "./text.js";
import { bytesOf, checkFunction, checkRecord, checkText } from "./values.js";

/** @import { ItemOf, KeyFor } from "./schema-types.js" */
/** @typedef {import("../../shared/types.js").Bytes} Bytes */

/**
 * Something that a step changed. Apply the changes of a step in order to keep a plain copy up to date.
 *
 * @typedef {object} Change
 * @property {string[]} path The name of the container, and the keys within. An item of a list is named by its ID.
 * @property {(string | number)[]} [at] Where the path leads through a list: the same with indices in place of IDs,
 *   as they are after the changes before this one.
 * @property {number} [from] Of a moved item: the index at which to take it out, before you put it in at `at`.
 * @property {number} [index] The index after the step of the item that the path ends with.
 * @property {import("./text.js").TextDelta} [delta] The edits within a text. Such a change has no `old` or `new`.
 * @property {any} old The value before the step; `undefined` if there was none.
 * @property {any} new The value after the step; `undefined` if there is none. Of a moved item, the same as `old`.
 */

/**
 * A change without its values. `kind` says what happened at its path: `"text"` means that it has a `delta`.
 *
 * @typedef {Omit<Change, "old" | "new"> & { kind: "add" | "update" | "delete" | "move" | "text" }} BriefChange
 */

/**
 * @typedef {object} Events
 * @property {(update: Bytes, origin: unknown) => void} update Fires after each local or merged change, with
 *   the bytes to send to other replicas.
 * @property {(changes: Change[], origin: unknown) => void} change Fires after each change, with the old and new values.
 */

/**
 * A replicated document. Any number of replicas can edit it concurrently, even offline, and they converge.
 *
 * @template {object} [T=Record<string, any>] The type of the contents: `Doc<{ todos: { title: string }[] }>`.
 * @template [P=any] The type of a participant's presence state.
 */
export class Doc {
  #session;
  /**
   * The results of `version()`. Their bytes cannot say whose they are, because equal replicas have equal versions.
   *
   * @type {WeakSet<Uint8Array> | undefined}
   */
  #ownVersions;

  /** @param {{ node?: number }} [options] `node` identifies this user or device. It is random by default. */
  constructor(options) {
    module.require("new Doc");
    const isSaved = options instanceof DocState || options instanceof Deferred;
    const state = isSaved ? options : new DocState(options?.node === undefined ? undefined : options);
    this.#session = new Session(state);
    sessions.set(this, this.#session);
    /** The presence state of this participant and of the connected ones. @type {Presence<P>} */
    this.presence = new Presence(this.#session);
    /** The whole document as plain data. */
    this.toJSON = () => /** @type {Partial<T>} */ (this.#session.json(new Uint8Array()));
  }

  /**
   * Loads a saved document. You can load the same bytes in any number of tabs and processes. A saved `OrSet` or
   * `GCounter` becomes a set or counter called `options.name`.
   *
   * @template {object} [T=Record<string, any>]
   * @template [P=any]
   * @param {Uint8Array} bytes
   * @param {{ name?: string }} [options]
   * @returns {Doc<T, P>}
   */
  static load(bytes, { name = "default" } = {}) {
    module.require("Doc.load");
    checkText(name, "options.name");
    return new Doc(/** @type {any} */ (Deferred.open(bytes) ?? DocState.load(bytes, name)));
  }

  /**
   * Returns the map with this name. The first write creates it.
   *
   * @template {keyof T & string} K
   * @param {KeyFor<K, T[K], "map">} name
   * @returns {SharedMap<Extract<T[K], object>>}
   */
  map(name) {
    return new SharedMap(this.#session, place(name, SHAPES.map), name);
  }

  /**
   * Returns the list with this name. The first write creates it.
   *
   * @template {keyof T & string} K
   * @param {KeyFor<K, T[K], "list">} name
   * @returns {SharedList<ItemOf<T[K]>>}
   */
  list(name) {
    return new SharedList(this.#session, place(name, SHAPES.list), name);
  }

  /**
   * Returns the text with this name. The first write creates it.
   *
   * @template {keyof T & string} K
   * @param {KeyFor<K, T[K], "text">} name
   */
  text(name) {
    return new SharedText(this.#session, place(name, SHAPES.text), name);
  }

  /**
   * Returns the set with this name. The first write creates it.
   *
   * @template {keyof T & string} K
   * @param {KeyFor<K, T[K], "set">} name
   */
  set(name) {
    return new SharedSet(this.#session, place(name, SHAPES.set), name);
  }

  /**
   * Returns the counter with this name. The first write creates it.
   *
   * @template {keyof T & string} K
   * @param {KeyFor<K, T[K], "counter">} name
   */
  counter(name) {
    return new Counter(this.#session, place(name, SHAPES.counter), name);
  }

  /**
   * Returns the flag with this name. The first write creates it.
   *
   * @template {keyof T & string} K
   * @param {KeyFor<K, T[K], "flag">} name
   */
  flag(name) {
    return new Flag(this.#session, place(name, SHAPES.flag), name);
  }

  /**
   * Sets whether typing at the end of an attribute continues it. The default is `"after"`, except for `link` and
   * `comment`. The setting is local, and applies to the part of a name before `:`.
   *
   * @param {Record<string, { expand: "after" | "none" }>} marks
   */
  configureMarks(marks) {
    checkRecord(marks, "the marks");
    const entries = Object.entries(marks);
    for (const [name, mark] of entries) {
      if (mark?.expand !== "after" && mark?.expand !== "none") {
        throw new QuorateError("bad-argument", `${name}.expand must be "after" or "none"`);
      }
    }
    this.transact(() => {
      for (const [name, { expand }] of entries) this.#session.state.configureMark(name, expand === "after");
    });
  }

  /**
   * Runs `body` as one transaction: its edits form one update, one event and one undo step. If `body` throws, its
   * earlier edits stay.
   *
   * @template R
   * @param {() => R} body
   * @param {unknown} [origin] Passed to listeners.
   * @returns {R}
   */
  transact(body, origin) {
    checkFunction(body, "the transaction");
    this.#session.state.begin();
    return this.#session.transact(body, origin, null);
  }

  /**
   * Returns to the contents of an earlier save, with its kinds of containers. Only the difference is written, as one
   * step that other replicas receive and that undo reverts.
   *
   * @param {Uint8Array} saved Anything that `Doc.load` accepts.
   * @param {unknown} [origin] Passed to listeners.
   */
  restore(saved, origin) {
    const version = DocState.load(saved, "default");
    try {
      this.transact(() => this.#session.state.restore(version), origin);
    } finally {
      version.free();
    }
  }

  /**
   * Adds a listener whose changes have a `kind` in place of their old and new values, which is faster.
   *
   * @overload
   * @param {"change"} event
   * @param {(changes: BriefChange[], origin: unknown) => void} listener
   * @param {{ values: false }} options
   * @returns {() => void}
   */
  /**
   * Adds an event listener, and returns a function that removes it.
   *
   * @template {keyof Events} E
   * @overload
   * @param {E} event
   * @param {Events[E]} listener
   * @returns {() => void}
   */
  /** @param {string} event @param {Function} listener @param {{ values?: boolean }} [options] */
  on(event, listener, options) {
    if (event !== "update" && event !== "change") {
      throw new QuorateError("bad-argument", 'the event must be "update" or "change"');
    }
    checkFunction(listener, "a listener");
    if (event === "update") return this.#session.listen(event, listener);
    return this.#session.listenToChanges(new Uint8Array(), [], listener, options);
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
   * Returns this replica's version. Pass it to `deltaSince` on another replica.
   *
   * @returns {Bytes}
   */
  version() {
    const version = /** @type {Bytes} */ (this.#session.state.version());
    (this.#ownVersions ??= new WeakSet()).add(version);
    return version;
  }

  /**
   * Returns the update that a replica at `version` is missing, or `undefined` if it is up to date. Without a version,
   * returns the full state. Like `encode`, it includes the edits that are hidden in deleted containers.
   *
   * @param {Uint8Array} [version]
   * @returns {Bytes | undefined}
   */
  deltaSince(version) {
    const isOwn = version !== undefined && this.#ownVersions?.has(version) === true;
    return /** @type {Bytes | undefined} */ (this.#session.run((state) => state.answer(version, isOwn)));
  }

  /**
   * Merges an update of another replica, or a saved document. Updates may arrive late, twice and in any order.
   *
   * Returns `false` if something is missing: the update waits for an earlier one, or more than 64 MiB were waiting and
   * some were dropped. Ask the sender with `version` then.
   *
   * @param {Uint8Array | undefined} update `undefined`, which `deltaSince` returns if nothing is new, has no effect.
   * @param {unknown} [origin] Passed to listeners.
   */
  apply(update, origin) {
    if (update === undefined) return true;
    return this.#session.run((state, tag) => apply(state, bytesOf(update, "the update"), tag), true, origin);
  }

  /**
   * Recovers from a `replica-reused` error. Pass the other replica's full state, from `deltaSince()`. The result keeps
   * the contents of both sides.
   *
   * @param {Uint8Array} everything
   * @param {unknown} [origin]
   */
  reconcile(everything, origin) {
    const bytes = bytesOf(everything, "the update");
    this.#session.run((state, tag) => state.reconcile(bytes, tag), true, origin);
  }

  /**
   * The number of tombstones. Deletions and overwrites leave them.
   *
   * @returns {number}
   */
  get tombstoneCount() {
    return this.#session.state.tombstoneCount();
  }

  /**
   * Prunes tombstones now, and returns how many it pruned. Without this call a document keeps its last 5,000.
   * Offline replicas can still merge. Every store of the document is rewritten without the deleted contents.
   * To erase all of them, call `sweep` first.
   *
   * @param {Omit<import("../../shared/types.js").PruneOptions, "frontier"> & { frontier?: Uint8Array }} [options]
   *   Selects tombstones as for an `OrSet`, with a `version()` as the frontier. Without options, all are pruned.
   * @returns {number}
   */
  prune(options) {
    if (options === undefined) this.#session.erasures++;
    return this.#session.run((state) => state.prune(options));
  }

  /**
   * Deletes the edits that are hidden in deleted containers, so that no undo brings them back, the keys of empty
   * containers whose creation was undone, and formatting without effect. Returns whether there were any.
   * The edits also disappear for a replica that has created their container again meanwhile.
   *
   * @returns {boolean}
   */
  sweep() {
    return this.transact(() => this.#session.state.sweep());
  }

  /**
   * Serializes the document for `Doc.load`, without what was deleted. Edits that were made in a container while
   * someone deleted it are included, with that container's key, unless you call `sweep` first.
   *
   * @returns {Bytes}
   */
  encode() {
    return /** @type {Bytes} */ (this.#session.run((state) => state.encode()));
  }

  /**
   * Like `encode`, but smaller. `encodePacked` is usually smaller still.
   *
   * @returns {Bytes}
   */
  encodeCompact() {
    return /** @type {Bytes} */ (this.#session.run((state) => state.encodeCompact()));
  }

  /**
   * The smallest encoding, especially for long lists.
   *
   * @returns {Bytes}
   */
  encodePacked() {
    return /** @type {Bytes} */ (this.#session.run((state) => state.encodePacked()));
  }

  /** The ID under which this replica writes. Each new or loaded document gets its own. */
  get replica() {
    return this.#session.state.replica;
  }

  /**
   * Retires the current replica ID so that one other session can reuse it with `takeOver`. Returns an opaque token, or
   * `undefined` if the ID has no event or an undo history needs it. Later edits use a new replica ID.
   *
   * @returns {string | undefined}
   */
  handOver() {
    return this.#session.state.handOver();
  }

  /**
   * Reuses the replica ID of an ended session, so that the document does not gain another ID. Returns `false` if this
   * session has already written or taken over an ID, or lacks some of the other session's events.
   *
   * @param {string} last The result of `handOver`. Give it to one session only.
   */
  takeOver(last) {
    return this.#session.state.takeOver(checkText(last, "the event ID"));
  }

  /** Releases the document's WebAssembly memory now, instead of waiting for the garbage collector. */
  free() {
    this.#session.free();
  }

  /** For `using doc = new Doc()`. */
  [Symbol.dispose]() {
    this.free();
  }

  /** Keeps Vue from wrapping this object in a proxy, which cannot reach its private state. @protected */
  get [Symbol.toStringTag]() {
    return "Doc";
  }
}

/**
 * Addresses by name: programs open the same few containers again and again.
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
  let address = places.get(name);
  if (address?.[0] !== shape) {
    address = DocState.place(checkText(name, "the name"), shape);
    if (places.size === PLACES_AT_MOST) places.clear();
    places.set(name, address);
  }
  return address;
}
