// What a program does with a document by itself.

import assert from "node:assert/strict";
import { before, test } from "node:test";

import { Doc, GCounter, OrSet, QuorateError, init } from "quorate";

before(() => init());

const refused = (code, message) => (error) => {
  assert(error instanceof QuorateError, String(error));
  assert.equal(error.code, code);
  assert.match(error.message, message);
  return true;
};

test("plain data comes back as it went in", () => {
  const doc = new Doc();
  const map = doc.map("data");
  const bytes = new Uint8Array([0, 1, 255]);
  const values = {
    text: 'käse 🧀 "\\ \n',
    whole: 9007199254740991,
    fraction: 0.1,
    no: false,
    nothing: null,
    nested: { list: [1, [2, { bytes: 0 }]], "": {} },
    bytes,
  };
  map.assign(values);
  for (const [key, value] of Object.entries(values)) assert.deepEqual(map.get(key), value);
  assert.deepEqual(map.toJSON(), values);
  assert.deepEqual(doc.toJSON(), { data: values });
  assert.deepEqual(Doc.load(doc.encode()).toJSON(), { data: values });
  assert.deepEqual([...map.keys()].sort(), Object.keys(values).sort());
  assert.equal(map.size, 7);
  map.set("text", undefined);
  assert.equal(map.has("text"), false);
});

test("names are listed whatever is in them, and anew after every change", () => {
  const doc = new Doc();
  const [set, map] = [doc.set("names"), doc.map("names")];
  assert.deepEqual([[...set], [...map.keys()], set.size, map.size], [[], [], 0, 0]);
  const names = ["", "[", "käse 🧀", "[1]"];
  for (const extra of [undefined, "a\0b", "\0"]) {
    if (extra !== undefined) names.push(extra);
    for (const name of names) {
      set.add(name);
      map.set(name, { name });
    }
    assert.deepEqual([...set].sort(), names.toSorted());
    assert.deepEqual([...map.keys()].sort(), names.toSorted());
    assert.deepEqual([set.size, map.size], [names.length, names.length]);
  }
  set.delete("[");
  assert.equal(set.size, names.length - 1);
  assert.equal([...set].includes("["), false);
});

test("a list of elements that is patched is the one that is made anew", () => {
  const doc = new Doc();
  const set = doc.map("all").setOf("names");
  assert.equal(doc.map("all").size, 0);
  // Also beyond the characters whose halves are compared otherwise, and more at once than are patched.
  const numbers = Array.from({ length: 60 }, (_, at) => `${at}`);
  const names = ["", "\u{ffff}", "\u{10000}", "\u{10001}", "a", "ab", ...numbers];
  const anew = () => [...Doc.load(doc.encode()).map("all").setOf("names")];
  for (const step of [1, 7, 40]) {
    for (let at = 0; at < 200; at += step) {
      const before = set.values();
      const expected = [...set];
      doc.transact(() => {
        for (const name of names.slice(at % 60, (at % 60) + step)) {
          if ((at + name.length) % 3 === 0) set.delete(name);
          else set.add(name);
        }
      });
      assert.deepEqual([...set], anew());
      assert.deepEqual([...before], expected, "a list that is being read stays as it is");
    }
  }
  assert.equal(doc.map("all").size, 1);
  doc.map("all").delete("names");
  assert.equal(set.size, 0);
});

test("what would not come back is refused, with its place", () => {
  const map = new Doc().map("data");
  const cyclic = {};
  cyclic.self = cyclic;
  for (const [value, message] of [
    [new Date(), /a Date/],
    [new Map(), /a Map/],
    [NaN, /NaN/],
    [() => 1, /a function/],
    [10n, /a bigint/],
    [{ a: [1, undefined] }, /the value\.a\[1\].*undefined/],
    [{ a: new Uint8Array(1) }, /the value\.a.*bytes inside/],
    [cyclic, /circular/],
  ]) {
    assert.throws(() => map.set("key", value), refused("bad-argument", message));
  }
  assert.throws(() => map.set("\ud800", 1), refused("bad-argument", /lone surrogate/));
  assert.throws(() => new Doc().map("\0x"), refused("bad-argument", /zero character/));
  assert.deepEqual(map.toJSON(), {});
  assert.throws(() => structuredClone(map), /could not be cloned/);
});

test("containers lie within each other, and a value in the way is not lost", () => {
  const doc = new Doc();
  const ada = doc.map("people").map("ada");
  ada.map("home").set("city", "London");
  ada.list("phones").push("1", "2");
  ada.setOf("roles").add("admin");
  ada.counter("visits").add(3);
  ada.flag("here").set(true);
  ada.counter("visits").add(-1);
  const shown = { home: { city: "London" }, phones: ["1", "2"], roles: ["admin"], visits: 2, here: true };
  assert.deepEqual(doc.toJSON(), { people: { ada: shown } });
  assert.deepEqual(doc.map("people").get("ada"), shown);
  ada.set("age", 36);
  assert.throws(() => ada.map("age").set("years", 36), refused("occupied", /a value; delete it first/));
  assert.throws(() => ada.list("home").push(1), refused("occupied", /a map; delete it first/));
  doc.map("people").delete("ada");
  assert.deepEqual(doc.toJSON(), {});
  assert.equal(ada.get("age"), undefined);
});

test("items of a list have an index, and an id that stays", () => {
  const list = new Doc().list("todos");
  const tent = list.pushMap({ title: "tent", done: false });
  list.pushMap({ title: "stove" });
  list.insert(1, "plain", "data");
  assert.equal(list.length, 4);
  list.move(0, 3);
  tent.set("done", true);
  assert.deepEqual(list.toJSON(), ["plain", "data", { title: "stove" }, { title: "tent", done: true }]);
  assert.equal(list.indexOf(tent.id), 3);
  assert.equal(list.map(-1).id, tent.id);
  assert.equal(list.get(-5), undefined);
  list.set(0, [1]);
  assert.equal(list.delete(1), true);
  assert.deepEqual([...list], [[1], { title: "stove" }, { title: "tent", done: true }]);
  assert.equal(list.delete(tent.id), true);
  assert.equal(list.delete(tent.id), false);
  assert.throws(() => tent.set("done", false), refused("deleted", /deleted from its list/));
  assert.throws(() => list.insert(3, 1), refused("bad-argument", /index 3 is out of range for a list of length 2/));
  assert.throws(() => list.map(7), refused("bad-argument", /no item 7 in a list of 2/));
  assert.equal(list.length, 2);
});

test("a step is one update and one event, and can be undone", () => {
  const doc = new Doc();
  const history = doc.keepHistory();
  const [updates, changes] = [[], []];
  doc.on("update", (update, origin) => updates.push([update.length > 0, origin]));
  const end = doc.on("change", (change, origin) => changes.push([change, origin]));
  doc.transact(() => {
    doc.map("a").set("x", 1);
    doc.map("a").set("x", 2);
    doc.set("b").add("y");
  }, "me");
  assert.deepEqual(updates, [[true, "me"]]);
  assert.deepEqual(changes, [
    [
      [
        { path: ["a", "x"], new: 2 },
        { path: ["b", "y"], new: true },
      ],
      "me",
    ],
  ]);
  doc.map("a").set("x", 3);
  assert.deepEqual(changes[1], [[{ path: ["a", "x"], old: 2, new: 3 }], undefined]);
  assert.equal(history.undo(), true);
  assert.deepEqual(doc.toJSON(), { a: { x: 2 }, b: ["y"] });
  assert.equal(history.undo(), true);
  assert.deepEqual([doc.toJSON(), history.canUndo, history.undo()], [{}, false, false]);
  assert.equal(history.redo() && history.redo(), true);
  assert.deepEqual([doc.toJSON(), history.canRedo], [{ a: { x: 3 }, b: ["y"] }, false]);
  end();
  const heard = changes.length;
  doc.map("a").set("x", 4);
  assert.equal(changes.length, heard);
});

test("undoing takes back what was done here, and not what others did", () => {
  const [left, right] = [new Doc(), new Doc()];
  const history = left.keepHistory();
  left.on("update", (update) => right.apply(update));
  right.on("update", (update) => left.apply(update));
  left.list("l").push("mine");
  right.list("l").push("theirs");
  left.counter("n").add(1);
  right.counter("n").add(10);
  while (history.undo());
  assert.deepEqual(left.toJSON(), { l: ["theirs"], n: 10 });
  assert.deepEqual(right.toJSON(), left.toJSON());
});

test("updates come late, twice and in any order", () => {
  const [from, to] = [new Doc(), new Doc()];
  const updates = [];
  from.on("update", (update) => updates.push(update));
  for (let i = 0; i < 5; i++) from.list("l").push(i);
  assert.deepEqual(
    [4, 2, 2, 3, 1].map((i) => to.apply(updates[i])),
    [false, false, false, false, false],
  );
  assert.deepEqual(to.toJSON(), {});
  assert.equal(to.apply(updates[0]), true);
  assert.deepEqual(to.toJSON(), { l: [0, 1, 2, 3, 4] });
  assert.equal(from.deltaSince(to.version()), undefined);
  assert.throws(() => to.apply(new Uint8Array(20)), refused("bad-bytes", /./));
});

test("a state that is opened twice loses nothing", () => {
  const first = new Doc();
  first.list("l").push("a");
  first.counter("n").add(10);
  const saved = first.encode();
  const [left, right] = [Doc.load(saved), Doc.load(saved)];
  left.list("l").push("b");
  left.counter("n").add(5);
  right.list("l").push("c");
  right.counter("n").add(3);
  for (const [from, to] of [
    [left, right],
    [right, left],
  ])
    to.apply(from.deltaSince(to.version()));
  assert.deepEqual(left.toJSON(), right.toJSON());
  assert.deepEqual([left.toJSON().l.toSorted(), left.toJSON().n], [["a", "b", "c"], 18]);
});

test("a document opens what sets and counters have saved", () => {
  const set = new OrSet({ node: 1 });
  set.add("milk");
  const counter = new GCounter({ node: 1 });
  counter.increment(4);
  assert.deepEqual(Doc.load(set.encode(), { name: "groceries" }).toJSON(), { groceries: ["milk"] });
  const visits = Doc.load(counter.encode(), { name: "visits" });
  visits.counter("visits").add(-1);
  assert.deepEqual(visits.toJSON(), { visits: 3 });
  assert.throws(() => Doc.load(new Uint8Array(3)), refused("bad-bytes", /./));
});

test("what is remembered of removals stays within its budget", () => {
  const doc = new Doc();
  const map = doc.map("m");
  for (let i = 0; i < 20_000; i++) map.set(`key${i % 10}`, i);
  assert(doc.encode().length < 60_000, `${doc.encode().length} bytes`);
  const other = new Doc();
  other.apply(doc.deltaSince(other.version()));
  assert.deepEqual(other.toJSON(), doc.toJSON());
});

test("a compact state is smaller, opens as the same document, and is plain again when it is encoded", () => {
  const doc = new Doc();
  for (let at = 0; at < 300; at++) doc.map("orders").set(`order-${at}`, "paid, packed and on its way");
  const compact = doc.encodeCompact();
  assert.ok(compact.length < doc.encode().length / 2, `${compact.length} of ${doc.encode().length}`);
  const opened = Doc.load(compact);
  assert.deepEqual(opened.toJSON(), doc.toJSON());
  assert.deepEqual(opened.encode().slice(0, 4), doc.encode().slice(0, 4));
});
