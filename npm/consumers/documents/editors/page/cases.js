// Tests of the bindings that need no real keyboard.

import { EditorSelection, EditorState, StateEffect, Transaction } from "@codemirror/state";
import { EditorView, ViewPlugin } from "@codemirror/view";
import { Doc, shared } from "quorate";
import { collaborate } from "quorate/codemirror";
import { Exchange } from "quorate/exchange";
import { bindTextarea } from "quorate/textarea";

import { equal, mount, textOf } from "./editors.js";

export const anyEditor = {
  async "refuses bad arguments"(kind) {
    const [text, doc] = textOf("");
    const calls = [mount(kind, doc.map("t")), mount(kind, text, { groupWithin: "1" }), mount("div", text)];
    for (const { reason } of await Promise.allSettled(calls)) equal(reason?.code, "bad-argument");
  },

  async "shows text that loads later, and writes nothing itself"(kind) {
    const [[, source], doc] = [textOf("a\r\nb"), new Doc()];
    const editor = await mount(kind, doc.text("t"));
    equal(editor.value(), "");
    doc.apply(source.deltaSince());
    equal([editor.value(), doc.deltaSince(source.version()), editor.undo()], [editor.show("a\r\nb"), undefined, false]);
  },

  async "can be bound inside a transaction, and closed after the document is freed"(kind) {
    const [text, doc] = textOf("a");
    const editor = await doc.transact(() => [text.insert(1, "b"), mount(kind, text), text.insert(2, "c")][1]);
    equal(editor.value(), "abc");
    doc.free();
    editor.close();
  },

  async "refuses typing after the document is freed, and says why"(kind) {
    const [text, doc] = textOf("ab");
    const editor = await mount(kind, text);
    const [errors, log] = [[], console.error];
    editor.select(1);
    doc.free();
    console.error = (message) => errors.push(/document was freed/.test(message));
    try {
      editor.type("x");
    } finally {
      console.error = log;
    }
    equal([editor.value(), editor.selection(), errors], ["ab", [1, 1], [true]]);
    editor.close();
  },

  async "keeps a backward selection, and undo restores it"(kind) {
    const [text] = textOf("one two");
    const editor = await mount(kind, text);
    editor.select(7, 4);
    text.insert(4, ">");
    equal(editor.selection(), [8, 5]);
    editor.type("2");
    text.insert(0, "!");
    equal([editor.undo(), editor.value(), editor.selection()], [true, "!one >two", [9, 6]]);
    equal([editor.redo(), editor.value(), editor.selection()], [true, "!one >2", [7, 7]]);
  },

  async "groups undo by pauses and caret moves, and skips what others deleted"(kind) {
    const [[text], real] = [textOf(""), Date.now];
    const editor = await mount(kind, text, { groupWithin: undefined });
    let now = real();
    Date.now = () => now;
    for (const [letter, pause] of Object.entries({ a: 0, b: 499, c: 500, d: 1, e: 1, f: 500 })) {
      now += pause;
      if (letter === "e") editor.select(0);
      editor.type(letter);
    }
    Date.now = real;
    text.delete(1, 1);
    const repeat = (command) => Array.from({ length: 4 }, () => command() && `${text}:${editor.selection()[0]}`);
    equal(repeat(editor.undo), ["abcd:0", "ab:2", ":0", false]);
    equal(repeat(editor.redo), ["ab:2", "abcd:4", "eabcd:1", false]);
  },

  async "types at the caret among equal letters, and joins the halves of an emoji"(kind) {
    const [[text], deltas] = [textOf("aaa"), []];
    const editor = await mount(kind, text);
    text.on((delta) => deltas.push(...delta));
    editor.select(1);
    for (const unit of "a😀".split("")) editor.type(unit);
    equal(deltas, [{ retain: 1 }, { insert: "a" }, { retain: 2 }, { insert: "😀" }]);
  },

  async "follows a text whose card is deleted and restored"(kind) {
    const [doc, errors] = [new Doc(), []];
    const text = doc
      .list("cards")
      .pushMap({ title: shared.text("tent") })
      .text("title");
    const [editor, history] = [await mount(kind, text), doc.keepHistory()];
    editor.select(4);
    editor.type("s");
    doc.list("cards").delete(0);
    window.onerror = (...report) => errors.push(report[4].code) > 0;
    editor.type("x");
    window.onerror = null;
    equal([editor.value(), errors, editor.undo()], ["", ["deleted"], false]);
    history.undo();
    equal([editor.value(), editor.undo(), editor.value()], ["tents", true, "tent"]);
  },

  async "does nothing after it is closed"(kind) {
    const [text] = textOf("a");
    const editor = await mount(kind, text);
    editor.close();
    text.insert(0, "b");
    equal(editor.value(), "a");
    editor.type("c");
    equal(`${text}`, "ba");
  },
};

export const fields = {
  async "writes an unfinished composition when it closes, and keeps its caret when it is bound again"(kind) {
    const [text] = textOf("ac");
    const { element, select, selection, type, close } = await mount(kind, text);
    select(1);
    element.dispatchEvent(new CompositionEvent("compositionstart"));
    type("b");
    close();
    bindTextarea(text, element);
    equal([`${text}`, selection()], ["abc", [2, 2]]);
  },

  async "keeps its scroll offset, and survives a reset of its form"(kind) {
    const [text] = textOf("line\r\n".repeat(100));
    const { element, select, selection, type } = await mount(kind, text);
    element.focus();
    select(10);
    // WebKit ignores `scrollTo` on an input.
    Object.assign(element, { scrollLeft: 200, scrollTop: 200 });
    text.insert(0, "\r\n");
    equal([element.scrollTop + element.scrollLeft, selection()], [200, [11, 11]]);
    element.form.reset();
    type("!");
    equal(text.length, 603);
  },
};

async function drawn({ view }, selector) {
  for (let frame = 0; frame < 2; frame++) await new Promise(requestAnimationFrame);
  return [...view.dom.querySelectorAll(selector)];
}

export const codeMirror = {
  async "writes a multi-cursor edit as one step, and undo restores every range"(kind) {
    const [[text], origins] = [textOf("a b c"), []];
    const { view, type, undo } = await mount(kind, text);
    const selection = EditorSelection.create(
      [0, 2, 4].map((at) => EditorSelection.range(at, at + 1)),
      1,
    );
    text.on((_, origin) => origins.push(origin === view));
    view.dispatch({ selection });
    type("😀");
    equal([`${text}`, origins], ["😀 😀 😀", [true]]);
    view.dispatch({ changes: { from: 8, insert: "!" }, annotations: Transaction.addToHistory.of(false) });
    undo();
    equal([`${text}`.replace("!", ""), text.length, view.state.selection.ranges.length], ["a b c", 6, 3]);
    equal(view.state.selection.main, selection.main);
  },

  async "filters local edits only, and converts pasted line breaks"(kind) {
    const [text] = textOf("");
    const extensions = EditorState.transactionFilter.of((each) => (each.newDoc.length > 5 ? [] : each));
    const editor = await mount(kind, text, { extensions });
    const clipboardData = new DataTransfer();
    clipboardData.setData("text/plain", "a\r\nb\rc");
    // Firefox empties the data that a script passes to a `ClipboardEvent`.
    editor.element.dispatchEvent(Object.assign(new Event("paste"), { clipboardData }));
    editor.type("x");
    text.insert(0, "y");
    equal([editor.value(), `${text}`], ["ya\nb\nc", "ya\nb\nc"]);
  },

  async "copes with extensions that edit during an update"(kind) {
    const [text] = textOf("-");
    const isTyped = ({ transactions }) => transactions.some((each) => each.isUserEvent("input"));
    const extensions = [
      ViewPlugin.define(() => ({ update: (update) => isTyped(update) && text.insert(0, "<") })),
      EditorView.updateListener.of(
        (update) => isTyped(update) && update.view.dispatch({ changes: { from: 2, insert: ">" } }),
      ),
    ];
    const editor = await mount(kind, text, { extensions });
    editor.select(1);
    await editor.type("a");
    equal([editor.value(), `${text}`], ["<-a>", "<-a>"]);
  },

  async "keeps CR LF in initial contents and in dispatched changes"() {
    const [text] = textOf("a\r\nb\r\nc");
    const view = new EditorView({ doc: `${text}`, extensions: collaborate(text) });
    view.dispatch({ changes: { from: 4, insert: "\r\n!" } });
    equal([`${text}`, `${view.state.doc}`], Array(2).fill("a\r\nb\r\n!\r\nc"));
  },

  async "switches to another text"(kind) {
    const [[one], [other]] = [textOf("one"), textOf("other")];
    const editor = await mount(kind, one);
    await editor.view.dispatch({ effects: StateEffect.reconfigure.of(collaborate(other)) });
    editor.select(0);
    editor.type("an");
    one.clear();
    equal([editor.value(), `${other}`], ["another", "another"]);
  },

  async "draws named selections in the right text, and ignores junk"(kind) {
    const [[text, ada], bob] = [textOf("hello world"), new Doc()];
    const links = [ada, bob].map(
      (doc, index) => new Exchange(doc, (message) => queueMicrotask(() => links[1 - index].receive(message))),
    );
    for (const link of links) link.start();
    const open = (doc, name) => mount(kind, doc.text(name), { presence: doc.presence });
    const [own, twin, remote, unrelated] = await Promise.all([
      open(ada, "t"),
      open(ada, "t"),
      open(bob, "t"),
      open(bob, "u"),
    ]);
    const names = async (editor) => (await drawn(editor, ".cm-remoteName")).map((label) => label.textContent);
    own.view.focus();
    await own.select(0, 5);
    ada.presence.set({ name: "<b>Ada", color: "red" });
    text.insert(0, "oh ");
    equal([await names(remote), await names(twin), await names(unrelated)], [["<b>Ada"], [], []]);
    const [box] = await drawn(remote, ".cm-remoteSelection");
    const { left, right } = box.getBoundingClientRect();
    equal(
      [left, right].map(Math.round),
      [3, 8].map((at) => Math.round(remote.view.coordsAtPos(at).left)),
    );
    equal(box.style.backgroundColor, "red");
    const { textSelection } = bob.presence.all.get(ada.presence.id);
    twin.close();
    ada.presence.set({ name: {}, color: "red; display: none" });
    equal(await names(remote), ["Anonymous"]);
    own.close();
    equal(await names(remote), []);
    const junk = [null, "ab", [7], [["zz", ""]], { length: 1 }].map((ranges) => ({
      textSelection: { ...textSelection, ranges },
    }));
    for (const state of [7, [], { textSelection: 7 }, ...junk]) {
      ada.presence.set(state);
      equal(await names(remote), []);
    }
    for (const link of links) link.close();
  },
};
