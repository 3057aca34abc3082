// `RaftHost` on message ports, with a storage in memory. The consumer `raft-browser` tests IndexedDB.

import assert from "node:assert/strict";
import { test } from "node:test";

import { PortTransport, RaftHost } from "quorate/raft/browser";

import { LIMIT, signal } from "../nodes.js";
import { listMachine, storageOf } from "../ports.js";

const members = [1, 2, 3];

/** Returns a function that starts a member. Each pair of members has a channel, which outlives their restarts. */
function group(t) {
  const ports = new Map(members.map((id) => [id, []]));
  const files = new Map(members.map((id) => [id, new Map()]));
  for (const [one, other] of [[1, 2], [1, 3], [2, 3]]) {
    const { port1, port2 } = new MessageChannel();
    ports.get(one).push(port1);
    ports.get(other).push(port2);
  }
  const hosts = [];
  t.after(async () => {
    await Promise.all(hosts.map((host) => host.close()));
    for (const port of [...ports.values()].flat()) port.close();
  });
  async function start(id, how, changes) {
    const [machine, transport] = [listMachine(), new PortTransport(...ports.get(id))];
    const options = { id, members, machine, transport, storage: storageOf(files.get(id)), electionTimeout: 100_000 };
    const host = await RaftHost[how]({ ...options, timeout: Infinity, warn() {}, ...changes });
    hosts.push(host);
    return Object.assign(host, { machine });
  }
  return { start, files, ports };
}

test("a member that was away gets a snapshot of many pieces over the ports that it had before", LIMIT, async (t) => {
  const { start, files, ports } = group(t);
  const [one, two, three] = await Promise.all(members.map((id) => start(id, "create", { snapshotBytes: 1 })));
  ports.get(1)[0].postMessage("the program's own message");
  assert.equal(await three.propose("first"), 1);
  await three.close();
  for (let round = 0; round < 5; round++) {
    await two.propose("x".repeat(500_000));
    await one.checkpoint();
  }
  const back = await start(3, "open");
  assert.deepEqual(await back.read(() => back.machine.state.list), one.machine.state.list);
  assert.ok([...files.get(3).keys()].some((name) => name.startsWith("snapshot-")));
  assert.deepEqual([one, two, back].flatMap((host) => host.divergences()), []);
});

test("a member that has lost its files is excluded, and a damaged snapshot is refused", LIMIT, async (t) => {
  const { start, files } = group(t);
  const [one, two, three] = await Promise.all(members.map((id) => start(id, "create")));
  await three.propose("first");
  await two.checkpoint();
  await three.close();
  assert.equal(await RaftHost.exists(storageOf(files.get(3))), true);
  await assert.rejects(start(3, "create"), { message: /options.storage already holds a node: call RaftHost.create/ });
  files.get(3).clear();
  assert.equal(await RaftHost.exists(storageOf(files.get(3))), false);
  await assert.rejects(start(3, "open"), { message: /options.storage holds no node/ });
  await assert.rejects((await start(3, "create")).closed, { code: "excluded" });

  await Promise.all([one.close(), two.close()]);
  for (const [name, bytes] of files.get(2)) if (name.startsWith("snapshot-")) bytes[bytes.length - 3] ^= 1;
  await assert.rejects(start(2, "open"), { code: "bad-bytes" });
});

test("a new group waits for its last founder, and later for a majority only", LIMIT, async (t) => {
  const { start } = group(t);
  const [one, two] = [await start(1, "create"), await start(2, "create")];
  await assert.rejects(one.propose("early", { timeout: 1e6 }), { code: "no-leader", message: /all founders.*3$/ });
  const waiting = two.propose("first");
  const three = await start(3, "create");
  assert.equal(await waiting, 1);
  await Promise.all([one, two, three].map((host) => host.close()));
  await assert.rejects(start(3, "open", { join: true }), /options.storage already holds a node: set `join/);
  const [back] = await Promise.all([1, 2].map((id) => start(id, "open")));
  assert.equal(await back.propose("second"), 2);
});

test("founders with different lists of members refuse each other", LIMIT, async (t) => {
  const { start } = group(t);
  const warned = signal();
  const hosts = [await start(1, "create", { members: [1, 2], warn: warned.resolve }), await start(2, "create")];
  assert.match(await warned, /node 2 belongs to another group/);
  assert.deepEqual(hosts.map((host) => host.status().commitIndex), [0, 0]);
});

test("wrong options are named", async (t) => {
  const { start } = group(t);
  const mistakes = [
    [{ members: [2, 3] }, /options.members/],
    [{ storage: Promise.resolve() }, /options.storage must have a method `names`/],
    [{ transport: {} }, /options.transport/],
    [{ electionTimeout: 500 }, /microseconds.*for 500 ms, pass 500000/],
    [{ dir: "data" }, /no field `dir`/],
    [{ machine: { apply() {}, snapshotStream() {}, restoreStream() {} } }, /only RaftNode streams/],
  ];
  for (const [changes, message] of mistakes) {
    await assert.rejects(start(1, "create", changes), { code: "bad-argument", message });
  }
});
