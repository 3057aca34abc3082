// The document server: names and paths, shared HTTP servers, limits, and failing storage.

import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import fs, { readFile, readdir, writeFile } from "node:fs/promises";
import { createServer, get } from "node:http";
import { syncBuiltinESMExports } from "node:module";
import { basename, join } from "node:path";
import { before, test } from "node:test";

import { Doc, init } from "quorate";
import { storeInDirectory } from "quorate/directory";
import { WebSocketServer } from "ws";

import { TOKEN, defer, dial, fillDisk, scratch, serve, until, visit } from "../hosts.js";

before(() => init());

async function store(dir, value) {
  const doc = new Doc();
  const log = await storeInDirectory(doc, dir);
  doc.map("m").set("value", value);
  await log.close();
}

async function valueAt(t, server, path) {
  const { doc, connection } = visit(t, server, path);
  await connection.synced;
  return doc.map("m").get("value");
}

async function listen(t) {
  const http = createServer();
  await once(http.listen(0, "127.0.0.1"), "listening");
  defer(t, () => http.close());
  return http;
}

test("every reasonable name has its own directory, also where case is ignored", async (t) => {
  const server = await serve(t, { basePath: "/" });
  const long = "旅".repeat(300);
  const names = ["trip", "Trip", "%54rip", "trip/1", ".x", "50% off", "caf\u00e9", `${long}1`, `${long}2`];
  const write = ({ doc, connection }, value) => (doc.map("m").set("value", value), connection.saved);
  await Promise.all(names.map((name) => write(visit(t, server, `/${encodeURIComponent(name)}`), name)));
  for (const name of names) assert.equal((await server.open(name)).doc.map("m").get("value"), name);
  assert.equal(await valueAt(t, server, "/cafe%CC%81"), "caf\u00e9");
  const directories = await readdir(server.dir);
  assert.equal(directories.filter((name) => /^[a-z0-9_.%~-]{1,255}$/.test(name)).length, names.length);
  assert.ok(directories.includes("trip"));
});

test("a name that is not allowed is refused", async (t) => {
  const server = await serve(t);
  for (const path of ["/", "/trip/", "/50%-off", "/a%00", "/a%2f.%2fb", `/${"旅".repeat(400)}`]) {
    await assert.rejects(valueAt(t, server, path), { code: "refused", message: /no document at/ });
  }
  await assert.rejects(server.open("../x"), { code: "bad-argument" });
  assert.deepEqual(await readdir(server.dir), []);
});

test("an unknown option or limit is refused", async (t) => {
  for (const [options, message] of [
    [{ basepath: "/sync" }, /options\.basepath is an unknown option.* basePath/],
    [{ limits: { documentByte: 1 } }, /options\.limits\.documentByte is an unknown option.* documentBytes/],
  ]) {
    await assert.rejects(serve(t, options), { code: "bad-argument", message });
  }
  await serve(t, { unset: undefined });
});

test("directories of earlier releases are found, and each belongs to one path", async (t) => {
  const dir = await scratch(t);
  await Promise.all(["Trip", "notes"].map((name) => store(join(dir, name), name)));
  let server = await serve(t, { dir, basePath: undefined });
  assert.equal(await valueAt(t, server, "/sync/Trip"), "Trip");
  assert.equal(await valueAt(t, server, "/sync/trip"), undefined);
  assert.equal(await valueAt(t, server, "/team-a/notes?x=1"), "notes");
  await server.close();
  server = await serve(t, { dir, basePath: undefined });
  await assert.rejects(valueAt(t, server, "/team-b/notes"), { code: "refused", message: /basePath/ });
  assert.equal(await valueAt(t, server, "/team-a/notes"), "notes");
  await server.close();
  server = await serve(t, { dir, basePath: "/sync/" });
  assert.equal(await valueAt(t, server, "/sync/Trip"), "Trip");
  assert.equal(await valueAt(t, server, "/sync/team-b/notes"), undefined);
  await assert.rejects(valueAt(t, server, "/synced/Trip"), { code: "refused" });
});

test("where case is ignored, a legacy directory belongs only to its exact name", async (t) => {
  const server = await serve(t);
  await store(join(server.dir, "Trip"), "Trip");
  const { lstat } = fs;
  const { mock } = t.mock.method(fs, "lstat", (path) =>
    lstat(basename(path).toLowerCase() === "trip" ? join(server.dir, "Trip") : path),
  );
  syncBuiltinESMExports();
  defer(t, () => (mock.restore(), syncBuiltinESMExports()));
  const values = await Promise.all(["/Trip", "/trip", "/TRIP"].map((path) => valueAt(t, server, path)));
  assert.deepEqual(values, ["Trip", undefined, undefined]);
  assert.deepEqual((await readdir(server.dir)).sort(), ["%54%52%49%50", "%74rip", "Trip"]);
});

test("a client without the token cannot claim a path", async (t) => {
  const server = await serve(t);
  await assert.rejects(visit(t, server, "/other/trip", { token: "wrong" }).connection.synced, {
    code: "refused",
  });
  await valueAt(t, server, "/sync/trip");
});

for (const basePath of [undefined, "/sync"]) {
  test(`a shared HTTP server keeps its other routes, with basePath ${basePath}`, async (t) => {
    const http = await listen(t);
    const chat = new WebSocketServer({ noServer: true });
    const route = (path) =>
      http.on("upgrade", async (request, socket, head) => {
        if (request.url !== path) return;
        await new Promise(setImmediate);
        chat.handleUpgrade(request, socket, head, (client) => client.on("message", () => client.send(path)));
      });
    route("/before");
    const server = await serve(t, { server: http, basePath });
    route("/after");
    const sockets = await Promise.all(["/before", "/after"].map((path) => dial(t, server, path)));
    await valueAt(t, server, "/sync/trip");
    await server.close();
    for (const socket of sockets) socket.send("hello");
    const answers = await Promise.all(sockets.map(({ messages }) => messages.find()));
    assert.deepEqual([answers.map(String), http.listening], [["/before", "/after"], true]);
    assert.equal(http.listenerCount("upgrade"), 2);
  });
}

test("handleUpgrade serves the requests that it is given, and other paths get 404", async (t) => {
  const [http, other] = [await listen(t), await listen(t)];
  const manual = await serve(t, { noServer: true });
  http.on("upgrade", (...request) => manual.handleUpgrade(...request));
  await valueAt(t, http.address(), "/trip");
  await assert.rejects(dial(t, await serve(t, { server: other, basePath: "/sync" }), "/chat"), /404/);
});

test("its own HTTP server answers plain requests, and a port in use rejects", async (t) => {
  const { port } = await serve(t);
  const [response] = await once(get({ host: "127.0.0.1", port }), "response");
  assert.equal(response.resume().statusCode, 426);
  await assert.rejects(serve(t, { port }), { code: "EADDRINUSE" });
});

test("a token function that throws and a full server are errors that the client retries", async (t) => {
  let calls = 0;
  const server = await serve(t, {
    token: () => ++calls > 1 || assert.fail("expired"),
    limits: { clients: 1 },
  });
  const { connection, errors } = visit(t, server, "/trip");
  await connection.synced;
  assert.equal(errors.all[0].code, "unavailable");
  assert.match(server.warnings.all[0], /options\.token threw.*expired/);
  const other = visit(t, server, "/trip", { sharedSocket: undefined });
  assert.match((await other.errors.find()).message, /too many clients/);
});

test("a client that sends no token, too much before it, or garbage after it is disconnected", async (t) => {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  const server = await serve(t);
  const [silent, long, garbled] = await Promise.all([1, 2, 3].map(() => dial(t, server, "/trip")));
  long.send("x".repeat(1 << 20));
  garbled.send(TOKEN);
  garbled.send(Uint8Array.of(250));
  assert.deepEqual([await long.closed, await garbled.closed], [1006, 1008]);
  t.mock.timers.tick(15_000);
  assert.equal(await silent.closed, 4408);
});

test("a connection that answers no ping is dropped, and a download is interleaved with pings", async (t) => {
  t.mock.timers.enable({ apis: ["setInterval"] });
  const server = await serve(t);
  (await server.open("trip")).doc.map("m").set("photo", randomBytes(1 << 20));
  const [dead, live] = [await dial(t, server, "/trip", { autoPong: false }), await dial(t, server, "/trip")];
  for (const socket of [dead, live]) socket.send(TOKEN);
  await dead.messages.find();
  let pings = 0;
  live.on("ping", () => pings++);
  live.send(Uint8Array.of(1, ...new Doc().version()));
  await live.messages.find(() => Buffer.concat(live.messages.all.map((it) => Buffer.from(it))).length > 1 << 20);
  assert.ok(pings >= 15);
  for (let beat = 0; beat < 6; beat++) {
    t.mock.timers.tick(15_000);
    await once(live, "ping");
    live.ping();
    await once(live, "pong");
  }
  assert.equal(await dead.closed, 1006);
  assert.ok(live.messages.all.some(({ length }) => length === 0));
});

test("messages above limits.messagesPerSecond wait for the next second", async (t) => {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  const server = await serve(t, { limits: { messagesPerSecond: 1 } });
  const { doc: stored } = await server.open("trip");
  const [socket, doc] = [await dial(t, server, "/trip"), new Doc()];
  doc.on("update", (update) => socket.send(Uint8Array.of(3, ...update)));
  socket.send(TOKEN);
  await socket.messages.find();
  const count = () => stored.counter("c").value;
  doc.counter("c").add(1);
  await until(stored, () => count() === 1);
  doc.counter("c").add(1);
  await dial(t, server, "/other");
  assert.equal(count(), 1);
  t.mock.timers.tick(1_000);
  await until(stored, () => count() === 2);
});

test("a document cannot grow beyond limits.documentBytes", async (t) => {
  const server = await serve(t, { limits: { documentBytes: 50_000 } });
  const { doc, connection } = visit(t, server, "/trip");
  doc.map("m").set("value", randomBytes(100_000));
  for (const promise of [connection.synced, connection.saved]) {
    await assert.rejects(promise, { code: "too-large", message: /documentBytes/ });
  }
  assert.equal(await valueAt(t, server, "/trip"), undefined);
});

test("a document opens again while it is closing, and a second release() has no effect", async (t) => {
  const server = await serve(t);
  for (let round = 1; round <= 10; round++) {
    const { doc, release } = await server.open("trip");
    doc.counter("c").add(1);
    assert.equal(doc.counter("c").value, round);
    void release();
    for (let turn = 0; turn < round * 5; turn++) await new Promise(setImmediate);
  }
  const [first, second] = [await server.open("trip"), await server.open("trip")];
  await Promise.all([first.release(), first.release()]);
  second.doc.counter("c").add(1);
  await second.release();
  assert.deepEqual(server.warnings.all, []);
  await server.close();
  await assert.rejects(server.open("trip"), { code: "closed" });
});

test("while the disk is full, clients are refused and nothing is relayed", async (t) => {
  const server = await serve(t);
  const [writer, reader] = [visit(t, server, "/trip"), visit(t, server, "/trip")];
  await Promise.all([writer.connection.synced, reader.connection.synced]);
  const freeDisk = await fillDisk(t);
  writer.doc.map("m").set("value", 1);
  const { saved } = writer.connection;
  const errors = await Promise.all([writer.errors.find(), reader.errors.find()]);
  errors.push(await visit(t, server, "/trip").errors.find());
  assert.deepEqual(
    errors.map(({ code }) => code),
    Array(3).fill("storage-failed"),
  );
  assert.deepEqual(reader.doc.toJSON(), {});
  assert.match(server.warnings.all[0], /ENOSPC/);
  freeDisk();
  await Promise.all([saved, until(reader.doc, () => reader.doc.map("m").has("value"))]);
});

test("a document whose last user left on a full disk is stored later", async (t) => {
  const server = await serve(t);
  const { doc, release } = await server.open("trip");
  const freeDisk = await fillDisk(t);
  doc.map("m").set("value", 1);
  await assert.rejects(release(), { code: "storage-failed" });
  freeDisk();
  await server.warnings.find((text) => /stored again/.test(text));
  await server.close();
  assert.equal(await valueAt(t, await serve(t, { dir: server.dir }), "/trip"), 1);
});

test("close() rejects if edits could not be stored", async (t) => {
  const server = await serve(t);
  const { doc } = await server.open("trip");
  await fillDisk(t);
  doc.map("m").set("value", 1);
  await assert.rejects(server.close(), { code: "storage-failed" });
});

test("a damaged log is reported to the operator and to its clients", async (t) => {
  const server = await serve(t);
  const file = join(server.dir, "trip", "journal");
  for (const value of [1, 2]) await store(join(server.dir, "trip"), value);
  const bytes = await readFile(file);
  bytes[20] ^= 1;
  await writeFile(file, bytes);
  const error = await visit(t, server, "/trip").errors.find();
  assert.deepEqual([error.code, /damaged/.test(error.message)], ["storage-failed", true]);
  assert.match(server.warnings.all[0], /damaged at byte 0.*recoverDirectory/);
  assert.deepEqual(await readFile(file), bytes);
});
