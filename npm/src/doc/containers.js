// Maps, lists, sets, counters and flags of a document.
//
// Reading returns plain data. To edit something nested in place, open its handle.

import { QuorateError } from "../error.js";
import { DocState } from "../quorate.js";
import { Container, SHAPES } from "./container.js";
import { SharedText } from "./text.js";
import { checkText, pack, packFields, shownType, unpack } from "./values.js";

/** @typedef {import("./session.js").Session} Session */

/**
 * A map with string keys. Of concurrent writes to one key, the later one wins.
 *
 * @template {object} [T=Record<string, any>]
 */
export class SharedMap extends Container {
  /**
   * @param {Session} session
   * @param {Uint8Array} address
   * @param {string} [id]
   */
  constructor(session, address, id) {
    super(session, address);
    /** The item's ID, if this map is an item of a list. Moving the item does not change it. */
    this.id = id;
  }

  /**
   * Returns the value of a key as plain data, or `undefined` if the key is absent.
   *
   * @template {keyof T & string} K
   * @param {K} key
   * @returns {T[K] | undefined}
   */
  get(key) {
    return this.read((state, address) => unpack(state.get(address, checkText(key, "the key"))));
  }

  /**
   * Stores plain data or bytes under a key. `undefined` deletes it.
   *
   * @template {keyof T & string} K
   * @param {K} key
   * @param {T[K]} value
   * @returns {this}
   */
  set(key, value) {
    checkText(key, "the key");
    if (value === undefined) {
      this.delete(key);
    } else {
      const packed = pack(value);
      this.write((state, address) => state.put(address, key, packed));
    }
    return this;
  }

  /**
   * Stores each field of an object under its name, as one change.
   *
   * @param {Partial<T>} fields
   * @returns {this}
   */
  assign(fields) {
    const packed = packFields(fields);
    this.write((state, address) => putAll(state, address, packed));
    return this;
  }

  /**
   * Deletes a key and its contents. Returns whether the key existed.
   *
   * @param {keyof T & string} key
   */
  delete(key) {
    checkText(key, "the key");
    return this.write((state, address) => state.delete(address, key));
  }

  /** @param {string} key */
  has(key) {
    return this.read((state, address) => state.has(address, checkText(key, "the key")));
  }

  /** The number of keys. */
  get size() {
    return this.names().length;
  }

  /** @returns {IterableIterator<string>} */
  keys() {
    return this.names().values();
  }

  /** @returns {IterableIterator<T[keyof T & string]>} */
  values() {
    return Object.values(this.toJSON()).values();
  }

  /** @returns {IterableIterator<[string, T[keyof T & string]]>} */
  entries() {
    return Object.entries(this.toJSON()).values();
  }

  [Symbol.iterator]() {
    return this.entries();
  }

  /**
   * Returns the nested map at a key. The first write creates it.
   *
   * @template {keyof T & string} K
   * @param {K} key
   * @returns {SharedMap<Extract<T[K], object>>}
   */
  map(key) {
    return this.open(SharedMap, this.#within(key, SHAPES.map));
  }

  /**
   * Returns the nested list at a key. The first write creates it.
   *
   * @template {keyof T & string} K
   * @param {K} key
   * @returns {SharedList<T[K] extends (infer I)[] ? I : any>}
   */
  list(key) {
    return this.open(SharedList, this.#within(key, SHAPES.list));
  }

  /**
   * Returns the nested text at a key. The first write creates it.
   *
   * @param {keyof T & string} key
   */
  text(key) {
    return this.open(SharedText, this.#within(key, SHAPES.text));
  }

  /**
   * Returns the nested set at a key. The first write creates it.
   *
   * @param {keyof T & string} key
   */
  setOf(key) {
    return this.open(SharedSet, this.#within(key, SHAPES.set));
  }

  /**
   * Returns the nested counter at a key. The first write creates it.
   *
   * @param {keyof T & string} key
   */
  counter(key) {
    return this.open(Counter, this.#within(key, SHAPES.counter));
  }

  /**
   * Returns the nested flag at a key. The first write creates it.
   *
   * @param {keyof T & string} key
   */
  flag(key) {
    return this.open(Flag, this.#within(key, SHAPES.flag));
  }

  /**
   * @param {string} key
   * @param {number} shape
   */
  #within(key, shape) {
    return this.read((_, address) => DocState.within(address, checkText(key, "the key"), shape));
  }
}

/**
 * An ordered list. You address an item by its index or by its ID, which stays the same when the item moves.
 *
 * @template [T=any]
 */
export class SharedList extends Container {
  /** The number of items. */
  get length() {
    return this.read((state, address) => state.length(address));
  }

  /**
   * Returns an item as plain data, or `undefined` if it does not exist. A negative index counts from the end.
   *
   * @param {number | string} item
   * @returns {T | undefined}
   */
  get(item) {
    const id = this.idOf(item);
    return id === undefined ? undefined : this.read((state, address) => unpack(state.get(address, id)));
  }

  /**
   * Replaces an item.
   *
   * @param {number | string} item
   * @param {T} value
   */
  set(item, value) {
    const packed = pack(value);
    const id = this.#expect(item);
    this.write((state, address) => state.put(address, id, packed));
  }

  /**
   * Inserts values before the item at an index.
   *
   * @param {number} index
   * @param {...T} values
   */
  insert(index, ...values) {
    const packed = values.map(pack);
    const at = this.#place(index);
    this.write((state, address) => packed.forEach((value, more) => state.insert(address, at + more, value)));
  }

  /**
   * Appends values, and returns the new length.
   *
   * @param {...T} values
   */
  push(...values) {
    this.insert(this.length, ...values);
    return this.length;
  }

  /**
   * Inserts a map, whose fields can be changed one by one.
   *
   * @param {number} index
   * @param {Partial<Extract<T, object>>} [fields]
   * @returns {SharedMap<Extract<T, object>>}
   */
  insertMap(index, fields = {}) {
    const at = this.#place(index);
    const packed = packFields(fields);
    return this.write((state, address) => {
      const id = state.insert(address, at, SHAPES.map);
      putAll(state, DocState.within(address, id, SHAPES.map), packed);
      return this.map(id);
    });
  }

  /**
   * Appends a map, and returns it.
   *
   * @param {Partial<Extract<T, object>>} [fields]
   */
  pushMap(fields) {
    return this.insertMap(this.length, fields);
  }

  /**
   * Returns the map at an index or ID, so that you can edit its fields. To transform all items, use `[...list].map`.
   *
   * @param {number | string} item
   * @returns {SharedMap<Extract<T, object>>}
   */
  map(item) {
    const id = this.#expect(item);
    const address = this.read((_, address) => DocState.within(address, id, SHAPES.map));
    return this.open(SharedMap, address, id);
  }

  /**
   * Deletes an item and its contents. Returns whether the item existed.
   *
   * @param {number | string} item
   */
  delete(item) {
    const id = this.idOf(item);
    return id !== undefined && this.write((state, address) => state.delete(address, id));
  }

  /**
   * Moves an item, so that it has this index afterwards.
   *
   * @param {number | string} item
   * @param {number} index
   */
  move(item, index) {
    const from = this.indexOf(this.#expect(item));
    const to = this.#place(index);
    this.write((state, address) => state.move(address, from, to));
  }

  /**
   * Returns the ID of the item at an index, or `undefined` if there is none.
   *
   * @param {number | string} item
   * @returns {string | undefined}
   */
  idOf(item) {
    if (typeof item === "string") return item;
    if (!Number.isInteger(item)) {
      throw new QuorateError(
        "bad-argument",
        `a list item must be an index or an ID, not ${shownType(item)}`,
      );
    }
    const index = item < 0 ? this.length + item : item;
    return index < 0 ? undefined : this.read((state, address) => state.idAt(address, index));
  }

  /**
   * Returns the index of the item with this ID, or -1 if it was deleted.
   *
   * @param {string} id
   */
  indexOf(id) {
    return this.read((state, address) => state.indexOf(address, checkText(id, "the id"))) ?? -1;
  }

  /** Returns the IDs of all items, in order. */
  ids() {
    return this.read((state, address) => state.ids(address).split(" ").slice(0, -1));
  }

  /** @returns {IterableIterator<T>} */
  [Symbol.iterator]() {
    return this.toJSON().values();
  }

  /** @param {number | string} item */
  #expect(item) {
    const id = this.idOf(item);
    if (id !== undefined) return id;
    throw new QuorateError("bad-argument", `there is no item ${item} in a list of ${this.length}`);
  }

  /** @param {number} index */
  #place(index) {
    if (Number.isInteger(index) && index >= 0) return index;
    throw new QuorateError("bad-argument", `an index must be a non-negative integer, not ${shownType(index)}`);
  }
}

/** @param {DocState} state @param {Uint8Array} address @param {ReturnType<typeof packFields>} fields */
function putAll(state, address, fields) {
  for (const [name, value] of fields) {
    if (value === undefined) state.delete(address, name);
    else state.put(address, name, value);
  }
}

/** A set of strings. An addition wins over a concurrent removal. */
export class SharedSet extends Container {
  /**
   * @param {Session} session
   * @param {Uint8Array} address
   */
  constructor(session, address) {
    super(session, address);
    const read = this.toJSON;
    // A copy of what was listed already: many times as fast as to iterate.
    this.toJSON = () => (this.size > 0 ? [...this.names()] : read());
  }

  /** @param {string} element */
  add(element) {
    checkText(element, "the element");
    this.write((state, address) => state.add(address, element), element);
    return this;
  }

  /**
   * Removes an element. Returns whether it was present.
   *
   * @param {string} element
   */
  delete(element) {
    checkText(element, "the element");
    return this.write((state, address) => state.delete(address, element), element);
  }

  /** @param {string} element */
  has(element) {
    return this.read((state, address) => state.has(address, checkText(element, "the element")));
  }

  get size() {
    return this.names().length;
  }

  /** @returns {IterableIterator<string>} */
  values() {
    return this.names().values();
  }

  [Symbol.iterator]() {
    return this.values();
  }
}

/** An integer that every replica can increment and decrement. */
export class Counter extends Container {
  /** @returns {number} */
  get value() {
    return this.toJSON();
  }

  /** @param {number} by A safe integer. A negative one decrements. */
  add(by = 1) {
    if (!Number.isSafeInteger(by)) {
      throw new QuorateError("bad-argument", `the amount must be a safe integer, not ${shownType(by)}`);
    }
    this.write((state, address) => state.increment(address, by));
  }
}

/** An enable-wins boolean: `true` wins over a concurrent `false`. */
export class Flag extends Container {
  /** @returns {boolean} */
  get value() {
    return this.toJSON();
  }

  /** @param {boolean} up */
  set(up) {
    if (typeof up !== "boolean") {
      throw new QuorateError("bad-argument", `a flag must be true or false, not ${shownType(up)}`);
    }
    this.write((state, address) => state.raise(address, up));
  }
}
