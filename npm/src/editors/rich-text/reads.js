// Remembers the results of `readNode`, so that `writeNode` can refuse a document that lacks later edits.

import { locate } from "../../doc/container.js";
import { idOfText } from "../../doc/text.js";
import { QuorateError } from "../../error.js";
import { isSameText } from "../identity.js";

/** @import { Node } from "prosemirror-model" */
/** @import { SharedText, TextDelta } from "../../doc/text.js" */

/**
 * @typedef {object} Read
 * @property {SharedText} text
 * @property {TextDelta} delta The contents that the reader knows.
 */

/** The read that created a node. ProseMirror's transforms keep the nodes that they do not change. */
const creators = /** @type {WeakMap<Node, Read>} */ (new WeakMap());
/** For each document and text, the latest read. */
const latest = /** @type {WeakMap<object, Map<string, Read>>} */ (new WeakMap());

const OUT_OF_DATE =
  "the text has changed since readNode, so writeNode would revert those edits. Nothing was written. Call readNode " +
  "again, and repeat your change without awaiting. To discard the edits, pass { overwrite: true }.";

/** @param {SharedText} text @param {TextDelta} delta @param {Node} node The document that `delta` shows. */
export function noteRead(text, delta, node) {
  const read = { text, delta };
  latestOf(text).set(idOfText(text), read);
  node.descendants((child) => void creators.set(child, read));
}

/**
 * Throws if a document stems from a read of the text that is out of date.
 *
 * @param {SharedText} text
 * @param {TextDelta} delta The current contents.
 * @param {Node} node
 */
export function checkCurrent(text, delta, node) {
  const read = latestOf(text).get(idOfText(text));
  if (!read) return;
  const sources = sourcesOf(text, node);
  // A document that went through JSON has none of the nodes that were read.
  if (sources.size === 0) sources.add(read);
  // One current source suffices: the caller has copied parts of an older read into it.
  const contents = JSON.stringify(delta);
  if ([...sources].some((source) => JSON.stringify(source.delta) === contents)) return;
  throw new QuorateError("bad-argument", OUT_OF_DATE);
}

/** The writer knows the result of its own write, and may go on from it. @param {SharedText} text @param {Node} node */
export function noteWrite(text, node) {
  if (latestOf(text).has(idOfText(text))) noteRead(text, text.toDelta(), node);
}

/** @param {SharedText} text @param {Node} node */
function sourcesOf(text, node) {
  const reads = /** @type {Set<Read | undefined>} */ (new Set());
  node.descendants((child) => void reads.add(creators.get(child)));
  return new Set([...reads].flatMap((read) => (read && isSameText(read.text, text) ? [read] : [])));
}

/** @param {SharedText} text */
function latestOf(text) {
  const { session } = locate(text);
  const reads = latest.get(session) ?? new Map();
  latest.set(session, reads);
  return /** @type {Map<string, Read>} */ (reads);
}
