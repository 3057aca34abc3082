// The frames that the server writes, and its flow control.

import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { test } from "node:test";

import { WebSocketServer } from "ws";

import { Recorder, defer, dial } from "../hosts.js";

const { Socket } = await import(new URL("socket.js", import.meta.resolve("quorate/server")));

async function pair(t) {
  const server = new WebSocketServer({ host: "127.0.0.1", port: 0 });
  defer(t, () => server.close());
  await once(server, "listening");
  const [[accepted, request], client] = await Promise.all([once(server, "connection"), dial(t, server.address(), "/")]);
  const [socket, drains] = [new Socket(accepted, request.socket, Infinity), new Recorder()];
  socket.listen({ drained: drains.add, closed() {} });
  return { socket, client, drains };
}

test("messages with every size of header arrive whole and in order", async (t) => {
  const { socket, client } = await pair(t);
  const messages = [1, 125, 126, 127, 65_535, 65_536, 65_537, 200_000, 2].map((length) => randomBytes(length));
  for (const message of messages) socket.send(message);
  await client.messages.find(({ length }) => length === 2);
  assert.deepEqual(client.messages.all, messages);
});

test("a socket is not ready while its client does not read, and reports when it is", async (t) => {
  for (const length of [1_000, 100_000]) {
    const { socket, client, drains } = await pair(t);
    for (let sent = 0; sent < 100e6 && socket.isReady(); sent += length) socket.send(new Uint8Array(length));
    assert.equal(socket.isReady(), false);
    await drains.find();
    assert.equal(socket.isReady(), true);
    client.close();
  }
});
