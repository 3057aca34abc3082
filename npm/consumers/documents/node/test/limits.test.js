// The document server: a client past a limit gets an error, and other documents are not affected.

import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { before, test } from "node:test";

import { Doc, init } from "quorate";

import { Recorder, TOKEN, contentsOf, dial, enter, save, serve, visit } from "../hosts.js";

before(() => init());

async function assertUnharmed(client) {
  await save(client, "still here");
  assert.deepEqual(client.statuses.all, ["connecting", "open"]);
}

test("limits.documents refuses another document until one closes", async (t) => {
  const server = await serve(t, { limits: { documents: 2 } });
  const [first] = [await enter(t, server, "/a"), await enter(t, server, "/b")];
  const late = visit(t, server, "/c");
  assert.match((await late.errors.find()).message, /limits\.documents/);
  await assertUnharmed(await enter(t, server, "/b"));
  first.connection.close();
  await late.connection.synced;
});

test("limits.totalBytes sheds the largest document, whichever one grew last", async (t) => {
  const server = await serve(t, { limits: { totalBytes: 100_000 } });
  const [large, small] = [await enter(t, server, "/large"), await enter(t, server, "/small")];
  for (const key of "abcdefgh") await save(large, key, "x".repeat(10_000));
  await save(small, "a", "x".repeat(25_000));
  assert.match((await large.errors.find()).message, /limits\.totalBytes/);
  await assertUnharmed(small);
  small.connection.close();
  await save(large, "back");
});

test("limits.totalBytes sheds an upload or a download, and keeps its document's other clients", async (t) => {
  const server = await serve(t, { limits: { totalBytes: 25 << 20, messagesPerSecond: Infinity } });
  const { doc } = await server.open("trip");
  // Zeros would be packed into a small download.
  doc.map("m").set("video", new Uint8Array(randomBytes(20 << 20)));
  const bystander = await enter(t, server, "/trip", { doc: Doc.load(doc.encode()) });
  const [upload, download] = [await dial(t, server, "/trip"), await dial(t, server, "/trip")];
  for (const socket of [upload, download]) socket.send(TOKEN);
  await upload.messages.find();
  upload.send(new Uint8Array(6 << 20).fill(7));
  assert.equal(await upload.closed, 1013);
  download.send(Buffer.from("\x06[] "));
  download.send(Uint8Array.of(1, ...new Doc().version()));
  assert.equal(await download.closed, 1013);
  await assertUnharmed(bystander);
});

test("a client that stays above limits.messagesPerSecond is disconnected", async (t) => {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  const server = await serve(t, { limits: { messagesPerSecond: 20 } });
  const [bystander, socket] = [await enter(t, server, "/other"), await dial(t, server, "/trip")];
  socket.send(TOKEN);
  await socket.messages.find();
  for (let second = 0; second < 30; second++) {
    assert.equal(server.clients.length, 2);
    socket._socket.cork();
    for (let message = 0; message < 30; message++) socket.send(Buffer.from("\x06[]"));
    socket.ping();
    socket._socket.uncork();
    await once(socket, "pong");
    t.mock.timers.tick(1_000);
  }
  assert.equal(await socket.closed, 4429);
  await assertUnharmed(bystander);
});

test("oversized presence is refused", async (t) => {
  const server = await serve(t);
  const [client, bystander] = [await enter(t, server, "/trip"), await enter(t, server, "/trip")];
  client.doc.presence.set("x".repeat(1 << 20));
  assert.match((await client.errors.find()).message, /presence state exceeds/);
  await assertUnharmed(bystander);
  assert.equal(bystander.doc.presence.all.size, 0);
});

test("an onCreate that never settles does not block its document", async (t) => {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  const calls = new Recorder();
  const server = await serve(t, { onCreate: () => calls.all.length > 0 || new Promise(calls.add) });
  const opened = server.open("trip");
  await calls.find();
  t.mock.timers.tick(30_000);
  await assert.rejects(opened, /within 30 s/);
  assert.deepEqual(await contentsOf(server, "trip"), {});
});
