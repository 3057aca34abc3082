// Tests that showing, switching, resetting and reconfiguring an editor leave the text alone, without React.

import * as commands from "@codemirror/commands";
import { Compartment, EditorState, StateEffect } from "@codemirror/state";
import { EditorView, basicSetup } from "codemirror";
import { collaborate, undo } from "quorate/codemirror";
import { bindTextarea } from "quorate/textarea";

import { equal, mount, textOf, withStoppedClock } from "./editors.js";

const add = (parent, tag, properties) => parent.appendChild(Object.assign(document.createElement(tag), properties));

const replace = (view, insert, spec) =>
  view.dispatch({ changes: { from: 0, to: view.state.doc.length, insert }, ...spec });

export const passedHistory = {
  async "undoes the edits of an earlier editor through a passed history"(kind) {
    const [text, doc] = textOf("one");
    const history = doc.keepHistory({ scope: [text], groupWithin: 2 ** 31 });
    const first = await mount(kind, text, { history });
    first.select(3);
    for (const letter of "!?") first.type(letter);
    first.select(0);
    first.type(">");
    await first.close();
    const { undo, redo, value, selection } = await mount(kind, text, { history });
    equal([undo(), value(), selection()], [true, "one!?", [0, 0]]);
    equal([undo(), value(), undo(), history.canUndo], [true, "one", false, false]);
    equal([redo(), value(), selection()], [true, "one!?", [5, 5]]);
  },

  async "refuses a history that it cannot use"(kind) {
    const [text, doc] = textOf("");
    const calls = [{ history: {} }, { history: doc.keepHistory(), undo: false }].map((each) => mount(kind, text, each));
    for (const { reason } of await Promise.allSettled(calls)) equal(reason?.code, "bad-argument");
  },
};

export const fieldLifecycle = {
  async "survives the reset of any form that it joins later"(kind) {
    const shadow = () => add(document.body, "div").attachShadow({ mode: "closed" });
    const joins = [
      (element) => add(document.body, "form").append(element),
      (element) => add(shadow(), "form").append(element),
      (element) => document.body.append(element, add(document.body, "form", { id: "later" })),
    ];
    for (const join of joins) {
      const [[text], element] = [textOf("milk"), document.createElement(kind)];
      bindTextarea(text, element);
      join(element);
      if (!element.form) element.setAttribute("form", "later");
      element.form.reset();
      equal(element.value, "milk");
      text.insert(0, "- ");
      equal([`${text}`, element.value], ["- milk", "- milk"]);
    }
  },

  async "takes back a value that comes without an input event"(kind) {
    const [text] = textOf("ac");
    const { element, select, type, value, close } = await mount(kind, text);
    element.value = "junk";
    text.insert(0, ">");
    select(2);
    element.dispatchEvent(new Event("selectionchange"));
    element.value = "";
    type("b");
    equal([`${text}`, value()], [">abc", ">abc"]);
    element.value = "fresh";
    element.dispatchEvent(new Event("input"));
    element.value = "junk";
    close();
    equal(`${text}`, "fresh");
  },

  async "keeps a keystroke when an earlier input listener edits the text"(kind) {
    const [text] = textOf("a");
    const { element, value } = await mount(kind, text);
    element.form.addEventListener("input", () => text.insert(0, ">"), { capture: true });
    element.focus();
    document.execCommand("insertText", false, "b");
    equal([`${text}`, value()], [">ab", ">ab"]);
  },

  async "lets go of its first text when it is bound to another"(kind) {
    const [[one], [other]] = [textOf("one"), textOf("other")];
    const { element, type } = await mount(kind, one);
    bindTextarea(other, element);
    one.insert(0, ">");
    type("s");
    equal([`${one}`, `${other}`], [">one", "others"]);
  },
};

export const viewLifecycle = {
  async "does not copy what a script fills a new view with"() {
    const fills = [
      ["", ["Route for Monday"]],
      ["", ["Route"]],
      ["Loading", ["Anything"]],
      ["Loading", ["", "Route for Monday"]],
      ["Route for Monday", ["Route for Monday"]],
    ];
    for (const [initial, values] of fills) {
      const [text, doc] = textOf("Route for Monday");
      const version = doc.version();
      const view = new EditorView({ doc: initial, extensions: collaborate(text) });
      for (const value of values) replace(view, value);
      await null;
      equal([doc.deltaSince(version), `${view.state.doc}`], [undefined, "Route for Monday"], `${values}:`);
    }
  },

  async "does not copy what a listener of the text fills it with"(kind) {
    const [text] = textOf("a");
    const stop = text.on(() => [stop(), replace(view, `${text}`)]);
    const { view, value } = await mount(kind, text);
    text.insert(1, "b");
    equal([`${text}`, value()], ["ab", "ab"]);
  },

  async "changes neither text in any way of switching"() {
    const slot = new Compartment();
    const stateOf = (text, doc) => EditorState.create({ doc, extensions: [basicSetup, slot.of(collaborate(text))] });
    const effectsOf = (text) => ({ effects: slot.reconfigure(collaborate(text)) });
    const switches = [
      (view, text) => view.dispatch(effectsOf(text)),
      (view, text) => replace(view, `${text}`, effectsOf(text)),
      (view, text) => [view.dispatch(effectsOf(text)), replace(view, `${text}`)],
      (view, text) => [view.setState(stateOf(text, "old")), replace(view, "older")],
    ];
    for (const change of switches) {
      const texts = [textOf("one")[0], textOf("other")[0]];
      const view = new EditorView({ state: stateOf(texts[0], "one") });
      for (const text of [texts[1], texts[0], texts[1]]) {
        await change(view, text);
        equal([...texts.map(String), `${view.state.doc}`], ["one", "other", `${text}`]);
      }
    }
  },

  "ignores outdated contents until the editor has paused": (kind) =>
    withStoppedClock(async (wait) => {
      const [text] = textOf("a");
      const { view, select, selection, value } = await mount(kind, text);
      for (const letter of "bcd") text.insert(text.length, letter);
      select(2);
      for (const old of ["a", "abc", "ab"]) replace(view, old);
      equal([`${text}`, selection()], ["abcd", [2, 2]]);
      replace(view, "ab", { filter: false });
      equal([`${text}`, value()], ["abcd", "abcd"]);
      wait(5001);
      replace(view, "ab");
      equal(`${text}`, "ab");
    }),

  async "writes a script's deliberate edits"(kind) {
    const [text] = textOf("");
    const { view, type } = await mount(kind, text);
    const after = (...edit) => [replace(view, ...edit), `${text}`][1];
    text.insert(0, "theirs");
    equal([after(""), after("draft")], ["", "draft"]);
    type("!");
    equal(after("draft"), "draft");
    text.insert(0, ">");
    equal(after("draft", { userEvent: "input" }), "draft");
    new EditorView({ extensions: collaborate(text) }).dispatch({ changes: { from: 0, insert: "# " } });
    equal(`${text}`, "# draft");
  },

  async "keeps its history through a new configuration and a new state"(kind) {
    const [text, doc] = textOf("a");
    const { view, select, type } = await mount(kind, text);
    select(1);
    type("b");
    await view.dispatch({ effects: StateEffect.reconfigure.of(collaborate(doc.text("t"), { groupWithin: 0 })) });
    await view.setState(EditorState.create({ extensions: collaborate(doc.text("t")) }));
    equal([undo(view), `${text}`], [true, "a"]);
  },

  async "keeps CodeMirror's own history away from the text"() {
    const [text] = textOf("hello world");
    const view = new EditorView({ doc: "secret hello world", extensions: basicSetup });
    view.dispatch({ changes: { from: 0, to: 7 } });
    await view.dispatch({ effects: StateEffect.appendConfig.of(collaborate(text)) });
    view.dispatch({ changes: { from: 5, to: 11 }, userEvent: "delete" });
    view.contentDOM.dispatchEvent(new InputEvent("beforeinput", { inputType: "historyUndo" }));
    for (const name of ["undo", "undo", "redo", "undoSelection", "undoSelection", "redoSelection"]) {
      commands[name](view);
      equal([`${text}`, `${view.state.doc}`], ["hello world", "hello world"], `${name}:`);
    }
  },

  async "allows CodeMirror's history with `undo: false`, until it is out of date"(kind) {
    const outdate = [
      (view, history) => history.undo(),
      (view) => {
        const extensions = [basicSetup, collaborate(textOf("ab")[0], { undo: false })];
        view.dispatch({ effects: StateEffect.reconfigure.of(extensions) });
      },
    ];
    for (const change of outdate) {
      const [text, doc] = textOf("ab");
      const [{ view, value }, history] = [await mount(kind, text, { undo: false }), doc.keepHistory()];
      view.dispatch({ changes: { from: 1, to: 2 } });
      equal([commands.undo(view), `${text}`, commands.redo(view), `${text}`], [true, "ab", true, "a"]);
      await change(view, history);
      commands.undo(view);
      equal(value(), "ab");
    }
  },
};
