// Several groups on one channel, and hosts that share what they must not.

import assert from "node:assert/strict";
import { test } from "node:test";

import { PortTransport } from "quorate/raft/browser";

import { LIMIT, signal } from "../nodes.js";
import { Bus, startHost, storageOf } from "../ports.js";

const members = [1, 2, 3];
const NAME_THEM = /If these are two groups, name each.*{ group: "jobs" }/;

/** Starts all members, each on the transport that `connect` returns for it. */
function startAll(t, how, connect, options = () => {}) {
  return Promise.all(members.map((id) => startHost(t, how, { id, members, transport: connect(id), ...options(id) })));
}

function listsOf(hosts) {
  return Promise.all(hosts.map((host) => host.read(() => host.machine.state.list.join())));
}

test("named groups and an unnamed one are founded at once on the same ports", LIMIT, async (t) => {
  const bus = new Bus();
  const [ports, warnings] = [members.map(() => bus.port()), []];
  const found = (group) => {
    const connect = (id) => new PortTransport(ports[id - 1], { group });
    return startAll(t, "create", connect, () => ({ warn: (text) => warnings.push(text) }));
  };
  const groups = await Promise.all(["jobs", "locks", undefined].map(found));
  await Promise.all(groups.map((hosts, at) => hosts[at].propose(at)));
  for (const [at, hosts] of groups.entries()) assert.deepEqual(await listsOf(hosts), [`${at}`, `${at}`, `${at}`]);
  assert.deepEqual(warnings.filter((text) => /group|disk,/.test(text)), []);
});

test("a second unnamed group on a port or a `BroadcastChannel` is refused at its start", LIMIT, async (t) => {
  const channels = Array.from({ length: 2 }, () => new BroadcastChannel("shared"));
  t.after(() => channels.forEach((channel) => channel.close()));
  const port = new Bus().port();
  for (const [own, other] of [[port, port], channels]) {
    const first = await startHost(t, "create", { transport: new PortTransport(own) });
    for (const id of [1, 4]) {
      const second = startHost(t, "create", { id, members: [id], transport: new PortTransport(other) });
      await assert.rejects(second, { code: "bad-argument", message: NAME_THEM });
    }
    const transport = new PortTransport();
    await startHost(t, "create", { transport });
    assert.throws(() => transport.add(other), { message: NAME_THEM });
    assert.equal(await first.propose("word"), 1);
    await first.close();
    transport.add(other);
  }
});

test("a second host with a member's ID is excluded, and the member stays", LIMIT, async (t) => {
  const bus = new Bus();
  const connect = () => new PortTransport(bus.port());
  let hosts = await startAll(t, "create", connect);
  await Promise.all(hosts.map((host) => host.propose("a")));
  for (const id of members) {
    const visitor = await startHost(t, "create", { id, members, transport: connect() });
    await assert.rejects(visitor.closed, { code: "excluded", message: /two nodes use this ID/ });
    await hosts[id - 1].propose(id);
  }
  await Promise.all(hosts.map((host) => host.close()));
  hosts = await startAll(t, "open", connect, (id) => ({ storage: hosts[id - 1].storage }));
  assert.deepEqual(await listsOf(hosts), Array(3).fill("a,a,a,1,2,3"));
});

test("two stored groups that meet on a channel warn, and both keep working", LIMIT, async (t) => {
  const [buses, warned] = [[new Bus(), new Bus()], signal()];
  const transports = buses.map((bus) => members.map(() => new PortTransport(bus.port())));
  const warn = (text) => /another group|two nodes use this ID/.test(text) && warned.resolve();
  const found = (all) => startAll(t, "create", (id) => all[id - 1], () => ({ warn }));
  const groups = await Promise.all(transports.map(found));
  for (const [at, hosts] of groups.entries()) await Promise.all(hosts.map((host) => host.propose(at)));
  const shared = new Bus();
  for (const transport of transports[1]) transport.add(shared.port());
  for (const transport of transports[0]) transport.add(shared.port());
  await warned;
  for (const [at, hosts] of groups.entries()) {
    await hosts[0].propose(at);
    assert.deepEqual(await listsOf(hosts), Array(3).fill(Array(4).fill(at).join()));
  }
});

test("a refused start closes its storage, but never the parts of a host that runs", LIMIT, async (t) => {
  let closes = 0;
  const counting = () => ({ ...storageOf(), close: async () => void closes++ });
  const transport = new PortTransport();
  const host = await startHost(t, "create", { storage: counting(), transport });
  const mistakes = [{ timeout: 5000 }, { members: [2] }, { join: true }, { machine: {} }, { transport }, { dir: "a" }];
  for (const [at, mistake] of mistakes.entries()) {
    await assert.rejects(startHost(t, "create", { storage: counting(), ...mistake }), { code: "bad-argument" });
    assert.equal(closes, at + 1);
  }
  await assert.rejects(startHost(t, "open", { storage: host.storage }), /options.storage belongs to another host/);
  await assert.rejects(transport.open(), /belongs to another host/);
  assert.deepEqual([await host.propose("word"), closes], [1, mistakes.length]);
});

test("the options of a transport are checked", () => {
  assert.throws(() => new PortTransport({ name: "jobs" }), /no field `name`/);
  assert.throws(() => new PortTransport({ group: 1 }), /must be a string/);
  assert.throws(() => new PortTransport("jobs"), /must be a MessagePort/);
});
