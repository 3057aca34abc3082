// The ProseMirror plugin: connects views to their bindings, and handles the undo keys.

import { keydownHandler } from "prosemirror-keymap";
import { Plugin } from "prosemirror-state";
import { DecorationSet } from "prosemirror-view";

import { refusesFreed } from "../binding.js";
import { isSameText } from "../identity.js";
import { Carets } from "./carets.js";
import { ViewSync, key, transitions } from "./sync.js";

/** @import { Schema } from "prosemirror-model" */
/** @import { Command, EditorState, StateField, Transaction } from "prosemirror-state" */
/** @import { EditorView } from "prosemirror-view" */
/** @import { SharedText } from "../../doc/text.js" */
/** @import { CollaborateOptions } from "../prosemirror.js" */

/** @typedef {CollaborateOptions & { text: SharedText, schema: Schema }} Config */
/** @typedef {{ config: Config, sync: ViewSync, carets?: Carets }} Attachment */

/**
 * @typedef {object} State
 * @property {DecorationSet} carets
 * @property {{ view: EditorView }} [cause] Set if the last root transaction was the binding's own.
 */

const FIXED_OPTIONS = /** @type {const} */ (["schema", "undo", "groupWithin", "history", "presence"]);
/** ProseMirror reads the last changes of a composition up to 20 ms after its end. */
const COMPOSITION_END_MS = 30;

/** What outlasts a plugin view, which every `reconfigure` replaces. @type {WeakMap<EditorView, Attachment>} */
const attachments = new WeakMap();

/** @param {SharedText} text @param {CollaborateOptions} options @returns {Plugin} */
export function createPlugin(text, options) {
  /** @type {Set<EditorView>} */
  const views = new Set();
  const hasUndo = options.undo !== false;
  return new Plugin({
    key,
    views,
    state: field,
    filterTransaction(transaction, state) {
      if (!transaction.docChanged || transaction.getMeta(key)) return true;
      if (refusesFreed(text)) return false;
      // The state of an earlier plugin can already ask for the positions of cursors.
      noteTransition(transaction, state);
      return !followsRemote(state) && ![...views].some((view) => attachments.get(view)?.sync.refusesEdits(state));
    },
    view(view) {
      const attachment = attach(view, { ...options, text, schema: view.state.schema });
      views.add(view);
      return {
        update(_, previous) {
          if (previous?.doc !== view.state.doc || attachment.sync.isStalled) attachment.sync.update();
          attachment.carets?.schedule();
        },
        destroy() {
          views.delete(view);
          attachment.sync.isAttached = false;
          queueMicrotask(() => (attachment.sync.isAttached ? attachment.sync.run() : close(view, attachment)));
        },
      };
    },
    props: {
      decorations: (state) => options.presence && key.getState(state).carets,
      handleKeyDown: hasUndo ? undoKeys() : undefined,
      handleDOMEvents: {
        focus: (view) => attachments.get(view)?.carets?.schedule(),
        blur: afterComposition,
        compositionend: afterComposition,
        beforeinput(view, event) {
          if (!hasUndo || !event.inputType?.startsWith("history")) return false;
          event.preventDefault();
          return consuming(event.inputType === "historyUndo" ? "undo" : "redo")(view.state, view.dispatch, view);
        },
      },
    },
  });
}

/** @param {"undo" | "redo"} direction @param {EditorState} state @param {boolean} isDryRun */
export function revert(direction, state, isDryRun) {
  /** @type {EditorView[]} */
  const views = [...(key.get(state)?.spec.views ?? [])];
  const view = views.find((view) => view.state === state) ?? views[0];
  const sync = view && attachments.get(view)?.sync;
  return (isDryRun ? sync?.canRevert(direction) : sync?.revert(direction)) ?? false;
}

/** @type {StateField<State>} */
const field = {
  init: () => ({ carets: DecorationSet.empty }),
  apply(transaction, { carets }, state) {
    noteTransition(transaction, state);
    return {
      carets: transaction.getMeta(key)?.carets ?? carets.map(transaction.mapping, transaction.doc),
      cause: (transaction.getMeta("appendedTransaction") ?? transaction).getMeta(key),
    };
  },
};

/** @param {Transaction} transaction @param {EditorState} state */
function noteTransition(transaction, { doc, selection }) {
  if (transaction.doc !== doc) transitions.set(transaction.doc, { transaction, doc, selection });
}

/**
 * Whether an edit of this state is appended to one of the binding's transactions. Every editor would write the same
 * repair, and then repair the sum of those. ProseMirror labels a transaction as appended only after the filters, but an
 * appended one starts from a state that the view does not have yet.
 *
 * @param {EditorState} state
 */
function followsRemote(state) {
  const { cause } = key.getState(state);
  return cause && key.getState(cause.view.state)?.cause !== cause;
}

/** @param {EditorView} view @param {Config} config */
function attach(view, config) {
  const { text, presence } = config;
  const last = attachments.get(view);
  if (last && isSameText(last.config.text, text) && FIXED_OPTIONS.every((name) => last.config[name] === config[name])) {
    last.config = config;
    last.sync.isAttached = true;
    return last;
  }
  if (last) close(view, last);
  /** @type {Attachment} */
  const attachment = { config, sync: new ViewSync(view, text, config) };
  /** @type {NonNullable<Config["identify"]>} */
  const identify = (state, id) => (attachment.config.identify ? attachment.config.identify(state, id) : state);
  if (presence) attachment.carets = new Carets(view, attachment.sync, text, presence, identify);
  attachments.set(view, attachment);
  return attachment;
}

/** @param {EditorView} view @param {Attachment} attachment */
function close(view, attachment) {
  if (attachments.get(view) !== attachment) return;
  attachments.delete(view);
  attachment.sync.close();
  attachment.carets?.close();
}

/** Applies the deltas that were held. @param {EditorView} view */
function afterComposition(view) {
  setTimeout(() => attachments.get(view)?.sync.run(), COMPOSITION_END_MS);
}

/** Consumes the key in any case, or the browser would undo. @param {"undo" | "redo"} direction @returns {Command} */
function consuming(direction) {
  return (state) => revert(direction, state, false) || true;
}

function undoKeys() {
  const isApple = /Mac|iP(hone|[oa]d)/.test(globalThis.navigator?.platform);
  const redo = consuming("redo");
  return keydownHandler({ "Mod-z": consuming("undo"), "Shift-Mod-z": redo, ...(!isApple && { "Ctrl-y": redo }) });
}
