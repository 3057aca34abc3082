// Group commit delays commands only while something is in flight, and never indefinitely.

import assert from "node:assert/strict";
import { test } from "node:test";

import { internal } from "../nodes.js";

const { Pacer } = await internal("pacer.js");

test("a leader waits until its round is committed or overdue", (t) => {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  let [last, committed] = [1, 1];
  const turn = () => [pacer.pace(() => (last += 1)), last];
  const pacer = new Pacer({ leaderIndex: () => last, commitIndex: () => committed }, {}, turn);
  assert.deepEqual([turn(), turn()], [[false, 2], [true, 2]]);
  committed = 2;
  assert.deepEqual([turn(), turn()], [[false, 3], [true, 3]]);
  t.mock.timers.tick(10);
  assert.equal(last, 4);
});

test("a follower waits for at most one sync", () => {
  const journal = { flush() {} };
  const pacer = new Pacer({ leaderIndex: () => 0 }, journal, () => {});
  for (const [isWriting, syncs, expected] of [[false, 0, 1], [true, 0, 0], [true, 1, 1], [true, 1, 0]]) {
    Object.assign(journal, { isWriting, syncs });
    let proposed = 0;
    assert.deepEqual([pacer.pace(() => (proposed += 1)), proposed], [false, expected]);
  }
});
