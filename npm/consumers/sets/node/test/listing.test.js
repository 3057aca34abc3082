// A set keeps the array of its elements between listings. That must never show.

import assert from "node:assert/strict";
import { test } from "node:test";

import * as main from "quorate";
import * as crdt from "quorate/crdt";

import { loadInstrumented } from "../instrumented.js";
import { generator } from "../random.js";

const instrumented = await loadInstrumented(crdt.init);
await main.init();

/** The last two have one order in UTF-8, and the other in UTF-16. */
const PREFIXES = ["", "a", "\0", '"', "\ufeff", "\uffff", "😀"];
const element = (index) => PREFIXES[index % PREFIXES.length] + (Math.floor(index / PREFIXES.length) || "");
const byBytes = (one, other) => Buffer.compare(Buffer.from(one), Buffer.from(other));

function filled(count) {
  const set = new crdt.OrSet({ node: 1 });
  for (let index = 0; index < count; index++) set.add(element(index));
  return set;
}

test("in generated histories, each listing has the elements of the set, in the order of their bytes", () => {
  for (let seed = 0; seed < 6; seed++) {
    const random = generator(seed);
    const { OrSet } = seed % 2 ? main : crdt;
    const universe = [30, 300, 1_000][seed % 3];
    const sets = [1, 2, 3].map((node) => new OrSet({ node, autoPrune: { maxTombstones: [4, 100, 5_000][node - 1] } }));
    const edit = (set, count) => {
      for (let made = 0; made < count; made++) set[random(3) ? "add" : "remove"](element(random(universe)));
    };
    for (const set of sets) edit(set, universe);
    for (let step = 0; step < 150; step++) {
      const [set, other, action] = [sets[random(3)], sets[random(3)], random(50)];
      if (action < 25) edit(set, 1 + random(3));
      else if (action < 28) edit(set, 250 + random(12));
      else if (action < 29) set.clear();
      else if (action < 30) set.reconcile(other.deltaSince().bytes);
      else if (action < 36) set.merge(other);
      else if (action < 40) set.apply(other.deltaSince(set.version()).bytes);
      else applyUnlessEarly(set, other.takeUpdate().bytes);
      if (random(4) === 0) continue;
      // A loaded copy has no earlier listing.
      const copy = OrSet.decode(set.encode());
      assert.deepEqual(set.values(), copy.values().sort(byBytes), `seed ${seed}, step ${step}`);
      copy.free();
    }
  }

  function applyUnlessEarly(set, bytes) {
    try {
      set.apply(bytes);
    } catch (error) {
      assert.equal(error.code, "gap");
    }
  }
});

test("a returned array belongs to the caller", () => {
  const set = filled(100);
  const expected = set.values();
  for (const change of [(list) => list.reverse(), (list) => list.fill("x"), (list) => list.pop(), Object.freeze]) {
    change(set.values());
    assert.deepEqual(set.values(), expected);
  }
  const earlier = set.values();
  set.remove(expected[0]);
  assert.deepEqual([set.values(), earlier], [expected.slice(1), expected]);
});

test("a listing after one edit does not pass every element again", () => {
  const set = filled(0);
  for (let index = 0; index < 2_000; index++) set.add(`${index}`.padEnd(500));
  const first = instrumented.countCalls(() => set.values());
  set.values();
  set.add("new");
  assert.ok(instrumented.countCalls(() => set.values()) < first / 3);
});
