// Automatic pruning of sets, and the tombstone counts of sets and documents.

import assert from "node:assert/strict";
import { test } from "node:test";

import { Doc, GCounter, OrSet, init } from "quorate";

await init();

const HOUR = 3600e6;

const pull = (to, from, now) => to.apply(from.answer(to.greeting()).bytes, now);

/** Leaves `count` more tombstones in a set. */
function churn(set, count, now) {
  for (let index = 0; index < count; index++) {
    set.add("job", now);
    set.remove("job", now);
  }
  return set;
}

test("by default, pruning is off, or starts above 10,000 tombstones and takes those older than a day", () => {
  const source = churn(churn(new OrSet({ node: 1 }), 4_000, 0), 6_000, 1);
  const sets = [true, false, undefined].map((autoPrune) => new OrSet({ node: 2, autoPrune }));
  const counts = () => sets.map((set) => (pull(set, source, 24 * HOUR), set.tombstoneCount));
  assert.deepEqual(counts(), [10_000, 10_000, 10_000]);
  churn(source, 1, 24 * HOUR);
  assert.deepEqual(counts(), [6_001, 10_001, 10_001]);
});

test("edits and merges prune, and removed elements stay removed", () => {
  const set = new OrSet({ node: 1, autoPrune: { maxTombstones: 2 } });
  const offline = new OrSet({ node: 2 });
  set.add("milk");
  pull(offline, set);
  set.remove("milk");
  assert.equal(churn(set, 4).tombstoneCount, 2);

  churn(offline, 3).add("eggs");
  set.apply(offline.deltaSince().bytes);
  assert.equal(set.tombstoneCount, 2);
  pull(offline, set);
  assert.deepEqual([set.values(), offline.values()], [["eggs"], ["eggs"]]);
});

test("a loaded set takes the option, and saves what it has pruned", () => {
  const saved = churn(new OrSet({ node: 1 }), 5, 0).encode();
  const set = OrSet.decode(saved, { autoPrune: { maxTombstones: 3, retention: HOUR } });
  assert.equal(set.tombstoneCount, 5);
  pull(set, churn(new OrSet({ node: 2 }), 1, HOUR), HOUR);
  assert.equal(OrSet.decode(set.encode()).tombstoneCount, 1);
});

test("invalid options are rejected", () => {
  for (const autoPrune of ["yes", null, [], { maxTombstones: -1 }, { retention: 0.5 }, { stabilityThreshold: 1 }]) {
    assert.throws(() => new OrSet({ node: 1, autoPrune }), { code: "bad-argument", message: /options\.autoPrune/ });
  }
  assert.throws(() => new GCounter({ node: 1, autoPrune: true }), { code: "bad-argument" });
});

test("a document counts the tombstones that `prune` discards", () => {
  const doc = new Doc();
  doc.map("map").set("key", 1);
  assert.equal(doc.tombstoneCount, 0);
  doc.map("map").set("key", 2);
  doc.map("map").delete("key");
  const counts = () => [Doc.load(doc.encode()).tombstoneCount, doc.tombstoneCount];
  assert.deepEqual(counts(), [2, 2]);
  for (let value = 0; value <= 500; value += 1) doc.map("map").set("other", value);
  // These tombstones outweigh the document, so `encode()` leaves them out.
  assert.deepEqual(counts(), [0, 502]);
  assert.deepEqual([doc.prune(), doc.tombstoneCount], [502, 0]);
  doc.free();
  assert.throws(() => doc.tombstoneCount, { code: "freed" });
});

test("automatic pruning leaves room, so that the next edits do not prune again", () => {
  const set = new OrSet({ node: 1, autoPrune: { maxTombstones: 80 } });
  assert.deepEqual(
    [81, 10].map((count) => churn(set, count).tombstoneCount),
    [70, 80],
  );
});

test("a document prunes by age, frontier and number, and rejects other options", () => {
  const doc = new Doc();
  const versions = [0, 1, 2, 3, 4, 5, 6].map((value) => (doc.map("map").set("key", value), doc.version()));
  for (const options of [{ threshold: 1 }, { maxTombstones: -1 }, { frontier: { n1: 1 } }, 5]) {
    assert.throws(() => doc.prune(options), { code: "bad-argument" });
  }
  assert.equal(doc.prune({ stabilityThreshold: HOUR }), 0);
  assert.equal(doc.prune({ frontier: versions[1] }), 1);
  assert.equal(doc.prune({ maxTombstones: 3 }), 2);
  assert.equal(doc.prune({ stabilityThreshold: HOUR, now: Date.now() * 1000 + 2 * HOUR }), 3);
});
