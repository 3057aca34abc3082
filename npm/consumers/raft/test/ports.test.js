// `RaftHost` on message ports, with a storage in memory. The consumer `bundlers` tests IndexedDB.

import assert from "node:assert/strict";
import { test } from "node:test";

import { PortTransport, RaftHost, init } from "quorate/raft/browser";

import { LIMIT, signal } from "../nodes.js";

await init();
const members = [1, 2, 3];

function storageOf(files) {
  const perform = ({ do: action, file, bytes, to }) => {
    if (action === "write") files.set(file, Buffer.from(bytes));
    if (action === "append") files.set(file, Buffer.concat([files.get(file), bytes]));
    if (action === "rename") files.set(to, files.get(file));
    if (action === "rename" || action === "remove") files.delete(file);
  };
  return {
    names: async () => [...files.keys()],
    read: async (file) => files.get(file),
    run: async (operations) => operations.forEach(perform),
    close: async () => {},
  };
}

function listMachine() {
  return {
    list: [],
    apply(word) {
      return this.list.push(word);
    },
    snapshot() {
      return Buffer.from(JSON.stringify(this.list));
    },
    restore(bytes) {
      this.list = JSON.parse(new TextDecoder().decode(bytes));
    },
  };
}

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
  assert.deepEqual(await back.read(() => back.machine.list), one.machine.list);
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
    [{ electionTimeout: 500 }, /microseconds/],
    [{ dir: "data" }, /no field `dir`/],
    [{ machine: { apply() {}, snapshotStream() {}, restoreStream() {} } }, /only RaftNode streams/],
  ];
  for (const [changes, message] of mistakes) {
    await assert.rejects(start(1, "create", changes), { code: "bad-argument", message });
  }
});
