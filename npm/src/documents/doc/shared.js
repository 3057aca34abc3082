// Describes nested containers, so that one write creates them with their contents.

import { QuorateError } from "../../shared/error.js";
import { SHAPES, kindAt, locate } from "./container.js";
import { insertAll, putAll } from "./containers.js";
import { packDelta } from "./delta.js";
import * as direct from "./direct.js";
import {
  NewContainer,
  checkAmount,
  checkFlag,
  checkString,
  checkText,
  depthOf,
  pack,
  packFields,
  shownType,
} from "./values.js";

/**
 * Values that become containers when you write them to a map or a list:
 * `cards.pushMap({ title: shared.text("Tent"), votes: shared.set() })`.
 * Each function validates its argument. You can write its result any number of times.
 */
export const shared = {
  /**
   * Returns a value that becomes a map with these fields when you write it to a map or a list.
   *
   * @template {object} [F={}]
   * @param {F} [fields]
   * @returns {NewContainer<"map", F>}
   */
  map(fields = /** @type {F} */ ({})) {
    return newMap(packFields(fields));
  },

  /**
   * Returns a value that becomes a list with these items when you write it to a map or a list.
   *
   * @template [I=never]
   * @param {Iterable<I>} [items]
   * @returns {NewContainer<"list", I[]>}
   */
  list(items = []) {
    return newList(arrayOf(items).map(pack));
  },

  /**
   * Returns a value that becomes a collaborative text when you write it to a map or a list.
   *
   * @returns {NewContainer<"text">}
   */
  text(string = "") {
    checkString(string, "the text");
    return new NewContainer(SHAPES.text, (state, address) => direct.splice(state, address, 0, 0, string));
  },

  /**
   * Returns a value that becomes a set with these elements when you write it to a map or a list.
   *
   * @template {string} [E=never]
   * @param {Iterable<E>} [elements]
   * @returns {NewContainer<"set", E[]>}
   */
  set(elements = []) {
    const all = arrayOf(elements).map((element) => checkText(element, "the element"));
    return new NewContainer(SHAPES.set, (state, address) => all.forEach((element) => state.add(address, element)));
  },

  /**
   * Returns a value that becomes a counter when you write it to a map or a list.
   *
   * @returns {NewContainer<"counter">}
   */
  counter(value = 0) {
    checkAmount(value);
    return new NewContainer(SHAPES.counter, (state, address) => value && state.increment(address, value));
  },

  /**
   * Returns a value that becomes a flag when you write it to a map or a list.
   *
   * @returns {NewContainer<"flag">}
   */
  flag(value = false) {
    checkFlag(value);
    return new NewContainer(SHAPES.flag, (state, address) => value && state.raise(address, value));
  },

  /**
   * Copies the current contents of a container of any document. Containers keep their kinds, and texts their
   * formatting.
   *
   * @param {import("./container.js").Container} container
   * @returns {NewContainer}
   */
  copy(container) {
    const { session, address } = locate(container);
    return copyOf(session, address);
  },
};

/** @param {ReturnType<typeof packFields>} fields @returns {NewContainer} */
function newMap(fields) {
  const depth = depthOf(fields.map((field) => field[1]));
  return new NewContainer(SHAPES.map, (state, address) => putAll(state, address, fields), depth);
}

/** @param {import("./values.js").Packed[]} items @returns {NewContainer} */
function newList(items) {
  return new NewContainer(SHAPES.list, (state, address) => insertAll(state, address, 0, items), depthOf(items));
}

/** @param {import("./session.js").Session} session @param {Uint8Array} address @returns {NewContainer} */
function copyOf(session, address) {
  const { state } = session;
  const valueAt = (/** @type {string} */ key) => {
    const inner = state.child(address, key);
    // Plain values stay JSON text, because parsing would round large integers.
    return inner ? copyOf(session, inner) : state.get(address, key);
  };
  const kind = kindAt(address);
  if (kind === "map") return newMap(session.names(address).map((key) => [key, valueAt(key)]));
  if (kind === "list") return newList(state.ids(address).split(" ").slice(0, -1).map(valueAt));
  if (kind === "text") {
    const parts = packDelta(JSON.parse(state.toDelta(address, 0, state.length(address))));
    return new NewContainer(SHAPES.text, (target, copy) => target.applyDelta(copy, parts));
  }
  return /** @type {(contents: any) => NewContainer} */ (shared[kind])(session.json(address));
}

/** @param {Iterable<unknown>} items */
function arrayOf(items) {
  if (typeof items === "object" && items?.[Symbol.iterator]) return [...items];
  throw new QuorateError("bad-argument", `the items must be an array or another iterable, not ${shownType(items)}`);
}
