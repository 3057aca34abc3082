// Finds the parts of a `state` that a snapshot would lose or change. The node then keeps its log instead.

import { QuorateError } from "../../error.js";

/** Decoding is recursive. A snapshot that overflows another node's stack could not replace the log. */
const MOST_LEVELS = 500;
/** The built-in types that a snapshot keeps. Not every browser has `Float16Array`. */
const TYPES = /^(Object|Array|Map|Set|Date|ArrayBuffer|DataView|(Big)?(Int|Uint)\d+(Clamped)?Array|Float(32|64)Array)$/;
const PLAIN = "use plain objects, arrays, Map, Set, Date and bytes";

/** Throws with the path of the first part that a snapshot cannot keep. @param {unknown} state */
export function requireStorable(state) {
  new Walk().visit(state);
}

/** Returns whether a function is the first part that a snapshot cannot keep. @param {unknown} value */
export function holdsFunction(value) {
  const walk = new Walk();
  try {
    walk.visit(value);
  } catch {
    // The walk ends at that part.
  }
  return walk.hasMetFunction;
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

/** Visits the values in the order of the encoder, so that it reaches each at the same depth. */
class Walk {
  /** @type {Set<object>} */
  seen = new Set();
  hasMetFunction = false;
  /** Keys, indices, and the steps into a `Map` or a `Set`. @type {(string | number | { step(): string })[]} */
  #path = [];
  /** For each buffer, which of its bytes belong to a visited value. @type {Map<ArrayBufferLike, Uint8Array>} */
  #taken = new Map();

  /** @param {any} value */
  visit(value) {
    if (typeof value === "function") this.hasMetFunction = true;
    if (typeof value === "function" || typeof value === "symbol") this.#refuse(`is a ${typeof value}`, PLAIN);
    if (typeof value !== "object" || value === null || this.seen.has(value)) return;
    this.seen.add(value);
    if (this.#path.length >= MOST_LEVELS) {
      this.#refuse(`is nested ${MOST_LEVELS} levels deep`, "keep objects in a Map, and refer to them by their keys");
    }
    const type = typeOf(value);
    if (!TYPES.test(type) || !isDirectInstance(value, type)) {
      this.#refuse(`is an instance of ${Object.getPrototypeOf(value)?.constructor?.name || "a class"}`, PLAIN);
    }
    if (ArrayBuffer.isView(value)) this.#takeBytes(value.buffer, value.byteOffset, value.byteLength);
    else if (type === "ArrayBuffer") this.#takeBytes(value, 0, value.byteLength);
    else this.#visitProperties(value, type);
    let at = 0;
    if (type === "Set") for (const item of value) this.#enter(position("values", at++), item);
    if (type !== "Map") return;
    for (const [key, item] of value) {
      this.#enter(position("keys", at++), key);
      this.#enter({ step: () => `.get(${typeof key === "string" ? JSON.stringify(key) : show(key)})` }, item);
    }
  }

  /** @param {object} object @param {string} type */
  #visitProperties(object, type) {
    const keys = Reflect.ownKeys(object);
    // An array lists its indices, then `length`, and then any other property.
    const kept = type === "Object" ? keys.length : type === "Array" ? keys.indexOf("length") : 0;
    const extra = keys[type === "Array" ? kept + 1 : kept];
    if (extra !== undefined) this.#refuse(`has the extra property \`${String(extra)}\``, "move that to a plain object");
    for (const key of keys.slice(0, kept)) {
      const property = /** @type {PropertyDescriptor} */ (Object.getOwnPropertyDescriptor(object, key));
      if (typeof key === "symbol" || !property.enumerable || !("value" in property)) {
        this.#refuse(`has a getter, a symbol or a hidden property, \`${String(key)}\``, "use an ordinary property");
      }
      this.#enter(type === "Array" ? Number(key) : key, property.value);
    }
  }

  /** @param {string | number | { step(): string }} step @param {unknown} value */
  #enter(step, value) {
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

/** @param {string} method @param {number} at */
function position(method, at) {
  return { step: () => `.${method}()[${at}]` };
}

/** @param {unknown} key */
function show(key) {
  return typeof key === "object" && key !== null ? "…" : String(key);
}
