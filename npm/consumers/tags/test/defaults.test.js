// What a cluster promises to clients that pass no parameters, and to operators who set no options.

import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { test } from "node:test";

import { distantCluster } from "../network.js";
import { freePort, until } from "../processes.js";
import { cluster, ok, refused, settle } from "../support.js";

const LABEL = { addLabels: ["x"] };

test("a write is acknowledged only when it survives the loss of its node's disk", async (t) => {
  const nodes = await distantCluster(t, 3, {});
  const [one, two, three] = nodes;
  await settle(nodes);
  [two.allowance, three.allowance] = [0, 0];
  await refused(/504 too_few_copies/, one, "PATCH /objects/unconfirmed?timeout=0.2", LABEL);
  two.allowance = Infinity;
  await ok(one, "PATCH /objects/a?timeout=60", LABEL);
  await one.stop();
  rmSync(one.options.DIR, { recursive: true });
  assert.deepEqual((await ok(two, "GET /objects/a")).labels, ["x"]);
});

for (const count of [2, 4]) {
  test(`a write on half of ${count} nodes is not acknowledged, and one more copy is enough`, async (t) => {
    const nodes = await distantCluster(t, count, {});
    const [[one], far] = [nodes, nodes.slice(count / 2)];
    await settle(nodes);
    for (const node of far) node.allowance = 0;
    await refused(/504 too_few_copies/, one, "PATCH /objects/unconfirmed?timeout=0.5", LABEL);
    far[0].allowance = Infinity;
    await ok(one, "PATCH /objects/a?timeout=60", LABEL);
    assert.deepEqual((await ok(far[0], "GET /objects/a")).labels, ["x"]);
  });
}

test("a node without a majority refuses a write, and names the way to take it anyway", async (t) => {
  const [one, ...others] = await cluster(t, 3);
  await Promise.all(others.map((node) => node.stop()));
  await until(async () => (await ok(one, "GET /status")).peers.every((peer) => !peer.connected));
  await refused(/504 cut_off.*`copies` to 1/, one, "PATCH /objects/a?timeout=0.1", LABEL);
  await refused(/404 not_found/, one, "GET /objects/a");
  assert.equal((await ok(one, "PATCH /objects/a?copies=1", LABEL)).changed, 1);
  assert.equal((await ok(one, "DELETE /objects/a?copies=1")).changed, 1);
});

test("a removal without a token finds a tag that has not reached its node, also if the tag's node is lost", async (t) => {
  const nodes = await distantCluster(t, 3, {});
  const [one, two, three] = nodes;
  await settle(nodes);
  three.allowance = 0;
  await ok(one, "PATCH /objects/a?timeout=60", LABEL);
  await one.stop();
  await refused(/404 not_found/, three, "GET /objects/a");
  await refused(/504 cut_off/, three, "DELETE /objects/a?timeout=0.2");
  const removal = ok(three, "PATCH /objects/a?timeout=60", { removeLabels: ["x"] });
  // Once it has made a second barrier, the removal is waiting.
  const lag = async () => (await ok(three, "GET /status")).peers.find((peer) => peer.node === two.id).lag;
  await until(async () => (await lag()) >= 2);
  three.allowance = Infinity;
  assert.equal((await removal).changed, 1);
  await refused(/404 not_found/, two, "GET /objects/a");
});

test("a write that both adds and removes finds a tag that has not reached its node", async (t) => {
  const nodes = await distantCluster(t, 3, {});
  const [one, , three] = nodes;
  const swap = { addLabels: ["y"], removeLabels: ["x"] };
  await settle(nodes);
  three.allowance = 0;
  await ok(one, "PATCH /objects/a?timeout=60", LABEL);
  await refused(/504 cut_off/, three, "PATCH /objects/a?timeout=0.2", swap);
  await refused(/404 not_found/, three, "GET /objects/a");
  three.allowance = Infinity;
  await ok(three, "PATCH /objects/a?timeout=60", swap);
  await settle(nodes);
  assert.deepEqual((await ok(one, "GET /objects/a")).labels, ["y"]);
});

test("a removal finds a tag that a lost and removed member has helped to acknowledge", async (t) => {
  const nodes = await distantCluster(t, 3, {});
  const [one, two, three] = nodes;
  await settle(nodes);
  three.allowance = 0;
  await ok(one, "PATCH /objects/a?timeout=60", LABEL);
  await two.stop();
  for (const node of [one, three]) await ok(node, "PUT /members", { 1: one.address, 3: three.address });
  await refused(/504 cut_off/, three, "DELETE /objects/a?timeout=0.2");
  three.allowance = Infinity;
  assert.equal((await ok(three, "DELETE /objects/a?timeout=60")).changed, 1);
  await refused(/404 not_found/, one, "GET /objects/a");
});

test("a repeated batch is skipped by a node that its first attempt has not reached", async (t) => {
  const nodes = await distantCluster(t, 3, {});
  const [one, , three] = nodes;
  const batch = { id: "job-1", changes: [{ key: "a", ...LABEL }] };
  await settle(nodes);
  three.allowance = 0;
  await ok(one, "POST /batch?timeout=60", batch);
  await ok(one, "DELETE /objects/a?timeout=60");
  const repeated = ok(three, "POST /batch?timeout=60", batch);
  // Once the node has made an event, the batch is waiting.
  await until(async () => (await ok(three, "GET /status")).peers.some((peer) => peer.lag > 0));
  three.allowance = Infinity;
  assert.equal((await repeated).repeated, true);
  await settle(nodes);
  await refused(/404 not_found/, one, "GET /objects/a");
});

test("a node gets no peers without a cluster name, and keeps its data under the name that it had", async (t) => {
  const [node] = await cluster(t, 1);
  await node.stop();
  delete node.options.CLUSTER;
  await node.start();
  await ok(node, "PATCH /objects/a", LABEL);
  const members = { 1: node.address, 2: `127.0.0.1:${await freePort()}` };
  await refused(/400 invalid.*needs --cluster/, node, "PUT /members", members);
  await node.stop();

  node.options.CLUSTER = "local";
  await node.start();
  await ok(node, "GET /objects/a");
  await ok(node, "PUT /members", members);
  await node.stop();
  delete node.options.CLUSTER;
  await assert.rejects(node.start(), /needs --cluster.*--cluster local/);
});
