// Finds the properties that an array or a typed array has beside its items.
//
// JavaScript lists those only together with a string for every index, which takes far longer than the items do. So a
// long list is searched in other ways, which see only its enumerable properties.

/** Up to these lengths, all keys are listed. */
const SHORT_ARRAY = 10_000;
const SHORT_VIEW = 256;

const isDeepEqual = globalThis.process?.getBuiltinModule?.("node:util")?.isDeepStrictEqual;

/** Returns whether an array is long, and has neither holes nor other properties. @param {unknown[]} array */
export function isLongAndDense(array) {
  if (array.length <= SHORT_ARRAY) return false;
  for (let at = 0; at < array.length; at++) if (array[at] === undefined && !(at in array)) return false;
  return Object.values(array).length === array.length && Object.getOwnPropertySymbols(array).length === 0;
}

/**
 * Returns the keys of bytes that are not indices. Outside Node, a long typed array cannot be searched.
 *
 * @param {ArrayBufferView | ArrayBuffer} bytes
 */
export function extraKeysOf(bytes) {
  if (!ArrayBuffer.isView(bytes) || !(Symbol.iterator in bytes)) return Reflect.ownKeys(bytes);
  const view = /** @type {Uint8Array} */ (bytes);
  const isBare = view.length > SHORT_VIEW && (isDeepEqual?.(view, view.subarray()) ?? true);
  return isBare ? [] : Reflect.ownKeys(view).slice(view.length);
}
