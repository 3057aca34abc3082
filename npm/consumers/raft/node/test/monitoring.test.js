// The events and the metrics of `RaftNode`.

import assert from "node:assert/strict";
import { test } from "node:test";

import { Registry } from "prom-client";

import { LIMIT, Nodes, until } from "../nodes.js";

test("a member's absence reaches `onEvent` and `warn`, and so does its return", LIMIT, async (t) => {
  const events = [];
  const nodes = await Nodes.start(t, 3, { onEvent: (event) => events.push(event) });
  const leader = await nodes.leader();
  const { id } = leader.status();
  await leader.propose(987_654_321);
  await leader.checkpoint();
  await leader.close();
  const witness = (id % 3) + 1;
  await nodes.warning(new RegExp(`^${witness}: n${witness} has lost contact with n${id} for \\d+ s`));
  await nodes.open(id);
  await nodes.warning(new RegExp(`^${witness}: n${witness} hears from n${id} again`));

  const of = (node, kind) => events.filter((it) => it.node === node && it.event === kind);
  assert.deepEqual(of(id, "started").map((it) => it.members), [[1, 2, 3], [1, 2, 3]]);
  assert.deepEqual(of(id, "stopped").map((it) => it.reason), ["closed"]);
  assert.equal(of(id, "snapshot_taken").length, 1);
  const [down] = of(witness, "peer_down");
  assert.deepEqual([down.source, down.severity, down.peer], ["raft", "warning", id]);
  assert.ok(down.at_micros > of(id, "stopped")[0].at_micros && down.at_micros <= Date.now() * 1000 + 1000);
  const status = nodes.all[witness - 1].status();
  const last = of(witness, "leader").at(-1);
  assert.deepEqual([last.leader, last.term], [status.leader, status.term]);
  assert.doesNotMatch(JSON.stringify(events), /987654321|secret/);
});

test("a listener that throws, rejects or never returns does not stop the node", LIMIT, async (t) => {
  const throws = () => {
    throw new Error("no log");
  };
  for (const onEvent of [throws, async () => throws(), () => new Promise(() => {})]) {
    const nodes = await Nodes.start(t, 1, { onEvent });
    assert.equal(await nodes.all[0].propose(2), 2);
    if (onEvent === throws) await nodes.warning(/onEvent has failed.*no log/);
  }
  const nodes = await Nodes.start(t, 1);
  await assert.rejects(nodes.open(2, { onEvent: "log" }), { message: /options.onEvent must be a function/ });
});

test("a registry shows a node's metrics until it closes, and refuses a second node", LIMIT, async (t) => {
  const [nodes, registry] = [await Nodes.start(t, 2), new Registry()];
  const leader = await nodes.leader();
  const follower = nodes.all.find((node) => node !== leader);
  leader.registerMetrics(registry);
  assert.throws(() => follower.registerMetrics(registry), { message: /one registry for each node/ });
  assert.throws(() => follower.registerMetrics(), { message: /prom-client/ });
  for (let count = 0; count < 5; count++) await leader.propose(1);
  await until(leader, () => leader.status().followers.every((it) => it.lag === 0));
  const lines = (await registry.metrics()).split("\n");
  for (const line of [
    "# TYPE quorate_raft_leader_changes_total counter",
    "# TYPE quorate_raft_commit_seconds histogram",
    'quorate_raft_commit_seconds_bucket{le="0.00025"}',
    'quorate_raft_commit_seconds_bucket{le="+Inf"} 5',
    "quorate_raft_commit_seconds_count 5",
    "quorate_raft_failed_proposals_total 0",
    `quorate_raft_peer_silence_seconds{peer="${follower.status().id}"}`,
  ]) {
    assert.ok(lines.some((it) => `${it} `.startsWith(`${line} `)), line);
  }
  await leader.close();
  await follower.close();
  assert.deepEqual(registry.getMetricsAsArray(), []);
});
