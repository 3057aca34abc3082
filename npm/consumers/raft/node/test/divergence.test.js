// State machines that differ although their logs are equal.

import assert from "node:assert/strict";
import { test } from "node:test";

import { QuorateError } from "quorate/raft/node";

import { LIMIT, Nodes, counter } from "../nodes.js";

/** Starts three nodes. The third has a machine with other methods. */
async function withOddNode(t, methods, options) {
  const nodes = await Nodes.start(t, 3, options);
  // A founder with another snapshot would keep the group from starting.
  await nodes.all[2].read(() => {});
  await nodes.all[2].close();
  nodes.all[2] = await nodes.open(3, { machine: { ...counter(), ...methods } });
  return nodes;
}

function refuse() {
  throw new Error("unknown command");
}

test("a node on which a command fails stops, and the majority continues", LIMIT, async (t) => {
  const nodes = await withOddNode(t, { apply: refuse });
  await nodes.all[0].propose(1);
  await assert.rejects(nodes.all[2].closed, { code: "diverged", message: /the result at index \d+.*`version`/ });
  await assert.rejects(nodes.all[2].read(() => {}), { code: "closed" });
  assert.equal(await nodes.all[1].propose(1), 2);
});

test("a diverged node stays stopped without any peer, until its `apply` is fixed", LIMIT, async (t) => {
  const wrong = () => ({ ...counter(), apply: () => 5 });
  const nodes = await withOddNode(t, wrong());
  await nodes.all[0].propose(100);
  await assert.rejects(nodes.all[2].closed, { code: "diverged" });
  await assert.rejects(nodes.all[2].readLocal(() => {}), { code: "closed" });
  await Promise.all(nodes.all.map((node) => node.close()));
  for (let start = 0; start < 2; start++) {
    await assert.rejects(nodes.open(3, { machine: wrong() }), { code: "diverged", message: /the result at index/ });
  }
  const [fixed] = await Promise.all([3, 1].map((id) => nodes.open(id)));
  assert.equal(await fixed.propose(1), 101);
});

test("if each node is wrong in turn, only the first stops", LIMIT, async (t) => {
  const nodes = await Nodes.start(t, 3);
  for (const id of [1, 2, 3]) {
    await nodes.all[id - 1].close();
    nodes.all[id - 1] = await nodes.open(id, { machine: { ...counter(), apply: (wrong) => wrong === id } });
  }
  for (const node of nodes.all) await node.read(() => {});
  for (const wrong of [3, 2, 1]) await nodes.all[0].propose(wrong);
  await assert.rejects(nodes.all[2].closed, { code: "diverged" });
  for (const [id, peer] of [[1, 2], [2, 1]]) await nodes.warning(new RegExp(`^${id}: .*from node ${peer}`));
  assert.equal(await nodes.all[0].propose(0), false);
});

test("a node whose snapshot is outvoted only warns", LIMIT, async (t) => {
  const nodes = await withOddNode(t, { snapshot: () => Buffer.from("01") });
  await nodes.all[2].propose(1);
  await nodes.all[0].checkpoint();
  await nodes.warning(/^3: node 3 has diverged from the majority: the snapshot/);
  assert.equal(await nodes.all[2].propose(1), 2);
});

test("with `warn`, a command that fails on one node is reported on all, and none stops", LIMIT, async (t) => {
  const nodes = await withOddNode(t, { apply: refuse }, { divergence: "warn" });
  await nodes.all[0].propose(1);
  await nodes.warning(/^3: node 3 has diverged from the majority: the result at index \d+/);
  for (const id of [1, 2]) await nodes.warning(new RegExp(`^${id}: node ${id} has diverged from node 3`));
  const [{ index }] = nodes.all[2].divergences();
  assert.deepEqual(nodes.all[0].divergences(), [{ kind: "result", index, peer: 3, outvoted: false }]);
  await assert.rejects(nodes.all[2].backup(nodes.path("backup")), { code: "diverged", message: /another node/ });
  await nodes.all[0].backup(nodes.path("backup"));
});

test("a storage failure in `apply` stops the node, which executes the command after its repair", LIMIT, async (t) => {
  const full = new QuorateError("storage-failed", "the database is full");
  function apply() {
    throw full;
  }
  const nodes = await Nodes.start(t, 1, { machine: { ...counter(), apply } });
  await assert.rejects(nodes.all[0].propose(5), (error) => error.code !== "command-refused");
  await assert.rejects(nodes.all[0].closed, full);
  for (const expected of [6, 7]) {
    await assert.rejects(nodes.open(1).then((node) => node.closed), full);
    const repaired = await nodes.open(1, { machine: counter() });
    assert.equal(await repaired.propose(1), expected);
    await repaired.close();
  }
});

test("an error of the disk or of SQLite is a storage failure, and a violated constraint is not", LIMIT, async (t) => {
  function apply(fields) {
    throw Object.assign(new Error("no"), fields);
  }
  const rejections = [{ code: "SQLITE_CONSTRAINT_UNIQUE" }, { code: "ERR_SQLITE_ERROR", errcode: 2067 }, { code: "ENOENT" }];
  for (const failure of [{ code: "ENOSPC" }, { code: "SQLITE_IOERR_WRITE" }, { code: "ERR_SQLITE_ERROR", errcode: 778 }]) {
    const [node] = (await Nodes.start(t, 1, { machine: { state: {}, apply } })).all;
    for (const rejection of rejections) await assert.rejects(node.propose(rejection), { code: "command-refused" });
    await assert.rejects(node.propose(failure), (error) => error.code !== "command-refused");
    await assert.rejects(node.closed, { code: "storage-failed" });
  }
});

test("with `stop`, a node whose snapshot is outvoted stops too", LIMIT, async (t) => {
  const nodes = await withOddNode(t, { snapshot: () => Buffer.from("0") }, { divergence: "stop" });
  const count = await nodes.all[0].propose(1);
  await nodes.all[2].read(() => {});
  await nodes.all[0].checkpoint();
  await assert.rejects(nodes.all[2].closed, { code: "diverged", message: /the snapshot at index/ });
  await assert.rejects(nodes.open(3), { code: "diverged" });
  assert.equal(await nodes.all[1].propose(1), count + 1);
});

test("other error messages are no divergence", LIMIT, async (t) => {
  const nodes = await withOddNode(t, { apply: (by) => (by < 0 ? refuse() : by) });
  await assert.rejects(nodes.all[0].propose(-1), { code: "command-refused" });
  await nodes.all[0].checkpoint();
  const equalAt = nodes.all[0].status().snapshotIndex;
  // This result is equal, but the third node does not count. Its report shows that everything before was compared.
  await nodes.all[0].propose(1);
  await nodes.all[0].checkpoint();
  await nodes.warning(/^1: .*the snapshot/);
  assert.deepEqual(nodes.all[0].divergences().map(({ kind, index }) => [kind, index > equalAt]), [["snapshot", true]]);
});
