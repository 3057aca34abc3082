// Plain data on its way into a document and out of it.
//
// It travels as JSON. `JSON.stringify` drops what it does not know: a `Date` becomes a string, a `Map` an empty
// object, `NaN` is `null`. Such a value would come back as another one, so it is refused.

import { QuorateError } from "../../shared/error.js";

/** Objects and arrays within each other. */
const DEPTH_MAX = 200;

/** @typedef {string | Uint8Array | NewContainer} Packed */

/**
 * A result of `shared`. Writing it to a map or a list creates a container.
 *
 * @template [Kind=any]
 * @template [Contents=any]
 */
export class NewContainer {
  /** Only for the type checker. @protected @type {[Kind, Contents] | undefined} */
  type;

  /**
   * @param {number} shape
   * @param {(state: import("../../quorate.js").DocState, address: Uint8Array) => unknown} fill Writes the contents.
   * @param {number} [inner] How many levels of containers the contents have.
   */
  constructor(shape, fill, inner = 0) {
    this.shape = shape;
    this.fill = fill;
    this.depth = inner + 1;
  }
}

/**
 * How many levels of containers these values create.
 *
 * @param {unknown[]} values
 */
export function depthOf(values) {
  let depth = 0;
  for (const value of values) if (value instanceof NewContainer) depth = Math.max(depth, value.depth);
  return depth;
}

/**
 * A value as it is stored: JSON, bytes, or a container.
 *
 * @param {unknown} value
 * @returns {Packed}
 */
export function pack(value) {
  if (typeof value === "boolean" || Number.isFinite(value)) return `${value}`;
  if (typeof value === "string") return JSON.stringify(value);
  if (value instanceof NewContainer) return value;
  if (ArrayBuffer.isView(value)) {
    // Any other typed array would come back with other elements.
    if (!/Uint8|DataView/.test(Object.prototype.toString.call(value))) throw refusal("the value", shownType(value));
    return new Uint8Array(value.buffer, value.byteOffset, value.byteLength);
  }
  checkPlain(value, "the value");
  return JSON.stringify(value);
}

/**
 * The fields of an object as they are stored; `undefined` where one is to be deleted.
 *
 * @param {object} fields
 * @returns {[string, Packed | undefined][]}
 */
export function packFields(fields) {
  checkRecord(fields, "the fields");
  // `Object.entries` is several times as slow.
  return Object.keys(fields).map((name) => {
    const value = /** @type {Record<string, unknown>} */ (fields)[name];
    return [checkText(name, "the key"), value === undefined ? value : pack(value)];
  });
}

/**
 * Fields as one string, which crosses into WebAssembly in one call: each key and each value, followed by a zero
 * character. Returns `undefined` if a value is not JSON, or a key contains that character.
 *
 * @param {ReturnType<typeof packFields>} fields
 */
export function joinFields(fields) {
  let joined = "";
  for (const { 0: name, 1: value } of fields) {
    if (typeof value !== "string" || name.includes("\0")) return undefined;
    joined += `${name}\0${value}\0`;
  }
  return joined;
}

/**
 * What was stored, as data.
 *
 * @param {any} shown JSON; bytes; or JSON with bytes in it: the pieces of text around them, and the bytes.
 * @returns {any}
 */
export function unpack(shown) {
  if (typeof shown === "string") return JSON.parse(shown);
  if (!Array.isArray(shown)) return shown;
  const [pieces, bytes] = shown;
  // In their place stands an object with a key that the text does not have.
  let mark = "bytes";
  while (pieces.some((/** @type {string} */ piece) => piece.includes(mark))) mark += "_";
  const text = pieces.reduce(
    (/** @type {string} */ text, /** @type {string} */ piece, /** @type {number} */ index) => {
      return `${text}{"${mark}":${index - 1}}${piece}`;
    },
  );
  return JSON.parse(text, (_, value) =>
    value && typeof value === "object" && mark in value ? bytes[value[mark]] : value,
  );
}

/**
 * The bytes of any view. A view of a buffer that was transferred has none.
 *
 * @param {unknown} view
 * @param {string} what
 * @returns {Uint8Array}
 */
export function bytesOf(view, what) {
  if (view instanceof Uint8Array && view.length > 0) return view;
  if (!ArrayBuffer.isView(view)) {
    throw new QuorateError("bad-argument", `${what} must be a Uint8Array, not ${shownType(view)}`);
  }
  return view.buffer.byteLength > 0 ? new Uint8Array(view.buffer, view.byteOffset, view.byteLength) : new Uint8Array();
}

/**
 * A name or a key, which must have one form as bytes.
 *
 * @param {unknown} text
 * @param {string} what
 * @returns {string}
 */
export function checkText(text, what) {
  if (typeof text !== "string") {
    throw new QuorateError("bad-argument", `${what} must be a string, not ${shownType(text)}`);
  }
  if (!text.isWellFormed()) throw new QuorateError("bad-argument", `${what} contains a lone surrogate`);
  return text;
}

/**
 * Refuses what is no plain data.
 *
 * @param {unknown} value
 * @param {string} where
 * @param {number} [depth]
 */
export function checkPlain(value, where, depth = 0) {
  if (value === null || typeof value === "string" || typeof value === "boolean") return;
  if (typeof value === "number") {
    if (Number.isFinite(value)) return;
    throw refusal(where, `${value}`);
  }
  if (typeof value !== "object") throw refusal(where, shownType(value));
  if (depth === DEPTH_MAX) throw refusal(where, "circular or nested too deeply");
  if (Array.isArray(value)) {
    for (let index = 0; index < value.length; index++)
      checkPlain(value[index], `${where}[${index}]`, depth + 1);
    return;
  }
  if (ArrayBuffer.isView(value))
    throw refusal(where, "bytes inside other data: store them under their own key");
  if (value instanceof NewContainer) throw refusal(where, "a container: put it in shared.map or shared.list");
  checkRecord(value, where);
  for (const [key, part] of Object.entries(value)) {
    // As `JSON.stringify` has it, and as optional fields are written.
    if (part !== undefined) checkPlain(part, `${where}.${key}`, depth + 1);
  }
}

/**
 * Refuses what has no fields of its own, or is more than these.
 *
 * @param {unknown} value
 * @param {string} where
 */
export function checkRecord(value, where) {
  const prototype = typeof value === "object" && value && Object.getPrototypeOf(value);
  // That of another realm, such as a frame's or a test runner's, is another object.
  if (prototype === null ? value : prototype && !Object.getPrototypeOf(prototype)) return;
  throw refusal(where, shownType(value));
}

/**
 * @param {unknown} value
 * @param {string} what
 */
export function checkFunction(value, what) {
  if (typeof value === "function") return;
  throw new QuorateError("bad-argument", `${what} must be a function, not ${shownType(value)}`);
}

/** @param {unknown} count @param {string} what */
export function checkCount(count, what) {
  if (typeof count === "number" && count >>> 0 === count) return;
  throw new QuorateError("bad-argument", `${what} must be a non-negative 32-bit integer, not ${shownType(count)}`);
}

/** @param {unknown} string @param {string} what */
export function checkString(string, what) {
  if (typeof string === "string") return;
  throw new QuorateError("bad-argument", `${what} must be a string, not ${shownType(string)}`);
}

/** @param {number} amount */
export function checkAmount(amount) {
  if (Number.isSafeInteger(amount)) return;
  throw new QuorateError("bad-argument", `the amount must be a safe integer, not ${shownType(amount)}`);
}

/** @param {boolean} value */
export function checkFlag(value) {
  if (typeof value === "boolean") return;
  throw new QuorateError("bad-argument", `a flag must be true or false, not ${shownType(value)}`);
}

/**
 * @param {string} where
 * @param {string} what
 */
function refusal(where, what) {
  return new QuorateError("bad-argument", `${where} must be plain data (JSON) or bytes, but is ${what}`);
}

/** @param {any} value */
export function shownType(value) {
  if (value === null || value === undefined || typeof value === "number") return String(value);
  if (typeof value !== "object") return `a ${typeof value}`;
  return `a ${value.constructor?.name ?? "non-plain object"}`;
}
