// `quorate/raft/node`: what a node does when something goes wrong.

import assert from "node:assert/strict";
import { once } from "node:events";
import { rmSync } from "node:fs";
import { cp, mkdtemp, readFile, readdir, rm, truncate, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { test } from "node:test";
import { fileURLToPath, pathToFileURL } from "node:url";

import { Raft } from "quorate/raft";
import { RaftNode } from "quorate/raft/node";
import { WebSocket } from "ws";

import { cert, key } from "../certificate.js";
import { LIMIT, Nodes, counter, until } from "../nodes.js";

test("every node executes, reads, and refuses as the machine does", LIMIT, async (t) => {
  const { all } = await Nodes.start(t, 3);
  const results = await Promise.all(all.map((node) => node.propose(1)));
  assert.deepEqual(results.toSorted(), [1, 2, 3]);
  await assert.rejects(all[1].propose(-1), { code: "command-refused", message: "it only grows" });
  for (const node of all) assert.equal(await node.propose(0), 3);
  await assert.rejects(all[0].propose(undefined), { code: "bad-argument" });
  const mine = new Error("not there");
  await assert.rejects(all[0].read(() => { throw mine; }), mine);
});

test("nodes with a certificate talk by TLS", LIMIT, async (t) => {
  const nodes = await Nodes.start(t, 3, { tls: { cert, key, ca: cert } });
  assert.equal(await nodes.all[0].propose(1), 1);
  const socket = new WebSocket(`ws://127.0.0.1:${nodes.all[0].port}`);
  const [error] = await once(socket, "error");
  assert.match(error.message, /socket hang up|ECONNRESET/);
});

test("a machine that takes its time is refused", async (t) => {
  const machine = { ...counter(), apply: async () => 1 };
  const { all } = await Nodes.start(t, 1, { machine });
  await assert.rejects(all[0].propose(1), { code: "command-refused", message: /must not be asynchronous/ });
});

test("a result that is not JSON does not pass for a refusal", LIMIT, async (t) => {
  const cycle = {};
  cycle.self = cycle;
  const results = [1n, cycle, Promise.resolve()];
  const { all } = await Nodes.start(t, 1, { machine: { ...counter(), apply: (at) => results[at] } });
  for (const at of results.keys()) await assert.rejects(all[0].propose(at), { code: "bad-result" });
});

test("a timeout beyond the range of a timer waits", LIMIT, async (t) => {
  const { all } = await Nodes.start(t, 1);
  await Promise.all([Infinity, 2 ** 31 * 1000].map((timeout) => all[0].propose(1, { timeout })));
  await assert.rejects(all[0].propose(1, { timeout: NaN }), { code: "bad-argument" });
});

test("the machine and a read can call their own node", LIMIT, async (t) => {
  let next;
  const apply = (isFirst) => (isFirst && (next = all[0].propose(false)), all[0].status().role);
  const { all } = await Nodes.start(t, 1, { machine: { ...counter(), apply } });
  assert.deepEqual([await all[0].propose(true), await next], ["leader", "leader"]);
  assert.equal(await all[0].read(() => all[0].read(() => all[0].status().id)), 1);
});

test("a node opens with its committed commands applied", LIMIT, async (t) => {
  const nodes = await Nodes.start(t, 1);
  for (const by of [1, 2, 3]) await nodes.all[0].propose(by);
  await nodes.all[0].close();
  const machine = counter();
  await nodes.open(1, { machine });
  assert.ok(machine.apply(0) >= 3, "the journal learns of a commit with the next entry at the latest");
});

test("a port in use is reported with the option to change", LIMIT, async (t) => {
  const nodes = await Nodes.start(t, 1);
  await assert.rejects(nodes.open(2, { port: nodes.all[0].port }), { code: "EADDRINUSE", message: /options.port/ });
});

test("a member that is down is not active", LIMIT, async (t) => {
  const nodes = await Nodes.start(t, 1);
  const [leader, learner] = [await nodes.leader(), await nodes.open(2)];
  await leader.changeMembers({ learner: 2 });
  await learner.propose(1);
  await until(leader, () => leader.status().progress[0].active);
  await learner.close();
  await until(leader, () => !leader.status().progress[0].active);
});

test("a change that would lose the majority is refused, even right after the failure", LIMIT, async (t) => {
  const nodes = await Nodes.start(t, 3);
  await nodes.leader();
  await nodes.all.pop().close();
  const change = async (what) => {
    const retry = (error) => (error.code.endsWith("-leader") ? change(what) : Promise.reject(error));
    return (await nodes.leader()).changeMembers(what).catch(retry);
  };
  const unsafe = { code: "unsafe-change", message: /silent nodes: .*3/ };
  await Promise.all([{ remove: 1 }, { remove: 2 }, { learner: 2 }].map((what) => assert.rejects(change(what), unsafe)));
  await change({ remove: 3 });
  assert.equal(await nodes.all[0].propose(1), 1);
});

test("a command that is sent again to another node is executed once", LIMIT, async (t) => {
  const nodes = await Nodes.start(t, 3);
  const leader = await nodes.leader();
  const session = await leader.openSession();
  const call = { session, sequence: 1 };
  assert.equal(await leader.propose(5, call), 5);
  await leader.close();
  const others = nodes.all.filter((node) => node !== leader);
  assert.ok(others.some((node) => node.status().role === "leader"), "another has taken over");
  for (const node of others) assert.equal(await node.propose(5, call), 5);
  assert.equal(await others[0].propose(5, { session, sequence: 2 }), 10);
  await assert.rejects(others[0].propose(5, { session, sequence: 4 }), { code: "bad-argument", message: /3/ });
  await assert.rejects(others[0].propose(5, { session: 1, sequence: 1 }), { code: "session-expired" });
});

test("without a majority the error says whether something may have been done", LIMIT, async (t) => {
  const nodes = await Nodes.start(t, 3);
  const leader = await nodes.leader();
  await leader.propose(1);
  await Promise.all(nodes.all.filter((node) => node !== leader).map((node) => node.close()));
  await assert.rejects(leader.propose(1, { timeout: 50_000 }), { code: "timeout", message: /may have been executed/ });
  await assert.rejects(leader.propose(1, { timeout: 2_000_000 }), { code: "no-leader", message: /nothing was done/ });
  await assert.rejects(leader.read(() => {}, { timeout: 50_000 }), { code: "no-leader" });
  await leader.close();
  await assert.rejects(leader.propose(1), { code: "closed" });
});

test("a crash at any byte of a write leaves a directory that opens", LIMIT, async (t) => {
  const nodes = await Nodes.start(t, 1);
  for (const by of [1, 2, 3]) await nodes.all[0].propose(by);
  const before = (await readFile(join(nodes.path(1), "journal"))).length;
  await nodes.all[0].propose(4);
  await nodes.all[0].close();
  const { length } = await readFile(join(nodes.path(1), "journal"));
  assert.ok(length > before);
  const counts = [];
  for (let end = before; end <= length; end += 1) {
    const dir = nodes.path(`cut at ${end}`);
    await cp(nodes.path(1), dir, { recursive: true });
    await writeFile(join(dir, "new-1"), "a file that was not finished");
    await truncate(join(dir, "journal"), end);
    const node = await nodes.open(1, { dir, electionTimeout: 20_000 });
    counts.push(await node.propose(0));
    await node.close();
    assert.deepEqual((await readdir(dir)).toSorted(), ["journal", "node.json", "snapshot-0"]);
    const journal = await readFile(join(dir, "journal"));
    assert.equal(new Raft({ id: 1 }, journal).journalBytes, journal.length);
  }
  // The command is there or not; from some byte on it is.
  const whole = counts.indexOf(10);
  assert.ok(whole > 0);
  assert.deepEqual(counts, counts.map((_, at) => (at < whole ? 6 : 10)));
  await nodes.warning(/^1: discarded \d+ bytes in .*: a crash interrupted the last write/);
});

test("a directory is used by one process, and by its own node", LIMIT, async (t) => {
  const nodes = await Nodes.start(t, 1);
  await assert.rejects(nodes.open(1), { code: "directory-in-use" });
  await nodes.all[0].propose(1);
  await nodes.all[0].close();
  await assert.rejects(nodes.open(2, { dir: nodes.path(1) }), { code: "bad-argument", message: /directory of node 1/ });
  const again = await nodes.open(1);
  assert.equal(await again.propose(1), 2);
  assert.equal((await readdir(nodes.path(1))).filter((name) => name.startsWith("lock-")).length, 1);
});

test("what a disk has lost is an error, and is not written over", LIMIT, async (t) => {
  const nodes = await Nodes.start(t, 1, { snapshotBytes: 500 });
  for (let count = 0; count < 20; count += 1) await nodes.all[0].propose(1);
  await until(nodes.all[0], () => nodes.all[0].status().snapshotIndex > 0);
  await nodes.all[0].close();
  const snapshot = `snapshot-${nodes.all[0].status().snapshotIndex}`;
  for (const [name, message] of [["journal", /the record at byte 0/], [snapshot, /snapshot-\d+ is damaged/]]) {
    const file = join(nodes.path(1), name);
    const bytes = await readFile(file);
    const damaged = Buffer.from(bytes);
    damaged[8] ^= 1;
    await writeFile(file, damaged);
    await assert.rejects(nodes.open(1), { code: "bad-bytes", message });
    assert.deepEqual(await readFile(file), damaged);
    await writeFile(file, bytes);
  }
  await rm(join(nodes.path(1), "journal"));
  await assert.rejects(nodes.open(1), { code: "bad-bytes", message: /the journal is missing/ });
});

test("a node whose disk fails stops, and says why", LIMIT, async (t) => {
  const nodes = await Nodes.start(t, 1, { snapshotBytes: 300 });
  const [node] = nodes.all;
  // The only voter is already writing, and would add files during an asynchronous removal.
  rmSync(nodes.path(1), { recursive: true });
  const stopped = assert.rejects(node.closed, { code: "ENOENT" });
  const proposeOn = async () => {
    for (;;) await node.propose(1);
  };
  await assert.rejects(proposeOn, ({ code, cause }) => code === "closed" && cause.code === "ENOENT");
  await stopped;
});

test("a node with another secret takes no part, nor does a program without one", LIMIT, async (t) => {
  const nodes = await Nodes.start(t, 3);
  const leader = await nodes.leader();
  const follower = nodes.all.find((node) => node !== leader);
  const { id } = follower.status();
  await follower.close();
  const stranger = await nodes.open(id, { secret: "another secret, as long" });
  const refusal = "was refused: authentication failed";
  await nodes.warning(new RegExp(`^${leader.status().id}: a connection .*${refusal}`));
  await nodes.warning(new RegExp(`^${id}: a connection to node ${leader.status().id} ${refusal}`));
  const socket = new WebSocket(`ws://127.0.0.1:${leader.port}`);
  socket.on("open", () => {
    socket.send(JSON.stringify({ version: 1, id, disk: "", random: "" }));
    socket.send(Buffer.alloc(40));
  });
  await once(socket, "close");
  assert.equal(stranger.status().leader, undefined);
  assert.equal(await leader.propose(1), 1);
});

test("a node without its disk is told so, and a new one takes its place with a snapshot", LIMIT, async (t) => {
  const nodes = await Nodes.start(t, 3, { snapshotBytes: 2_000 });
  const leader = await nodes.leader();
  const lost = nodes.all.find((node) => node !== leader);
  const { id } = lost.status();
  const call = { session: await leader.openSession(), sequence: 1 };
  assert.equal(await leader.propose(1, call), 1);
  for (let count = 0; count < 50; count += 1) await leader.propose(1);
  // Routine snapshots are staggered, so the leader may not have taken one yet.
  await leader.checkpoint();
  await until(leader, () => leader.status().snapshotIndex > 0);
  await lost.close();
  await rm(nodes.path(id), { recursive: true });
  const empty = await nodes.open(id, { join: true });
  await assert.rejects(empty.closed, { code: "excluded", message: new RegExp(`node ${id} has lost its disk`) });

  await assert.rejects(nodes.all.find((node) => ![leader, lost].includes(node)).changeMembers({ remove: id }), {
    code: "not-leader",
    message: new RegExp(`node ${leader.status().id}`),
  });
  await leader.changeMembers({ remove: id });
  await (await nodes.open(4)).close();
  let fourth = await nodes.open(4);
  await leader.changeMembers({ voter: 4 });
  assert.equal(await fourth.propose(1, call), 1, "the snapshot has the sessions");
  assert.equal(await fourth.propose(1), 52);
  assert.ok(leader.status().membership.voters.includes(4));
  assert.ok(fourth.status().snapshotIndex > 0);
  await fourth.close();
  fourth = await nodes.open(4);
  assert.equal(await fourth.propose(1), 53);
});

test("a removed node stops, and does not come back", LIMIT, async (t) => {
  const nodes = await Nodes.start(t, 3);
  const leader = await nodes.leader();
  const { id } = leader.status();
  const other = nodes.all.find((node) => node !== leader);
  await leader.changeMembers({ remove: id });
  await assert.rejects(leader.closed, { code: "excluded", message: new RegExp(`node ${id} was removed`) });
  assert.equal(await other.propose(1), 1);
  await assert.rejects(nodes.open(id).then((node) => node.closed), { code: "excluded" });
});

test("a node starts without the package's .wasm files, as in a bundle", LIMIT, async (t) => {
  // The copy must be able to import `ws`.
  const moved = await mkdtemp(join(fileURLToPath(new URL("..", import.meta.url)), "moved-"));
  t.after(() => rm(moved, { recursive: true }));
  const dist = new URL(".", import.meta.resolve("quorate/raft.wasm"));
  await cp(dist, moved, { recursive: true, filter: (file) => !file.endsWith(".wasm") });
  const copy = await import(pathToFileURL(join(moved, "raft/node/index.js")));
  const options = { id: 1, peers: {}, port: 0, secret: "0123456789abcdef", machine: counter() };
  const node = await copy.RaftNode.create({ ...options, dir: join(moved, "data") });
  assert.equal(await node.propose(1), 1);
  await node.close();
});

test("options are checked", LIMIT, async () => {
  const options = { id: 1, peers: {}, dir: "nowhere", secret: "0123456789abcdef", machine: counter() };
  for (const [wrong, message] of [
    [{ id: "1" }, /options.id/],
    [{ secret: "short" }, /16 characters/],
    [{ peers: { 2: "b:7000" } }, /ws:\/\/ or wss:\/\//],
    [{ peers: { 1: "ws://b:7000" } }, /not the ID of another node/],
    [{ peers: ["ws://b:7000"] }, /must be an object/],
    [{ peers: { 2: "ws://b:7000" }, tls: { cert, key } }, /must begin with wss:/],
    [{ machine: {} }, /method `apply`/],
    [{ machine: { ...counter(), snapshotStream() {} } }, /method `restoreStream`/],
    [{ divergence: true }, /stop-on-results, stop, warn or ignore/],
    [{ prot: 7000 }, /no field `prot`/],
  ]) {
    await assert.rejects(RaftNode.open({ ...options, ...wrong }), { code: "bad-argument", message });
  }
});
