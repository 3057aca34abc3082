// Publishes the selection of a ProseMirror view, and draws those of other participants as decorations.

import { Selection } from "prosemirror-state";
import { Decoration, DecorationSet } from "prosemirror-view";

import { locate } from "../../doc/container.js";
import { Selections } from "../selections.js";
import { positionAt } from "./boxes.js";
import { key } from "./sync.js";

/** @import { EditorView } from "prosemirror-view" */
/** @import { Presence } from "../../doc/presence.js" */
/** @import { SharedText } from "../../doc/text.js" */
/** @import { Identify, RemoteSelection } from "../selections.js" */
/** @import { Box } from "./boxes.js" */
/** @import { ViewSync } from "./sync.js" */

const CARET_STYLE = "position: relative; margin: 0 -1px; border-left: 2px solid; word-break: normal";
const NAME_STYLE = `position: absolute; bottom: 100%; left: -2px; max-width: 12em; padding: 0 4px; border-radius: 3px;
  overflow: hidden; color: white; font: 600 11px/15px system-ui, sans-serif; text-overflow: ellipsis;
  white-space: nowrap; pointer-events: none; -webkit-user-select: none; user-select: none`;

export class Carets {
  #view;
  #sync;
  #session;
  #selections;
  #unsubscribe;
  #isScheduled = false;
  #isClosed = false;

  /** @param {EditorView} view @param {ViewSync} sync @param {SharedText} text @param {Presence} presence */
  constructor(view, sync, text, presence, /** @type {Identify} */ identify) {
    this.#view = view;
    this.#sync = sync;
    this.#session = locate(text).session;
    this.#selections = new Selections(text, presence, identify);
    this.#unsubscribe = presence.on(() => this.schedule());
    sync.onSettled = () => this.schedule();
  }

  /** Waits until the view is idle. */
  schedule() {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    queueMicrotask(() => {
      try {
        if (!this.#isClosed && this.#sync.isAttached) this.#exchange();
      } finally {
        this.#isScheduled = false;
      }
    });
  }

  close() {
    this.#isClosed = true;
    this.#unsubscribe();
    queueMicrotask(() => this.#session.isFreed || this.#selections.publish());
  }

  #exchange() {
    const view = this.#view;
    const reader = this.#sync.settled;
    if (!reader) return;
    const { anchor, head } = view.state.selection;
    if (view.hasFocus()) this.#selections.claim();
    this.#selections.publish([{ anchor: reader.indexAt(anchor), head: reader.indexAt(head) }]);
    // A new widget would split the text node of an input method. And a presence listener may have edited.
    if (view.composing || !this.#sync.settled) return;
    const { state } = view;
    const wanted = this.#selections.others().flatMap((other) => decorationsOf(reader.root, other));
    if (describe(wanted) === describe(key.getState(state).carets.find())) return;
    view.dispatch(state.tr.setMeta(key, { view, carets: DecorationSet.create(state.doc, wanted) }));
  }
}

/** @param {Decoration[]} decorations */
function describe(decorations) {
  return String(decorations.map(({ from, to, spec }) => `${from} ${to} ${spec.key}`).sort());
}

/** @param {Box} root @param {RemoteSelection} selection */
function decorationsOf(root, { name, color, ranges }) {
  return ranges.flatMap((range) => {
    const anchor = positionAt(root, range.anchor);
    const head = positionAt(root, range.head);
    // Between blocks, a caret would take a line of its own.
    const place = Selection.findFrom(root.node.resolve(head), -1, true)?.head ?? head;
    const spec = { key: `${color} ${name}`, side: 1, ignoreSelection: true };
    const caret = Decoration.widget(place, (view) => drawCaret(view.dom.ownerDocument, name, color), spec);
    if (anchor === head) return [caret];
    const style = `background-color: color-mix(in srgb, ${color} 22%, transparent)`;
    const attributes = { class: "ProseMirror-remoteSelection", style };
    return [caret, Decoration.inline(Math.min(anchor, head), Math.max(anchor, head), attributes, spec)];
  });
}

/** @param {Document} document @param {string} name @param {string} color */
function drawCaret(document, name, color) {
  const label = document.createElement("span");
  label.className = "ProseMirror-remoteName";
  label.style.cssText = `${NAME_STYLE}; background-color: ${color}`;
  label.textContent = name;
  const caret = document.createElement("span");
  caret.className = "ProseMirror-remoteCaret";
  caret.style.cssText = `${CARET_STYLE}; border-color: ${color}`;
  caret.setAttribute("aria-hidden", "true");
  // Word joiners keep the line from breaking at the caret.
  caret.append("\u2060", label, "\u2060");
  return caret;
}
