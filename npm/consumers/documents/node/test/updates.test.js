// Updates and change events: their size, their order, and how conflicts are resolved.

import assert from "node:assert/strict";
import { before, test } from "node:test";

import { Doc, init } from "quorate";

import { editAtRandom, generator, mockClock, replicas, send, sync, updatesOf } from "../replicas.js";

before(() => init());

const HOUR = 3_600_000;

test("the size of an update does not depend on the number of replicas", () => {
  const [alone, crowded] = replicas(2);
  replicas(40).forEach((visitor, index) => {
    visitor.map("visits").set(`${index}`, true);
    send(visitor, crowded);
  });
  const [small, large] = [alone, crowded].map((doc) => {
    const updates = updatesOf(doc);
    for (const value of [1, 2]) doc.map("m").set("k", value);
    return updates[1].length;
  });
  // Replica IDs are random, and their encodings differ by a few bytes.
  assert(large <= small + 8, `${small} bytes with one replica, ${large} with 41`);
});

test("updates in reverse order wait, and are applied with their own origins when the first arrives", () => {
  const [writer, reader] = replicas(2);
  const updates = updatesOf(writer);
  for (let item = 0; item < 100; item++) writer.list("l").push(item);
  const origins = [];
  reader.on("change", (_, origin) => origins.push(origin));
  for (let index = 99; index > 0; index--) assert.equal(reader.apply(updates[index], index), false);
  assert.deepEqual(reader.toJSON(), {});
  assert.equal(reader.apply(updates[0], 0), true);
  assert.deepEqual(reader.toJSON(), writer.toJSON());
  assert.deepEqual(origins, [...updates.keys()]);
});

test("more than 4 MiB of updates can wait", () => {
  const [writer, reader] = replicas(2);
  const updates = updatesOf(writer);
  writer.map("files").set("index", 0);
  for (const name of ["a", "b", "c"]) writer.map("files").set(name, new Uint8Array(1_500_000));
  for (const update of updates.reverse()) reader.apply(update);
  assert.deepEqual([...reader.map("files").keys()], ["a", "b", "c", "index"]);
});

test("shuffled and repeated updates of several replicas give the same contents", () => {
  for (let seed = 0; seed < 2; seed++) {
    const [docs, random] = [replicas(3), generator(seed)];
    const streams = docs.map(updatesOf);
    for (let step = 0; step < 40; step++) {
      editAtRandom(docs[random(3)], random);
      if (random(3) === 0) send(docs[random(3)], docs[random(3)]);
    }
    const [contents, reader] = [sync(...docs), new Doc()];
    const updates = [...streams.flat(), ...streams[0]];
    while (updates.length > 0) reader.apply(updates.splice(random(updates.length), 1)[0]);
    assert.deepEqual(reader.toJSON(), contents, `seed ${seed}`);
  }
});

test("a counter that is cleared while another replica adds keeps only the addition", () => {
  const [ada, bob] = replicas(2);
  ada.counter("score").add(100);
  bob.counter("score").add(20);
  sync(ada, bob);
  const history = ada.keepHistory();
  ada.counter("score").clear();
  bob.counter("score").add(1);
  bob.counter("score").add(2);
  assert.deepEqual(sync(ada, bob), { score: 3 });
  history.undo();
  assert.deepEqual(sync(ada, bob), { score: 123 });
});

test("a write from the future does not decide later conflicts", (t) => {
  const clock = mockClock(t);
  for (const key of ["other", "color"]) {
    const [wrong, ada, bob] = replicas(3);
    clock.now += 50_000 * HOUR;
    wrong.map("m").set(key, "future");
    clock.now -= 50_000 * HOUR;
    sync(wrong, ada, bob);
    for (const color of ["red", "orange", "yellow"]) ada.map("m").set("color", color);
    clock.now += HOUR;
    bob.map("m").set("color", "green");
    assert.equal(sync(wrong, ada, bob).m.color, "green", `after a write to ${key}`);
  }
});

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
    assert.deepEqual(change.old, parent[key]);
    if (value === undefined) delete parent[key];
    else parent[key] = value;
  }
}

test("a plain copy that follows the changes equals toJSON", (t) => {
  const clock = mockClock(t);
  for (let seed = 0; seed < 3; seed++) {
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

test("the old value of a deleted counter is the one that was shown", () => {
  const [ada, bob, reader] = replicas(3);
  ada.map("m").counter("votes").add(5);
  sync(ada, bob, reader);
  bob.map("m").clear();
  ada.map("m").counter("votes").add(1);
  send(bob, ada);
  const olds = [];
  reader.on("change", (changes) => olds.push(...changes.map((change) => change.old)));
  send(ada, reader);
  assert.deepEqual(olds, [5]);
});

test("a session that took over an ID keeps only its addition when the counter is cleared", () => {
  const [ada, earlier] = replicas(2);
  earlier.counter("c").add(7);
  sync(ada, earlier);
  const bob = Doc.load(earlier.encode());
  assert(bob.takeOver(earlier.handOver()));
  ada.counter("c").clear();
  bob.counter("c").add(1);
  assert.deepEqual(sync(ada, bob), { c: 1 });
});

test("apply takes the result of deltaSince, also if nothing is new", () => {
  const [one, other] = replicas(2);
  one.map("m").set("k", 1);
  send(one, other);
  const [updates, nothing] = [updatesOf(one), other.deltaSince(one.version())];
  assert.deepEqual([nothing, one.apply(nothing), updates], [undefined, true, []]);
  assert.throws(() => one.apply(null), { code: "bad-argument" });
});
