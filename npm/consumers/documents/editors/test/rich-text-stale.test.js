// `writeNode` refuses a document that lacks the edits since its `readNode`.

import assert from "node:assert/strict";
import { test } from "node:test";

import { Schema } from "prosemirror-model";
import { Transform } from "prosemirror-transform";
import { Doc, init } from "quorate";
import { readNode, writeNode } from "quorate/prosemirror";

await init();
const schema = new Schema({ nodes: { doc: { content: "paragraph+" }, paragraph: { content: "text*" }, text: {} } });
const STALE = { code: "bad-argument", message: /changed since readNode.*Call readNode again/ };
const UNKNOWN = { code: "bad-argument", message: /cannot tell.*read\.copy\(node\.content\)/ };

const prefixed = (node, words) => new Transform(node).insert(1, schema.text(words)).doc;
const throughJson = (node) => schema.nodeFromJSON(node.toJSON());

function article(doc = new Doc(), name = "body") {
  doc.text(name).insert(0, "one\ntwo\n");
  return doc.text(name);
}

for (const [name, copy] of [["a transform", (node) => node], ["JSON", throughJson]]) {
  test(`a change by ${name} does not revert what was typed since the read`, () => {
    const text = article();
    const changed = copy(prefixed(readNode(text, schema), "A "));
    text.insert(7, " typed");
    for (let attempt = 0; attempt < 2; attempt++) assert.throws(() => writeNode(text, changed), STALE);
    assert.equal(text.toString(), "one\ntwo typed\n");
    writeNode(text, copy(prefixed(readNode(text, schema), "A ")));
    assert.equal(text.toString(), "A one\ntwo typed\n");
    writeNode(text, changed, { overwrite: true });
    assert.equal(text.toString(), "A one\ntwo\n");
  });
}

test("of two jobs that read the same contents, the second cannot revert the first", () => {
  const text = article();
  const [first, second] = ["A ", "B "].map((words) => prefixed(readNode(text, schema), words));
  writeNode(text, first);
  readNode(text, schema);
  assert.throws(() => writeNode(text, second), STALE);
});

test("a job continues from its own write, until someone else edits", () => {
  const text = article();
  let node = readNode(text, schema);
  for (const words of ["A ", "B "]) writeNode(text, (node = prefixed(node, words)));
  assert.equal(text.toString(), "B A one\ntwo\n");
  text.insert(0, "typed ");
  assert.throws(() => writeNode(text, prefixed(node, "C ")), STALE);
});

test("another reader does not make a rebuilt document look current", () => {
  const text = article();
  const read = readNode(text, schema);
  const rebuilt = throughJson(prefixed(read, "A "));
  text.insert(7, " typed");
  const later = readNode(text, schema);
  assert.throws(() => writeNode(text, rebuilt), UNKNOWN);
  assert.throws(() => writeNode(text, read.copy(rebuilt.content)), STALE);
  writeNode(text, later.copy(throughJson(prefixed(later, "A ")).content));
  assert.equal(text.toString(), "A one\ntwo typed\n");
});

test("further readers who agree do not make a rebuilt document look current", () => {
  for (const readers of [2, 3]) {
    const text = article();
    const rebuilt = throughJson(prefixed(readNode(text, schema), "A "));
    text.insert(7, " typed");
    for (let reader = 0; reader < readers; reader++) readNode(text, schema);
    assert.throws(() => writeNode(text, rebuilt), UNKNOWN);
    assert.equal(text.toString(), "one\ntwo typed\n");
  }
});

test("a rebuilt document that was refused stays refused after another read", () => {
  const text = article();
  const rebuilt = throughJson(prefixed(readNode(text, schema), "A "));
  text.insert(7, " typed");
  assert.throws(() => writeNode(text, rebuilt), STALE);
  readNode(text, schema);
  assert.throws(() => writeNode(text, rebuilt), STALE);
});

test("jobs that rebuild the document can follow each other, but cannot revert each other", () => {
  const text = article();
  const rebuild = (words) => throughJson(prefixed(readNode(text, schema), words));
  for (const words of ["A ", "B "]) writeNode(text, rebuild(words));
  const [first, second] = ["C ", "D "].map(rebuild);
  writeNode(text, first);
  assert.throws(() => writeNode(text, second), STALE);
  assert.equal(text.toString(), "C B A one\ntwo\n");
});

test("a transform that changes every block is traced to its read", () => {
  const text = new Doc().text("body");
  text.insert(0, "one\n");
  const changed = prefixed(readNode(text, schema), "A ");
  text.insert(3, " typed");
  const later = readNode(text, schema);
  assert.throws(() => writeNode(text, changed), STALE);
  writeNode(text, prefixed(later, "A "));
  assert.equal(text.toString(), "A one typed\n");
});

test("a read counts for every replica of its document, but not for another document", () => {
  const doc = new Doc();
  const changed = prefixed(readNode(article(doc), schema), "A ");
  const [edited, unchanged] = [0, 1].map(() => Doc.load(doc.encode()).text("body"));
  doc.free();
  edited.insert(7, " typed");
  assert.throws(() => writeNode(edited, changed), STALE);
  const unrelated = article();
  unrelated.insert(7, " typed");
  for (const text of [unrelated, unchanged]) {
    writeNode(text, changed);
    assert.equal(text.toString(), "A one\ntwo\n");
  }
  writeNode(unchanged, prefixed(changed, "B "));
  assert.equal(unchanged.toString(), "B A one\ntwo\n");
});

test("the reads and edits of another text do not count", () => {
  const doc = new Doc();
  const [source, target] = [article(doc, "source"), article(doc, "target")];
  const node = prefixed(readNode(source, schema), "A ");
  source.insert(0, "typed ");
  writeNode(target, node);
  assert.equal(target.toString(), "A one\ntwo\n");
});
