// Turns a machine's `state` into one line of text, and back.
//
// The text keeps all that `apply` can observe, including the order of keys and which objects are shared. Otherwise a
// restored node would behave differently from one that has run all along.

import { parse, stringify } from "./devalue.js";
import { requireStorable, typeOf } from "./storable.js";

/** V8 switches to a hash table for a gap of more than 1,024 indices. */
const FAR_INDEX = 4096;

/** @type {import("devalue").StringifyOptions["operations"]} */
const WRITING = {
  // The rest of a view's buffer is no part of the state. In Node, it holds unrelated data of the process.
  viewInfo({ buffer, byteOffset, byteLength, length }) {
    const own = new Uint8Array(buffer, byteOffset, byteLength).slice().buffer;
    return { buffer: own, byteOffset: 0, byteLength, length, bufferByteLength: byteLength };
  },
  // `requireStorable` has checked the object.
  shapeOf: (object) => ({
    kind: Object.getPrototypeOf(object) === null ? "null-proto" : "plain",
    keys: Object.keys(object).map((key) => (isEscaped(key) ? `${key}_` : key)),
  }),
  get: (object, key) => object[unescaped(key)],
};
/** A `Buffer` has other methods than a `Uint8Array`, so it must come back as one. */
const REDUCERS = {
  Buffer: (/** @type {any} */ it) => ArrayBuffer.isView(it) && globalThis.Buffer?.isBuffer(it) && new Uint8Array(it),
};
const REVIVERS = {
  Buffer: (/** @type {Uint8Array} */ bytes) => globalThis.Buffer?.from(bytes.buffer) ?? bytes,
};

/** Encodes a value, or throws with the path of a part that would be lost. @param {unknown} value */
export function textOf(value) {
  requireStorable(value);
  return stringify(value, REDUCERS, { operations: WRITING });
}

/**
 * Decodes a state into `root`, which the program may refer to. It returns a new object instead if `root` is frozen or
 * has another type.
 *
 * @param {any} root @param {string} text
 */
export function parseInto(root, text) {
  // The library creates the root first.
  let isFirst = true;
  /** @param {any} empty */
  const create = (empty) => {
    const fits = isFirst && Object.isExtensible(root) && typeOf(root) === typeOf(empty);
    isFirst = false;
    return fits ? emptied(root, empty) : empty;
  };
  /** The objects that have a number as a key. @type {Set<object>} */
  const indexed = new Set();
  /** @type {import("devalue").ParseOptions["operations"]} */
  const operations = {
    createObject: () => create({}),
    createNullPrototypeObject: () => create(Object.create(null)),
    createArray: (length) => Object.assign(create([]), { length }),
    createSparseArray: (length) => Object.assign(sparse(create([])), { length }),
    createMap: () => create(new Map()),
    createSet: () => create(new Set()),
    set(target, key, value) {
      if (typeof key === "string" && /^\d/.test(key) && !indexed.has(target)) indexed.add(sparse(target));
      put(target, unescaped(key), value);
    },
  };
  return parse(text, REVIVERS, { operations });
}

/** @param {any} target @param {string | number} name @param {unknown} value */
export function put(target, name, value) {
  // An assignment to `__proto__` would change the prototype.
  if (name !== "__proto__") target[name] = value;
  else Object.defineProperty(target, name, { value, writable: true, enumerable: true, configurable: true });
}

/**
 * Makes the engine keep the indices of an object or an array in a hash table, until they are dense. Otherwise it
 * allocates every slot up to the length or the highest index, and a small snapshot may not fit into memory.
 *
 * @param {any} target It has no index yet.
 */
function sparse(target) {
  target[FAR_INDEX] = undefined;
  delete target[FAR_INDEX];
  return target;
}

/** Makes `root` equal to `empty`, which has the same type. @param {any} root @param {object} empty */
function emptied(root, empty) {
  if (Array.isArray(root)) root.length = 0;
  else if (typeOf(root) !== "Object") root.clear();
  else {
    for (const key of Object.keys(root)) delete root[key];
    Object.setPrototypeOf(root, Object.getPrototypeOf(empty));
  }
  return root;
}

/**
 * The library refuses the key `__proto__`, which any client can put into a command. Such keys get one more `_`.
 *
 * @param {string} key
 */
function isEscaped(key) {
  return key[0] === "_" && /^__proto__+$/.test(key);
}

/** @param {string | number} key */
function unescaped(key) {
  return typeof key === "string" && isEscaped(key) ? key.slice(0, -1) : key;
}
