// Links and snapshot transfers, without the nodes. The tests control the probes and the clock.

import assert from "node:assert/strict";
import { once } from "node:events";
import { connect, createServer } from "node:net";
import { buffer } from "node:stream/consumers";
import { mock, test } from "node:test";
import { setImmediate as turn } from "node:timers/promises";

import { Hosts, MESSAGE } from "../hosts.js";
import { LIMIT, internal, signal } from "../nodes.js";

const [{ Transport }, { PIECE, Transfer }, { Peers }] = await Promise.all(
  ["../../shared/hosting/node/transport.js", "../host/transfer.js", "../host/peers.js"].map(internal),
);
const BATCH = 4;

mock.timers.enable({ apis: ["setInterval"] });

/** Opens a transport. `link` resolves with its first connection. */
async function end(t, id, peers) {
  const link = signal();
  const options = { secret: "a secret", host: "127.0.0.1", port: 0, peers, electionTimeout: 1, warn() {} };
  const owner = { accept: (_, accepted) => void link.resolve(accepted), isConnected: () => false, advertise() {} };
  const transport = new Transport({ id, disk: `${id}` }, options, owner);
  t.after(() => transport.close());
  await transport.open();
  return { link, port: transport.port };
}

/** Snapshot files in memory. Each has `count` pieces that are filled with its index. */
function files(count, stored = []) {
  const pieces = (index) => Array(count).fill(Buffer.alloc(32 << 10, index));
  return {
    read: (index, use) => use({ size: count << 15, verify() {}, pieces: () => pieces(index) }),
    async receive(stream) {
      const bytes = await buffer(stream);
      return stored.push([bytes[0], bytes.equals(Buffer.concat(pieces(bytes[0])))]);
    },
  };
}

test("a link stays open while single bytes arrive, and closes when none do", LIMIT, async (t) => {
  const listener = await end(t, 1, {});
  const relay = createServer().listen(0, "127.0.0.1");
  t.after(() => relay.close());
  await once(relay, "listening");
  const accepted = once(relay, "connection");
  const dialer = await end(t, 2, { 1: `ws://127.0.0.1:${relay.address().port}` });
  const [[near], far] = [await accepted, connect(listener.port, "127.0.0.1")];
  for (const socket of [near, far]) t.after(() => socket.destroy());
  near.on("error", () => {}).setNoDelay().pipe(far).on("error", () => {}).pipe(near);
  const [sender, receiver] = await Promise.all([listener.link, dialer.link]);
  far.unpipe(near);
  sender.send(MESSAGE, Buffer.alloc(100));
  await once(far, "readable");
  for (const byte of far.read().subarray(0, 20)) {
    near.write(Buffer.of(byte));
    await once(receiver.stream, "data");
    receiver.probe(2);
    assert.ok(receiver.isOpen);
  }
  const answered = receiver.ping();
  mock.timers.tick(4_000);
  assert.equal(await answered, false);
});

for (const [name, bytesPerMs, latency] of [["slow", 250, 1], ["distant", 20_000, 150]]) {
  test(`a snapshot fills a ${name} link without delaying heartbeats by an election timeout`, async (t) => {
    let [now, busyUntil, longestQueue, isDone] = [0, 0, 0, false];
    t.mock.method(performance, "now", () => now);
    const pongs = [];
    const link = {
      isOpen: true,
      send(_, { length }) {
        busyUntil = Math.max(busyUntil, now) + length / bytesPerMs;
        longestQueue = Math.max(longestQueue, busyUntil - now);
      },
      ping: () => new Promise((resolve) => pongs.push({ at: busyUntil + latency, resolve })),
    };
    new Transfer(link, files(3_000), 100).send(1, Buffer.of()).then(() => (isDone = true));
    for (await turn(); !isDone; await turn()) {
      now = pongs[0].at;
      pongs.shift().resolve(true);
    }
    assert.ok(longestQueue < 500, `a heartbeat would wait ${longestQueue} ms`);
    assert.ok(now < (1.3 * (3_000 << 15)) / bytesPerMs, `the transfer took ${now} ms`);
  });
}

test("a later snapshot cancels one that is in flight", LIMIT, async () => {
  const [stored, messages, started] = [[], [], signal()];
  const receiver = new Transfer({ pause() {}, resume() {} }, files(50, stored), 100);
  const send = (type, data) => (type === PIECE ? receiver.receivePiece(data) : messages.push(receiver.receive(data)));
  const sender = new Transfer({ isOpen: true, send, ping: () => (started.resolve(), turn(true)) }, files(50), 100);
  await Promise.all([sender.send(7, Buffer.of(7)), started.then(() => sender.send(8, Buffer.of(8)))]);
  assert.deepEqual(await Promise.all(messages), [undefined, { message: Uint8Array.of(8), file: 1 }]);
  assert.deepEqual(stored, [[8, true]]);
});

test("the messages of one turn travel in one batch", (t) => {
  const { hosts, follower } = Hosts.pair(t);
  for (const id of [1, 2]) follower.host.openSession(id, Infinity);
  follower.turn();
  assert.deepEqual(follower.sent.map(({ type }) => type), [BATCH]);
  hosts.settle();
  assert.deepEqual(follower.resolved, [1, 2]);
});

test("messages to a peer that does not read are dropped until it reads again", (t) => {
  const { hosts, leader, follower } = Hosts.pair(t);
  const peers = new Peers({}, { host: leader.host, signal: new AbortController().signal, schedule() {} });
  const link = { queued: 0 };
  leader.host.disconnected(leader.link);
  peers.accept({ id: follower.id, disk: follower.host.disk.toString(16).padStart(16, "0") }, link);
  const sendsHeartbeat = (queued) => {
    link.queued = queued;
    peers.checkQueues();
    hosts.now += 100;
    leader.turn();
    return leader.sent.splice(0).some(({ type }) => type === MESSAGE);
  };
  assert.deepEqual([32 << 20, (32 << 20) + 1, 0].map(sendsHeartbeat), [true, false, true]);
});
