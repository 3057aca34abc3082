// Finds the parts of a `state` that a snapshot would lose or change. The node then keeps its log instead.

import { QuorateError } from "../../shared/error.js";
import { extraKeysOf, isLongAndDense } from "./lists.js";

/** Decoding is recursive. A snapshot that overflows another node's stack could not replace the log. */
const MOST_LEVELS = 500;
/** The built-in types that a snapshot keeps. */
const TYPES = /^(Object|Array|Map|Set|Date|ArrayBuffer|DataView|(Big)?(Int|Uint|Float)\d+(Clamped)?Array)$/;
const PLAIN = "use plain objects, arrays, Map, Set, Date and bytes";

/** Throws with the path of the first part that a snapshot cannot keep. @param {unknown} state */
export function requireStorable(state) {
  new Walk().visit(state);
}

/** Returns the objects in a storable `state` that can change. @param {unknown} state */
export function changeablePartsOf(state) {
  const walk = new Walk();
  walk.visit(state);
  // Freezing does not protect the contents of a `Map`, a `Set`, a `Date` or bytes.
  return [...walk.seen].filter((it) => !(Object.isFrozen(it) && ["Object", "Array"].includes(typeOf(it))));
}

/** Returns the name of a built-in type, such as `Map`. An instance of a class is an `Object`. @param {unknown} value */
export function typeOf(value) {
  return Object.prototype.toString.call(value).slice("[object ".length, -1);
}

/** Returns the type of an object, if a snapshot keeps objects of that type. @param {object} object */
export function storableTypeOf(object) {
  // Most objects are of these two types, which need no slower test.
  const prototype = Object.getPrototypeOf(object);
  if (prototype === Object.prototype && !(Symbol.toStringTag in object)) return "Object";
  if (prototype === Array.prototype && Array.isArray(object)) return "Array";
  const type = typeOf(object);
  return TYPES.test(type) && isDirectInstance(object, type) ? type : undefined;
}

/** Visits the values in the order of the encoder, so that it reaches each at the same depth. */
class Walk {
  /** @type {Set<object>} */
  seen = new Set();
  /** Keys, indices, and the steps into a `Map` or a `Set`. @type {(string | number | { step(): string })[]} */
  #path = [];
  /** For each buffer, which of its bytes belong to a visited value. @type {Map<ArrayBufferLike, Uint8Array>} */
  #taken = new Map();

  /** @param {any} value */
  visit(value) {
    if (isStorablePrimitive(value) || this.seen.has(value)) return;
    if (typeof value !== "object") this.#refuse(`is a ${typeof value}`, PLAIN);
    this.seen.add(value);
    if (this.#path.length >= MOST_LEVELS) {
      this.#refuse(`is nested ${MOST_LEVELS} levels deep`, "keep objects in a Map, and refer to them by their keys");
    }
    const type = storableTypeOf(value);
    if (type === undefined) {
      this.#refuse(`is an instance of ${Object.getPrototypeOf(value)?.constructor?.name || "a class"}`, PLAIN);
    }
    if (type === "Object") this.#visitProperties(value, Reflect.ownKeys(value));
    else if (type === "Array") this.#visitArray(value);
    else if (type === "ArrayBuffer" || ArrayBuffer.isView(value)) this.#visitBytes(value);
    else this.#refuseExtra(Reflect.ownKeys(value));
    let at = 0;
    if (type === "Set") for (const item of value) this.#enter(position("values", at++), item);
    if (type !== "Map") return;
    for (const [key, item] of value) {
      this.#enter(position("keys", at++), key);
      this.#enter({ step: () => `.get(${typeof key === "string" ? JSON.stringify(key) : show(key)})` }, item);
    }
  }

  /** @param {unknown[]} array */
  #visitArray(array) {
    if (isLongAndDense(array)) {
      for (let at = 0; at < array.length; at++) this.#enter(at, array[at]);
      return;
    }
    // An array lists its indices, then `length`, and then any other property.
    const keys = Reflect.ownKeys(array);
    this.#refuseExtra(keys.splice(keys.lastIndexOf("length")).slice(1));
    this.#visitProperties(array, keys);
  }

  /** @param {ArrayBuffer | ArrayBufferView} bytes */
  #visitBytes(bytes) {
    this.#refuseExtra(extraKeysOf(bytes));
    if (ArrayBuffer.isView(bytes)) this.#takeBytes(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    else this.#takeBytes(bytes, 0, bytes.byteLength);
  }

  /** @param {object} object @param {(string | symbol)[]} keys */
  #visitProperties(object, keys) {
    for (const key of keys) {
      const property = /** @type {PropertyDescriptor} */ (Object.getOwnPropertyDescriptor(object, key));
      if (typeof key === "symbol" || !property.enumerable || !("value" in property)) {
        this.#refuse(`has a getter, a symbol or a hidden property, \`${String(key)}\``, "use an ordinary property");
      }
      this.#enter(Array.isArray(object) ? Number(key) : key, property.value);
    }
  }

  /** @param {(string | symbol)[]} keys */
  #refuseExtra([extra]) {
    if (extra !== undefined) this.#refuse(`has the extra property \`${String(extra)}\``, "move that to a plain object");
  }

  /** @param {string | number | { step(): string }} step @param {unknown} value */
  #enter(step, value) {
    if (isStorablePrimitive(value)) return;
    this.#path.push(step);
    this.visit(value);
    this.#path.pop();
  }

  /**
   * Each view is restored with its own buffer, so a write through one would no longer show in another.
   *
   * @param {ArrayBufferLike} buffer @param {number} start @param {number} length
   */
  #takeBytes(buffer, start, length) {
    if (Object(buffer).resizable || typeOf(buffer) !== "ArrayBuffer") {
      this.#refuse("is in a shared or resizable buffer", "store a copy");
    }
    const taken = this.#taken.get(buffer) ?? new Uint8Array(buffer.byteLength);
    this.#taken.set(buffer, taken);
    const own = taken.subarray(start, start + length);
    if (own.includes(1)) this.#refuse("shares its bytes with another part of the state", "store a copy");
    own.fill(1);
  }

  /** @param {string} fault @param {string} advice @returns {never} */
  #refuse(fault, advice) {
    const steps = this.#path.map((it) => {
      if (typeof it === "object") return it.step();
      return typeof it === "string" && /^[a-z_$][\w$]*$/i.test(it) ? `.${it}` : `[${JSON.stringify(it)}]`;
    });
    const path = steps.length > 12 ? `${steps.slice(0, 12).join("")}…` : steps.join("");
    throw new QuorateError("bad-argument", `\`state${path}\` ${fault}, which a snapshot cannot keep: ${advice}`);
  }
}

/**
 * Returns whether no subclass lies between an object and its built-in type. It compares names, because a test runner
 * may mix objects of several realms.
 *
 * @param {object} object @param {string} type
 */
function isDirectInstance(object, type) {
  const prototype = Object.getPrototypeOf(object);
  if (prototype === null) return type === "Object";
  if (prototype === globalThis.Buffer?.prototype) return true;
  return Object.hasOwn(prototype, "constructor") && prototype.constructor.name === type;
}

/** @param {unknown} value */
function isStorablePrimitive(value) {
  return value === null || (typeof value !== "object" && typeof value !== "function" && typeof value !== "symbol");
}

/** @param {string} method @param {number} at */
function position(method, at) {
  return { step: () => `.${method}()[${at}]` };
}

/** @param {unknown} key */
function show(key) {
  return typeof key === "object" && key !== null ? "…" : String(key);
}
