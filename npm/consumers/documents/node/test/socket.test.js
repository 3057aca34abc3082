// The frames that the server writes, and its flow control.

import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { test } from "node:test";

import { WebSocketServer } from "ws";

import { Recorder, defer, dial } from "../hosts.js";

const { Socket } = await import(new URL("socket.js", import.meta.resolve("quorate/server")));

async function pair(t, messagesPerSecond = Infinity) {
  const server = new WebSocketServer({ host: "127.0.0.1", port: 0 });
  defer(t, () => server.close());
  await once(server, "listening");
  const [[accepted, request], client] = await Promise.all([once(server, "connection"), dial(t, server.address(), "/")]);
  const [socket, drains] = [new Socket(accepted, request.socket, messagesPerSecond), new Recorder()];
  const received = new Recorder();
  socket.listen({ drained: drains.add, message: received.add, closed() {} });
  return { socket, accepted, client, drains, received };
}

test("messages with every size of header arrive whole and in order", async (t) => {
  const { socket, client } = await pair(t);
  const messages = [1, 125, 126, 127, 65_535, 2].map((length) => randomBytes(length));
  for (const message of messages) socket.send(message);
  await client.messages.find(({ length }) => length === 2);
  assert.deepEqual(client.messages.all, messages);
});

test("a socket is not ready while its client does not read, and reports when it is", async (t) => {
  for (const length of [1_000, 30_000]) {
    const { socket, client, drains } = await pair(t);
    for (let sent = 0; sent < 100e6 && socket.isReady(); sent += length) socket.send(new Uint8Array(length));
    assert.equal(socket.isReady(), false);
    await drains.find();
    assert.equal(socket.isReady(), true);
    client.close();
  }
});

test("only a client that reaches the rate limit within one second waits, until that second ends", async (t) => {
  const { socket, accepted, client, received } = await pair(t, 3);
  let now = Math.ceil(performance.now());
  t.mock.method(performance, "now", () => now);
  t.mock.timers.enable({ apis: ["setTimeout"] });
  socket.admit();
  const paused = [];
  for (const [index, ms] of [0, 900, 100, 100, 300].entries()) {
    now += ms;
    client.send(`${index}`);
    await received.find((message) => `${message}` === `${index}`);
    paused.push(accepted.isPaused);
  }
  for (const ms of [599, 1]) paused.push((t.mock.timers.tick(ms), accepted.isPaused));
  assert.deepEqual(paused, [false, false, false, false, true, true, false]);
});

test("a turn that is overdue stops other connections only if it has read much", async (t) => {
  const [late, other] = [await pair(t), await pair(t)];
  const pause = t.mock.method(other.accepted, "pause");
  let now = performance.now();
  t.mock.method(performance, "now", () => now);
  late.socket.listen({ message: (message) => ((now += 50), late.received.add(message)), closed() {} });
  for (const [length, pauses] of [
    [100, 0],
    [40_000, 1],
  ]) {
    late.client.send(new Uint8Array(length));
    await late.received.find((message) => message.length === length);
    assert.equal(pause.mock.callCount(), pauses);
  }
});
