// `quorate/tiptap`: the ProseMirror binding as a Tiptap extension.

import { Extension } from "@tiptap/core";

import { collaborate, redo, undo } from "./prosemirror.js";
import { adaptEditor, createAdapter } from "./tiptap-adapter.js";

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

  onBeforeCreate() {
    adaptEditor(this.editor);
  },

  addCommands() {
    return this.options.undo === false ? {} : { undo: () => commandOf(undo), redo: () => commandOf(redo) };
  },

  addProseMirrorPlugins() {
    const { text, ...options } = this.options;
    return [collaborate(text, options), createAdapter(this.editor)];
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
