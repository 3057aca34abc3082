// With each of Tiptap's extensions, a bound editor equals a plain one. So do a watcher and a reloaded editor.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { TextSelection } from "prosemirror-state";

import { EXTENSIONS } from "../rich-text/extensions.js";
import { Typist } from "../rich-text/random.js";
import { createEditor, openRoom, press, type } from "../rich-text/tiptap.js";

const SEEDS = Math.ceil(0.1 * Number(process.env.QUORATE_EFFORT ?? 5));
const KEYS = ["Enter", "Backspace", "Delete", "Tab"].map((key) => (editor) => press(editor, key));
const contentsOf = (editor) => JSON.parse(JSON.stringify(editor.getJSON()));

// KaTeX needs a doctype, and Emoji probes a canvas.
Object.defineProperty(document, "compatMode", { value: "CSS1Compat" });
window.HTMLCanvasElement.prototype.getContext = () => null;

function actionsOf([, html, ...commands]) {
  const actionOf = (command) => (editor) =>
    typeof command === "string" ? type(editor, command) : editor.commands[command[0]](...command.slice(1));
  return [(editor) => editor.view.pasteHTML(html || "<p>a</p><p>b</p>"), ...commands.map(actionOf)];
}

/** Returns the error, because some commands throw in a plain editor too. */
function perform(editor, action, [from, to]) {
  const { doc, tr } = editor.state;
  try {
    editor.view.dispatch(tr.setSelection(TextSelection.between(doc.resolve(from), doc.resolve(to))));
    action(editor);
    return undefined;
  } catch (error) {
    return error.message;
  }
}

async function compare(entries, seed) {
  const random = new Typist(seed);
  const extensions = () => entries.flatMap(([create]) => create(entries.length === 1));
  const room = await openRoom("", 2, extensions, seed);
  const [bound, watcher] = room.editors;
  const plain = await createEditor(extensions());
  const html = `<p>some text</p>${entries.map((entry) => entry[1] ?? "").join("")}<p>the end</p>`;
  const own = entries.flatMap(actionsOf);
  const usual = [...KEYS, ...KEYS, ...actionsOf(EXTENSIONS.StarterKit)];
  const load = (editor) => editor.commands.setContent(html);
  const mixed = Array.from({ length: 15 }, () => random.pick(random.pick([own, usual])));
  room.docs[1].on("update", () => assert.deepEqual(room.docs[1].version(), room.docs[0].version()));
  for (const [step, action] of [load, ...own, ...mixed, load].entries()) {
    const { size } = plain.state.doc.content;
    const from = random.below(size);
    const range = [from, Math.min(size, from + random.pick([0, 0, 3, 12]))];
    assert.equal(perform(bound, action, range), perform(plain, action, range));
    await room.sync();
    // No valid document equals the invalid one that a few of Tiptap's commands leave.
    if (perform(plain, ({ state }) => state.doc.check(), [0, 0])) break;
    perform(bound, () => {}, [0, 0]);
    const reloaded = step === own.length + mixed.length ? [await room.open()] : [];
    for (const editor of [bound, watcher, ...reloaded]) assert.deepEqual(contentsOf(editor), contentsOf(plain));
  }
  for (const doc of room.docs) assert.deepEqual(doc.version(), room.docs[0].version());
  plain.destroy();
  room.close();
}

for (let seed = 0; seed < SEEDS; seed++) {
  Object.entries(EXTENSIONS).forEach(([name, entry], index) => {
    test(`${name}, seed ${seed}`, () => compare([entry], 100 * seed + index));
  });
  test(`all extensions, seed ${seed}`, () => compare(Object.values(EXTENSIONS), seed));
}

test("the guide lists these extensions as supported", () => {
  const guide = readFileSync(`${process.env.QUORATE_ROOT}/docs/guides/rich-text.md`, "utf8");
  const listed = [...guide.matchAll(/^\| (.*) \| Supported/gm)].flatMap(([, names]) => names.split(", "));
  assert.deepEqual(listed.sort(), Object.keys(EXTENSIONS).sort());
});
