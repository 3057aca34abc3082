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

/** Encodes a value, or throws with the path of a part that would be lost. @param {unknown} value */
export function textOf(value) {
  return encode(value).text;
}

/** Like `textOf`, and returns the objects in the order in which `parseInto` numbers them. @param {unknown} value */
export function encode(value) {
  const objects = requireStorable(value);
  return { text: stringify(value, REDUCERS, { operations: WRITING }), objects };
}

/**
 * Decodes a state into objects that the program may refer to. It creates a new object wherever there is none, or that
 * is frozen, sealed or of another type.
 *
 * @param {Map<number, any>} targets By the number of the object that each is to hold. The root has the number 0.
 * @param {string} text
 * @param {Set<object>} [filled] Receives the targets that now hold a part of the state.
 */
export function parseInto(targets, text, filled = new Set()) {
  let number = -1;
  /** @param {any} fresh An empty container, a date or bytes. */
  const adopt = (fresh) => {
    const target = targets.get(number);
    // One object cannot hold two parts of the state.
    if (target === undefined || filled.has(target) || !canHold(target, fresh)) return fresh;
    filled.add(target);
    return overwritten(target, fresh);
  };
  /** @param {any} fresh */
  const create = (fresh) => {
    number += 1;
    return adopt(fresh);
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
    fromISOString: (iso) => create(new Date(iso)),
    // Each view has its own buffer, which is decoded just before it. The two have one number.
    fromArrayBuffer: create,
    fromViewInfo: (type, buffer) => adopt(new (Object(globalThis)[type])(buffer)),
    set(target, key, value) {
      if (typeof key === "string" && /^\d/.test(key) && !indexed.has(target)) indexed.add(sparse(target));
      put(target, unescaped(key), value);
    },
  };
  const Buffer = (/** @type {Uint8Array} */ it) => {
    return globalThis.Buffer ? adopt(globalThis.Buffer.from(it.buffer, it.byteOffset, it.length)) : it;
  };
  return parse(text, { Buffer }, { operations });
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

/** Returns whether `target` can be made equal to `fresh`. @param {any} target @param {any} fresh */
function canHold(target, fresh) {
  const type = typeOf(target);
  if (!Object.isExtensible(target) || type !== typeOf(fresh)) return false;
  // The keys are deleted and added again, which restores their order.
  if (type === "Object") return Object.keys(target).every((key) => isRemovable(target, key));
  // A `Buffer` has the type of a `Uint8Array`, but other methods.
  return target.byteLength === fresh.byteLength && target.constructor.name === fresh.constructor.name;
}

/** @param {object} object @param {string} key */
function isRemovable(object, key) {
  return Object.getOwnPropertyDescriptor(object, key)?.configurable;
}

/** Makes `target` equal to `fresh`. @param {any} target @param {any} fresh An empty container, a date or bytes. */
function overwritten(target, fresh) {
  const type = typeOf(target);
  if (type === "Object") {
    for (const key of Object.keys(target)) delete target[key];
    Object.setPrototypeOf(target, Object.getPrototypeOf(fresh));
  } else if (type === "Array") target.length = 0;
  else if (type === "Map" || type === "Set") target.clear();
  else if (type === "Date") target.setTime(fresh.getTime());
  else bytesOf(target).set(bytesOf(fresh));
  return target;
}

/** @param {ArrayBuffer | ArrayBufferView} it */
function bytesOf(it) {
  return ArrayBuffer.isView(it) ? new Uint8Array(it.buffer, it.byteOffset, it.byteLength) : new Uint8Array(it);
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
