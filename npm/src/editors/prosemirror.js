// `quorate/prosemirror`: collaborative rich text for ProseMirror. A whole document is one formatted text.

import { shownType } from "../doc/values.js";
import { QuorateError } from "../error.js";
import { checkArguments } from "./binding.js";
import { createPlugin, revert } from "./rich-text/plugin.js";
import { Reader } from "./rich-text/reader.js";
import { key } from "./rich-text/sync.js";
import { configureMarks, deltaToNode } from "./rich-text/writer.js";
import { checkSelectionOptions } from "./selections.js";

/** @import { Node, Schema } from "prosemirror-model" */
/** @import { EditorState, Plugin, Transaction } from "prosemirror-state" */
/** @import { SharedText } from "../doc/text.js" */

/** @typedef {import("./selections.js").SelectionOptions & import("./binding.js").UndoOptions} CollaborateOptions */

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
  return new Reader(schema, text.toDelta()).root.node;
}

/**
 * Replaces the contents of a text by a document, as one step. An equal document writes nothing.
 *
 * @param {SharedText} text
 * @param {Node} node
 */
export function writeNode(text, node) {
  checkArguments(text, {});
  const schema = node?.type?.schema;
  if (!schema || node.type !== schema.topNodeType) {
    throw new QuorateError("bad-argument", "expected the top node of a document; convert JSON by schema.nodeFromJSON");
  }
  const reader = new Reader(schema, text.toDelta());
  if (reader.root.node.eq(node)) return;
  configureMarks(text, schema);
  text.applyDelta(deltaToNode(reader, node));
}
