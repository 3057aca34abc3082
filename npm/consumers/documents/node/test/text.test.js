// The JavaScript API of text: Unicode, arguments, deltas, cursors, nesting, undo, storage and the server.

import assert from "node:assert/strict";
import { before, test } from "node:test";

import "fake-indexeddb/auto";
import { Doc, init, shared } from "quorate";
import { storeInDirectory } from "quorate/directory";
import { storeInBrowser } from "quorate/indexeddb";

import { contentsOf, enter, scratch, serve } from "../hosts.js";
import { generator, replicas, send, sync, updatesOf } from "../replicas.js";

before(() => init());

function textOf(contents) {
  const doc = new Doc();
  doc.text("t").insert(0, contents);
  return [doc.text("t"), doc];
}

function applied(string, delta) {
  let result = "";
  for (const { retain = 0, insert = "", delete: length = 0 } of delta) {
    result += string.slice(0, retain) + insert;
    string = string.slice(retain + length);
  }
  return result + string;
}

test("indices count UTF-16 units, and a lone surrogate becomes U+FFFD", () => {
  const [text] = textOf("a😀b");
  text.splice(3, 1, "\ude00é\ud83d");
  assert.deepEqual([`${text}`, text.length], ["a😀\ufffdé\ufffd", 6]);
  text.delete(1, 2);
  assert.equal(JSON.stringify(text), '"a\ufffdé\ufffd"');
});

test("a leading BOM and control characters survive reading, events and saving", () => {
  const contents = '\ufeff\0\r\n"\\\u2028';
  const [[text, doc], other, deltas] = [textOf(contents), new Doc(), []];
  other.text("t").on((delta) => deltas.push(delta));
  assert.deepEqual(sync(doc, other), { t: contents });
  assert.deepEqual([`${text}`, deltas], [contents, [[{ insert: contents }]]]);
  for (const bytes of [doc.encode(), doc.encodeCompact()]) assert.equal(`${Doc.load(bytes).text("t")}`, contents);
});

test("a bad argument throws and changes nothing", () => {
  const [text, doc] = textOf("a😀b");
  const updates = updatesOf(doc);
  const refuses = (call) => assert.throws(call, { code: "bad-argument" }, `${call}`);
  for (const index of [2, 5, -1, 0.5, NaN, 2 ** 32 - 1, 2 ** 32, "1", 1n, null, undefined]) {
    refuses(() => text.insert(index, "x"));
    refuses(() => text.delete(index, 1));
    refuses(() => text.splice(0, index, "x"));
    refuses(() => text.cursor(index));
  }
  for (const string of [7, null, undefined, ["x"]]) refuses(() => text.splice(0, 1, string));
  for (const cursor of ["", "zz", "ffff", 7]) refuses(() => text.resolve(cursor));
  refuses(() => text.cursor(0, "up"));
  refuses(() => text.on());
  assert.deepEqual([`${text}`, updates], ["a😀b", []]);
});

test("a step gives one delta with its origin, to the listeners of that text", () => {
  const [[text, doc], heard] = [textOf("hello"), []];
  const stops = [text.on((...event) => heard.push(event)), doc.on("change", (changes) => heard.push(changes))];
  doc.text("other").on(() => heard.push("other"));
  doc.transact(() => [text.insert(5, "!"), text.delete(0, 1)], "me");
  for (const stop of stops) stop();
  text.clear();
  const delta = [{ delete: 1 }, { retain: 4 }, { insert: "!" }];
  assert.deepEqual(new Set(heard), new Set([[delta, "me"], [{ path: ["t"], delta }]]));
});

test("deltas keep a copy equal through concurrent edits, undo and pruning", () => {
  for (let seed = 0; seed < 20; seed++) {
    const [random, docs, copies] = [generator(seed), replicas(3), ["", "", ""]];
    docs.forEach((doc, index) => doc.text("t").on((delta) => (copies[index] = applied(copies[index], delta))));
    for (let step = 0; step < 100; step++) {
      const doc = docs[random(3)];
      const [letters, history] = [[...`${doc.text("t")}`], doc.keepHistory()];
      const take = (count) => letters.splice(0, count).join("").length;
      const edit = () =>
        doc.text("t").splice(take(random(letters.length + 1)), take(random(3)), ["", "ab", "😀é"][random(3)]);
      const actions = [
        edit,
        edit,
        () => history.undo(),
        () => history.redo(),
        () => doc.prune(),
        () => send(docs[random(3)], doc),
      ];
      actions[random(actions.length)]();
      assert.equal(copies[docs.indexOf(doc)], `${doc.text("t")}`, `seed ${seed}`);
    }
    const { t = "" } = sync(...docs);
    assert.deepEqual(copies, [t, t, t]);
  }
});

test("cursors keep their side on another replica, and outlive deletion and pruning", () => {
  const [text, doc] = textOf("abcd");
  const cursors = [text.cursor(2, "left"), text.cursor(2)];
  const other = Doc.load(doc.encode());
  const indices = () => cursors.map((cursor) => other.text("t").resolve(cursor));
  other.text("t").insert(2, "XY");
  assert.deepEqual(indices(), [2, 4]);
  other.text("t").delete(1, 4);
  assert.ok(other.prune() > 0);
  assert.deepEqual([indices(), other.prune()], [[1, 1], 0]);
  text.insert(2, "late");
  assert.deepEqual(sync(doc, other), { t: "alated" });
});

test("undo reverts only own edits, and cursors follow the restored characters", () => {
  const [doc, other] = replicas(2);
  const [text, history] = [doc.text("t"), doc.keepHistory()];
  text.insert(0, "mine");
  const cursor = text.cursor(3);
  sync(doc, other);
  other.text("t").insert(2, "-");
  text.delete(0, 4);
  sync(doc, other);
  history.undo();
  assert.deepEqual([`${text}`, text.resolve(cursor)], ["mi-ne", 4]);
  history.undo();
  assert.deepEqual(sync(doc, other), { t: "-" });
});

test("a nested text goes and comes back with its item", () => {
  const [doc, deltas] = [new Doc(), []];
  const card = doc.list("cards").pushMap({ title: shared.text("tent"), plain: "" });
  assert.throws(() => card.text("plain").insert(0, "x"), { code: "occupied" });
  const history = doc.keepHistory();
  card.text("title").on((delta) => deltas.push(delta));
  doc.list("cards").delete(0);
  assert.throws(() => card.text("title").insert(0, "x"), { code: "deleted" });
  history.undo();
  assert.deepEqual(deltas, [[{ delete: 4 }], [{ insert: "tent" }]]);
});

for (const store of [storeInDirectory, storeInBrowser]) {
  test(`${store.name} keeps text across sessions`, async (t) => {
    const name = await scratch(t);
    for (const expected of ["", "😀b", "😀b😀b"]) {
      const doc = new Doc();
      const opened = await store(doc, name);
      assert.equal(`${doc.text("t")}`, expected);
      doc.text("t").insert(0, "a😀b");
      await opened.saved;
      doc.text("t").delete(0, 1);
      doc.prune();
      await opened.close();
    }
  });
}

test("the server inserts initial text once, merges edits, and has them after a restart", async (t) => {
  const server = await serve(t, { onCreate: (doc) => doc.text("t").insert(0, "-") });
  const clients = [await enter(t, server, "/notes"), await enter(t, server, "/notes")];
  clients.forEach(({ doc }, index) => doc.text("t").insert(index, ["😀", "b"][index]));
  await Promise.all(clients.map(({ connection }) => connection.saved));
  await server.close();
  assert.deepEqual(await contentsOf(await serve(t, { dir: server.dir }), "notes"), { t: "😀-b" });
});
