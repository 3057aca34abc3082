// Describes nested containers, so that one write creates them with their contents.

import { QuorateError } from "../error.js";
import { SHAPES } from "./container.js";
import { insertAll, putAll } from "./containers.js";
import { checkString } from "./text.js";
import { NewContainer, checkAmount, checkFlag, checkText, depthOf, pack, packFields, shownType } from "./values.js";

/**
 * Values that become containers when you write them to a map or a list:
 * `cards.pushMap({ title: shared.text("Tent"), votes: shared.set() })`.
 * Each function validates its argument. You can write its result any number of times.
 */
export const shared = {
  /**
   * @template {object} [F={}]
   * @param {F} [fields]
   * @returns {NewContainer<"map", F>}
   */
  map(fields = /** @type {F} */ ({})) {
    const packed = packFields(fields);
    const depth = depthOf(packed.map(([, value]) => value));
    return new NewContainer(SHAPES.map, (state, address) => putAll(state, address, packed), depth);
  },

  /**
   * @template [I=never]
   * @param {Iterable<I>} [items]
   * @returns {NewContainer<"list", I[]>}
   */
  list(items = []) {
    const packed = arrayOf(items).map(pack);
    return new NewContainer(SHAPES.list, (state, address) => insertAll(state, address, 0, packed), depthOf(packed));
  },

  /** @returns {NewContainer<"text">} */
  text(string = "") {
    checkString(string, "the text");
    return new NewContainer(SHAPES.text, (state, address) => state.splice(address, 0, 0, string));
  },

  /**
   * @template {string} [E=never]
   * @param {Iterable<E>} [elements]
   * @returns {NewContainer<"set", E[]>}
   */
  set(elements = []) {
    const all = arrayOf(elements).map((element) => checkText(element, "the element"));
    return new NewContainer(SHAPES.set, (state, address) => all.forEach((element) => state.add(address, element)));
  },

  /** @returns {NewContainer<"counter">} */
  counter(value = 0) {
    checkAmount(value);
    return new NewContainer(SHAPES.counter, (state, address) => value && state.increment(address, value));
  },

  /** @returns {NewContainer<"flag">} */
  flag(value = false) {
    checkFlag(value);
    return new NewContainer(SHAPES.flag, (state, address) => value && state.raise(address, value));
  },
};

/** @param {Iterable<unknown>} items */
function arrayOf(items) {
  if (typeof items === "object" && items?.[Symbol.iterator]) return [...items];
  throw new QuorateError("bad-argument", `the items must be an array or another iterable, not ${shownType(items)}`);
}
