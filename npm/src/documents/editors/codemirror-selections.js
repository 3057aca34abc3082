// Publishes the selection of a CodeMirror view, and draws those of other participants.
//
// They are drawn in a layer above the contents. Widgets inside the contents would disturb input methods, line wrapping
// and screen readers.

import { EditorSelection, StateEffect } from "@codemirror/state";
import { EditorView, RectangleMarker, ViewPlugin, layer } from "@codemirror/view";

import { locate } from "../doc/container.js";
import { agree, configOf } from "./codemirror-config.js";
import { mainFirst } from "./codemirror-sync.js";
import { Selections } from "./selections.js";

/** @import { Extension } from "@codemirror/state" */
/** @import { ViewUpdate } from "@codemirror/view" */
/** @import { Presence } from "../doc/presence.js" */
/** @import { Config } from "./codemirror-config.js" */
/** @import { RemoteSelection } from "./selections.js" */

const LABEL_HEIGHT = 15;

const redraw = StateEffect.define();

class SelectionsPlugin {
  /** @type {RemoteSelection[]} */
  others = [];
  #view;
  #config;
  #selections;
  #unsubscribe = () => {};
  #isScheduled = false;
  #isDestroyed = false;

  /** @param {EditorView} view */
  constructor(view) {
    this.#view = view;
    this.#config = configOf(view.state);
    this.#selections = this.#join();
  }

  /** @param {ViewUpdate} update */
  update({ state, docChanged, selectionSet, focusChanged }) {
    const old = this.#config;
    this.#config = configOf(state);
    if (!agree(old, this.#config, ["presence"])) {
      this.#leave(old);
      this.#selections = this.#join();
    }
    if (docChanged || selectionSet || focusChanged || old !== this.#config) this.#schedule();
  }

  destroy() {
    this.#isDestroyed = true;
    this.#leave(this.#config);
  }

  #join() {
    const presence = /** @type {Presence} */ (this.#config.presence);
    this.#unsubscribe = presence.on(() => this.#schedule());
    this.#schedule();
    return new Selections(this.#config.text, presence, (state, id) => {
      const { identify } = this.#config;
      return identify ? identify(state, id) : state;
    });
  }

  /** Withdraws the selection once the view is idle. @param {Config} config */
  #leave({ text }) {
    const selections = this.#selections;
    this.#unsubscribe();
    queueMicrotask(() => locate(text).session.isFreed || selections.publish());
  }

  /** Waits until the view is idle and equal to the text. */
  #schedule() {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    queueMicrotask(() => {
      try {
        if (!this.#isDestroyed && !locate(this.#config.text).session.isFreed) this.#exchange();
      } finally {
        this.#isScheduled = false;
      }
    });
  }

  #exchange() {
    const { state, hasFocus } = this.#view;
    // The view lags behind the text while it holds changes for an input method.
    if (state.doc.length !== this.#config.text.length) return;
    if (hasFocus) this.#selections.claim();
    this.#selections.publish(mainFirst(state.selection));
    const others = this.#selections.others();
    if (JSON.stringify(others) === JSON.stringify(this.others)) return;
    this.others = others;
    this.#view.dispatch({ effects: redraw.of(null) });
  }
}

/** @param {EditorView} view @param {RemoteSelection} selection */
function markersOf(view, { name, color, ranges }) {
  const { viewport, state } = view;
  return ranges.flatMap(({ anchor, head }, index) => {
    if (Math.max(anchor, head) > state.doc.length) return [];
    const isVisible = head >= viewport.from && head <= viewport.to;
    const range = EditorSelection.range(anchor, head);
    const boxes = range.empty ? [] : RectangleMarker.forRange(view, "cm-remoteSelection", range);
    const carets = isVisible ? RectangleMarker.forRange(view, "cm-remoteCaret", EditorSelection.cursor(head)) : [];
    return [
      ...boxes.map((box) => new Marker(box, color)),
      ...carets.map(
        (box) => new Marker(box, color, index === 0 ? name : "", box.left > view.scrollDOM.clientWidth / 2),
      ),
    ];
  });
}

/** A rectangle in a participant's color, with an optional label. */
class Marker {
  /** @param {RectangleMarker} box @param {string} color */
  constructor(box, color, name = "", opensLeft = false) {
    this.box = box;
    this.color = color;
    this.name = name;
    this.opensLeft = opensLeft;
  }

  /** @param {Marker} other */
  eq({ box, color, name, opensLeft }) {
    return this.box.eq(box) && this.color === color && this.name === name && this.opensLeft === opensLeft;
  }

  draw() {
    const element = this.box.draw();
    element.style.backgroundColor = this.color;
    if (this.name) {
      const label = element.appendChild(document.createElement("span"));
      label.className = "cm-remoteName";
      label.textContent = this.name;
      // The editor clips whatever crosses its edges.
      label.style[this.box.top < LABEL_HEIGHT ? "top" : "bottom"] = "100%";
      label.style[this.opensLeft ? "right" : "left"] = "0";
    }
    return element;
  }
}

const theme = EditorView.baseTheme({
  ".cm-remoteLayer": { pointerEvents: "none", userSelect: "none" },
  ".cm-remoteSelection": { opacity: 0.22 },
  ".cm-remoteCaret": { width: "2px", marginLeft: "-1px" },
  ".cm-remoteName": {
    position: "absolute",
    maxWidth: "12em",
    padding: "0 4px",
    borderRadius: "3px",
    overflow: "hidden",
    backgroundColor: "inherit",
    color: "white",
    font: `600 11px/${LABEL_HEIGHT}px system-ui, sans-serif`,
    textOverflow: "ellipsis",
    whiteSpace: "nowrap",
    animation: "cm-remoteFade 0.3s 3s forwards",
  },
  // A name covers text, so it fades while its caret rests. Pointing at the caret's dot shows it again.
  "@keyframes cm-remoteFade": { to: { opacity: 0 } },
  ".cm-remoteCaret:hover .cm-remoteName": { animation: "none" },
  ".cm-remoteCaret::before": {
    content: '""',
    position: "absolute",
    inset: "-3px -2px auto",
    height: "6px",
    borderRadius: "50%",
    backgroundColor: "inherit",
    pointerEvents: "auto",
  },
});

const plugin = ViewPlugin.fromClass(SelectionsPlugin);

const drawing = layer({
  above: true,
  class: "cm-remoteLayer",
  update: ({ docChanged, viewportChanged, transactions }) =>
    docChanged || viewportChanged || transactions.some(({ effects }) => effects.some((each) => each.is(redraw))),
  markers: (view) => view.plugin(plugin)?.others.flatMap((selection) => markersOf(view, selection)) ?? [],
});

/** Needs a configuration with `presence`. @type {Extension} */
export const remoteSelections = [plugin, drawing, theme];
