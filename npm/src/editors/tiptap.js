// `quorate/tiptap`: the ProseMirror binding as a Tiptap extension.

import { Extension } from "@tiptap/core";
import { Plugin } from "prosemirror-state";

import { collaborate, redo, undo } from "./prosemirror.js";

/** @typedef {import("./tiptap-types.js").CollaborationOptions} CollaborationOptions */

/**
 * Keeps an editor equal to the option `text`, and adds the commands `undo` and `redo`. Turn Tiptap's own history off
 * with `StarterKit.configure({ undoRedo: false })`.
 *
 * @type {Extension<CollaborationOptions>}
 */
export const Collaboration = Extension.create({
  // Tiptap gives the name "collaboration" a meaning for Yjs: invalid initial content removes that extension.
  name: "quorate",
  // The undo keys come before those of other extensions.
  priority: 1000,

  addCommands() {
    return this.options.undo === false ? {} : { undo: () => commandOf(undo), redo: () => commandOf(redo) };
  },

  addProseMirrorPlugins() {
    const { text, ...options } = this.options;
    return [collaborate(text, options), new Plugin({ filterTransaction: deferTrailingNode })];
  },
});

/** @param {typeof undo} command @returns {import("@tiptap/core").Command} */
function commandOf(command) {
  return ({ tr, state, dispatch }) => {
    // The binding dispatches its own transaction, after which Tiptap's would be out of date.
    if (dispatch) tr.setMeta("preventDispatch", true);
    return command(state, dispatch);
  };
}

/**
 * StarterKit appends a last paragraph after any transaction, so merely focusing an editor would write.
 *
 * @param {import("prosemirror-state").Transaction} transaction
 */
function deferTrailingNode(transaction) {
  if (!transaction.docChanged) transaction.setMeta("skipTrailingNode", true);
  return true;
}
