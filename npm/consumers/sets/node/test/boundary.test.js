// What crossing between WebAssembly and JavaScript costs, counted in calls, and what the shortcuts must not break.

import assert from "node:assert/strict";
import { test } from "node:test";
import { runInNewContext } from "node:vm";

import * as crdt from "quorate/crdt";
import * as raft from "quorate/raft";

import { loadInstrumented } from "../instrumented.js";

const sets = await loadInstrumented(crdt.init);
const members = await loadInstrumented(raft.init);

/** The leader of a group of one, and a function that commits a payload and returns what was committed. */
function soleLeader() {
  const member = new raft.Raft({ id: 1, voters: [1] }, undefined, 0);
  const commit = (input) => member.step({ do: "persisted", io: member.step(input, 0).persist.io }, 0).committed;
  for (let input = { do: "campaign" }; input; ) {
    const { persist } = member.step(input, 0);
    input = persist && { do: "persisted", io: persist.io };
  }
  return { member, commit };
}

test("a long key takes no more calls than a short one", () => {
  const set = new crdt.OrSet({ node: 1 });
  const calls = (key) => sets.countCalls(() => set.has(key));
  assert.equal(calls("é".repeat(500)), calls("e"));
});

test("the elements of a set and of a merge report cross in batches", () => {
  const [set, copy] = [1, 2].map((node) => new crdt.OrSet({ node }));
  for (let index = 0; index < 5_000; index++) set.add(`element ${index}`);
  assert.ok(sets.countCalls(() => set.values()) < 100);
  assert.ok(sets.countCalls(() => copy.merge(set)) < 300);
});

test("a step takes few calls, and a further command in a batch only a few more", () => {
  const { commit } = soleLeader();
  const calls = (length) => {
    const payloads = Array.from({ length }, () => new Uint8Array(64));
    return members.countCalls(() => assert.equal(commit({ do: "propose_batch", payloads }).length, length));
  };
  calls(1);
  assert.ok(calls(1) <= 70, `${calls(1)}`);
  assert.ok(calls(101) - calls(1) <= 100 * 10, `${calls(101)}`);
});

test("effects own their bytes, which later steps do not change", () => {
  const { commit } = soleLeader();
  const [{ payload }] = commit({ do: "propose", payload: Uint8Array.of(1, 2, 3) });
  commit({ do: "propose", payload: new Uint8Array(4_000_000).fill(9) });
  assert.deepEqual([[...payload], payload.buffer.byteLength], [[1, 2, 3], 3]);
});

test("every kind of view is read from its own offset", () => {
  const { commit } = soleLeader();
  const { buffer } = Uint8Array.of(0, 1, 2, 3, 4, 5);
  const foreign = runInNewContext("Uint8Array.of(1, 2, 3, 4).subarray(1, 3)");
  const views = [new Uint8Array(buffer, 2, 2), Buffer.from(buffer, 2, 2), new DataView(buffer, 2, 2), foreign];
  for (const payload of [...views, new Uint16Array(buffer, 2, 1)]) {
    assert.deepEqual([...commit({ do: "propose", payload })[0].payload], [2, 3]);
  }
  assert.deepEqual(commit({ do: "propose", payload: new Uint8Array() })[0].payload, new Uint8Array());
});

test("an `applied` that a nested step has overtaken says so", () => {
  const { member, commit } = soleLeader();
  const [earlier, later] = [1, 2].map(() => commit({ do: "propose", payload: Uint8Array.of(1) })[0].index);
  member.step({ do: "applied", index: later }, 0);
  assert.throws(() => member.step({ do: "applied", index: earlier }, 0), { message: /report `applied` in order/ });
});

test("a getter of an input may call the module again, or throw", () => {
  const [{ member }, other] = [soleLeader(), soleLeader()];
  const reentrant = {
    get do() {
      other.commit({ do: "propose", payload: Uint8Array.of(1) });
      return "tick";
    },
  };
  assert.deepEqual(member.step(reentrant, 0), { send: [], committed: [], reads: [], abandonedReads: [] });
  const failing = new Proxy({ do: "tick" }, { ownKeys: () => assert.fail() });
  assert.throws(() => member.step(failing, 0), { code: "bad-argument" });
  assert.throws(() => member.step({ do: "tick", io: 1 }, 0), { message: /no field `io`; expected one of do$/ });
  assert.throws(() => member.step({ do: "tick" }, 1234.5), { message: /^now must be a whole number.*: round it$/ });
});
