// Completes the generated classes of standalone CRDTs, for `quorate` and `quorate/crdt`. `standalone-types.d.ts`
// declares and describes the members that are added here.

import { QuorateError } from "../shared/error.js";
import { refuseFreed } from "../shared/freed.js";
import { cachingMethods } from "./lookups.js";
import { withLazyLists } from "./merge-report.js";

/** @param {Function} Public A subclass of a generated `OrSet`. */
export function completeSet(Public) {
  complete(Public, "OrSet", (set) => set.values());
  defineMethod(Public.prototype, Symbol.iterator, iterate);
  defineMethod(Public.prototype, "apply", withLazyLists(Object.getPrototypeOf(Public)));
  for (const [name, method] of cachingMethods(Public.prototype)) defineMethod(Public.prototype, name, method);
}

/**
 * @param {Function} Public A subclass of a generated counter.
 * @param {"GCounter" | "PnCounter"} name
 */
export function completeCounter(Public, name) {
  complete(Public, name, (counter) => exactNumber(counter.value));
}

/** @param {Function} Public A subclass of the generated `LwwRegister`. */
export function completeRegister(Public) {
  complete(Public, "LwwRegister", (register) => register.value ?? null);
}

/**
 * @param {Function} Public
 * @param {string} name It is passed in, because a minifier renames classes, and differently in each module.
 * @param {(object: any) => unknown} toJSON
 */
function complete(Public, name, toJSON) {
  const Generated = Object.getPrototypeOf(Public);
  refuseFreed({ name, prototype: Generated.prototype }, toJSON);
  defineMethod(Public.prototype, "merge", merge);
}

/**
 * The two objects can be in different WebAssembly modules, so they sync by messages. That also detects a reused ID.
 *
 * @this {any}
 * @param {any} other
 * @param {number} [now]
 */
function merge(other, now) {
  const name = this[Symbol.toStringTag];
  const found = typeof other?.__wbg_ptr === "number" ? other[Symbol.toStringTag] : undefined;
  if (found !== name) {
    const advice = ArrayBuffer.isView(other)
      ? `: pass an update to \`apply\`, or open a saved state with \`${name}.decode\``
      : "";
    throw new QuorateError("bad-argument", `other must be another ${name}, not ${found ?? kindOf(other)}${advice}`);
  }
  return this.apply(other.answer(this.greeting()).bytes, now);
}

/** @param {unknown} value */
function kindOf(value) {
  if (value === undefined || value === null) return String(value);
  if (ArrayBuffer.isView(value)) return "bytes";
  if (Array.isArray(value)) return "an array";
  return typeof value === "object" ? "an object of another class" : `a ${typeof value}`;
}

/** @this {{ values(): string[] }} */
function iterate() {
  return this.values()[Symbol.iterator]();
}

/** @param {bigint} value */
function exactNumber(value) {
  const number = Number(value);
  if (Number.isSafeInteger(number)) return number;
  throw new QuorateError("number-too-large", `${value} is too large for JSON; read \`value\` instead`);
}

/**
 * Adds a method that is not enumerable, as a class declaration does.
 *
 * @param {object} target
 * @param {PropertyKey} name
 * @param {Function} value
 */
function defineMethod(target, name, value) {
  Object.defineProperty(target, name, { value, writable: true, configurable: true });
}
