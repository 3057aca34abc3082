// What goes between two nodes, without the nodes.

import assert from "node:assert/strict";
import { mock, test } from "node:test";

const { Transport } = await import(new URL("raft/node/transport.js", import.meta.resolve("quorate/raft.wasm")));

// The transport closes a connection that is silent for a few seconds, which happens on a busy machine.
mock.timers.enable({ apis: ["setInterval"] });

/** One end, and a promise of the peer that it meets. */
function end(t, id, host) {
  let transport;
  const met = new Promise((resolve) => {
    const silent = { message() {}, snapshot() {}, lost() {}, excluded() {}, warn() {} };
    const all = { ...silent, ...host, admit: (peer) => void resolve(peer.id) };
    transport = new Transport({ id, disk: `${id}` }, "a secret", { host: "127.0.0.1", port: 0 }, all);
  });
  t.after(() => transport.close());
  return { transport, met };
}

test("a later snapshot takes the place of one that is under way", { timeout: 60_000 }, async (t) => {
  const state = (index) => Buffer.alloc(5 << 20, index);
  const received = [];
  let last;
  const all = new Promise((resolve) => (last = resolve));
  const snapshot = (_, { index, state: bytes }) => {
    received.push([index, bytes.equals(state(index))]);
    if (index === 9) last();
  };
  const [one, two] = [end(t, 1), end(t, 2, { snapshot })];
  await two.transport.open({});
  await one.transport.open({ 2: `ws://127.0.0.1:${two.transport.port}` });
  assert.deepEqual(await Promise.all([one.met, two.met]), [2, 1]);
  const send = (index) => one.transport.sendSnapshot(2, { index, message: Buffer.from("m"), state: state(index) });
  await Promise.all([send(7), send(8)]);
  await send(9);
  await all;
  assert.deepEqual(received, [[8, true], [9, true]]);
});

test("what a slow peer does not take is dropped", { timeout: 60_000 }, async (t) => {
  const count = 40;
  let [sent, received] = [0, 0];
  let all;
  const done = new Promise((resolve) => (all = resolve));
  const [one, two] = [end(t, 1), end(t, 2, { message: () => (received += 1) === sent && all() })];
  await two.transport.open({});
  await one.transport.open({ 2: `ws://127.0.0.1:${two.transport.port}` });
  await one.met;
  // Nothing is read before this has ended.
  const message = Buffer.alloc(1 << 20);
  for (let at = 0; at < count; at += 1) if (one.transport.send(2, message)) sent += 1;
  assert.ok(sent > 0 && sent < count, `${sent} were taken`);
  await done;
  assert.equal(one.transport.send(2, message), true);
  assert.equal(one.transport.send(3, message), false);
});
