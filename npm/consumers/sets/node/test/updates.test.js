// `takeUpdate`, and the copy from which a set answers `has`.

import assert from "node:assert/strict";
import { test } from "node:test";

import { GCounter, OrSet, init } from "quorate/crdt";

import { generator } from "../random.js";

await init();

const sync = (from, to) => to.apply(from.answer(to.greeting()).bytes);

test("an update does not grow with the number of replica IDs", () => {
  const [ours, theirs] = [new OrSet({ node: 1 }), new OrSet({ node: 2 })];
  for (let session = 0; session < 400; session++) {
    const set = new OrSet({ node: 3 });
    set.add(`${session}`);
    ours.merge(set);
  }
  sync(ours, theirs);
  for (const edit of [() => ours.add("milk"), () => ours.remove("7")]) {
    edit();
    const { bytes, events } = ours.takeUpdate();
    assert.ok(events === 1 && bytes.length < 80, `${bytes.length} bytes`);
    theirs.apply(bytes);
  }
  assert.deepEqual([theirs.values(), ours.takeUpdate().events], [ours.values(), 0]);
});

test("after a lost update, the next one throws `gap`, and a sync recovers", () => {
  const [ours, theirs] = [new GCounter({ node: 1 }), new GCounter({ node: 2 })];
  const [, second] = [1, 2].map((amount) => (ours.increment(amount), ours.takeUpdate()));
  assert.throws(() => theirs.apply(second.bytes), { code: "gap" });
  sync(ours, theirs);
  assert.equal(theirs.value, 3n);
});

test("an edit that was saved and never sent causes a `gap` after the restart", () => {
  const [earlier, theirs] = [new OrSet({ node: 1 }), new OrSet({ node: 2 })];
  earlier.add("sent");
  theirs.apply(earlier.takeUpdate().bytes);
  earlier.add("unsent");
  const ours = OrSet.decode(earlier.encode());
  assert.throws(() => theirs.apply(ours.takeUpdate().bytes), { code: "gap" });
  ours.add("new");
  assert.throws(() => theirs.apply(ours.takeUpdate().bytes), { code: "gap" });
  sync(ours, theirs);
  assert.deepEqual(theirs.values(), ["new", "sent", "unsent"]);
});

test("`reconcile` does not mistake an update for the whole state", () => {
  const [ours, theirs] = [new OrSet({ node: 1 }), new OrSet({ node: 2 })];
  theirs.add("rice");
  ours.merge(theirs);
  ours.add("tea");
  assert.throws(() => theirs.reconcile(ours.takeUpdate().bytes), { message: /expected a full state/ });
});

test("under loss and reordering, updates give the elements that whole merges give, and `has` agrees", () => {
  const elements = ["a", "b", "c", "d", "e"];
  for (let seed = 0; seed < 200; seed++) {
    const random = generator(seed);
    const sets = [1, 2, 3].map((node) => new OrSet({ node, autoPrune: { maxTombstones: seed % 2 ? 4 : 1_000 } }));
    const network = [];
    for (let step = 0; step < 150; step++) {
      const [set, element, action] = [sets[random(3)], elements[random(5)], random(20)];
      if (action < 5) set.add(element);
      else if (action < 8) set.remove(element);
      else if (action < 9) set.clear();
      else if (action < 13) network.push([set.takeUpdate().bytes, OrSet.decode(set.encode())]);
      else if (network.length > 0) deliver(network[random(network.length)], set);
      assert.deepEqual(elements.filter((it) => set.has(it)), set.values(), `seed ${seed}`);
    }
    for (const from of [...sets, ...sets]) for (const to of sets) to.merge(from);
    for (const set of sets) assert.deepEqual(set.values(), sets[0].values(), `seed ${seed}`);
  }

  /** Whether or not the update is applied first, merging the whole state of its sender must give one result. */
  function deliver([bytes, sender], set) {
    const [expected, found] = [OrSet.decode(set.encode()), OrSet.decode(set.encode())];
    try {
      found.apply(bytes);
      set.apply(bytes);
    } catch (error) {
      assert.equal(error.code, "gap");
    }
    for (const copy of [expected, found]) copy.merge(sender);
    assert.deepEqual(found.values(), expected.values());
  }
});

test("after many lookups, a set still checks its argument, follows `reconcile`, and can be freed or frozen", () => {
  const busy = (set) => {
    for (let lookup = 0; lookup < 200; lookup++) set.has("milk");
    return set;
  };
  const [client, server] = [0, 1].map(() => new OrSet({ node: 3, incarnation: 5 }));
  client.add("milk");
  server.add("rice");
  for (const wrong of [7, "\ud800"]) assert.throws(() => busy(client).has(wrong), { code: "bad-argument" });
  client.reconcile(server.deltaSince().bytes);
  assert.equal(client.has("rice"), true);
  busy(client).free();
  assert.throws(() => client.has("milk"), { code: "freed" });
  assert.equal(busy(Object.freeze(server)).has("rice"), true);
});
