// `quorate/codemirror`: collaborative editing for CodeMirror 6.

import { EditorState, Prec } from "@codemirror/state";
import { EditorView, keymap } from "@codemirror/view";

import { checkArguments } from "./binding.js";
import { config } from "./codemirror-config.js";
import { binding, plugin } from "./codemirror-plugin.js";
import { remoteSelections } from "./codemirror-selections.js";
import { checkSelectionOptions } from "./selections.js";

/** @typedef {import("./selections.js").SelectionOptions} SelectionOptions */
/** @typedef {SelectionOptions & import("./binding.js").UndoOptions} CollaborateOptions */

/**
 * Returns an extension that keeps an editor equal to a text. The text replaces whatever the editor had before.
 * You can call this in every render: the view keeps its undo history while the text is the same.
 *
 * @param {import("../doc/text.js").SharedText} text
 * @param {CollaborateOptions} [options]
 * @returns {import("@codemirror/state").Extension}
 */
export function collaborate(text, options = {}) {
  checkArguments(text, options);
  checkSelectionOptions(options);
  return [
    config.of({ ...options, text }),
    core,
    options.undo === false ? [] : undoKeys,
    options.presence ? remoteSelections : [],
  ];
}

/**
 * A command that reverts this editor's last group of edits, and restores the selection.
 *
 * @param {EditorView} view
 */
export function undo(view) {
  return view.plugin(plugin)?.sync.revert("undo") ?? false;
}

/**
 * A command that reverts the last undo.
 *
 * @param {EditorView} view
 */
export function redo(view) {
  return view.plugin(plugin)?.sync.revert("redo") ?? false;
}

/**
 * Consumes the key even if there is nothing to revert. Otherwise it would go on to CodeMirror's own history, which
 * `basicSetup` includes, or to the browser's.
 *
 * @param {typeof undo} command
 */
const consuming = (command) => (/** @type {EditorView} */ view) => command(view) || true;

const core = Prec.highest([
  binding,
  // By default CodeMirror counts CR LF as one character, which would shift every later index.
  EditorState.lineSeparator.of("\n"),
  EditorView.clipboardInputFilter.of((pasted) => pasted.replace(/\r\n?/g, "\n")),
]);

const undoKeys = Prec.high([
  keymap.of([
    { key: "Mod-z", run: consuming(undo), shift: consuming(redo) },
    { win: "Ctrl-y", linux: "Ctrl-y", run: consuming(redo) },
  ]),
  EditorView.domEventHandlers({
    beforeinput: ({ inputType }, view) =>
      inputType.startsWith("history") && consuming(inputType === "historyUndo" ? undo : redo)(view),
  }),
]);
