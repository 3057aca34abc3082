// Restoring a saved version, and copying containers.

import assert from "node:assert/strict";
import { before, test } from "node:test";

import { Doc, init, shared } from "quorate";
import { snapshot } from "quorate/snapshot";

import { editAtRandom, generator, replicas, sync, updatesOf } from "../replicas.js";

before(() => init());

test("a restore is one step that syncs, reaches snapshots, and can be undone and redone", (t) => {
  // If concurrent writes have the same time, either can win after an undo.
  let time = Date.now();
  t.mock.method(Date, "now", () => ++time);
  for (let seed = 0; seed < 60; seed++) {
    const random = generator(seed);
    const [doc, other] = replicas(2);
    const work = () => {
      for (let count = 0; count < 40; count++) editAtRandom([doc, other][random(2)], random);
      doc.text("title").splice(0, random(doc.text("title").length), "draft");
      return sync(doc, other);
    };
    const earlier = work();
    const ids = doc.list("cards").ids();
    const saved = doc[["encode", "encodePacked", "deltaSince"][seed % 3]]();
    const later = work();
    doc.prune();
    snapshot(doc);
    const history = doc.keepHistory();
    const updates = updatesOf(doc);
    doc.restore(saved);
    assert.equal(updates.length, 1);
    assert.deepEqual(JSON.parse(JSON.stringify(snapshot(doc))), earlier, `seed ${seed}`);
    assert.deepEqual(sync(doc, other), earlier);
    assert.deepEqual(other.list("cards").ids(), ids);
    history.undo();
    assert.deepEqual(sync(doc, other), later, `seed ${seed}`);
    history.redo();
    assert.deepEqual(sync(doc, other), earlier, `seed ${seed}`);
  }
});

test("a damaged save or a partial update restores nothing", () => {
  const doc = new Doc();
  const updates = updatesOf(doc);
  doc.map("map").set("a", 1).set("b", 2);
  for (const saved of [doc.encode().subarray(0, 20), updates[1], new Uint8Array(), undefined]) {
    assert.throws(() => doc.restore(saved), { name: "QuorateError" });
  }
  assert.deepEqual(doc.toJSON(), { map: { a: 1, b: 2 } });
});

test("a copy has the kinds of its source, and is independent of it", () => {
  const [doc, other] = replicas(2);
  const step = shared.map({ votes: shared.counter(2), done: shared.flag(true), tags: shared.set(["a"]) });
  const card = doc.map("card").assign({ title: shared.text("Tent"), steps: shared.list([step, [1]]), plain: "text" });
  const contents = card.set("icon", Uint8Array.of(1)).toJSON();
  const copy = shared.copy(card);
  card.clear();
  for (const cards of [doc.list("cards"), other.list("cards")]) {
    cards.push(copy);
    assert.deepEqual(cards.get(0), contents);
    const first = cards.map(0).list("steps").map(0);
    for (const inner of [cards.map(0).text("title"), first.counter("votes"), first.flag("done"), first.setOf("tags")]) {
      assert.ok(inner.existing());
    }
    assert.equal(cards.map(0).text("plain").existing(), undefined);
  }
});
