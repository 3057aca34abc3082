// What all containers of a document have in common.
//
// A container is a handle: an address, and the session of the document. It holds no contents.

import { QuorateError } from "../../shared/error.js";
import * as direct from "./direct.js";
import { checkFunction, shownType } from "./values.js";

/** @import { DocState } from "../../quorate.js" */
/** @import { BriefChange } from "./doc.js" */
/** @typedef {import("./doc.js").Change} Change */
/** @typedef {import("./session.js").Session} Session */

/** What the generated code calls the containers. */
export const SHAPES = { map: 77, list: 76, set: 83, counter: 67, flag: 70, text: 84 };

/** The kind of the container at an address. @param {Uint8Array} address */
export function kindAt([shape = 0]) {
  return /** @type {keyof typeof SHAPES} */ (Object.keys(SHAPES)[Object.values(SHAPES).indexOf(shape)]);
}

/**
 * The private fields of a container. Throws for anything else.
 *
 * @type {(container: unknown) => { session: Session, address: Uint8Array, key: string, parent?: Container }}
 */
export let locate;

/** How many containers lie around one. @type {(container: Container) => number} */
export let levelOf;

/**
 * The base class of all containers.
 *
 * @template [Data=any] The contents as plain data.
 * @template [Event=any] What listeners receive.
 */
export class Container {
  static {
    levelOf = (container) => (container.#parent ? levelOf(container.#parent) + 1 : 0);
    locate = (container) => {
      if (container instanceof Container) {
        return {
          session: container.#session,
          address: container.#address,
          key: container.#key,
          parent: container.#parent,
        };
      }
      throw new QuorateError("bad-argument", `expected a container of a document, not ${shownType(container)}`);
    };
  }

  /** @type {Session} */
  #session;
  /** The address; or the shape, until the address is needed. */
  #place;
  #key;
  #parent;
  /**
   * A *bound* handle has known its container to exist, and must not create it again: a late write would bring back a
   * deleted record with only one field. The handle is bound while `session.undos` is at most this.
   */
  #boundUntil = -1;
  /** Whether a write can create the container. Top-level ones always exist, and list items must be inserted. */
  #isCreatable;

  /**
   * @param {Session} session
   * @param {Uint8Array | number} address Or the shape of a nested container.
   * @param {string} key Its name, or its key or item ID in the parent.
   * @param {Container} [parent]
   */
  constructor(session, address, key, parent) {
    this.#session = session;
    this.#place = address;
    this.#key = key;
    this.#parent = parent;
    this.#isCreatable = parent !== undefined && parent.#shape === SHAPES.map;
    // A property that can be neither cloned nor forgotten by `JSON.stringify`: a handle is no data.
    /** Returns the contents as plain data. @type {() => Data} */
    this.toJSON = () => session.json(this.#address);
  }

  get #shape() {
    return typeof this.#place === "number" ? this.#place : this.#place[0];
  }

  /** @returns {Uint8Array} */
  get #address() {
    if (typeof this.#place !== "number") return this.#place;
    return (this.#place = within(this.#session.loadedState, locate(this.#parent).address, this.#key, this.#place));
  }

  /**
   * @protected
   * @template R
   * @param {(state: DocState, address: Uint8Array) => R} read
   * @returns {R}
   */
  read(read) {
    return read(this.#session.state, this.#address);
  }

  /**
   * The keys of a map, the elements of a set.
   *
   * @protected
   * @returns {readonly string[]}
   */
  names() {
    return this.#session.names(this.#address);
  }

  /**
   * @protected
   * @template R
   * @param {(state: DocState, address: Uint8Array) => R} write
   * @param {string} [element] Of a set, if nothing else is changed.
   * @returns {R}
   */
  write(write, element) {
    const session = this.#session;
    const address = this.#address;
    const bound = this.#nearestBound();
    if (bound && !session.state.exists(bound.#address)) {
      throw new QuorateError("deleted", "the container was deleted; to create it again, open a new handle");
    }
    /** @type {import("./names.js").Element | undefined} */
    const changed = element === undefined ? undefined : [address, element];
    const step = () => {
      const result = write(session.state, address);
      if (bound !== this && this.#isCreatable && session.state.exists(address)) this.#bindCreated();
      return result;
    };
    return session.transact(step, undefined, changed);
  }

  /** @returns {Container | undefined} */
  #nearestBound() {
    return this.#boundUntil >= this.#session.undos ? this : this.#parent && this.#parent.#nearestBound();
  }

  /** An undo may take back the creation, as after the first word in an editor. The user must then be able to go on. */
  #bindCreated() {
    if (this.#isCreatable) this.#boundUntil = Math.max(this.#boundUntil, this.#session.undos);
    if (this.#parent) this.#parent.#bindCreated();
  }

  /**
   * @protected
   * @template {Container} C
   * @param {new (session: Session, address: any, key: string, parent: Container) => C} kind
   * @param {number} shape
   * @param {string} key A key of this map, or an item ID of this list.
   * @param {boolean} [isNew] Whether the container was just written. Its address is then known to be valid, and is
   *   computed only if the handle is used.
   * @returns {C}
   */
  open(kind, shape, key, isNew) {
    const session = this.#session;
    const handle = new kind(session, isNew ? shape : within(session.loadedState, this.#address, key, shape), key, this);
    if (handle.#isCreatable) {
      session.readWhenLoaded((state) => {
        if (state.exists(handle.#address)) handle.#boundUntil = Infinity;
      });
    }
    return handle;
  }

  /**
   * Adds a listener whose changes have a `kind` in place of their old and new values, which is faster.
   *
   * @overload
   * @param {(changes: Event extends Change[] ? BriefChange[] : Event, origin: unknown) => void} listener
   * @param {{ values: false }} options
   * @returns {() => void} Removes the listener.
   */
  /**
   * Calls a listener after each step that changes something in this container, or that creates, replaces or deletes
   * it or a container around it. The listener receives only those changes, with paths from the document's root.
   *
   * @overload
   * @param {(changes: Event, origin: unknown) => void} listener
   * @returns {() => void} Removes the listener.
   */
  /** @param {Function} listener @param {{ values?: boolean }} [options] */
  on(listener, options) {
    checkFunction(listener, "a listener");
    return this.#session.listenToChanges(this.#address, pathOf(this), listener, options);
  }

  /**
   * Returns a handle that never creates this container, or `undefined` if the container does not exist. While it is
   * deleted, edits through that handle, or through one opened from it, throw `deleted`.
   *
   * @returns {this | undefined}
   */
  existing() {
    if (!this.#session.state.exists(this.#address)) return undefined;
    const handle = Reflect.construct(this.constructor, [this.#session, this.#address, this.#key, this.#parent]);
    handle.#boundUntil = Infinity;
    return handle;
  }

  /** Removes all contents. */
  clear() {
    this.write((state, address) => state.clear(address));
  }

  /** Keeps Vue from wrapping this object in a proxy, which cannot reach its private state. @protected */
  get [Symbol.toStringTag]() {
    return "Container";
  }
}

/**
 * The addresses of recently opened containers by key, each with its parent's. Programs open the same ones in every
 * frame.
 *
 * @type {Map<string, [parent: Uint8Array, address: Uint8Array]>}
 */
const recent = new Map();
const RECENT_AT_MOST = 1_000;

/**
 * @param {DocState | undefined} state
 * @param {Uint8Array} parent @param {string} key @param {number} shape
 * @returns {Uint8Array}
 */
export function within(state, parent, key, shape) {
  const known = recent.get(key);
  if (known?.[0] === parent && known[1][0] === shape) return known[1];
  const address = direct.within(state, parent, key, shape);
  if (recent.size === RECENT_AT_MOST) recent.clear();
  recent.set(key, [parent, address]);
  return address;
}

/**
 * The name, keys and item IDs that lead to a container.
 *
 * @param {Container} container
 * @returns {string[]}
 */
export function pathOf(container) {
  const { key, parent } = locate(container);
  return parent ? [...pathOf(parent), key] : [key];
}
