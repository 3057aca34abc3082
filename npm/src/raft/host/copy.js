// Copies what a read returns, so that its caller can neither change the replicated state nor see it change.

import { extraKeysOf, isLongAndDense } from "./lists.js";
import { storableTypeOf, typeOf } from "./storable.js";

const ITERATORS = ["Array Iterator", "Map Iterator", "Set Iterator", "Iterator Helper", "Generator"];

/**
 * Copies every part of a value that a `state` can hold, with its type. An iterator is read to its end, and becomes
 * one over copies. Other parts, such as functions and instances of classes, are passed through. Shared objects and
 * cycles stay so within the copy.
 *
 * @template T @param {T} value @returns {T}
 */
export function copyOf(value) {
  if (typeof value !== "object" || value === null) return value;
  if (value instanceof Promise) return /** @type {T} */ (value.then(copyOf));
  /** @type {Map<object, object>} */
  const copies = new Map();
  /** Returns the copy of a part, which is filled later. @param {any} part @returns {any} */
  const copy = (part) => {
    if (typeof part !== "object" || part === null) return part;
    const known = copies.get(part);
    if (known) return known;
    const type = storableTypeOf(part);
    if (type === undefined && !ITERATORS.includes(typeOf(part))) return part;
    // An iterator would yield the state's own objects, and see later commands. A generator may reuse one item.
    const shell = type === undefined ? Array.from(part, copyOf).values() : shellOf(part, type);
    copies.set(part, shell);
    return shell;
  };
  const root = copy(value);
  // The loop also reaches the entries that it adds. Without recursion, no state is too deep.
  for (const [source, target] of copies) fill(source, target, copy);
  return root;
}

/** Returns an empty container, or a copy of a date or of bytes. @param {any} source @param {string} type */
function shellOf(source, type) {
  switch (type) {
    case "Object":
      return Object.getPrototypeOf(source) === null ? Object.create(null) : {};
    case "Array":
      return [];
    case "Map":
      return new Map();
    case "Set":
      return new Set();
    case "Date":
      return new Date(source.getTime());
    case "ArrayBuffer":
      return source.slice(0);
    default: {
      const { buffer } = new Uint8Array(source.buffer, source.byteOffset, source.byteLength).slice();
      return globalThis.Buffer?.isBuffer(source) ? globalThis.Buffer.from(buffer) : new source.constructor(buffer);
    }
  }
}

/** @param {any} source @param {any} target @param {(part: unknown) => unknown} copy */
function fill(source, target, copy) {
  const isArray = Array.isArray(source);
  if (isArray && isLongAndDense(source)) {
    for (const item of source) target.push(copy(item));
    return;
  }
  if (target instanceof Map) for (const [key, item] of source) target.set(copy(key), copy(item));
  else if (target instanceof Set) for (const item of source) target.add(copy(item));
  for (const key of ArrayBuffer.isView(source) ? extraKeysOf(source) : Reflect.ownKeys(source)) {
    if (isArray && key === "length") extend(target, source.length);
    else copyProperty(source, target, key, copy);
  }
}

/** An assignment to `length` would allocate every hole. @param {unknown[]} array @param {number} length */
function extend(array, length) {
  if (array.length === length) return;
  array[length - 1] = undefined;
  delete array[length - 1];
}

/** @param {object} source @param {any} target @param {string | symbol} key @param {(part: unknown) => unknown} copy */
function copyProperty(source, target, key, copy) {
  const property = /** @type {PropertyDescriptor} */ (Object.getOwnPropertyDescriptor(source, key));
  const { value, enumerable } = property;
  if (!("value" in property)) Object.defineProperty(target, key, property);
  // An assignment is faster, but would run into an inherited property such as `__proto__`.
  else if (enumerable && !(key in target)) target[key] = copy(value);
  else Object.defineProperty(target, key, { value: copy(value), enumerable, writable: true, configurable: true });
}
