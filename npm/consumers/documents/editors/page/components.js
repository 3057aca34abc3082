// Tests of the bindings inside React components, under StrictMode: form actions and `@uiw/react-codemirror`.

import CodeMirror from "@uiw/react-codemirror";
import { EditorView } from "codemirror";
import { collaborate, undo } from "quorate/codemirror";
import { usePresence, useSnapshot, useTextarea } from "quorate/react";
import { createElement as h, useLayoutEffect, useState } from "react";

import { equal, textOf, withStoppedClock } from "./editors.js";
import { newRoot, step } from "./react.js";

// After a change, the component delays its value by counting the calls of a 1 ms interval. The tests make those calls.
const ticks = new Set();
const { setInterval, clearInterval } = window;
window.setInterval = (call, delay) => (delay === 1 ? ticks.add(call) && call : setInterval(call, delay));
window.clearInterval = (id) => ticks.delete(id) || clearInterval(id);

/** Lets `@uiw/react-codemirror` write the value that it has delayed. */
export const endDelay = () =>
  step(() => {
    while (ticks.size > 0) for (const tick of ticks) tick();
  });

/** `late` runs between the render and the component's effects. */
export function Editor({ text, options, late, ...props }) {
  useLayoutEffect(() => void late?.(), [late]);
  return h(CodeMirror, { extensions: [collaborate(text, options)], ...props });
}

export const viewIn = (element) => EditorView.findFromDOM(element.querySelector(".cm-editor"));

const append = (view, insert) =>
  step(() => view.dispatch({ changes: { from: view.state.doc.length, insert }, userEvent: "input.type" }));

const type = (string) => step(() => document.execCommand("insertText", false, string));

export const reactFields = {
  async "keeps its text and its caret through form actions and renders"(kind) {
    for (const props of [{}, { defaultValue: "default" }, { value: "fixed", onChange() {} }]) {
      const [[text], posted, [element, render]] = [textOf("ac"), [], newRoot()];
      const action = async (data) => void posted.push(data.get("notes"));
      const Form = () => h("form", { action }, h(kind, { name: "notes", ref: useTextarea(text), ...props }));
      await render(h(Form));
      const field = element.querySelector(kind);
      field.focus();
      field.setSelectionRange(1, 1);
      await type("1");
      for (let round = 0; round < 2; round++) {
        await step(() => field.form.requestSubmit());
        await render(h(Form));
        equal(field.value, "a1c");
      }
      await type("2");
      equal([`${text}`, field.value, posted], ["a12c", "a12c", ["a1c", "a1c"]]);
    }
  },

  async "keeps its scroll offset through a form action and a render"(kind) {
    const [[text], [element, render]] = [textOf("line\n".repeat(100)), newRoot()];
    const Form = () => h("form", { action: async () => {} }, h(kind, { ref: useTextarea(text) }));
    await render(h(Form));
    const field = element.querySelector(kind);
    field.scrollTo(200, 200);
    await step(() => field.form.requestSubmit());
    await render(h(Form));
    equal([field.value.length, field.scrollTop + field.scrollLeft], [500, 200]);
  },

  async "works with a value and onChange, although the value misses remote edits"(kind) {
    const [[text], seen, [element, render]] = [textOf("a"), [], newRoot()];
    function Field() {
      const [value, setValue] = useState("");
      const onChange = ({ target }) => [seen.push(target.value), setValue(target.value)];
      return h(kind, { ref: useTextarea(text), value, onChange });
    }
    await render(h(Field));
    element.firstChild.focus();
    await type("b");
    text.insert(0, ">");
    await render(h(Field));
    await type("c");
    equal([`${text}`, element.firstChild.value, seen], [">abc", ">abc", ["ab", ">abc"]]);
  },

  async "keeps its history with an inline ref, and a passed one through a remount"(kind) {
    for (const isPassed of [false, true]) {
      const [[text, doc], [element, render]] = [textOf("a"), newRoot()];
      const history = isPassed ? doc.keepHistory() : undefined;
      function Field() {
        const bind = useTextarea(text, { history });
        return h(kind, { ref: (field) => bind(field) });
      }
      await render(h(Field));
      element.firstChild.focus();
      await type("b");
      await render(h(Field, isPassed ? { key: "new" } : {}));
      element.firstChild.dispatchEvent(new InputEvent("beforeinput", { inputType: "historyUndo" }));
      equal(`${text}`, "a");
    }
  },
};

export const reactCodeMirror = {
  async "keeps its history and its published selection with inline extensions"() {
    const [[text, doc], [element, render]] = [textOf("a"), newRoot()];
    let [changes, renders] = [0, 0];
    doc.presence.set({ name: "Ada" });
    function Notes() {
      usePresence(doc);
      if (++renders > 100) throw new Error("each render causes another");
      const options = { presence: doc.presence, identify: (state) => state };
      return h(Editor, { text: doc.text("t"), value: useSnapshot(text), options });
    }
    await render(h(Notes));
    const view = viewIn(element);
    view.focus();
    await append(view, "b");
    doc.presence.on(() => changes++);
    await render(h(Notes));
    equal([changes, "textSelection" in doc.presence.all.get(doc.presence.id)], [0, true]);
    await step(() => undo(view));
    equal(`${text}`, "a");
    await render(null);
  },

  "never writes an old value, however long it was delayed": () =>
    withStoppedClock(async (wait) => {
      const [[text], [element, render]] = [textOf("a"), newRoot()];
      const show = (value) => render(h(Editor, { text, value, onChange() {} }));
      await show("a");
      for (const letter of "bc") await append(viewIn(element), letter);
      await show("ab");
      wait(60_000);
      await endDelay();
      equal([`${text}`, `${viewIn(element).state.doc}`], ["abc", "abc"]);
    }),

  "does not write a delayed value that was outdated at a switch": () =>
    withStoppedClock(async () => {
      const [[one], [other], [element, render]] = [textOf("one"), textOf("other"), newRoot()];
      const show = (text, late) => render(h(Editor, { text, late, value: `${text}`, onChange() {} }));
      await show(one);
      await append(viewIn(element), "!");
      await show(other, () => other.insert(0, "an"));
      await endDelay();
      equal([`${one}`, `${other}`, `${viewIn(element).state.doc}`], ["one!", "another", "another"]);
    }),

  async "writes a value that the application sets on purpose"() {
    const [[text], [element, render]] = [textOf(""), newRoot()];
    let set;
    function Notes() {
      const [value, setValue] = useState("");
      set = setValue;
      return h(Editor, { text, value, onChange: setValue });
    }
    await render(h(Notes));
    for (const value of ["", "template", "", "template"]) {
      await append(viewIn(element), "typed");
      await step(() => set(value));
      await endDelay();
      equal(`${text}`, value);
    }
  },
};
