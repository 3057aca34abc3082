// JSON without silent losses: `JSON.stringify` turns NaN into null, which removes a tag, and `JSON.parse` rounds.

import { TagError } from "./error.js";

/** A string, or a number with more digits than a double is sure to keep. */
const STRING_OR_LONG_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.]{15,}/g;
const OPERATORS = ["eq", "gt", "gte", "lt", "lte"];

/**
 * @param {unknown} body
 * @returns {string}
 */
export function encode(body) {
  return JSON.stringify(body, function (name, value) {
    const original = /** @type {Record<string, unknown>} */ (this)[name];
    if (original instanceof Date) return { time: value };
    if (original instanceof Uint8Array) return { bytes: original.toBase64() };
    if (value instanceof Map) return Object.fromEntries(value);
    if (typeof value === "bigint") return { decimal: String(value) };
    // Without its operand, a comparison would match every value.
    if (typeof value === "number" ? !Number.isFinite(value) : value === undefined && OPERATORS.includes(name)) {
      throw new TagError("invalid", `"${name}" is ${value}, which is not a tag value`);
    }
    // JSON drops these like `undefined`. A write would skip the tag, and a query its comparison or its prefix.
    if (typeof value === "function" || typeof value === "symbol") {
      throw new TagError("invalid", `"${name}" is a ${typeof value}, which cannot be sent: pass a value`);
    }
    return value;
  });
}

/**
 * @param {string} text
 * @returns {any} A number that a double would change becomes `{ decimal }`.
 */
export function decode(text) {
  if (!/\d[\d.]{15}/.test(text)) return JSON.parse(text);
  const digits = (/** @type {string} */ number) => number.replace(/e.*|\D/g, "").replace(/^0+/, "");
  const exact = (/** @type {string} */ token) =>
    token.startsWith('"') || digits(String(Number(token))) === digits(token) ? token : `{"decimal":"${token}"}`;
  return JSON.parse(text.replace(STRING_OR_LONG_NUMBER, exact));
}
