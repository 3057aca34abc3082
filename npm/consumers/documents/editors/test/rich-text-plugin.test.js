// The ProseMirror plugin and the Tiptap extension in jsdom: life cycle, other plugins, selections and undo.

import assert from "node:assert/strict";
import { test } from "node:test";

import { Editor } from "@tiptap/core";
import StarterKit from "@tiptap/starter-kit";
import { deleteSelection, joinBackward, lift, setBlockType, splitBlock, toggleMark } from "prosemirror-commands";
import { splitListItem, wrapInList } from "prosemirror-schema-list";
import { EditorState, NodeSelection, Plugin } from "prosemirror-state";
import { CellSelection, addColumnAfter, addRowAfter, mergeCells } from "prosemirror-tables";
import { Decoration, DecorationSet } from "prosemirror-view";
import { Doc, shared } from "quorate";
import { Exchange } from "quorate/exchange";
import { collaborate, isRemote, readNode, redo, undo, writeNode } from "quorate/prosemirror";
import { Collaboration } from "quorate/tiptap";

import { command, createView, doc, edit, h2, holdBack, li } from "../rich-text/kit.js";
import { marked, p, row, rule, schema, table, ul } from "../rich-text/kit.js";
import { openPeers } from "../rich-text/peers.js";

/** The kind of the sync messages that carry presence. */
const PRESENCE = 6;

const bold = toggleMark(schema.marks.strong);
const heading = setBlockType(schema.nodes.heading, { level: 2 });
const settle = () => new Promise(setImmediate);
const selected = ({ state }) => state.doc.textBetween(state.selection.from, state.selection.to);

function shows(views, node) {
  for (const { state } of [views].flat()) assert.equal(`${state.doc}`, `${node}`);
}

function addPlugin(view, spec) {
  const plugin = new Plugin(spec);
  view.updateState(view.state.reconfigure({ plugins: [plugin, ...view.state.plugins] }));
  return plugin;
}

test("new states, discarded transactions and repairs of remote edits write nothing", async () => {
  const { views, texts, sync } = await openPeers(doc("ab"));
  const [view, other] = views;
  view.state.apply(view.state.tr.insertText("discarded"));
  view.updateState(EditorState.create({ doc: doc("stale"), plugins: view.state.plugins }));
  await null;
  addPlugin(view, { appendTransaction: (all, _, { tr }) => all.some(isRemote) && tr.insertText("!") });
  edit(other, "ab|", "c");
  sync();
  shows(views, doc("abc"));
  assert.equal(`${texts[0]}`, "abc\n");
});

test("Tiptap opens without writing, and has the commands", async () => {
  const text = new Doc().text("body");
  writeNode(text, doc(h2("ab")));
  const extensions = [StarterKit.configure({ undoRedo: false }), Collaboration.configure({ text })];
  const editor = new Editor({ extensions, content: "ignored", editorProps: { handleScrollToSelection: () => true } });
  await null;
  editor.commands.setTextSelection(2);
  assert.deepEqual([`${text}`, editor.can().undo()], ["ab\n", false]);
  editor.commands.toggleBulletList();
  assert.ok(editor.can().undo() && editor.chain().undo().run());
  assert.equal(editor.getHTML(), "<h2>ab</h2>");
  assert.ok(editor.commands.redo());
  assert.equal(editor.getHTML(), "<ul><li><p>ab</p></li></ul><p></p>");
  editor.destroy();
});

test("decorations, the selection and stored marks stay through remote changes", async () => {
  const { views, sync } = await openPeers(doc("one two three", "four"));
  const [view, other] = views;
  const init = (_, { doc }) => DecorationSet.create(doc, [Decoration.inline(5, 8, {})]);
  const plugin = addPlugin(view, { state: { init, apply: (tr, set) => set.map(tr.mapping, tr.doc) } });
  edit(view, "two");
  for (const change of [
    ["", command((tr) => tr.insertText("!", 14).insertText("!", 1))],
    ["e two t", bold],
    ["two", wrapInList(schema.nodes.bullet_list)],
    ["two", lift],
    ["two", heading],
    ["one|", splitBlock],
    ["| two", joinBackward],
  ]) {
    edit(other, ...change);
    sync();
    const [{ from, to }] = plugin.getState(view.state).find();
    assert.deepEqual([view.state.doc.textBetween(from, to), selected(view)], ["two", "two"]);
  }
  edit(view, "|four", bold);
  edit(other, "three!|", splitBlock, "new");
  sync();
  edit(view, "", "X");
  assert.ok(view.state.doc.lastChild.eq(p(marked("X"), "four")));
});

test("undo reverts only own edits, restores the selection, and outlasts `reconfigure`", async () => {
  const { views, sync, texts } = await openPeers(doc("ab cd", rule()), { options: () => ({ groupWithin: 0 }) });
  const [view, other] = views;
  view.dispatch(view.state.tr.setSelection(NodeSelection.create(view.state.doc, 7)));
  edit(view, "", deleteSelection);
  edit(view, "cd", bold, deleteSelection);
  view.dispatch(view.state.tr.insert(1, schema.text("!")).setMeta("addToHistory", false));
  view.updateState(view.state.reconfigure({ plugins: [collaborate(texts[0], { groupWithin: 0 })] }));
  await settle();
  edit(other, "a|b", "X");
  sync();
  edit(view, "X", undo);
  shows(view, doc(p("!aXb ", marked("cd"))));
  assert.equal(selected(view), "cd");
  edit(view, "", undo);
  shows(view, doc("!aXb cd"));
  edit(view, "", undo);
  assert.ok(view.state.selection.node.eq(rule()));
  assert.deepEqual([undo(view.state), redo(view.state)], [false, true]);
});

test("an editor follows `restore` and `reconcile`", async () => {
  const start = doc(h2("ab"), ul(li(p(marked("cd")))));
  const { views, docs } = await openPeers(start);
  const saved = docs[0].encode();
  edit(views[0], "cd", bold, lift, "X");
  docs[1].reconcile(docs[0].deltaSince());
  assert.match(views[1].state.doc.textContent, /X/);
  shows(views[1], readNode(docs[1].text("body"), schema));
  docs[0].restore(saved);
  shows(views[0], start);
});

test("a passed history undoes formatting", async () => {
  const { views } = await openPeers(doc("ab"), { options: (doc) => ({ history: doc.keepHistory() }) });
  edit(views[0], "ab", heading, undo);
  shows(views[0], doc("ab"));
});

test("comments overlap, in one order", async () => {
  const { views, sync, texts } = await openPeers(doc("abc"));
  const comment = (id) => command((tr, { from, to }) => tr.addMark(from, to, schema.mark("comment", { id })));
  edit(views[0], "ab", comment(1), comment(3), comment(0));
  texts[1].format(1, 2, { "comment:2": { id: 2 } });
  sync();
  assert.ok(views[0].state.doc.eq(views[1].state.doc));
  assert.equal(views[0].state.doc.nodeAt(2).marks.length, 4);
  views[0].dispatch(views[0].state.tr.removeMark(0, 5));
  assert.deepEqual(texts[0].toDelta(), [{ insert: "abc\n" }]);
});

test("a keystroke writes no mark, and builds as many nodes in a long list or table as in a short one", async (t) => {
  const copy = t.mock.method(Object.getPrototypeOf(p()), "copy");
  const counts = [];
  for (const length of [3, 60]) {
    const start = doc(
      ul(li(p(marked("ab"))), ...Array(length).fill(li("-"))),
      table(row("cd"), ...Array(length).fill(row("-"))),
    );
    const { views, docs, sync } = await openPeers(start);
    const updates = [];
    docs[0].on("update", (update) => updates.push(Buffer.from(update)));
    copy.mock.resetCalls();
    edit(views[0], "ab|", "X");
    assert.ok(!updates[0].includes("marks"));
    edit(views[0], "", splitListItem(schema.nodes.list_item));
    sync();
    edit(views[0], "c|d", "X", splitBlock);
    sync();
    counts.push(copy.mock.callCount());
  }
  assert.equal(counts[0], counts[1]);
});

test("a padded table does not grow, and merged cells keep concurrent typing", async () => {
  const { views, sync } = await openPeers(doc(table(row("a", "bc"))));
  edit(views[0], "a", addRowAfter);
  edit(views[1], "bc", addColumnAfter);
  sync();
  for (const view of views) view.dispatch(view.state.tr.split(25));
  sync();
  assert.equal(views[0].state.doc.firstChild.lastChild.childCount, 3);
  views[0].dispatch(views[0].state.tr.setSelection(CellSelection.create(views[0].state.doc, 2, 7)));
  edit(views[0], "", mergeCells);
  edit(views[1], "b|c", "X");
  sync();
  assert.equal(`${views[1].state.doc.nodeAt(2)}`, 'table_cell(paragraph("a"), paragraph("bXc"))');
});

test("edits of a view that lags behind the text are kept", async () => {
  const { views, texts, docs } = await openPeers(doc("ab"));
  const [view] = views;
  docs[0].transact(() => {
    texts[0].insert(0, "1\n");
    edit(view, "a|b", "X");
  });
  const release = holdBack(view, isRemote);
  texts[0].insert(0, "2\n");
  edit(view, "X|", "Y");
  release();
  const stop = texts[0].on(() => {
    stop();
    edit(view, "", "\ud83d", "\ude00");
  });
  edit(view, "", "Z");
  shows(view, doc("2", "1", "aXYZ😀b"));
  shows(view, readNode(texts[0], schema));
});

test("a nested text is deleted and restored under its editor, which then switches texts", async (t) => {
  const errors = t.mock.method(console, "error", () => {});
  const replica = new Doc();
  const cards = replica.list("cards");
  const view = createView(schema, [collaborate(cards.pushMap({ body: shared.text("ab") }).text("body"))]);
  await null;
  edit(view, "a", heading, bold);
  const history = replica.keepHistory();
  cards.clear();
  edit(view, "", "X");
  shows(view, doc(p()));
  assert.equal(errors.mock.callCount(), 1);
  history.undo();
  shows(view, doc(h2(marked("a"), "b")));
  view.updateState(view.state.reconfigure({ plugins: [collaborate(replica.text("other"))] }));
  await null;
  shows(view, doc(p()));
  assert.equal(replica.text("other").length, 0);
});

test("remote selections are drawn, follow edits and leave with their editor", async (t) => {
  const { views, docs, sync } = await openPeers(doc(ul(li("ab cd"))), { options: ({ presence }) => ({ presence }) });
  const drawn = (name) => views[1].dom.querySelector(`.ProseMirror-remote${name}`)?.textContent;
  // Only presence passes, so that the edits stay concurrent until `sync`.
  const receiver = new Exchange(docs[1], () => {});
  const sender = new Exchange(docs[0], (message) => message[0] === PRESENCE && receiver.receive(message));
  t.after(() => [sender, receiver].forEach((exchange) => exchange.close()));
  docs[0].presence.set({ name: "<b>Ada", color: "teal" });
  views[0].hasFocus = () => true;
  edit(views[0], "cd");
  edit(views[1], "a|b", "X", splitBlock);
  await settle();
  assert.deepEqual([drawn("Name"), drawn("Selection")], ["<b>Ada", "cd"]);
  sync();
  views[0].destroy();
  await settle();
  assert.equal(drawn("Caret"), undefined);
});

test("half an emoji waits for the other half only if it is a keystroke", async () => {
  const { views, texts } = await openPeers(doc("a"));
  edit(views[0], "a|", "\ud83d", "\ude00");
  views[0].dispatch(views[0].state.tr.insertText("truncated\ud83d"));
  assert.equal(`${texts[0]}`, "a😀truncated\ufffd\n");
});

test("an edit that waits for `transact` outlasts its editor", async () => {
  const { docs, views, texts } = await openPeers(doc("a"));
  docs[0].transact(() => edit(views[0], "a|", "b"));
  views[0].destroy();
  await null;
  assert.equal(`${texts[0]}`, "ab\n");
});

test("an editor whose document was freed refuses typing, and says why", async (t) => {
  const { mock } = t.mock.method(console, "error", () => {});
  const replica = new Doc();
  const extensions = [StarterKit.configure({ undoRedo: false }), Collaboration.configure({ text: replica.text("t") })];
  const editor = new Editor({ extensions });
  await settle();
  editor.commands.insertContent("kept");
  replica.free();
  editor.commands.insertContent("lost");
  assert.equal(editor.getText(), "kept");
  assert.match(mock.calls[0].arguments[0], /document was freed/);
  editor.destroy();
});
