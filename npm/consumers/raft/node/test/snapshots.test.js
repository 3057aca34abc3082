// Snapshots that are written, sent and restored as streams.

import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { readdir, truncate } from "node:fs/promises";
import { join } from "node:path";
import { buffer, text } from "node:stream/consumers";
import { test } from "node:test";

import { LIMIT, Nodes, signal, until } from "../nodes.js";

/** A counter that awaits `pause` in the middle of every restore, and of every snapshot but the first state. */
function streamingCounter(pause) {
  let snapshots = 0;
  return {
    count: 0,
    apply(by) {
      return (this.count += by);
    },
    async *snapshotStream() {
      if (snapshots++ > 0) await pause();
      yield `${this.count}`;
    },
    async restoreStream(stream) {
      this.count = NaN;
      await pause();
      this.count = Number(await text(stream));
    },
  };
}

/** Starts a single node whose log is compacted, so that a new member needs its snapshot. */
async function compacted(t, options) {
  const nodes = await Nodes.start(t, 1, { snapshotBytes: 0, ...options });
  await nodes.all[0].propose(5);
  await nodes.all[0].checkpoint();
  return [nodes, nodes.all[0]];
}

test("chunks of any size arrive as the same bytes in both kinds of machine", LIMIT, async (t) => {
  const chunks = ["", "crème", randomBytes((256 << 10) - 6), "日本茶".repeat(50_000), randomBytes(5 << 20), "end"];
  const restored = [];
  const restoreStream = async (stream) => restored.push(await buffer(stream));
  const streaming = () => ({ apply() {}, snapshotStream: () => chunks, restoreStream });
  const [nodes, leader] = await compacted(t, { machine: streaming() });
  const whole = { apply() {}, snapshot: () => restored[0], restore: (bytes) => restored.push(bytes) };
  for (const [learner, machine] of [[2, streaming()], [3, whole]]) {
    const node = await nodes.open(learner, { machine });
    await leader.changeMembers({ learner });
    await node.read(() => {});
    assert.ok(restored.at(-1).equals(Buffer.concat(chunks.map((chunk) => Buffer.from(chunk)))));
  }
  assert.ok(restored.length >= 2);
});

test("reads are served, and commands are replicated but not applied, while a snapshot is written", LIMIT, async (t) => {
  const [paused, resumed] = [signal(), signal()];
  t.after(resumed.resolve);
  let isSlow = false;
  const machine = streamingCounter(() => isSlow && (paused.resolve(), resumed));
  const nodes = await Nodes.start(t, 1, { machine });
  const leader = await nodes.leader();
  const other = await nodes.open(2, { machine: streamingCounter(() => {}) });
  await leader.changeMembers({ learner: 2 });
  // The leader has taken a snapshot for the new member.
  await other.read(() => {});
  isSlow = true;
  const saved = leader.checkpoint();
  await paused;
  assert.equal(await leader.read(() => machine.count), 0);
  assert.deepEqual([await other.propose(1), machine.count], [1, 0]);
  resumed.resolve();
  await saved;
  assert.equal(await leader.propose(1), 2);
});

test("a read never sees a partly restored state", LIMIT, async (t) => {
  const [paused, resumed] = [signal(), signal()];
  t.after(resumed.resolve);
  const [nodes, leader] = await compacted(t);
  await leader.changeMembers({ learner: 2 });
  await leader.checkpoint();
  const machine = streamingCounter(() => (paused.resolve(), resumed));
  const node = await nodes.open(2, { machine });
  await paused;
  await until(leader, () => leader.status().progress[0].matchIndex > 0);
  const reads = Promise.all([node.read(() => machine.count), node.readLocal(() => machine.count)]);
  // The answer to the read travels ahead of the heartbeats for these.
  for (let count = 0; count < 20; count += 1) await leader.read(() => {});
  resumed.resolve();
  assert.deepEqual(await reads, [5, 5]);
});

test("a leader replaces a damaged snapshot instead of sending it", LIMIT, async (t) => {
  const [nodes, leader] = await compacted(t);
  await truncate(join(nodes.path(1), `snapshot-${leader.status().snapshotIndex}`), 34);
  const node = await nodes.open(2);
  await leader.changeMembers({ learner: 2 });
  await nodes.warning(/^1: the snapshot at index \d+ cannot be sent/);
  assert.equal(await node.propose(1), 6);
});

test("a snapshot that fails leaves no file, and is retried while the node keeps running", LIMIT, async (t) => {
  let isBroken = true;
  const machine = streamingCounter(() => isBroken && Promise.reject(new Error("cannot serialize")));
  const nodes = await Nodes.start(t, 1, { machine });
  const [node] = nodes.all;
  await assert.rejects(node.checkpoint(), { code: "snapshot-failed", message: /cannot serialize/ });
  assert.equal(node.status().snapshotIndex, 0);
  assert.equal(await node.propose(1), 1);
  isBroken = false;
  await until(node, () => node.status().snapshotIndex > 0);
  await node.close();
  const snapshot = `snapshot-${node.status().snapshotIndex}`;
  assert.deepEqual((await readdir(nodes.path(1))).toSorted(), ["journal", "node.json", snapshot]);
});

test("a string that is split inside a character fails the snapshot", LIMIT, async (t) => {
  let chunks = [];
  const machine = { apply() {}, snapshotStream: () => chunks, restoreStream: text };
  const [node] = (await Nodes.start(t, 1, { machine })).all;
  chunks = "😀".split("");
  await assert.rejects(node.checkpoint(), { code: "snapshot-failed", message: /surrogate pair/ });
  chunks = ["😀"];
  await until(node, () => node.status().snapshotIndex > 0);
});

test("a node does not start if `restoreStream` ends before it has read anything", LIMIT, async (t) => {
  const [nodes, leader] = await compacted(t);
  await leader.close();
  const machine = streamingCounter(() => {});
  machine.restoreStream = async (stream) => void stream.on("data", (bytes) => (machine.count = Number(bytes)));
  await assert.rejects(nodes.open(1, { machine }), { code: "bad-argument", message: /has not read the snapshot/ });
  assert.equal(await (await nodes.open(1, { machine: streamingCounter(() => {}) })).propose(1), 6);
});
