// A command reaches `apply` as it was proposed, or is refused.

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

test("a session and a sequence number are refused without each other", LIMIT, async (t) => {
  const { node, applied } = await startRecorder(t);
  for (const options of [{ sequence: 1 }, { session: await node.openSession() }]) {
    await assert.rejects(node.propose(1, options), { code: "bad-argument", message: /both `session` and `sequence`/ });
  }
  assert.deepEqual(await node.read(() => applied), []);
});
