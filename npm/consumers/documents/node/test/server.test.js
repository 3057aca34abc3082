// Documents on a server, which stores them.

import assert from "node:assert/strict";
import { appendFile, cp, mkdtemp, readFile, rm, truncate, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { before, test } from "node:test";

import { Doc, init } from "quorate";
import { storeInDirectory } from "quorate/directory";
import { serveDocuments } from "quorate/server";
import { connect } from "quorate/websocket";
import { WebSocket } from "ws";

before(() => init());

const token = "sixteen letters!";

async function directory(t) {
  const dir = await mkdtemp(join(tmpdir(), "quorate-"));
  t.after(() => rm(dir, { recursive: true }));
  return dir;
}

/** Resolves when a document shows this. */
function shows(doc, expected) {
  return new Promise((resolve) => {
    const check = () => {
      if (JSON.stringify(doc) !== JSON.stringify(expected)) return;
      end();
      resolve();
    };
    const end = doc.on("update", check);
    check();
  });
}

test("clients see what others do, and what they did while they were away", async (t) => {
  const dir = await directory(t);
  let server = await serveDocuments({ dir, token, port: 0 });
  const { port } = server;
  const url = `ws://127.0.0.1:${port}/trip`;
  const open = (doc) => connect(doc, url, { token, WebSocket });
  const [left, right] = [new Doc(), new Doc()];
  left.list("l").push("offline");
  const connections = [open(left), open(right)];
  await Promise.all(connections.map(({ synced }) => synced));
  await shows(right, { l: ["offline"] });
  right.list("l").push("online");
  await shows(left, { l: ["offline", "online"] });

  const seen = new Promise((resolve) => left.presence.on(() => resolve([...left.presence.all.values()])));
  right.presence.set("Ada");
  assert.deepEqual(await seen, ["Ada"]);
  const gone = new Promise((resolve) => left.presence.on(() => left.presence.all.size === 0 && resolve()));
  connections[1].close();
  await gone;

  // The server ends, the last client writes on, and the server comes back with what it had.
  await server.close();
  left.list("l").push("meanwhile");
  server = await serveDocuments({ dir, token, port });
  const late = new Doc();
  const last = open(late);
  await shows(late, { l: ["offline", "online", "meanwhile"] });
  connections[0].close();
  last.close();
  await server.close();

  server = await serveDocuments({ dir, token, port: 0 });
  const { doc, release } = await server.open("trip");
  assert.deepEqual(doc.toJSON(), { l: ["offline", "online", "meanwhile"] });
  await release();
  await server.close();
});

test("a client without the token is told so, and sees nothing", async (t) => {
  const server = await serveDocuments({ dir: await directory(t), token, port: 0 });
  for (const [path, said, message] of [
    ["trip", "wrong", /the token is wrong/],
    ["..%2f..%2fetc", token, /no document at/],
  ]) {
    const error = await new Promise((resolve) => {
      const onStatus = (status, error) => status === "closed" && resolve(error);
      connect(new Doc(), `ws://127.0.0.1:${server.port}/${path}`, { token: said, WebSocket, onStatus });
    });
    assert.equal(error.code, "refused");
    assert.match(error.message, message);
  }
  await server.close();
  await assert.rejects(serveDocuments({ dir: "x", token: "short" }), { code: "bad-argument" });
});

test("a log gets what a document had before", async (t) => {
  const dir = await directory(t);
  const [doc, again] = [new Doc(), new Doc()];
  doc.list("l").push("before");
  const log = await storeInDirectory(doc, dir);
  doc.list("l").push("after");
  await log.close();
  await (await storeInDirectory(again, dir)).close();
  assert.deepEqual(again.toJSON(), { l: ["before", "after"] });
});

test("a log survives a torn write, and refuses to hide damage", async (t) => {
  const dir = await directory(t);
  const file = join(dir, "journal");
  const write = async (value) => {
    const doc = new Doc();
    const log = await storeInDirectory(doc, dir);
    doc.list("l").push(value);
    await log.close();
    return doc.toJSON();
  };
  await write(1);
  assert.deepEqual(await write(2), { l: [1, 2] });
  const whole = await readFile(file);
  await truncate(file, whole.length - 1);
  assert.deepEqual(await write(3), { l: [1, 3] });
  await appendFile(file, Buffer.alloc(40));
  assert.deepEqual(await write(4), { l: [1, 3, 4] });
  const damaged = await readFile(file);
  damaged[20] ^= 1;
  await writeFile(file, damaged);
  await assert.rejects(write(5), { code: "bad-bytes", message: /damaged at byte 0/ });
  assert.deepEqual(await readFile(file), damaged);
  const [doc, other] = [new Doc(), new Doc()];
  await writeFile(file, "");
  const log = await storeInDirectory(doc, dir);
  await assert.rejects(storeInDirectory(other, dir), { code: "directory-in-use" });
  await log.close();
});

test("a session that ends hands its replica id on", async (t) => {
  const dir = await directory(t);
  let server = await serveDocuments({ dir, token, port: 0 });
  t.after(() => server.close());
  /** Tells when the server lends an id. */
  const sockets = (lent) =>
    class extends WebSocket {
      constructor(url) {
        super(url);
        this.on("message", (data, isBinary) => !isBinary && `${data}` !== "ids" && lent(`${data}`));
      }
    };
  const session = async (expectedId) => {
    const doc = new Doc();
    const lent = new Promise((resolve) => {
      doc.closed = new Promise((closed) => {
        const onStatus = (status) => status === "closed" && closed();
        const url = `ws://127.0.0.1:${server.port}/trip`;
        doc.connection = connect(doc, url, { token, WebSocket: sockets(resolve), onStatus });
      });
    });
    await doc.connection.synced;
    if (expectedId) {
      await lent;
      await new Promise(setImmediate);
      assert.equal(doc.replica, expectedId);
    }
    doc.counter("visits").add(1);
    return doc;
  };
  const end = async (doc) => {
    const { doc: stored, release } = await server.open("trip");
    await shows(stored, doc.toJSON());
    doc.connection.close();
    await doc.closed;
    await release();
    return doc.version().length;
  };
  const first = await session();
  const id = first.replica;
  const size = await end(first);
  for (let number = 2; number <= 20; number++) {
    const doc = await session(id);
    assert.equal(doc.counter("visits").value, number);
    const now = await end(doc);
    assert.ok(now <= size + 1, `${now} bytes after ${number} sessions, ${size} after the first`);
    if (number % 5 === 0) {
      await server.close();
      server = await serveDocuments({ dir, token, port: 0 });
    }
  }
});

test("a session takes over one replica id, and gives others back", () => {
  const ended = ["a", "b"].map((element) => {
    const doc = new Doc();
    doc.set("s").add(element);
    return doc;
  });
  const next = new Doc();
  for (const doc of ended) next.apply(doc.deltaSince());
  const [first, second] = ended.map((doc) => doc.handOver());
  assert.equal(next.takeOver(first), true);
  assert.equal(next.takeOver(second), false);
  assert.equal(next.handOver(), first);
  assert.equal(next.takeOver(second), true);
});

test("a replica id is lent to one session only, and not from a copy of the directory", async (t) => {
  const [dir, copy] = [await directory(t), await directory(t)];
  const opened = async (from) => {
    const doc = new Doc();
    return { doc, log: await storeInDirectory(doc, from) };
  };
  const first = await opened(dir);
  first.doc.set("s").add("at first");
  const { replica } = first.doc;
  await first.log.close();
  first.doc.set("s").add("offline");
  assert.notEqual(first.doc.replica, replica);

  await cp(dir, copy, { recursive: true });
  const [original, copied] = [await opened(dir), await opened(copy)];
  assert.equal(original.doc.replica, replica);
  assert.notEqual(copied.doc.replica, replica);
  for (const { log } of [original, copied]) await log.close();
});
