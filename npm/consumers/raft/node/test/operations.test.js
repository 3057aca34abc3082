// Backups, recovery, addresses, secrets, versions and the context of a command.

import assert from "node:assert/strict";
import { rm, stat } from "node:fs/promises";
import { join } from "node:path";
import { test } from "node:test";

import { LIMIT, Nodes, counter, until } from "../nodes.js";

test("a new group starts from a backup or a survivor, and refuses old members and sessions", LIMIT, async (t) => {
  const nodes = await Nodes.start(t, 3);
  const [first, second] = nodes.all;
  const session = await first.openSession();
  await first.propose(1, { session, sequence: 1 });
  await second.checkpoint();
  await first.propose(10);
  await second.backup(nodes.path("backup"));
  await assert.rejects(second.backup(nodes.path("backup")), { code: "bad-argument" });
  await assert.rejects(nodes.open(9, { dir: nodes.path("backup") }), { message: /RaftNode.restore/ });
  await second.propose(100);
  await assert.rejects(nodes.open(9, {}, nodes.path(2)), { code: "directory-in-use" });
  for (const node of [first, second]) await node.close();
  await assert.rejects(nodes.open(1, {}, nodes.path("backup")), { message: /holds data/ });

  for (const [source, count, voter] of [["backup", 11, 4], [2, 111, 5]]) {
    await rm(nodes.path(1), { recursive: true });
    const restored = await nodes.open(1, {}, nodes.path(source));
    await nodes.warning(/^1: .*node 3 belongs to another group/);
    await assert.rejects(restored.propose(1, { session, sequence: 2 }), { code: "session-expired" });
    const joined = await nodes.open(voter);
    await restored.changeMembers({ voter });
    assert.equal(await joined.propose(0), count);
    for (const node of [joined, restored]) await node.close();
  }
});

test("added members learn each other's addresses and versions", LIMIT, async (t) => {
  const nodes = await Nodes.start(t, 1, { version: 5 });
  const leader = await nodes.leader();
  const [second, third] = [await nodes.open(2), await nodes.open(3, { version: 6 })];
  for (const learner of [2, 3]) await leader.changeMembers({ learner });
  await until(leader, () => leader.status().followers.filter((it) => it.lag + it.applyLag === 0).length === 2);
  for (const voter of [2, 3]) await leader.changeMembers({ voter });
  await until(third, () => second.status().version === 5);
  await leader.close();
  assert.equal(await third.propose(1), 1);
});

test("the secret is rotated one node at a time", LIMIT, async (t) => {
  const [old, next] = ["the first secret of this test", "the second secret of this test"];
  const nodes = await Nodes.start(t, 2, { secret: old });
  let count = await nodes.all[0].propose(1);
  for (const [secret, ...acceptSecrets] of [[old, next], [next, old], [next]]) {
    for (const at of [0, 1]) {
      await nodes.all[at].close();
      nodes.all[at] = await nodes.open(at + 1, { secret, acceptSecrets });
      assert.equal(await nodes.all[at].propose(1), ++count);
    }
  }
});

test("a command has the same context after a restart, and callers can wait for it", LIMIT, async (t) => {
  t.mock.method(Date, "now", () => 4e12);
  const seen = [];
  const nodes = await Nodes.start(t, 1, { machine: { ...counter(), apply: (_, context) => seen.push(context) } });
  const node = await nodes.leader();
  await assert.rejects(node.waitFor(() => seen[1], { timeout: 1 }), { code: "timeout" });
  const never = assert.rejects(node.waitFor(() => false), { code: "closed" });
  const [last] = await Promise.all([node.waitFor(() => seen[1]), node.propose(1), node.propose(1)]);
  assert.deepEqual(last, { index: 4, position: 1, time: seen[0].time });
  assert.ok(last.time >= 4e15);
  assert.deepEqual(await Promise.all([node.propose(1), node.close(), never]), [3, undefined, undefined]);
  assert.equal(node.status().role, "follower");
  const before = seen.splice(0);
  assert.deepEqual(await (await nodes.open(1)).read(() => seen), before);
});

test("the journal is private, and deleting it stops the node", LIMIT, async (t) => {
  const nodes = await Nodes.start(t, 1);
  const [[node], journal] = [nodes.all, join(nodes.path(1), "journal")];
  await node.propose(1);
  assert.equal((await stat(journal)).mode & 0o077, 0);
  await rm(journal);
  await assert.rejects(node.propose(1), { code: "closed" });
  await assert.rejects(node.closed, /was deleted/);
});
