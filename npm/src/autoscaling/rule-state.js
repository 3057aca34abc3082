// Copies the state of a user's scaling rule, and refuses whatever would not come back from its saved form unchanged.

/** Saved state is read up to a depth of 128. This leaves room for the objects around the rule's own. */
const MAX_DEPTH = 64;

/**
 * Returns a copy of `value`, or throws a `TypeError` that names the field which is not JSON data.
 *
 * @param {any} value
 * @param {string} [field] The name of the nearest field around `value`.
 * @param {number} [depth]
 * @returns {any}
 */
export function copyState(value, field = "state", depth = 0) {
  const found = problem(value, depth);
  if (found) throw new TypeError(`\`state\` must be JSON data, but its field \`${field}\` ${found}`);
  if (value === null || typeof value !== "object") return value;
  if (Array.isArray(value)) return Array.from(value, (item) => copyState(item, field, depth + 1));
  // JSON leaves out a field that is `undefined`, and reading it later gives the same.
  const entries = Object.entries(value).filter(([, item]) => item !== undefined);
  return Object.fromEntries(entries.map(([name, item]) => [copyState(name, field), copyState(item, name, depth + 1)]));
}

/** Returns whether `value` is an object without a class. It may come from another realm. @param {unknown} value */
export function isPlainObject(value) {
  if (value === null || typeof value !== "object") return false;
  const prototype = Object.getPrototypeOf(value);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
}

/** @param {any} value @param {number} depth */
function problem(value, depth) {
  if (value === null || typeof value === "boolean") return undefined;
  if (value === undefined) return "has `undefined` in an array";
  if (typeof value === "number") return Number.isFinite(value) ? undefined : `is ${value}`;
  if (typeof value === "string") return value.isWellFormed() ? undefined : "has a string with half a surrogate pair";
  if (!Array.isArray(value) && !isPlainObject(value)) return `is a ${value.constructor?.name || "class instance"}`;
  return depth < MAX_DEPTH ? undefined : `contains itself, or is nested more than ${MAX_DEPTH} levels deep`;
}
