// A command reaches `apply` as it was proposed, and a result the caller as it was returned, or it is refused.

import assert from "node:assert/strict";
import { test } from "node:test";

import { LIMIT, Nodes, counter } from "../nodes.js";

async function startRecorder(t) {
  const applied = [];
  const { all } = await Nodes.start(t, 1, { machine: { ...counter(), apply: (command) => applied.push(command) } });
  return { node: all[0], applied };
}

test("a command that JSON would change is refused, with the field to convert", LIMIT, async (t) => {
  const { node, applied } = await startRecorder(t);
  const cycle = {};
  cycle.self = cycle;
  for (const [command, message] of [
    [NaN, /it is NaN/],
    [{ lease: [{ until: Infinity }] }, /`until` is Infinity/],
    [[1, -Infinity], /`1` is -Infinity/],
    [{ prices: new Map([["a", 1]]) }, /`prices` is of the type Map/],
    [new (class Tags extends Set {})(["a"]), /it is of the type Set/],
    [{ image: new Uint8Array(2) }, /Uint8Array/],
    [{ reason: new Error("lost") }, /type Error/],
    [{ user: Promise.resolve("ann") }, /Promise/],
    [{ at: Date.now }, /`at` is a function/],
    [{ id: 1n }, /`id` is a bigint/],
    [{ price: { toJSON: () => NaN } }, /`price` is NaN/],
    [{ due: new Date("soon") }, /`due` is an invalid date/],
    [cycle, /circular/],
  ]) {
    await assert.rejects(node.propose(command), { code: "bad-argument", message });
  }
  assert.deepEqual(await node.read(() => applied), []);
});

test("`toJSON`, undefined fields and instances of classes keep their JSON form", LIMIT, async (t) => {
  const { node, applied } = await startRecorder(t);
  class Order {
    count = 2;
  }
  const tags = Object.assign(new Set(["a"]), { toJSON: () => ["a"] });
  const bare = Object.create(null);
  await node.propose({ at: new Date(0), note: undefined, order: new Order(), tags, bare, n: null });
  assert.deepEqual(applied, [{ at: "1970-01-01T00:00:00.000Z", order: { count: 2 }, tags: ["a"], bare: {}, n: null }]);
});

test("a result that JSON would change is an error, also for a repetition", LIMIT, async (t) => {
  const results = [
    [new Map([["a", 1]]), /it is of the type Map/],
    [{ owners: [new Set([1])] }, /`0` is of the type Set/],
    [NaN, /it is NaN/],
    [{ until: -Infinity }, /`until` is -Infinity/],
    [{ image: Uint8Array.of(1) }, /`image` is of the type Uint8Array/],
    [() => {}, /it is a function/],
  ];
  const kept = [undefined, null, false, 0, "", { list: [1.5, "é"] }];
  const state = { count: 0 };
  const apply = ({ bad, good }) => ((state.count += 1), results[bad]?.[0] ?? kept[good]);
  const [node] = (await Nodes.start(t, 1, { machine: { state, apply } })).all;
  const session = await node.openSession();
  for (const [bad, [, message]] of results.entries()) {
    const propose = () => node.propose({ bad }, { session, sequence: bad + 1 });
    await assert.rejects(propose(), { code: "bad-result", message });
    await assert.rejects(propose(), { code: "bad-result", message });
  }
  assert.deepEqual(await Promise.all(kept.map((_, good) => node.propose({ good }))), kept);
  assert.equal(state.count, results.length + kept.length);
});

test("a node that refuses a result has not diverged from one that returns its JSON form", LIMIT, async (t) => {
  const nodes = await Nodes.start(t, 2, { divergence: "warn" });
  await nodes.all[0].propose(1);
  const results = [{ tags: new Set([1]), mean: NaN }, { tags: {}, mean: null }];
  for (const [at, result] of results.entries()) {
    await nodes.all[at].close();
    const apply = (command) => ({ result, differs: at, 1: 1 })[command];
    nodes.all[at] = await nodes.open(at + 1, { machine: { ...counter(), apply } });
  }
  await assert.rejects(nodes.all[0].propose("result"), { code: "bad-result" });
  const { appliedIndex } = nodes.all[0].status();
  await nodes.all[0].propose("differs");
  await nodes.warning(/^1: .*diverged/);
  assert.ok(nodes.all[0].divergences()[0].index > appliedIndex);
});

test("a session and a sequence number are refused without each other", LIMIT, async (t) => {
  const { node, applied } = await startRecorder(t);
  for (const options of [{ sequence: 1 }, { session: await node.openSession() }]) {
    await assert.rejects(node.propose(1, options), { code: "bad-argument", message: /both `session` and `sequence`/ });
  }
  assert.deepEqual(await node.read(() => applied), []);
});
