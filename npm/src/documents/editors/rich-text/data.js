// Helpers for JSON values and sorted arrays.

/** @typedef {Record<string, any>} Fields */

/** @param {unknown} value @returns {value is Fields} */
export function isRecord(value) {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** @param {any} one @param {any} other @returns {boolean} */
export function isEqual(one, other) {
  if (one === other) return true;
  if (!one || !other || typeof one !== "object" || typeof other !== "object") return false;
  const keys = Object.keys(one);
  if (Array.isArray(one) !== Array.isArray(other) || keys.length !== Object.keys(other).length) return false;
  return keys.every((key) => isEqual(one[key], other[key]));
}

/** @param {Fields} fields */
export function unlessEmpty(fields) {
  return Object.keys(fields).length > 0 ? fields : undefined;
}

/** @param {Fields | undefined} fields @param {(name: string, value: any) => unknown} test @returns {Fields} */
export function pick(fields, test) {
  return Object.fromEntries(Object.entries(fields ?? {}).filter(([name, value]) => test(name, value)));
}

/** The attributes of a delta that turn `old` into `now`. @param {Fields} [old] @param {Fields} [now] */
export function changeBetween(old = {}, now = {}) {
  const change = pick(now, (name, value) => !isEqual(value, old[name]));
  for (const name of Object.keys(old)) if (now[name] === undefined) change[name] = null;
  return unlessEmpty(change);
}

/**
 * Applies the user's change from `old` to `now` to the stored fields. Those that the editor never showed are kept.
 *
 * @param {unknown} stored @param {Fields} [old] @param {Fields} [now]
 */
export function amend(stored, old = {}, now = {}) {
  const fields = isRecord(stored) ? { ...stored } : {};
  for (const name of Object.keys(changeBetween(old, now) ?? {})) {
    if (now[name] === undefined) delete fields[name];
    else fields[name] = now[name];
  }
  return fields;
}

/** An item that is known to exist. @template T @param {ArrayLike<T>} items @param {number} index */
export function at(items, index) {
  return /** @type {T} */ (items[index]);
}

/** The index of the last item that starts at or before a place, or 0. @param {{ start: number }[]} items */
export function search(items, /** @type {number} */ place) {
  let low = 0;
  let high = items.length - 1;
  while (low < high) {
    const middle = (low + high + 1) >> 1;
    if (at(items, middle).start <= place) low = middle;
    else high = middle - 1;
  }
  return low;
}
