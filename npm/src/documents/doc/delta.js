// Validates deltas and attributes on their way into WebAssembly.

import { QuorateError } from "../../shared/error.js";
import { checkCount, checkPlain, checkRecord, checkString, checkText, shownType } from "./values.js";

/** @import { TextDelta } from "./text.js" */

const KINDS = /** @type {const} */ (["retain", "insert", "delete"]);

/**
 * For each part: its kind, its string or length, and then the name and the JSON of each attribute.
 *
 * @param {Readonly<TextDelta>} delta
 */
export function packDelta(delta) {
  if (Array.isArray(delta)) return Array.from(delta, packPart);
  throw new QuorateError("bad-argument", `a delta must be an array, like Quill's ops, not ${shownType(delta)}`);
}

/** @param {TextDelta[number]} part */
function packPart(part) {
  const [kind, other] = KINDS.filter((kind) => part?.[kind] !== undefined);
  if (!kind || other) {
    throw new QuorateError("bad-argument", "each part of a delta must have exactly one of retain, insert and delete");
  }
  if (kind === "insert") checkString(part.insert, "the inserted text");
  else checkCount(part[kind], "an index or length");
  const attributes = part.attributes ?? {};
  checkRecord(attributes, "the attributes");
  const packed = [kind, part[kind]];
  for (const [name, value] of Object.entries(attributes)) {
    if (value === undefined) continue;
    checkPlain(value, `the attribute ${name}`);
    packed.push(checkText(name, "the name of an attribute"), JSON.stringify(value, sortKeys));
  }
  return packed;
}

/** The kernel compares values as text. @param {string} _ @param {unknown} value */
function sortKeys(_, value) {
  if (!value || typeof value !== "object" || Array.isArray(value)) return value;
  return Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)));
}
