// `quorate/codemirror`: collaborative editing for CodeMirror 6.

import { EditorState, Facet, Prec } from "@codemirror/state";
import { EditorView, ViewPlugin, keymap } from "@codemirror/view";

import { Presence } from "../doc/presence.js";
import { checkFunction } from "../doc/values.js";
import { QuorateError } from "../error.js";
import { checkArguments } from "./binding.js";
import { remoteSelections } from "./codemirror-selections.js";
import { SyncPlugin } from "./codemirror-sync.js";

/**
 * @typedef {object} SelectionOptions
 * @property {Presence} [presence] Pass `doc.presence` to share this editor's selection and show those of others.
 * @property {import("./selections.js").Identify} [identify] Returns the name and CSS color of a participant. By default
 *   they are the fields `name` and `color` of its presence state.
 */

/** @typedef {SelectionOptions & import("./binding.js").UndoOptions} CollaborateOptions */

/** Lets the commands find the plugin of a view. @type {Facet<ViewPlugin<SyncPlugin>>} */
const plugins = Facet.define();

/**
 * Returns an extension that keeps an editor equal to a text. The text replaces whatever the editor had before.
 *
 * @param {import("../doc/text.js").SharedText} text
 * @param {CollaborateOptions} [options]
 * @returns {import("@codemirror/state").Extension}
 */
export function collaborate(text, options = {}) {
  const { presence, identify } = options;
  checkArguments(text, options);
  if (identify) checkFunction(identify, "options.identify");
  if (presence && !(presence instanceof Presence)) {
    throw new QuorateError("bad-argument", "options.presence must be the `presence` of a document");
  }
  const { afterComposition } = SyncPlugin.prototype;
  const plugin = ViewPlugin.define((view) => new SyncPlugin(view, text, options), {
    eventObservers: { compositionend: afterComposition, blur: afterComposition },
  });
  return [
    Prec.highest([
      plugin,
      plugins.of(plugin),
      EditorView.updateListener.of(({ view }) => view.plugin(plugin)?.afterUpdate()),
      // By default CodeMirror counts CR LF as one character, which would shift every later index.
      EditorState.lineSeparator.of("\n"),
      EditorView.clipboardInputFilter.of((pasted) => pasted.replace(/\r\n?/g, "\n")),
    ]),
    options.undo === false ? [] : undoKeys,
    presence ? remoteSelections(text, presence, identify) : [],
  ];
}

/**
 * A command that reverts this editor's last group of edits, and restores the selection.
 *
 * @param {EditorView} view
 */
export function undo(view) {
  return view.state.facet(plugins).some((plugin) => view.plugin(plugin)?.revert("undo"));
}

/**
 * A command that reverts the last undo.
 *
 * @param {EditorView} view
 */
export function redo(view) {
  return view.state.facet(plugins).some((plugin) => view.plugin(plugin)?.revert("redo"));
}

/**
 * Consumes the key even if there is nothing to revert. Otherwise CodeMirror's own history, which `basicSetup`
 * includes, would revert the same edits again.
 *
 * @param {typeof undo} command
 */
const consuming = (command) => (/** @type {EditorView} */ view) => command(view) || true;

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
