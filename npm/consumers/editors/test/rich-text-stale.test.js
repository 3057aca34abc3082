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

test("the reads and edits of another text do not count", () => {
  const doc = new Doc();
  const [source, target] = [article(doc, "source"), article(doc, "target")];
  const node = prefixed(readNode(source, schema), "A ");
  source.insert(0, "typed ");
  writeNode(target, node);
  assert.equal(target.toString(), "A one\ntwo\n");
});
