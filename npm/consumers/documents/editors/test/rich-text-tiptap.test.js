// Tiptap's extensions with several users: IDs, attributes of containers, limits and events.

import assert from "node:assert/strict";
import { mock, test } from "node:test";

import { Extension } from "@tiptap/core";
import { TaskItem, TaskList } from "@tiptap/extension-list";
import { TableKit } from "@tiptap/extension-table";
import { TableOfContents } from "@tiptap/extension-table-of-contents";
import { UniqueID } from "@tiptap/extension-unique-id";
import { CharacterCount } from "@tiptap/extensions";
import { Plugin, PluginKey } from "prosemirror-state";
import { isRemote } from "quorate/prosemirror";

import { edit, find, linesOf, select } from "../rich-text/kit.js";
import { openRoom, press, type } from "../rich-text/tiptap.js";

const ids = () => [UniqueID.configure({ types: ["paragraph", "heading", "taskList", "taskItem", "table"] })];
const valuesOf = (root, type, name) => find(root, (it) => it.type.name === type).map(({ node }) => node.attrs[name]);
const ITEMS = ["milk", "eggs", "tea"].map((name) => `<li data-type="taskItem">${name}</li>`).join("");
const TASKS = `<ul data-type="taskList">${ITEMS}</ul><p></p>`;

mock.timers.enable({ apis: ["Date"], now: Date.UTC(2026, 0) });

function at(editor, pattern) {
  select(editor.view, pattern);
  return editor;
}

/** Runs two concurrent edits, once for each order of their times. */
async function* race(html, extensions, ...edits) {
  for (const order of [edits, edits.toReversed()]) {
    const room = await openRoom(html, 2, extensions);
    for (const [index, change] of order.entries()) {
      mock.timers.tick(10);
      change(room.editors[index]);
      await null;
    }
    await room.sync();
    for (const editor of room.editors) assert.deepEqual(editor.getJSON(), room.read().toJSON());
    yield room;
    room.close();
  }
}

test("opening writes nothing, before or after the first sync, and the first edit assigns the missing IDs", async () => {
  const room = await openRoom("<p>a</p><p>b</p><h1>c</h1>", 0, () => [...ids(), TableOfContents]);
  const version = room.server.version();
  for (const isLoaded of [false, true]) (await room.open({ isLoaded })).commands.selectAll();
  await room.sync();
  assert.deepEqual(room.server.version(), version);
  type(at(room.editors[0], "a|"), "!");
  await room.sync();
  assert.equal(new Set([null, ...room.read().children.map(({ attrs }) => attrs.id)]).size, 5);
});

test("the next edit replaces an ID that concurrent splits have copied", async () => {
  const splits = ["one |", "two |"].map((place) => (editor) => press(at(editor, place), "Enter"));
  for await (const room of race('<p data-id="x">one two three</p>', ids, ...splits)) {
    type(at(room.editors[0], "three|"), ".");
    await room.sync();
    const values = valuesOf(room.read(), "paragraph", "id");
    assert.deepEqual([values[0], new Set(values).size], ["x", 3]);
  }
});

for (const [title, change] of Object.entries({
  "the first is deleted": (editor) => editor.commands.deleteRange({ from: 1, to: 9 }),
  "the first is lifted": (editor) => at(editor, "milk|").commands.liftListItem("taskItem"),
  "it is indented": (editor) => at(editor, "eggs|").commands.sinkListItem("taskItem"),
  "one is added above": (editor) => type(at(editor, "milk|"), "\nham"),
})) {
  test(`a task keeps its check while ${title}`, async () => {
    const extensions = () => [TaskList, TaskItem.configure({ nested: true }), ...ids()];
    const check = (checked) => (editor) => {
      const { tr, selection } = at(editor, "eggs|").state;
      editor.view.dispatch(tr.setNodeAttribute(selection.$from.before(-1), "checked", checked));
    };
    const checkedIn = (room) => find(room.read(), (node) => node.attrs.checked).map(({ node }) => node.textContent);
    const alone = await openRoom(TASKS, 1, extensions);
    change(alone.editors[0]);
    for await (const room of race(TASKS, extensions, check(true), change)) {
      assert.deepEqual(checkedIn(room), ["eggs"]);
      if (title !== "it is indented") assert.equal(`${room.read()}`, `${alone.editors[0].state.doc}`);
      assert.ok(valuesOf(room.read(), "taskList", "id").every(Boolean));
      check(false)(room.editors[1]);
      await room.sync();
      assert.deepEqual(checkedIn(room), []);
    }
  });
}

test("a task that a server replaces by one with another ID does not pass on its check", async () => {
  const html = TASKS.replace(/>(\w+)</g, ' data-id="$1">$1<');
  const room = await openRoom(html, 1, () => [TaskList, TaskItem, UniqueID.configure({ types: ["taskItem"] })]);
  for (const name of ["eggs|", "tea|"])
    at(room.editors[0], name).commands.updateAttributes("taskItem", { checked: true });
  room.write(html.replaceAll("eggs", "nuts").replace(">tea", ">coffee"));
  await room.sync();
  assert.deepEqual(valuesOf(room.read(), "taskItem", "checked"), [false, false, true]);
});

test("version 0.4.0, which writes only `$parents`, can uncheck a task", async () => {
  const room = await openRoom(TASKS, 1, () => [TaskList, TaskItem]);
  at(room.editors[0], "milk|").commands.updateAttributes("taskItem", { checked: true });
  await room.sync();
  const text = room.server.text("body");
  const { $parents } = text.toDelta()[1].attributes;
  assert.equal($parents[1][1].checked, true);
  delete $parents[1][1].checked;
  text.format(4, 1, { $parents });
  assert.deepEqual(valuesOf(room.read(), "taskItem", "checked"), [false, false, false]);
});

test("a list keeps a new start while it gets another first item", async () => {
  const restart = (editor) => at(editor, "one").commands.updateAttributes("orderedList", { start: 7 });
  const prepend = (editor) => press(at(editor, "|one"), "Enter");
  for await (const room of race('<ol start="3"><li>one</li></ol><p></p>', undefined, restart, prepend)) {
    assert.deepEqual(valuesOf(room.read(), "orderedList", "start"), [7]);
  }
});

test("adjacent tables keep their attributes", async () => {
  const html = ["a", "b"].map((id) => `<table data-id="${id}"><tr><td>x</td></tr></table>`).join("");
  const room = await openRoom(html, 0, () => [TableKit, ...ids()]);
  assert.deepEqual(valuesOf(room.read(), "table", "id"), ["a", "b"]);
});

test("a text above the character limit is shown whole, and can only be shortened", async () => {
  const edits = ["|ab", "ab|"].map((place) => (editor) => type(at(editor, place), "123"));
  for await (const room of race("<p>ab</p>", () => [CharacterCount.configure({ limit: 5 })], ...edits)) {
    for (const content of ["", "123ab123"]) type(at(await room.open({ content }), "a|b"), "!");
    at(room.editors[2], "a").commands.deleteSelection();
    await room.sync();
    for (const editor of room.editors) assert.equal(editor.getText(), "123b123");
  }
});

test("an editor whose plugin rejects a remote change says so once, and refuses typing until it has it", async (t) => {
  const errors = t.mock.method(console, "error", () => {}).mock;
  let isLocked = false;
  const lock = new Plugin({ key: new PluginKey("lock"), filterTransaction: (tr) => !(isLocked && isRemote(tr)) });
  const room = await openRoom("<p>a</p>", 1, () => [Extension.create({ addProseMirrorPlugins: () => [lock] })]);
  errors.resetCalls();
  isLocked = true;
  room.write("<p>ab</p>");
  await room.sync();
  await room.open();
  for (const editor of room.editors) type(editor, "refused");
  assert.deepEqual(
    room.editors.flatMap(({ state }) => linesOf(state.doc)),
    ["a", ""],
  );
  assert.deepEqual(
    errors.calls.map((call) => /the plugin "lock"/.test(call.arguments[0])),
    [true, true],
  );
  isLocked = false;
  for (const editor of room.editors) {
    editor.commands.selectAll();
    edit(editor.view, "ab|", "c");
  }
  await room.sync();
  assert.deepEqual(linesOf(room.read()), ["abcc"]);
});

test("only the deleting user's editor reports a deletion", async () => {
  const [room, heard] = [await openRoom("<p>a b c</p>", 0), new Set()];
  const coreExtensionOptions = { delete: { async: false } };
  for (const user of [0, 1]) await room.open({ coreExtensionOptions, onDelete: () => heard.add(user) });
  at(room.editors[0], "b").commands.deleteSelection();
  await room.sync();
  assert.deepEqual([...heard], [0]);
});

test("validation warns when it changes your own edit", async (t) => {
  const room = await openRoom("<h1>a</h1>", 1);
  const warnings = t.mock.method(console, "warn", () => {}).mock;
  room.editors[0].commands.updateAttributes("heading", { level: 9 });
  assert.match(warnings.calls[0].arguments[0], /the attribute "level" of "heading"/);
});
