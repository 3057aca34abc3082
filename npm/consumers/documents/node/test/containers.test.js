// Creating nested containers from data, and listening to one container.

import assert from "node:assert/strict";
import { before, test } from "node:test";

import { Doc, init, shared } from "quorate";

import { replicas, sync, updatesOf } from "../replicas.js";

before(() => init());

test("one step creates containers with their contents, and one undo removes them", () => {
  const doc = new Doc();
  const [list, history, updates] = [doc.list("l"), doc.keepHistory(), updatesOf(doc)];
  const inner = shared.list([1, shared.text("a"), shared.set(new Set("ba")), shared.counter(-2), shared.flag(true)]);
  const { id } = list.pushMap({ inner, again: shared.map({ inner, bytes: Uint8Array.of(7) }) });
  const data = [1, "a", ["a", "b"], -2, true];
  assert.deepEqual([...list.entries()], [[id, { inner: data, again: { inner: data, bytes: Uint8Array.of(7) } }]]);
  assert.equal(updates.length, 1);
  history.undo();
  assert.deepEqual(doc.toJSON(), {});
});

test("empty containers reach other replicas, and merge their edits", () => {
  const docs = replicas(2);
  docs[0].list("l").push(shared.map(), shared.list(), shared.text(), shared.set(), shared.counter(), shared.flag());
  assert.deepEqual(sync(...docs).l, [{}, [], "", [], 0, false]);
  for (const [index, list] of docs.map((doc) => doc.list("l")).entries()) {
    list.map(0).set("ab"[index], 1);
    list.list(1).push(1);
    list.text(2).insert(0, "x");
    list.setOf(3).add("ab"[index]);
    list.counter(4).add();
    list.flag(5).set(index === 0);
  }
  assert.deepEqual(sync(...docs).l, [{ a: 1, b: 1 }, [1, 1], "xx", ["a", "b"], 2, true]);
  docs[0].list("l").set(2, shared.text("new"));
  assert.equal(sync(...docs).l[2], "new");
});

test("invalid contents are refused before anything is written", () => {
  const doc = new Doc();
  const nested = (levels) => (levels === 0 ? 1 : shared.list([0, nested(levels - 1)]));
  doc.map("deep").set("fits", nested(30));
  const updates = updatesOf(doc);
  const invalid = [
    ...[() => shared.text(7), () => shared.counter(0.5), () => shared.flag(1), () => shared.set([1])],
    ...[() => shared.list("ab"), () => shared.list(Array(1)), () => shared.map([]), () => shared.map({ a: NaN })],
    ...[() => ({ plain: shared.text() }), () => nested(31)],
  ];
  for (const make of invalid) {
    assert.throws(() => doc.map("m").assign({ a: 1, b: make() }), { code: "bad-argument" }, `${make}`);
    assert.throws(() => doc.map("m").set("b", make()), { code: "bad-argument" });
    assert.throws(() => doc.list("l").push(1, make()), { code: "bad-argument" });
  }
  assert.throws(() => doc.list("l").pushMap({ a: nested(30) }), { code: "bad-argument" });
  assert.deepEqual(updates, []);
});

test("a listener hears of its container and of those around it, but not of neighbours or their moves", () => {
  const doc = new Doc();
  const [cards, history, heard] = [doc.list("cards"), doc.keepHistory(), []];
  const [own, other] = [cards.pushMap(), cards.pushMap()];
  const notes = own.list("notes");
  const stop = notes.on((changes, origin) => heard.push([...changes.map(({ at }) => at.join("/")), origin]));
  doc.transact(() => [notes.push("a", "b"), other.list("notes").push("a"), own.set("title", "x")], "me");
  cards.move(own.id, 1);
  notes.move(0, 1);
  cards.delete(own.id);
  history.undo();
  stop();
  notes.clear();
  assert.deepEqual(heard, [
    ["cards/0/notes", "me"],
    ["cards/1/notes/1", undefined],
    ["cards/1", undefined],
    ["cards/1", history],
  ]);
  assert.throws(() => notes.on("change"), { code: "bad-argument" });
});

test("an inserted map keeps every kind of key and value, and its handle edits it", () => {
  const list = new Doc().map("outer").list("list");
  const plain = { "": "", "é😀": "\0\n\ud800", large: 1e21, no: false, nothing: null, nested: { list: [0.5] } };
  for (const fields of [{}, plain, { ...plain, "a\0b": 1 }, { ...plain, bytes: Uint8Array.of(0) }]) {
    const map = list.pushMap({ ...fields, absent: undefined });
    assert.deepEqual([map.toJSON(), list.pushMap(fields).toJSON()], [fields, fields]);
    map.map("inner").set("zero", -0);
    assert.deepEqual(list.get(map.id), { ...fields, inner: { zero: 0 } });
  }
});

function letters() {
  const doc = new Doc();
  doc.list("l").push(..."abcde");
  return { doc, list: doc.list("l"), contents: () => doc.list("l").toJSON().join("") };
}

test("a list deletes a range as one step", () => {
  const { doc, list, contents } = letters();
  const [history, updates] = [doc.keepHistory(), updatesOf(doc)];
  assert.deepEqual([list.delete(0, 0), list.delete(5, 0), updates.length], [false, false, 0]);
  assert.deepEqual([list.delete(1, 3), contents(), updates.length], [true, "ae", 1]);
  history.undo();
  list.delete(-2, 2);
  assert.equal(contents(), "abc");
});

test("an invalid range deletes nothing", () => {
  const { list, contents } = letters();
  for (const range of [[3, 3], [5, 1], [-1, 2], [-6, 2], [0, -1], [0, 1.5], [0, NaN], [0, "2"], [0, 2 ** 32 - 1]]) {
    assert.throws(() => list.delete(...range), { code: "bad-argument" }, String(range));
    assert.equal(contents(), "abcde");
  }
});

test("as a callback, `delete` deletes one item for each call", () => {
  for (const use of [
    (list, ids) => ids.forEach(list.delete, list),
    (list, ids) => new Set(ids).forEach(list.delete, list),
    (list, ids) => Array.from(ids, list.delete, list),
    (list) => [2, 0].forEach(list.delete, list),
    (list) => [2, 0].forEach((index) => list.delete.bind(list, index)(new Event("click"))),
  ]) {
    const { list, contents } = letters();
    use(list, [list.idOf(0), list.idOf(2)]);
    assert.equal(contents(), "bde", String(use));
  }
});

const EDITS = {
  map: (map) => map.set("x", 1),
  list: (list) => list.push(1),
  text: (text) => text.insert(0, "a"),
  setOf: (set) => set.add("a"),
  counter: (counter) => counter.add(),
  flag: (flag) => flag.set(true),
};

for (const [kind, edit] of Object.entries(EDITS)) {
  test(`the handle of an existing container never creates it: ${kind}`, () => {
    const [doc, other] = replicas(2);
    const [record, history] = [doc.map("records").map("a"), other.keepHistory()];
    assert.equal(record.existing(), undefined);
    edit(record[kind]("old"));
    assert.equal(record[kind === "map" ? "list" : "map"]("old").existing(), undefined);
    const handles = [record[kind]("old").existing(), record.existing()[kind]("new")];
    sync(doc, other);
    other.map("records").delete("a");
    sync(doc, other);
    for (const handle of handles) assert.throws(() => edit(handle), { code: "deleted" });
    assert.deepEqual(sync(doc, other), {});

    history.undo();
    sync(doc, other);
    handles.forEach(edit);
    assert.deepEqual([...record.keys()], ["new", "old"]);
  });

  test(`a handle that has known its container does not create it again: ${kind}`, () => {
    const [doc, other] = replicas(2);
    const open = (where) => where.map("records").map("a")[kind]("field");
    const [creator, unused] = [open(doc), open(doc)];
    edit(creator);
    const loaded = Doc.load(doc.encode());
    const handles = [creator, open(doc), doc.map("records").map("a")[kind]("missing"), open(loaded)];
    sync(doc, other);
    other.map("records").delete("a");
    sync(doc, other, loaded);
    for (const handle of handles) assert.throws(() => edit(handle), { code: "deleted" });
    assert.deepEqual(sync(doc, other, loaded), {});
    for (const [handle, where] of [[unused, doc], [open(other), other]]) {
      edit(handle);
      assert.ok(open(where).existing());
    }
  });

  test(`a handle goes on after its creating edit is undone: ${kind}`, () => {
    const doc = new Doc();
    const [history, handle] = [doc.keepHistory(), doc.map("records").map("a")[kind]("field")];
    edit(handle);
    const created = doc.toJSON();
    history.undo();
    edit(handle);
    assert.deepEqual(doc.toJSON(), created);
  });
}

test("a listener may change the paths that it receives", () => {
  const [doc, seen] = [new Doc(), []];
  const item = doc.list("l").pushMap();
  doc.on("change", ([{ path, at }]) => seen.push([path.splice(0).length, ...at.splice(0)]));
  item.set("a", 1).set("b", 1);
  doc.list("l").insert(0, 0);
  item.set("a", 2);
  assert.deepEqual(seen, [[3, "l", 0, "a"], [3, "l", 0, "b"], [2, "l", 0], [3, "l", 1, "a"]]);
});
