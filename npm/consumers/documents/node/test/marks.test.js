// Formatted text: the JavaScript API, how formatting merges, and what it costs.

import assert from "node:assert/strict";
import { before, test } from "node:test";

import { Doc, init, shared } from "quorate";
import { snapshot } from "quorate/snapshot";

import { generator, mockClock, replicas, send, sync, updatesOf } from "../replicas.js";

before(() => init());

const bold = { bold: true };
const link = { link: "a" };

/** Writes `<bold,link=a>text</>` for each formatted part. */
function shown(text) {
  const tag = ([name, value]) => (value === true ? name : `${name}=${value}`);
  const parts = text.toDelta().map(({ insert, attributes }) => {
    return attributes ? `<${Object.entries(attributes).map(tag)}>${insert}</>` : insert;
  });
  return parts.join("");
}

function textOf(string, ...formats) {
  const doc = new Doc();
  doc.text("t").insert(0, string);
  for (const format of formats) doc.text("t").format(...format);
  return [doc.text("t"), doc];
}

function prunedSize(doc) {
  doc.prune();
  return doc.encode().length;
}

const format = (index, length, attributes) => (text) => text.format(index, length, attributes);
const type = (index, string) => (text) => text.insert(index, string);

for (const [name, formats, first, second, expected] of [
  ["typing inside a mark", [], format(0, 7, bold), type(4, "red "), "<bold>The red fox</> ran"],
  ["typing after bold", [], format(4, 3, bold), type(7, "es"), "The <bold>foxes</> ran"],
  ["typing before bold", [], format(4, 3, bold), type(4, "red"), "The red<bold>fox</> ran"],
  ["typing after a link", [], format(4, 3, link), type(7, "es"), "The <link=a>fox</>es ran"],
  ["overlapping values", [], format(0, 7, { c: 1 }), format(4, 7, { c: 2 }), "<c=1>The </><c=2>fox ran</>"],
  [
    "a value and a removal",
    [[0, 3, { c: 1 }]],
    format(0, 1, { c: 2 }),
    format(0, 2, { c: null }),
    "<c=2>T</>h<c=1>e</> fox ran",
  ],
  ["two removals", [[0, 11, bold]], format(0, 3, { bold: null }), format(8, 3, { bold: null }), "The<bold> fox </>ran"],
  [
    "typing beside an unlinked part",
    [[0, 7, link]],
    format(3, 1, { link: null }),
    type(3, "!"),
    "<link=a>The</>! <link=a>fox</> ran",
  ],
]) {
  test(`concurrent edits merge: ${name}`, (t) => {
    const clock = mockClock(t);
    const [text, doc] = textOf("The fox ran", ...formats);
    const other = Doc.load(doc.encode());
    first(text);
    clock.now += 10;
    second(other.text("t"));
    assert.deepEqual(sync(doc, other), { t: text.toString() });
    assert.deepEqual([shown(text), shown(other.text("t"))], [expected, expected]);
  });
}

test("typing inherits by the configuration, and never from a line end or an embed", () => {
  const [text, doc] = textOf("ab\n\ufffc");
  doc.configureMarks({ tag: { expand: "none" }, link: { expand: "after" } });
  text.format(0, 2, { "tag:1": true, ...link });
  text.format(2, 2, { own: true });
  for (const index of [4, 3, 2, 1]) text.insert(index, "-");
  text.insert(1, "+", {});
  assert.equal(shown(text), "<link=a,tag:1>a</>+<link=a,tag:1>-b</><link=a>-</><own>\n</>-<own>\ufffc</>-");
});

test("invalid calls, and calls that change nothing, write nothing", () => {
  const [text, doc] = textOf("a😀", [0, 1, { font: { size: 1, name: "b" }, off: false }]);
  const updates = updatesOf(doc);
  for (const call of [
    () => text.format(0, 4, bold),
    () => text.format(0, 2, bold),
    () => text.format(0, 1),
    () => text.format(0, 1, { ...bold, size: NaN }),
    () => text.insert(0, "b", { at: new Date() }),
    () => text.insert(0, "b", "bold"),
    () => text.applyDelta([{ insert: "b" }, { delete: 4 }]),
    () => text.applyDelta([{ delete: 1 }, { insert: { image: "c" } }]),
    () => text.applyDelta([{ retain: 1, delete: 2 }]),
    () => text.applyDelta({ ops: [] }),
    () => text.toDelta(2),
    () => text.toDelta(4),
    () => doc.configureMarks({ bold: { expand: "before" } }),
  ]) {
    assert.throws(call, { code: "bad-argument" }, String(call));
  }
  text.format(0, 1, { font: { name: "b", size: 1 }, bold: null, off: undefined });
  text.format(1, 0, bold);
  assert.deepEqual(updates, []);
  assert.deepEqual(text.toDelta(0, 1), [{ insert: "a", attributes: { font: { size: 1, name: "b" }, off: false } }]);
});

test("events carry attributes, and snapshots show no stored marks", () => {
  const [text, doc] = textOf("abcd", [0, 2, bold]);
  const [deltas, changes] = [[], []];
  text.on((delta) => deltas.push(delta));
  doc.on("change", (all) => changes.push(...all));
  assert.deepEqual(snapshot(doc), { t: "abcd" });
  text.format(1, 2, { bold: null });
  text.insert(1, "x");
  text.insert(5, "y");
  assert.deepEqual(deltas, [
    [{ retain: 1 }, { retain: 1, attributes: { bold: null } }],
    [{ retain: 1 }, { insert: "x", attributes: bold }],
    [{ retain: 5 }, { insert: "y" }],
  ]);
  assert.deepEqual(changes, deltas.map((delta) => ({ path: ["t"], delta })));
  assert.deepEqual(snapshot(doc), { t: "axbcdy" });
});

for (const [where, open, remove] of [
  ["top-level", (doc) => doc.text("t"), (doc) => doc.text("t").clear()],
  ["nested", (doc) => doc.map("m").text("t"), (doc) => doc.map("m").delete("t")],
]) {
  test(`undo, restore, copying and erasure include the marks of a ${where} text`, () => {
    const [doc, other] = replicas(2);
    const text = open(doc);
    text.applyDelta([{ insert: "ab", attributes: { link: "secret" } }, { insert: "\n", attributes: { h: 1 } }]);
    const [expected, saved] = [text.toDelta(), doc.encode()];
    other.map("copies").set("t", shared.copy(text));
    assert.deepEqual(other.map("copies").text("t").toDelta(), expected);
    const history = doc.keepHistory({ scope: [text] });
    for (const edit of [() => text.format(0, 2, link), () => text.delete(0, 2), () => remove(doc)]) {
      for (const revert of [() => history.undo(), () => doc.restore(saved)]) {
        edit();
        assert(!Buffer.from(doc.encode()).includes("secret"));
        revert();
        assert.deepEqual(text.toDelta(), expected);
      }
    }
  });
}

test("undo does not bring a value back over another user's later removal", () => {
  const [text, doc] = textOf("ab", [0, 2, { c: 1 }]);
  const history = doc.keepHistory();
  text.format(0, 2, { c: 2 });
  const other = Doc.load(doc.encode());
  other.text("t").format(0, 2, { c: null });
  send(other, doc);
  history.undo();
  assert.equal(shown(text), "ab");
});

test("a mark waits for its characters, so that a sweep cannot take it for a leftover", () => {
  const [typist, formatter, sweeper] = replicas(3);
  typist.text("t").insert(0, "ab");
  send(typist, formatter);
  const updates = updatesOf(formatter);
  formatter.text("t").format(0, 2, bold);
  sweeper.apply(updates[0]);
  sweeper.sweep();
  send(typist, sweeper);
  assert.equal(shown(sweeper.text("t")), "<bold>ab</>");
});

test("data under the name of a text's marks is kept apart from them", () => {
  const [text, doc] = textOf("ab", [0, 1, bold]);
  const data = { "\u0001abcde": new Uint8Array(20), key: 1 };
  const map = doc.map("t\u0001marks");
  map.assign(data);
  map.clear();
  assert.deepEqual([shown(text), map.size], ["<bold>a</>b", 0]);
  map.assign(data);
  assert.deepEqual(doc.toJSON(), { t: "ab", "t\u0001marks": data });
  text.clear();
  doc.sweep();
  assert.deepEqual(doc.toJSON(), { "t\u0001marks": data });
});

test("the stored marks follow the visible formatting, not the number of edits", () => {
  const [text, doc] = textOf("x".repeat(200));
  const plain = prunedSize(doc);
  for (let round = 0; round < 1_000; round++) text.format(5, 5, { bold: round % 2 ? null : true });
  assert(prunedSize(doc) <= plain + 4);
  for (let key = 0; key < 100; key++) text.insert(200 + key, "x", link);
  assert.equal(Buffer.from(doc.encode()).toString().split("link").length, 2);
  const random = generator(1);
  for (let round = 0; round < 2_000; round++) text.format(random(190), 1 + random(10), { bold: random(2) || null });
  assert(prunedSize(doc) < 8_000, `${prunedSize(doc)} bytes`);
});

test("appending in alternating formats takes linear space", () => {
  const [text, doc] = textOf("");
  const parts = Array(200).fill([{ insert: "word " }, { insert: "word ", attributes: bold }]).flat();
  for (const { insert, attributes = {} } of parts) text.insert(text.length, insert, attributes);
  assert.deepEqual(text.toDelta(), parts);
  assert(prunedSize(doc) < 50 * parts.length, `${prunedSize(doc)} bytes`);
});
