// Remembers the results of `readNode`, so that `writeNode` can refuse a document that lacks later edits.
//
// A document is traced to its read through the objects that ProseMirror's transforms keep. One that was rebuilt, as
// from JSON, has none of those. It is accepted only if every read from which it can stem is current.

import { locate } from "../../doc/container.js";
import { idOfText } from "../../doc/text.js";

/** @import { Node } from "prosemirror-model" */
/** @import { SharedText, TextDelta } from "../../doc/text.js" */

/**
 * @typedef {object} Read
 * @property {string} id The text within its document.
 * @property {object} session The editing session that was read.
 * @property {Uint8Array} version Identifies the other replicas of that document.
 * @property {string} contents What the reader knows, as JSON.
 * @property {Ledger} [ledger] Set until the read is spent on a write.
 */

/**
 * The reads of one text that are not spent yet. Most never are, so they are only counted.
 *
 * @typedef {object} Ledger
 * @property {Read} latest
 * @property {number} unspent
 * @property {boolean} isMixed Whether unspent reads have shown different contents.
 */

/** The read that created a node, or the attributes of a top node. */
const creators = /** @type {WeakMap<object, Read>} */ (new WeakMap());
/** For each editing session, the ledgers of its texts. */
const ledgers = /** @type {WeakMap<object, Map<string, Ledger>>} */ (new WeakMap());

const OUT_OF_DATE =
  "the text has changed since readNode, so writeNode would revert those edits. Nothing was written. Call readNode " +
  "again, and repeat your change without awaiting. To discard the edits, pass { overwrite: true }.";
const UNKNOWN_READ =
  "writeNode cannot tell from which readNode this document stems, so it could revert later edits. Nothing was " +
  "written. Pass read.copy(node.content), where `read` is the result of your readNode. To replace whatever the text " +
  "has, pass { overwrite: true }.";

/**
 * Returns an equal document that can be traced to this read.
 *
 * @param {SharedText} text
 * @param {TextDelta} delta
 * @param {Node} node The document that `delta` shows.
 */
export function noteRead(text, delta, node) {
  const read = readOf(text, delta);
  const ledger = ledgersOf(text).get(read.id) ?? { latest: read, unspent: 0, isMixed: false };
  ledgersOf(text).set(read.id, ledger);
  ledger.isMixed ||= ledger.unspent > 0 && ledger.latest.contents !== read.contents;
  ledger.latest = read;
  ledger.unspent++;
  read.ledger = ledger;
  // A transform keeps the top node's attributes even if it changes every block. This copy shares them with no other.
  const own = node.type.create({ ...node.attrs }, node.content, node.marks);
  creators.set(own.attrs, read);
  attribute(own, read);
  return own;
}

/**
 * Spends the read from which a document stems. Returns why writing it could revert edits, if it could.
 *
 * @param {SharedText} text
 * @param {TextDelta} delta The current contents.
 * @param {Node} node
 * @returns {string | undefined}
 */
export function spendRead(text, delta, node) {
  const contents = JSON.stringify(delta);
  const sources = sourcesOf(text, node);
  // One current source suffices: the caller has copied parts of an older read into it.
  const source = sources.find((read) => read.contents === contents) ?? sources[0];
  if (source) {
    if (source.ledger?.unspent) source.ledger.unspent--;
    source.ledger = undefined;
    return source.contents === contents ? undefined : OUT_OF_DATE;
  }
  const ledger = ledgersOf(text).get(idOfText(text));
  // No one has read the text here, so the caller is replacing it.
  if (!ledger) return undefined;
  // Each read allows one write. A second one could pass on the read that someone else makes in between.
  if (ledger.isMixed || ledger.unspent === 0) return UNKNOWN_READ;
  ledger.unspent--;
  if (ledger.latest.contents === contents) return undefined;
  // A repeated call must not pass on a later read.
  attribute(node, { ...ledger.latest, ledger: undefined });
  return OUT_OF_DATE;
}

/** The writer knows the result of its own write, and may go on from it. @param {SharedText} text @param {Node} node */
export function noteWrite(text, node) {
  const wasRead = ledgersOf(text).has(idOfText(text)) || sourcesOf(text, node).length > 0;
  if (wasRead) attribute(node, readOf(text, text.toDelta()));
}

/** @param {SharedText} text @param {TextDelta} delta @returns {Read} */
function readOf(text, delta) {
  const { session } = locate(text);
  return { id: idOfText(text), session, version: session.state.version(), contents: JSON.stringify(delta) };
}

/** @param {Node} node @param {Read} read */
function attribute(node, read) {
  // Other top nodes share their attributes with every document of the schema.
  if (creators.has(node.attrs)) creators.set(node.attrs, read);
  node.descendants((child) => void creators.set(child, read));
}

/** @param {SharedText} text @param {Node} node @returns {Read[]} */
function sourcesOf(text, node) {
  const { session } = locate(text);
  const id = idOfText(text);
  // A server gives a follower a copy of the document, and may load the document again between a read and its write.
  const isOfText = (/** @type {Read} */ read) =>
    read.id === id && (read.session === session || session.state.overlaps(read.version));
  const top = creators.get(node.attrs);
  if (top && isOfText(top)) return [top];
  const reads = /** @type {Set<Read | undefined>} */ (new Set());
  node.descendants((child) => void reads.add(creators.get(child)));
  return [...reads].flatMap((read) => (read && isOfText(read) ? [read] : []));
}

/** @param {SharedText} text */
function ledgersOf(text) {
  const { session } = locate(text);
  const texts = ledgers.get(session) ?? new Map();
  ledgers.set(session, texts);
  return /** @type {Map<string, Ledger>} */ (texts);
}
