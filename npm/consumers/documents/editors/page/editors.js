// One interface to the three kinds of editor, and assertions that work in a page.

import { EditorView, basicSetup } from "codemirror";
import { Doc, init } from "quorate";
import { collaborate, redo, undo } from "quorate/codemirror";
import { bindTextarea } from "quorate/textarea";

await init();

export function equal(actual, expected, message = "") {
  const [got, wanted] = [actual, expected].map((value) => JSON.stringify(value));
  if (got !== wanted) throw new Error(`${message} got ${got}, expected ${wanted}`);
}

export function textOf(contents) {
  const doc = new Doc();
  doc.text("t").insert(0, contents);
  return [doc.text("t"), doc];
}

/** Runs a test while the clock stands still. The test receives a function that moves it forward. */
export async function withStoppedClock(body) {
  const real = Date.now;
  let now = real();
  Date.now = () => now;
  try {
    await body((milliseconds) => (now += milliseconds));
  } finally {
    Date.now = real;
  }
}

/** Undo steps never depend on the clock, unless a test asks for it. */
export async function mount(kind, text, options) {
  const make = kind === "codemirror" ? codeMirror : field;
  return make(text, { groupWithin: Infinity, ...options }, kind);
}

function codeMirror(text, { extensions = [], ...options }) {
  const all = [basicSetup, extensions, collaborate(text, options)];
  const view = new EditorView({ doc: "placeholder", extensions: all, parent: document.body });
  return {
    view,
    element: view.contentDOM,
    show: (string) => string,
    value: () => view.state.doc.toString(),
    selection: () => [view.state.selection.main.anchor, view.state.selection.main.head],
    select: (anchor, head = anchor) => view.dispatch({ selection: { anchor, head } }),
    type: (string) => view.dispatch(view.state.replaceSelection(string), { userEvent: "input.type" }),
    undo: () => undo(view),
    redo: () => redo(view),
    close: () => view.destroy(),
  };
}

function field(text, options, kind) {
  const element = Object.assign(document.createElement(kind), { value: "placeholder" });
  document.body.appendChild(document.createElement("form")).append(element);
  return {
    ...bindTextarea(text, element, options),
    element,
    show: (string) => string.replace(/\r\n|\r|\n/g, kind === "input" ? " " : "\n"),
    value: () => element.value,
    selection() {
      const ends = [element.selectionStart, element.selectionEnd];
      return element.selectionDirection === "backward" ? ends.reverse() : ends;
    },
    select(anchor, head = anchor) {
      element.setSelectionRange(Math.min(anchor, head), Math.max(anchor, head), head < anchor ? "backward" : "forward");
    },
    type(data) {
      element.dispatchEvent(new InputEvent("beforeinput", { data }));
      element.setRangeText(data, element.selectionStart, element.selectionEnd, "end");
      element.dispatchEvent(new InputEvent("input", { data }));
    },
  };
}
