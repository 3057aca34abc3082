// Change events, and what `toJSON` shows.

import assert from "node:assert/strict";
import { before, test } from "node:test";

import { Doc, init } from "quorate";

import { editAtRandom, generator, mockClock, replicas, send, sync } from "../replicas.js";

before(() => init());

/** An array that receives every later change of a document. */
function changesOf(doc) {
  const all = [];
  doc.on("change", (changes) => all.push(...changes));
  return all;
}

/** Applies a change to plain data, and checks its `old` against what is there. */
function patch(copy, change) {
  const path = change.at ?? change.path;
  const parent = path.slice(0, -1).reduce((data, key) => data[key], copy);
  const [key, value] = [path.at(-1), structuredClone(change.new)];
  if (Array.isArray(parent) && typeof key === "string") {
    const elements = parent.filter((element) => element !== key).concat(value === undefined ? [] : key);
    parent.splice(0, Infinity, ...elements.sort());
  } else if (change.from !== undefined) {
    parent.splice(key, 0, ...parent.splice(change.from, 1));
  } else if (Array.isArray(parent)) {
    const [old] = parent.splice(key, change.old === undefined ? 0 : 1, ...(value === undefined ? [] : [value]));
    assert.deepEqual(change.old, old);
  } else {
    if (key !== "votes") assert.deepEqual(change.old, parent[key]);
    if (value === undefined) delete parent[key];
    else parent[key] = value;
  }
}

test("a plain copy that follows the changes equals toJSON", (t) => {
  const clock = mockClock(t);
  for (let seed = 0; seed < 4; seed++) {
    const [docs, random] = [replicas(2), generator(seed)];
    const users = docs.map((doc) => ({
      doc,
      history: doc.keepHistory(),
      changes: changesOf(doc),
      copy: { board: {}, cards: [] },
    }));
    for (let step = 0; step < 60; step++) {
      clock.now += 10;
      const { doc, history, changes, copy } = users[random(2)];
      const [edit, pull] = [() => editAtRandom(doc, random), () => docs.forEach((from) => send(from, doc))];
      const mixed = () => doc.transact(() => [edit, pull, edit].forEach((act) => act()));
      [edit, edit, edit, pull, mixed, () => history.undo(), () => history.redo()][random(7)]();
      for (const change of changes.splice(0)) patch(copy, change);
      assert.deepEqual(copy, { board: {}, cards: [], ...doc.toJSON() }, `seed ${seed}, step ${step}`);
    }
    assert.deepEqual(sync(...docs), Doc.load(docs[0].encode()).toJSON(), `seed ${seed}`);
  }
});

test("when a listener edits, every listener hears the steps in their order", () => {
  const [doc, peer] = replicas(2);
  const form = doc.map("form");
  doc.on("change", () => form.get("name") === " Ada " && form.set("name", "Ada"));
  const [changes, applied] = [changesOf(doc), []];
  doc.on("update", (update) => applied.push(peer.apply(update)));
  form.set("name", " Ada ");
  assert.deepEqual(
    changes.map((change) => [change.old, change.new]),
    [
      [undefined, " Ada "],
      [" Ada ", "Ada"],
    ],
  );
  assert.deepEqual(applied, [true, true]);
});

test("a move and the deletion of the moved item are one change each, with indices", () => {
  const doc = new Doc();
  const list = doc.list("l");
  list.push("a", "b", "c");
  const [path, changes] = [["l", list.idOf(0)], changesOf(doc)];
  list.move(0, 2);
  list.delete(2);
  assert.deepEqual(changes, [
    { path, at: ["l", 2], from: 0, index: 2, old: "a", new: "a" },
    { path, at: ["l", 2], old: "a" },
  ]);
});

test("a change has the value from before the step, and none from within it", () => {
  const doc = new Doc();
  const cards = doc.list("cards");
  const card = cards.pushMap({ title: "saved" });
  const changes = changesOf(doc);
  doc.transact(() => {
    card.assign({ title: "unsaved", extra: 1 });
    cards.delete(card.id);
    cards.delete(cards.pushMap({ title: "short-lived" }).id);
  });
  assert.deepEqual(changes, [{ path: ["cards", card.id], at: ["cards", 0], old: { title: "saved" } }]);
});

test("two kinds of container under one name both show, in toJSON and in changes", () => {
  const [ada, bob] = replicas(2);
  ada.list("todos").push("tent");
  bob.map("todos").set("stove", true);
  const [copy, changes] = [ada.toJSON(), changesOf(ada)];
  const both = { todos: { stove: true }, "todos:list": ["tent"] };
  assert.deepEqual(sync(ada, bob), both);
  for (const change of changes) {
    if (change.new === undefined) delete copy[change.path[0]];
    else copy[change.path[0]] = change.new;
  }
  assert.deepEqual(copy, both);
});

test("a nested container that was never written reads as empty", () => {
  const map = new Doc().map("m");
  const containers = [map.map("a"), map.list("b"), map.setOf("c"), map.counter("d"), map.flag("e")];
  assert.equal(JSON.stringify(containers), "[{},[],[],0,false]");
});

test("typed arrays that would come back as bytes are refused", () => {
  const map = new Doc().map("m");
  for (const value of [new Float64Array(1), new Int16Array(1)]) {
    assert.throws(() => map.set("samples", value), { code: "bad-argument" });
  }
  assert.equal(map.size, 0);
});
