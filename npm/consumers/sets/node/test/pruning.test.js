// Automatic pruning of the standalone types, and the tombstone counts of sets and documents.

import assert from "node:assert/strict";
import { test } from "node:test";

import { Doc, GCounter, OrSet, init } from "quorate";
import { LwwRegister, PnCounter, init as initCrdt } from "quorate/crdt";

await Promise.all([init(), initCrdt()]);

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

/** Prunes a value, and returns how many tombstones it had. */
const pruneAll = (value) => value.prune({ maxTombstones: 0 }).tagsRemoved;

test("by default, a set prunes above 10,000 tombstones", () => {
  const set = churn(new OrSet({ node: 1 }), 10_000);
  assert.deepEqual([set.tombstoneCount, churn(set, 1).tombstoneCount], [10_000, 8_750]);
});

test("counters and registers have a lower limit, which `autoPrune` changes or turns off", () => {
  for (const Type of [GCounter, PnCounter, LwwRegister]) {
    const saved = new Type({ node: 1 }).encode();
    for (const create of [(options) => new Type({ node: 1, ...options }), (options) => Type.decode(saved, options)]) {
      const kept = [undefined, { autoPrune: false }, { autoPrune: { maxTombstones: 1 } }].map((options) => {
        const value = create(options);
        for (let edit = 0; edit < 262; edit++) {
          if (Type === LwwRegister) value.set("dark");
          else value.increment();
        }
        return pruneAll(value);
      });
      assert.deepEqual(kept, [228, 261, 1]);
    }
  }
});

test("a chosen incarnation keeps its tombstones, so that its reuse is detected", () => {
  const [first, second] = [0, 1].map(() => new GCounter({ node: 1, incarnation: 5 }));
  const server = new GCounter({ node: 2 });
  for (let now = 0; now < 300; now++) first.increment(1, now);
  for (let now = 1_000; now < 2_000; now++) second.increment(1, now);
  server.merge(first);
  assert.throws(() => server.merge(second), { code: "replica-reused" });
  assert.equal(server.value, 300n);
});

test("`autoPrune: true` also prunes a chosen incarnation, and then takes tombstones older than a day", () => {
  const source = churn(churn(new OrSet({ node: 1, incarnation: 0 }), 4_000, 0), 6_000, 1);
  const sets = [true, false, undefined].map((autoPrune) => new OrSet({ node: 2, autoPrune }));
  const pullAll = () => sets.map((set) => [pull(set, source, 24 * HOUR).recordsPruned, set.tombstoneCount]);
  assert.deepEqual(pullAll(), Array(3).fill([0, 10_000]));
  churn(source, 1, 24 * HOUR);
  assert.deepEqual(pullAll(), [
    [4_000, 6_001],
    [0, 10_001],
    [0, 10_001],
  ]);
});

test('`only: "stable"` keeps every tombstone that the frontier lacks', () => {
  const set = churn(new OrSet({ node: 1, autoPrune: false }), 5, 0);
  const frontier = set.version();
  churn(set, 10_100, 0);
  assert.deepEqual([set.prune({ frontier, only: "stable" }).tagsRemoved, set.tombstoneCount], [5, 10_100]);
  for (const options of [
    { only: "stable" },
    { frontier, only: true },
    { frontier, only: "stable", maxTombstones: 1 },
  ]) {
    assert.throws(() => set.prune(options), { code: "bad-argument", message: /options\.only/ });
  }
});

test("a returning replica gets the state if that is smaller than the delta", () => {
  const [server, away] = [new OrSet({ node: 1 }), new OrSet({ node: 2 })];
  server.add("milk");
  away.merge(server);
  const updates = () => [server.answer(away.greeting()), server.deltaSince(away.version())];
  churn(server, 3);
  for (const { kind } of updates()) assert.equal(kind, "delta");
  churn(server, 1_000).remove("milk");
  for (const { kind, bytes } of updates()) assert.deepEqual([kind, bytes.length < 100], ["full", true]);
  assert.deepEqual([away.merge(server).removed, server.tombstoneCount], [["milk"], 1_004]);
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
});

test("a document counts the tombstones that `prune` discards", () => {
  const doc = new Doc();
  doc.map("map").set("key", 1);
  assert.equal(doc.tombstoneCount, 0);
  doc.map("map").set("key", 2);
  doc.map("map").delete("key");
  const counts = () => [Doc.load(doc.encode()).tombstoneCount, doc.tombstoneCount];
  // These tombstones would reveal the deleted key.
  assert.deepEqual(counts(), [0, 2]);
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
