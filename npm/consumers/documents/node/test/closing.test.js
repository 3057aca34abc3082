// `close()` tells whether edits that exist nowhere else have been stored.

import assert from "node:assert/strict";
import { test } from "node:test";

import "fake-indexeddb/auto";
import { Doc, init } from "quorate";
import { storeInDirectory } from "quorate/directory";
import { storeInBrowser } from "quorate/indexeddb";

import { Recorder, contentsOf, defer, enter, fillDisk, scratch, serve, visit } from "../hosts.js";

await init();
const UNCONFIRMED = { code: "closed", message: /has not confirmed the latest edits/ };

for (const isShared of [false, true]) {
  test(`closing ${isShared ? "a channel" : "a socket"} stores the earlier edits, and no later one`, async (t) => {
    const server = await serve(t, { basePath: "/", limits: { documentsPerSocket: 10 } });
    const sharedSocket = isShared ? `ws://127.0.0.1:${server.port}/` : undefined;
    const { doc, connection } = await enter(t, server, "/trip", { sharedSocket });
    doc.map("m").set("earlier", 1);
    const closed = connection.close();
    doc.map("m").set("later", 1);
    doc.free();
    await closed;
    assert.deepEqual(await contentsOf(server, "trip"), { m: { earlier: 1 } });
  });
}

test("closing rejects if the server cannot store the edits", async (t) => {
  const { doc, connection } = await enter(t, await serve(t), "/trip");
  await fillDisk(t);
  doc.map("m").set("tent", 1);
  await assert.rejects(connection.close(), UNCONFIRMED);
});

test("closing inside a transaction rejects, because its edits are not sent", async (t) => {
  const { doc, connection } = await enter(t, await serve(t), "/trip");
  const closed = doc.transact(() => {
    doc.map("m").set("tent", 1);
    return connection.close();
  });
  await assert.rejects(closed, UNCONFIRMED);
});

test("closing before the first sync rejects, unless there is no edit or a store has them", async (t) => {
  const server = await serve(t);
  await visit(t, server, "/trip").connection.close();

  const doc = new Doc();
  doc.map("m").set("tent", 1);
  await assert.rejects(visit(t, server, "/trip", { doc }).connection.close(), UNCONFIRMED);

  const store = await storeInDirectory(doc, await scratch(t));
  defer(t, () => store.close());
  await visit(t, server, "/trip", { doc }).connection.close();
});

test("closing waits for the store, and rejects if neither it nor the server has the edits", async (t) => {
  const [server, doc] = [await serve(t), new Doc()];
  const store = await storeInDirectory(doc, await scratch(t), { onError() {} });
  defer(t, () => store.close().catch(() => {}));
  const order = [];
  doc.map("m").set("tent", 1);
  store.saved.then(() => order.push("saved"));
  await visit(t, server, "/trip", { doc }).connection.close();
  assert.deepEqual(order, ["saved"]);

  await fillDisk(t);
  doc.map("m").set("stove", 1);
  const closed = visit(t, server, "/trip", { doc }).connection.close();
  await assert.rejects(closed, { code: "closed", message: /store has failed too: cannot write/ });
});

test("closing ends if the document is freed before its store has written", async (t) => {
  const [server, doc] = [await serve(t), new Doc()];
  const store = await storeInDirectory(doc, await scratch(t));
  defer(t, () => store.close().catch(() => {}));
  doc.map("m").set("tent", 1);
  const closed = visit(t, server, "/trip", { doc }).connection.close();
  doc.free();
  assert.equal(await closed, undefined);
});

test("the error of closing repeats why the server has refused the client", async (t) => {
  const doc = new Doc();
  doc.map("m").set("tent", 1);
  const { connection } = visit(t, await serve(t), "/trip", { doc, token: "wrong" });
  const { message } = await connection.synced.catch((error) => error);
  await assert.rejects(connection.close(), (error) => error.message.includes(message));
});

test("the error of closing is logged if nothing awaits it, and only then", async (t) => {
  const [server, logged, doc] = [await serve(t), new Recorder(), new Doc()];
  t.mock.method(console, "error", logged.add);
  doc.map("m").set("tent", 1);
  const awaited = async () => void (await visit(t, server, "/trip", { doc }).connection.close());
  await assert.rejects(awaited, UNCONFIRMED);
  visit(t, server, "/trip", { doc }).connection.close().catch(() => {});
  const unawaited = visit(t, server, "/trip", { doc }).connection.close();
  const error = await logged.find();
  assert.deepEqual(logged.all, [error]);
  await assert.rejects(unawaited, (reason) => reason === error);
});

test("closing a store in IndexedDB rejects if edits remain unwritten", async (t) => {
  const doc = new Doc();
  const store = await storeInBrowser(doc, "trip", { onError() {} });
  t.mock.method(IDBObjectStore.prototype, "add", () => {
    throw new DOMException("full", "QuotaExceededError");
  });
  doc.map("m").set("tent", 1);
  await assert.rejects(store.close(), { code: "storage-failed" });
});
