// Saves and restores the `state` of a machine that has no `snapshot`. `core/host/FORMAT.md` specifies the format.
//
// A snapshot keeps all that `apply` can observe, including the order of keys and which objects are shared. Otherwise a
// restored node would behave differently from one that has run all along.

import { QuorateError } from "../../error.js";
import { parse, stringify } from "./devalue.js";
import { requireStorable, typeOf } from "./storable.js";

const HEADER = "quorate-state/1\n";
/** The types that can be refilled in place. */
const ROOTS = ["Object", "Array", "Map", "Set"];

/** @typedef {import("./commands.js").ManagedStateMachine<any, any>} Managed */
/** @typedef {{ snapshot(): Uint8Array | Promise<Uint8Array>, restore(state: Uint8Array): unknown } | Managed} Whole */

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

/** Returns whether the node saves this machine's `state`. @param {object} machine @returns {machine is Managed} */
export function isManaged(machine) {
  return "state" in machine && Object(machine).snapshot === undefined && !("snapshotStream" in machine);
}

/** Throws unless a snapshot can hold all of this `state`. @param {unknown} state */
export function requireState(state) {
  if (!ROOTS.includes(typeOf(state))) {
    const message = "the `state` of a machine must be an object, such as `{ count: 0 }`, an array, a Map or a Set";
    throw new QuorateError("bad-argument", message);
  }
  requireStorable(state);
}

/** Takes a snapshot of a machine that does not stream. @param {Whole} machine */
export function snapshotWhole(machine) {
  if (!isManaged(machine)) return machine.snapshot();
  requireState(machine.state);
  return new TextEncoder().encode(HEADER + stringify(machine.state, REDUCERS, { operations: WRITING }));
}

/** Restores a machine that does not stream. @param {Whole} machine @param {Uint8Array} bytes */
export async function restoreWhole(machine, bytes) {
  const decoder = new TextDecoder();
  if (isManaged(machine) && decoder.decode(bytes.subarray(0, HEADER.length)) === HEADER) {
    const state = parseInto(machine.state, decoder.decode(bytes.subarray(HEADER.length)));
    if (state !== machine.state) machine.state = state;
  } else if (machine.restore) await machine.restore(bytes);
  else {
    const message = "the snapshot has the machine's earlier format: keep its `restore`, and fill `state` there";
    throw new QuorateError("bad-argument", message);
  }
}

/**
 * Decodes a state into `root`, which the program may refer to. It returns a new object instead if `root` is frozen or
 * has another type.
 *
 * @param {any} root @param {string} text
 */
function parseInto(root, text) {
  // The library creates the root first.
  let isFirst = true;
  /** @param {any} empty */
  const create = (empty) => {
    const fits = isFirst && Object.isExtensible(root) && typeOf(root) === typeOf(empty);
    isFirst = false;
    return fits ? emptied(root, empty) : empty;
  };
  /** @type {import("devalue").ParseOptions["operations"]} */
  const operations = {
    createObject: () => create({}),
    createNullPrototypeObject: () => create(Object.create(null)),
    createArray: (length) => Object.assign(create([]), { length }),
    createSparseArray: (length) => Object.assign(create([]), { length }),
    createMap: () => create(new Map()),
    createSet: () => create(new Set()),
    set(target, key, value) {
      const name = unescaped(key);
      // An assignment to `__proto__` would change the prototype.
      if (name !== "__proto__") target[name] = value;
      else Object.defineProperty(target, name, { value, writable: true, enumerable: true, configurable: true });
    },
  };
  return parse(text, REVIVERS, { operations });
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
