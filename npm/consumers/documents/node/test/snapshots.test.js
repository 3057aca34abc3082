// Immutable snapshots: their contents, what they share, and how much they read.

import assert from "node:assert/strict";
import { before, test } from "node:test";

import { Doc, init, shared } from "quorate";
import { snapshot } from "quorate/snapshot";

import { editAtRandom, generator, replicas, send } from "../replicas.js";

before(() => init());

function boardOf(count) {
  const doc = new Doc();
  const card = shared.map({ title: shared.text("a"), notes: shared.list([1]), plain: [{}] });
  doc.list("cards").push(...Array(count).fill(card));
  doc.map("board").set("name", "trip");
  return [doc.list("cards"), doc];
}

/** An edit that arrives in a deleted item changes nothing, but can make `toJSON` list an empty container. */
const filled = (data) => Object.entries(data).filter(([, value]) => !["[]", "{}"].includes(JSON.stringify(value)));

function check(doc, handles, message) {
  const [cards, data] = [doc.list("cards"), snapshot(doc)];
  assert.equal(JSON.stringify(filled(data)), JSON.stringify(filled(doc.toJSON())), message);
  assert.deepEqual(snapshot(cards).ids, cards.ids(), message);
  for (const [index, id] of cards.ids().entries()) {
    handles.set(id, cards.map(id));
    assert.equal(snapshot(cards.map(id)), data.cards[index], message);
  }
  for (const card of [...handles.values(), doc.map("board")]) {
    for (const part of [card, card.text("body"), card.map("notes"), card.counter("votes"), card.flag("done")]) {
      assert.deepEqual(snapshot(part), part.toJSON(), message);
    }
    assert.deepEqual(snapshot(card.list("notes")).ids, card.list("notes").ids(), message);
  }
}

test("snapshots equal toJSON through concurrent edits, moves and undo", () => {
  for (let seed = 0; seed < Math.ceil((20 * Number(process.env.QUORATE_EFFORT ?? 5)) / 100); seed++) {
    const [random, docs] = [generator(seed), replicas(3)];
    const handles = docs.map(() => new Map());
    for (let step = 0; step < 200; step++) {
      const doc = docs[random(3)];
      const [cards, history] = [doc.list("cards"), doc.keepHistory()];
      const edit = () => editAtRandom(doc, random);
      const actions = [
        ...[edit, edit, edit, () => doc.transact(() => [edit(), edit(), edit()])],
        ...[() => history.undo(), () => history.redo(), () => doc.prune(), () => send(docs[random(3)], doc)],
        () => cards.length > 0 && cards.map(random(cards.length)).text("body").insert(0, "x"),
        () => cards.length > 0 && cards.set(random(cards.length), shared.map({ notes: shared.list([1]) })),
        // Several kinds under one name.
        () => doc.list("x").push(1),
        () => doc.text("x").insert(0, "x"),
        () => doc.map("x").set(["__proto__", "length", "😀", "\uffff", "7"][random(5)], [step]),
        () => doc[["list", "map", "text"][random(3)]]("x").clear(),
      ];
      actions[random(actions.length)]();
      if (random(3) === 0) check(doc, handles[docs.indexOf(doc)], `seed ${seed}, step ${step}`);
    }
  }
});

test("unchanged parts keep their identity, even when they move", () => {
  const [cards, doc] = boardOf(3);
  const old = snapshot(doc);
  assert.equal(snapshot(doc), old);
  cards.map(1).text("title").insert(1, "b");
  assert.equal(snapshot(cards).ids, old.cards.ids);
  cards.move(0, 2);
  const now = snapshot(doc);
  assert.deepEqual(
    now.cards.map((card) => old.cards.indexOf(card)),
    [-1, 2, 0],
  );
  assert.equal(now.cards[0].notes, old.cards[1].notes);
  assert.equal(now.board, old.board);
  assert.deepEqual([old.cards[1].title, now.cards[0].title, now.cards[0].plain.ids], ["a", "ab", undefined]);
  assert.ok([now, now.cards, now.cards.ids, now.cards[0], now.cards[0].plain[0]].every(Object.isFrozen));
  cards.clear();
  assert.deepEqual(Object.keys(snapshot(doc)), ["board"]);
});

test("a snapshot reads only what changed from WebAssembly", (t) => {
  const [cards, doc] = boardOf(500);
  snapshot(doc);
  cards.map(7).set("done", true);
  cards.move(3, 400);
  cards.insertMap(9);
  const { mock } = t.mock.method(JSON, "parse");
  snapshot(doc);
  assert.deepEqual(mock.calls.map((call) => call.arguments[0]).sort(), ["true", "{}"]);
});

test("a snapshot is current in any listener, and inside a transaction", () => {
  const [[cards, doc], lengths] = [boardOf(1), []];
  const stop = doc.on("update", () => {
    stop();
    lengths.push(snapshot(cards).length);
    cards.push(2);
    lengths.push(snapshot(cards).length);
  });
  snapshot(doc);
  cards.push(1);
  doc.transact(() => {
    cards.push(3);
    lengths.push(snapshot(doc).cards.length, snapshot(cards).length);
    cards.delete(-1);
  });
  assert.deepEqual([...lengths, snapshot(cards).length], [2, 3, 4, 4, 3]);
});

test("bytes and very many unread changes", () => {
  const [cards] = boardOf(1);
  snapshot(cards);
  cards.push(Uint8Array.of(1), ...Array(10_001).fill(0));
  assert.deepEqual(snapshot(cards), cards.toJSON());
  assert.throws(() => snapshot({}), { code: "bad-argument" });
});
