// `quorate/prosemirror`: collaborative rich text for ProseMirror. A whole document is one formatted text.

import { Node } from "prosemirror-model";

import { locate } from "../doc/container.js";
import { shownType } from "../doc/values.js";
import { QuorateError } from "../../shared/error.js";
import { checkArguments } from "./binding.js";
import { positionAt } from "./rich-text/boxes.js";
import { createPlugin, revert } from "./rich-text/plugin.js";
import { relate } from "./rich-text/positions.js";
import { Reader } from "./rich-text/reader.js";
import { noteRead, noteWrite, spendRead } from "./rich-text/reads.js";
import { key } from "./rich-text/sync.js";
import { configureText, deltasToNode } from "./rich-text/writer.js";
import { checkSelectionOptions } from "./selections.js";

/** @import { Schema } from "prosemirror-model" */
/** @import { EditorState, Plugin, Transaction } from "prosemirror-state" */
/** @import { SharedText } from "../doc/text.js" */

/** @typedef {import("./selections.js").SelectionOptions & import("./binding.js").UndoOptions} CollaborateOptions */

if (!("children" in Node.prototype)) {
  console.warn("quorate/prosemirror: this version of prosemirror-model is not supported. Upgrade it to 1.24 or later.");
}

/**
 * Returns a plugin that keeps an editor equal to a text. The text replaces the editor's contents within a microtask.
 *
 * @param {SharedText} text
 * @param {CollaborateOptions} [options]
 * @returns {Plugin}
 */
export function collaborate(text, options = {}) {
  checkArguments(text, options);
  checkSelectionOptions(options);
  return createPlugin(text, options);
}

/**
 * A command that reverts this editor's last group of edits, and restores the selection.
 *
 * @param {EditorState} state
 * @param {(transaction: Transaction) => void} [dispatch] Without it, the command only tells whether there is a group.
 *   The change itself comes from the text, through the view's `dispatch`.
 */
export function undo(state, dispatch) {
  return revert("undo", state, !dispatch);
}

/**
 * A command that reverts the last undo.
 *
 * @param {EditorState} state
 * @param {(transaction: Transaction) => void} [dispatch]
 */
export function redo(state, dispatch) {
  return revert("redo", state, !dispatch);
}

/**
 * Returns whether a transaction came from the text. A `filterTransaction` must let those pass.
 *
 * @param {Transaction} transaction
 */
export function isRemote(transaction) {
  const cause = transaction.getMeta(key);
  return cause !== undefined && !cause.carets;
}

/**
 * Returns the valid document that an editor with this schema shows for a text. It needs no DOM, and writes nothing.
 *
 * @param {SharedText} text
 * @param {Schema} schema
 * @returns {Node}
 */
export function readNode(text, schema) {
  checkArguments(text, {});
  if (!schema?.topNodeType) {
    throw new QuorateError("bad-argument", `expected a ProseMirror schema, not ${shownType(schema)}`);
  }
  const delta = text.toDelta();
  const { node } = new Reader(schema, delta).root;
  return noteRead(text, delta, node);
}

/**
 * Makes a text show a document, as one step. It writes only the difference, so concurrent edits stay in place.
 * Throws `bad-argument` if the text has changed since the `readNode` from which the document stems, or if it is
 * unclear which call that is. For a document that you have rebuilt, as from JSON, pass `read.copy(rebuilt.content)`.
 *
 * @param {SharedText} text
 * @param {Node} node
 * @param {{ overwrite?: boolean }} [options] `overwrite` reverts the edits since `readNode` instead.
 */
export function writeNode(text, node, { overwrite = false } = {}) {
  const schema = schemaOf(text, node);
  const contents = text.toDelta();
  const reader = new Reader(schema, contents);
  const problem = overwrite ? undefined : spendRead(text, contents, node);
  if (reader.root.node.eq(node)) return noteWrite(text, node);
  if (problem) throw new QuorateError("bad-argument", problem);
  locate(text).session.transact(() => {
    configureText(text, schema);
    for (const delta of deltasToNode(reader, node)) text.applyDelta(delta);
    // This is inside the step, because its listeners may edit the text.
    noteWrite(text, node);
  });
}

/**
 * Returns a cursor for a position. It is a string that keeps its place through edits, on every replica.
 *
 * @param {SharedText} text
 * @param {Node} node An editor's document, or a result of `readNode`.
 * @param {number} position
 * @param {"left" | "right"} [stick] The neighbour that it stays with when text is inserted at its place.
 * @returns {string}
 */
export function toCursor(text, node, position, stick = "right") {
  schemaOf(text, node);
  if (!Number.isInteger(position) || position < 0 || position > node.content.size) {
    throw new QuorateError("bad-argument", `the position must be an integer from 0 to ${node.content.size}`);
  }
  const { reader, mapping } = relate(text, node);
  return text.cursor(reader.indexAt(mapping.invert().map(position, stick === "left" ? -1 : 1)), stick);
}

/**
 * Returns the position of a cursor in a document.
 *
 * @param {SharedText} text
 * @param {Node} node An editor's document, or a result of `readNode`.
 * @param {string} cursor
 * @returns {number}
 */
export function toPosition(text, node, cursor) {
  schemaOf(text, node);
  const { reader, mapping } = relate(text, node);
  const index = text.resolve(cursor);
  return mapping.map(positionAt(reader.root, index), cursor === text.cursor(index, "left") ? -1 : 1);
}

/** Also checks both arguments. @param {SharedText} text @param {Node} node */
function schemaOf(text, node) {
  checkArguments(text, {});
  const schema = node?.type?.schema;
  if (schema && node.type === schema.topNodeType) return schema;
  throw new QuorateError("bad-argument", "expected the top node of a document; convert JSON by schema.nodeFromJSON");
}
