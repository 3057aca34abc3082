// A leader whose connections close is replaced without an election timeout.
//
// The timeout of the followers is longer than any test, so only node 1 can become the first leader, and only a closed
// link can start the next election.

import assert from "node:assert/strict";
import { test } from "node:test";

import { PortTransport } from "quorate/raft/browser";

import { Group } from "../group.js";
import { LIMIT } from "../nodes.js";
import { Bus, startHost } from "../ports.js";

const members = [1, 2, 3];
const [FIRST, NEVER] = [1_500_000, 3600e6];
/** Ends the requests of a test that fails. `close` would wait four election timeouts for them. */
const PATIENCE = 50e6;

test("a write on a follower succeeds after the leader's process is killed", LIMIT, async (t) => {
  const group = await Group.start(3, { electionTimeout: NEVER, timeout: PATIENCE });
  t.after(() => group.stop());
  await group.kill(1);
  await group.spawn(1, { electionTimeout: FIRST });
  for (const id of members) await group.ask(id, "all");
  assert.equal(await group.leader(2), 1);
  await group.kill(1);
  assert.deepEqual(await group.ask(2, "all"), []);
  assert.equal(await group.ask(3, "write", { value: "after" }), 1);
});

/** Starts three hosts, of which the first leads. */
async function startLed(t, transports) {
  const start = (id) => {
    const electionTimeout = id === 1 ? FIRST : NEVER;
    return startHost(t, "create", { id, members, transport: transports[id - 1], electionTimeout, timeout: PATIENCE });
  };
  const hosts = await Promise.all(members.map(start));
  for (const host of hosts) await host.propose("before");
  assert.equal(hosts[1].status().leader, 1);
  return hosts;
}

test("a write on a follower succeeds after the leader's message ports have closed", LIMIT, async (t) => {
  const [a, b, c] = members.map(() => new MessageChannel());
  t.after(() => c.port1.close());
  const ports = [[a.port1, b.port1], [a.port2, c.port1], [b.port2, c.port2]];
  const hosts = await startLed(t, ports.map((own) => new PortTransport(...own)));
  for (const port of ports[0]) port.close();
  assert.equal(await hosts[1].propose("after"), 4);
});

test("a write on a follower succeeds after the program has removed the ports to the leader", LIMIT, async (t) => {
  const [a, b, c] = members.map(() => new Bus());
  const ports = [[a, b], [a, c], [b, c]].map((buses) => buses.map((bus) => bus.port()));
  const transports = ports.map((own) => new PortTransport(...own));
  const hosts = await startLed(t, transports);
  for (const at of [1, 2]) transports[at].remove(ports[at][0]);
  assert.equal(await hosts[2].propose("after"), 4);
});
