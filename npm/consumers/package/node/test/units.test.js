// A time or a duration that can only be in milliseconds is refused, with the right value.

import assert from "node:assert/strict";
import { test } from "node:test";

import { Doc, GCounter, OrSet, init } from "quorate";
import { Autoscaler, init as initAutoscale } from "quorate/autoscale";
import { LwwRegister, PnCounter, init as initCrdt } from "quorate/crdt";
import { TagReplica, init as initReplica } from "quorate/replica";

await Promise.all([init(), initAutoscale(), initCrdt(), initReplica()]);

const NOW = 1_800_000_000_000;
const group = { group: "photos", node: 1, members: [1] };

function refuses(call, given) {
  assert.throws(call, { code: "bad-argument", message: new RegExp(`microseconds.* ${given}000$`) }, `${call}`);
}

test("every `now` refuses `Date.now()`", (t) => {
  t.mock.method(Date, "now", () => NOW);
  const set = new OrSet({ node: 1 });
  const calls = [
    (now) => set.add("milk", now),
    (now) => set.remove("milk", now),
    (now) => set.clear(now),
    (now) => set.prune({ now }),
    (now) => new OrSet({ node: 2, autoPrune: true }).merge(set, now),
    (now) => new GCounter({ node: 1 }).increment(1, now),
    (now) => new PnCounter({ node: 1 }).decrement(1, now),
    (now) => new LwwRegister({ node: 1 }).set("value", now),
    (now) => new Doc().prune({ now }),
    (now) => new TagReplica(group, now),
    (now) => new TagReplica(group).step({ do: "tick" }, now),
    (now) => new Autoscaler("threshold").decide({ nodes: [{ count: 2, cpu: 500 }] }, now),
    (now) => new Autoscaler("threshold").executed({ from: 2, to: 3, at_micros: now }),
  ];
  for (const call of calls) {
    for (const now of [NOW - 60_000, NOW, NOW + 60_000]) refuses(() => call(now), now);
    for (const now of [0, NOW + 60_001, NOW * 1000]) call(now);
  }
});

test("an age of less than a second is refused, unless the clock is the program's own", () => {
  const set = new OrSet({ node: 1 });
  refuses(() => set.prune({ stabilityThreshold: 300_000 }), 300_000);
  refuses(() => new Doc().prune({ stabilityThreshold: 999_999 }), 999_999);
  refuses(() => new OrSet({ node: 1, autoPrune: { retention: 60_000 } }), 60_000);
  refuses(() => new TagReplica({ ...group, syncInterval: 200 }), 200);
  set.add("milk", 1);
  set.remove("milk", 2);
  assert.equal(set.prune({ stabilityThreshold: 5, now: 10 }).tagsRemoved, 1);
  for (const stabilityThreshold of [0, 1e6]) assert.equal(set.prune({ stabilityThreshold }).tagsRemoved, 0);
});

// This comes last, because the module remembers such a clock.
test("a clock that started at zero passes the value of `Date.now()`", (t) => {
  t.mock.method(Date, "now", () => NOW);
  const counter = new GCounter({ node: 1 });
  for (const now of [NOW - 15e6, NOW - 1_000, NOW, NOW + 15e6]) counter.increment(1, now);
  assert.equal(counter.value, 4n);
});
