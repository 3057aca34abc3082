// Maps, lists, sets, counters and flags of a document.
//
// Reading returns plain data. To edit something nested in place, open its handle.

import { QuorateError } from "../../shared/error.js";
import { Container, SHAPES, levelOf, within } from "./container.js";
import * as direct from "./direct.js";
import { SharedText } from "./text.js";
import {
  NewContainer,
  checkAmount,
  checkCount,
  checkFlag,
  checkText,
  depthOf,
  joinFields,
  pack,
  packFields,
  shownType,
  unpack,
} from "./values.js";

/** @import { DocState } from "../../quorate.js" */
/** @import { Change } from "./doc.js" */
/** @import { Fields, Input, ItemOf, KeyFor, KeyOf, ValueAt, VariantKey } from "./schema-types.js" */
/** @import { Packed } from "./values.js" */
/** @typedef {import("./session.js").Session} Session */

/** How many levels of containers a top-level container can hold. */
const LEVELS_MAX = 30;

/**
 * A map with string keys. Of concurrent writes to one key, the later one wins.
 *
 * @template {object} [T=Record<string, any>]
 * @extends {Container<unknown extends T[keyof T] ? any : T, Change[]>}
 */
export class SharedMap extends Container {
  /**
   * @param {Session} session
   * @param {Uint8Array | number} address
   * @param {string} key
   * @param {Container} [parent]
   */
  constructor(session, address, key, parent) {
    super(session, address, key, parent);
    /**
     * The item's ID, if this map is an item of a list. Moving the item does not change it.
     *
     * @type {string | undefined}
     */
    this.id = parent instanceof SharedList ? key : undefined;
  }

  /**
   * Returns the value of a key as plain data, or `undefined` if the key is absent.
   *
   * @template {VariantKey<T>} V
   * @overload
   * @param {V} key
   * @returns {ValueAt<T, V> | undefined}
   */
  /**
   * Returns the value of a key as plain data, or `undefined` if the key is absent.
   *
   * @template {keyof T & string} K
   * @overload
   * @param {K} key
   * @returns {T[K] | undefined}
   */
  /** @param {string} key @returns {unknown} */
  get(key) {
    return this.read((state, address) => unpack(state.get(address, checkText(key, "the key"))));
  }

  /**
   * Stores plain data, bytes or a result of `shared` under a key. `undefined` deletes it.
   *
   * @template {VariantKey<T>} V
   * @overload
   * @param {V} key
   * @param {Input<ValueAt<T, V>>} value
   * @returns {this}
   */
  /**
   * Stores plain data, bytes or a result of `shared` under a key. `undefined` deletes it.
   *
   * @template {keyof T & string} K
   * @overload
   * @param {K} key
   * @param {Input<T[K]>} value
   * @returns {this}
   */
  /** @param {any} key @param {unknown} value */
  set(key, value) {
    checkText(key, "the key");
    if (value === undefined) {
      this.delete(key);
    } else {
      const packed = pack(value);
      if (packed instanceof NewContainer) checkDepth(this, [value]);
      this.write((state, address) => put(state, address, key, packed));
    }
    return this;
  }

  /**
   * Stores each field of an object under its name, as one change.
   *
   * @param {Partial<T> | Fields<T>} fields
   * @returns {this}
   */
  assign(fields) {
    const packed = packFields(fields);
    checkDepth(this, Object.values(fields));
    this.write((state, address) => putAll(state, address, packed));
    return this;
  }

  /**
   * Deletes a key and its contents. Returns whether the key existed.
   *
   * @param {KeyOf<T>} key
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
   * @template {VariantKey<T>} V
   * @overload
   * @param {KeyFor<V, ValueAt<T, V>, "map">} key
   * @returns {SharedMap<Extract<ValueAt<T, V>, object>>}
   */
  /**
   * Returns the nested map at a key. The first write creates it.
   *
   * @template {keyof T & string} K
   * @overload
   * @param {KeyFor<K, T[K], "map">} key
   * @returns {SharedMap<Extract<T[K], object>>}
   */
  /** @param {string} key @returns {unknown} */
  map(key) {
    return this.open(SharedMap, SHAPES.map, checkText(key, "the key"));
  }

  /**
   * Returns the nested list at a key. The first write creates it.
   *
   * @template {VariantKey<T>} V
   * @overload
   * @param {KeyFor<V, ValueAt<T, V>, "list">} key
   * @returns {SharedList<ItemOf<ValueAt<T, V>>>}
   */
  /**
   * Returns the nested list at a key. The first write creates it.
   *
   * @template {keyof T & string} K
   * @overload
   * @param {KeyFor<K, T[K], "list">} key
   * @returns {SharedList<ItemOf<T[K]>>}
   */
  /** @param {string} key @returns {unknown} */
  list(key) {
    return this.open(SharedList, SHAPES.list, checkText(key, "the key"));
  }

  /**
   * Returns the nested text at a key. The first write creates it.
   *
   * @template {KeyOf<T>} K
   * @param {KeyFor<K, ValueAt<T, K>, "text">} key
   */
  text(key) {
    return this.open(SharedText, SHAPES.text, checkText(key, "the key"));
  }

  /**
   * Returns the nested set at a key. The first write creates it.
   *
   * @template {KeyOf<T>} K
   * @param {KeyFor<K, ValueAt<T, K>, "set">} key
   */
  setOf(key) {
    return this.open(SharedSet, SHAPES.set, checkText(key, "the key"));
  }

  /**
   * Returns the nested counter at a key. The first write creates it.
   *
   * @template {KeyOf<T>} K
   * @param {KeyFor<K, ValueAt<T, K>, "counter">} key
   */
  counter(key) {
    return this.open(Counter, SHAPES.counter, checkText(key, "the key"));
  }

  /**
   * Returns the nested flag at a key. The first write creates it.
   *
   * @template {KeyOf<T>} K
   * @param {KeyFor<K, ValueAt<T, K>, "flag">} key
   */
  flag(key) {
    return this.open(Flag, SHAPES.flag, checkText(key, "the key"));
  }
}

/**
 * An ordered list. You address an item by its index or by its ID, which stays the same when the item moves.
 *
 * @template [T=any]
 * @extends {Container<unknown extends T ? any : T[], Change[]>}
 */
export class SharedList extends Container {
  /** The number of items. */
  get length() {
    return this.read(direct.length);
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
   * @param {Input<T>} value
   */
  set(item, value) {
    const packed = pack(value);
    checkDepth(this, [value]);
    const id = this.#expect(item);
    this.write((state, address) => put(state, address, id, packed));
  }

  /**
   * Inserts values before the item at an index.
   *
   * @param {number} index
   * @param {...Input<T>} values
   */
  insert(index, ...values) {
    const packed = values.map(pack);
    checkDepth(this, values);
    const at = this.#place(index);
    this.write((state, address) => insertAll(state, address, at, packed));
  }

  /**
   * Appends values, and returns the new length.
   *
   * @param {...Input<T>} values
   */
  push(...values) {
    this.insert(this.length, ...values);
    return this.length;
  }

  /**
   * Inserts a map, whose fields can be changed one by one.
   *
   * @param {number} index
   * @param {Partial<Extract<T, object>> | Fields<Extract<T, object>>} [fields]
   * @returns {SharedMap<Extract<T, object>> & { id: string }}
   */
  insertMap(index, fields = {}) {
    const at = this.#place(index);
    const packed = packFields(fields);
    const joined = joinFields(packed);
    checkDepth(this, joined === undefined ? Object.values(fields) : [], 1);
    return this.write((state, address) => {
      const id = direct.insertMap(state, address, at, joined ?? "");
      if (joined === undefined) putAll(state, within(state, address, id, SHAPES.map), packed);
      return /** @type {any} */ (this.open(SharedMap, SHAPES.map, id, true));
    });
  }

  /**
   * Appends a map, and returns it.
   *
   * @param {Partial<Extract<T, object>> | Fields<Extract<T, object>>} [fields]
   */
  pushMap(fields) {
    return this.insertMap(this.length, fields);
  }

  /**
   * Returns the map at an index or ID, so that you can edit its fields. To transform all items, use `[...list].map`.
   *
   * @param {KeyFor<number | string, T, "map">} item
   * @returns {SharedMap<Extract<T, object>> & { id: string }}
   */
  map(item) {
    return /** @type {any} */ (this.open(SharedMap, SHAPES.map, this.#expect(item)));
  }

  /**
   * Returns the list at an index or ID. Insert it with `shared.list` first.
   *
   * @param {KeyFor<number | string, T, "list">} item
   * @returns {SharedList<ItemOf<T>>}
   */
  list(item) {
    return this.open(SharedList, SHAPES.list, this.#expect(item));
  }

  /**
   * Returns the text at an index or ID. Insert it with `shared.text` first.
   *
   * @param {KeyFor<number | string, T, "text">} item
   */
  text(item) {
    return this.open(SharedText, SHAPES.text, this.#expect(item));
  }

  /**
   * Returns the set at an index or ID. Insert it with `shared.set` first.
   *
   * @param {KeyFor<number | string, T, "set">} item
   */
  setOf(item) {
    return this.open(SharedSet, SHAPES.set, this.#expect(item));
  }

  /**
   * Returns the counter at an index or ID. Insert it with `shared.counter` first.
   *
   * @param {KeyFor<number | string, T, "counter">} item
   */
  counter(item) {
    return this.open(Counter, SHAPES.counter, this.#expect(item));
  }

  /**
   * Returns the flag at an index or ID. Insert it with `shared.flag` first.
   *
   * @param {KeyFor<number | string, T, "flag">} item
   */
  flag(item) {
    return this.open(Flag, SHAPES.flag, this.#expect(item));
  }

  /**
   * Deletes `count` items from an index on, as one step. Throws if one is missing. Returns whether it deleted any.
   *
   * @overload
   * @param {number} index
   * @param {number | undefined} count
   * @returns {boolean}
   */
  /**
   * Deletes an item and its contents. Returns whether the item existed.
   *
   * @overload
   * @param {number | string} item
   * @returns {boolean}
   */
  /** @param {number | string} item @param {number} [count] @param {unknown} [collection] */
  delete(item, count, collection) {
    const id = this.idOf(item);
    // As a callback, this method receives an index or an event after the item. Neither is a count.
    if (count === undefined || collection || typeof item === "string" || typeof count === "object") {
      return id !== undefined && this.write((state, address) => state.delete(address, id));
    }
    checkCount(count, "the count");
    const start = id ? this.indexOf(id) : item;
    const ids = Array.from({ length: count }, (_, offset) => this.#expect(start + offset));
    this.write((state, address) => ids.forEach((id) => state.delete(address, id)));
    return count > 0;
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
      throw new QuorateError("bad-argument", `a list item must be an index or an ID, not ${shownType(item)}`);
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

  /**
   * Returns the ID and the plain data of each item, in order.
   *
   * @returns {IterableIterator<[id: string, value: T]>}
   */
  entries() {
    const values = this.toJSON();
    return this.ids()
      .map((id, index) => /** @type {[string, T]} */ ([id, values[index]]))
      .values();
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

/**
 * A set of strings. An addition wins over a concurrent removal.
 *
 * @extends {Container<any, Change[]>}
 */
export class SharedSet extends Container {
  /**
   * @param {Session} session
   * @param {Uint8Array} address
   * @param {string} key
   * @param {Container} [parent]
   */
  constructor(session, address, key, parent) {
    super(session, address, key, parent);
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

/**
 * An integer that every replica can increment and decrement.
 *
 * @extends {Container<any, Change[]>}
 */
export class Counter extends Container {
  /** @returns {number} */
  get value() {
    return this.toJSON();
  }

  /** @param {number} by A safe integer. A negative one decrements. */
  add(by = 1) {
    checkAmount(by);
    this.write((state, address) => state.increment(address, by));
  }
}

/**
 * An enable-wins boolean: `true` wins over a concurrent `false`.
 *
 * @extends {Container<any, Change[]>}
 */
export class Flag extends Container {
  /** @returns {boolean} */
  get value() {
    return this.toJSON();
  }

  /** @param {boolean} up */
  set(up) {
    checkFlag(up);
    this.write((state, address) => state.raise(address, up));
  }
}

/** @param {DocState} state @param {Uint8Array} address @param {ReturnType<typeof packFields>} fields */
export function putAll(state, address, fields) {
  for (const { 0: name, 1: value } of fields) {
    if (value === undefined) state.delete(address, name);
    else put(state, address, name, value);
  }
}

/** @param {DocState} state @param {Uint8Array} address @param {number} index @param {Packed[]} values */
export function insertAll(state, address, index, values) {
  for (const value of values) {
    const isContainer = value instanceof NewContainer;
    const id = state.insert(address, index++, isContainer ? value.shape : value);
    if (isContainer && id) value.fill(state, within(state, address, id, value.shape));
  }
}

/** @param {DocState} state @param {Uint8Array} address @param {string} key @param {Packed} value */
function put(state, address, key, value) {
  if (!(value instanceof NewContainer)) return direct.put(state, address, key, value);
  direct.put(state, address, key, value.shape);
  value.fill(state, within(state, address, key, value.shape));
}

/**
 * Throws if the values would nest too deeply. A step has no rollback, so this comes before any write.
 *
 * @param {Container} container
 * @param {unknown[]} values
 * @param {number} between The levels between the container and the values.
 */
function checkDepth(container, values, between = 0) {
  const levels = between + depthOf(values);
  if (levels === 0 || levelOf(container) + levels <= LEVELS_MAX) return;
  throw new QuorateError("bad-argument", `containers can be nested at most ${LEVELS_MAX} levels deep`);
}
