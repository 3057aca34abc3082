// The client of a document server: its promises, its retries, and its timeouts.

import assert from "node:assert/strict";
import { before, test } from "node:test";

import { Doc, init } from "quorate";
import { connectTabs } from "quorate/tabs";
import { connect } from "quorate/websocket";
import { WebSocket } from "ws";

import { Recorder, TOKEN, enter, fakePage, save, serve, until, visit } from "../hosts.js";

before(() => init());

const [VERSION, REPORT] = [2, 10];

const turn = () => new Promise(setImmediate);

/** A client with mock timers, no jitter, and sockets that the test drives. */
function scripted(t, options) {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  t.mock.method(Math, "random", () => 0.5);
  const sockets = [];
  class Scripted {
    readyState = 0;
    bufferedAmount = 0;
    sent = [];
    constructor() {
      options?.onCreate?.();
      sockets.push(this);
    }
    send(message) {
      this.sent.push(message);
    }
    close() {
      this.readyState = 2;
    }
    open() {
      this.readyState = 1;
      this.onopen();
    }
    /** Opens, and answers as a server with an empty document and no storage. */
    async sync() {
      this.open();
      for (const kind of [VERSION, REPORT]) {
        this.onmessage({ data: Uint8Array.of(kind, ...new Doc().version()).buffer });
        await turn();
      }
    }
    drop(code, reason = "") {
      this.readyState = 3;
      this.onclose({ code, reason });
    }
  }
  /** Advances the clock to the next attempt, and returns how far. */
  const pause = () => {
    let ms = 0;
    for (const { length } = sockets; sockets.length === length && ms < 100_000; ms += 250)
      t.mock.timers.tick(250);
    return ms;
  };
  // The scripts send the messages of one document, also when the other tests use a shared socket.
  const transport = { WebSocket: Scripted, sharedSocket: undefined };
  return { sockets, pause, ...visit(t, { port: 1 }, "/trip", { ...transport, ...options }) };
}

test("pauses grow while the server accepts and then refuses, and shrink after a sync that held", async (t) => {
  const { sockets, pause, errors } = scripted(t);
  const pauses = [];
  for (const code of [1006, 1008, 1009, 1011, 1013, 4408, 4413, 4507, 4409]) {
    await sockets.at(-1).sync();
    sockets.at(-1).drop(code);
    pauses.push(pause());
  }
  assert.deepEqual(pauses, [250, 500, 1_000, 2_000, 4_000, 8_000, 16_000, 30_000, 30_000]);
  assert.equal(
    errors.all.map(({ code }) => code).join(" "),
    "bad-bytes too-large unavailable unavailable unavailable too-large storage-failed sync-stuck",
  );
  await sockets.at(-1).sync();
  t.mock.timers.tick(5_000);
  sockets.at(-1).drop(1006);
  assert.equal(pause(), 250);
});

test("a socket that never opens or falls silent is given up without a close handshake", async (t) => {
  const { sockets, pause, errors } = scripted(t);
  assert.equal(Math.floor(pause() / 1_000), 30);
  await sockets[1].sync();
  t.mock.timers.tick(44_000);
  sockets[1].onmessage({ data: new ArrayBuffer(0) });
  assert.equal(Math.floor(pause() / 1_000), 45);
  assert.deepEqual([errors.all.length, sockets[0].readyState, sockets[1].readyState], [2, 2, 2]);
});

test("a socket that cannot open has an error, which names sharedSocket if many others are open", async (t) => {
  const server = await serve(t);
  const [{ port }, own] = [server, { sharedSocket: undefined }];
  class Limited extends WebSocket {
    constructor() {
      super(`ws://127.0.0.1:${port}/trip`);
      queueMicrotask(() => this.terminate());
    }
  }
  const failure = async (options) => {
    const { connection, errors } = visit(t, server, "/trip", { WebSocket: Limited, ...options });
    await errors.find();
    connection.close();
    return connection.state.error.message;
  };
  for (const options of [own, { sharedSocket: `ws://127.0.0.1:${port}/` }]) {
    assert.match(await failure(options), /did not open\. Check the network/);
  }
  const clients = await Promise.all(Array.from({ length: 100 }, () => enter(t, server, "/trip", own)));
  assert.match(await failure(own), /100 others are open.*sharedSocket/);
  for (const { connection } of clients) connection.close();
  await Promise.all(clients.map(({ statuses }) => statuses.find((status) => status === "closed")));
  assert.match(await failure(own), /Check the network/);
});

test("a refusal is final, and rejects both promises", async (t) => {
  const fire = fakePage(t);
  const { sockets, pause, connection } = scripted(t);
  const { saved } = connection;
  sockets[0].open();
  sockets[0].drop(4401, "the token is wrong");
  for (const promise of [connection.synced, saved, connection.saved]) {
    await assert.rejects(promise, { code: "refused", message: /token is wrong/ });
  }
  fire("online");
  pause();
  assert.equal(sockets.length, 1);
});

test("a message of a newer format ends the connection and says why", async (t) => {
  const { sockets, pause, connection } = scripted(t);
  sockets[0].open();
  sockets[0].onmessage({ data: Uint8Array.of(250, 1, 2).buffer });
  await assert.rejects(connection.synced, { code: "bad-bytes", message: /upgrade this client/ });
  pause();
  assert.deepEqual([sockets.length, sockets[0].readyState], [1, 2]);
});

test("with a server that stores nothing, synced resolves and saved is unsupported", async (t) => {
  const { sockets, connection } = scripted(t);
  const { saved } = connection;
  await sockets[0].sync();
  await connection.synced;
  for (const promise of [saved, connection.saved]) await assert.rejects(promise, { code: "unsupported" });
});

test("edits wait while the socket is congested, and close() still sends them", async (t) => {
  const { sockets, connection, doc } = scripted(t);
  const [socket] = sockets;
  await socket.sync();
  for (const unblock of [
    () => ((socket.bufferedAmount = 0), t.mock.timers.tick(100)),
    () => connection.close(),
  ]) {
    const { length } = socket.sent;
    socket.bufferedAmount = 1 << 24;
    doc.counter("c").add(1);
    await turn();
    t.mock.timers.tick(100);
    assert.equal(socket.sent.length, length);
    unblock();
    assert.ok(socket.sent.length > length);
  }
  await assert.rejects(connection.saved, { code: "closed" });
});

test("a token function is called for each attempt, and may fail", async (t) => {
  let calls = 0;
  const token = async () => (++calls === 1 ? Promise.reject(new Error("offline")) : `token ${calls}`);
  const { sockets, errors } = scripted(t, { token });
  assert.match((await errors.find()).message, /options\.token failed: offline/);
  t.mock.timers.tick(250);
  await turn();
  sockets[0].open();
  assert.equal(sockets[0].sent[0], "token 2");
});

test("a WebSocket constructor or an onStatus that throws does not stop the retries", (t) => {
  const reports = t.mock.method(globalThis, "queueMicrotask", () => {});
  let calls = 0;
  const { sockets, pause } = scripted(t, {
    onCreate: () => assert.ok(++calls > 2),
    onStatus: () => assert.ok(calls > 2, "from onStatus"),
  });
  pause();
  reports.mock.restore();
  assert.equal(sockets.length, 1);
  assert.throws(reports.mock.calls[0].arguments[0], /from onStatus/);
  assert.throws(() => connect(new Doc(), "no URL", { WebSocket }), SyntaxError);
});

test("saved waits across a restart of the server", async (t) => {
  const first = await serve(t);
  const { dir, port } = first;
  const { doc, connection } = visit(t, first, "/trip");
  await connection.synced;
  await first.close();
  doc.map("m").set("offline", 1);
  const { saved } = connection;
  const second = await serve(t, { dir, port });
  await saved;
  assert.deepEqual((await second.open("trip")).doc.toJSON(), { m: { offline: 1 } });
});

test("close() right after a large edit delivers it", async (t) => {
  const server = await serve(t, { limits: { messageBytes: 1_000 } });
  const { doc: stored } = await server.open("trip");
  const { doc, connection } = visit(t, server, "/trip", { token: () => TOKEN });
  await connection.synced;
  doc.map("m").set("photo", new Uint8Array(2_000_000).fill(7));
  doc.map("m").set("title", "after it");
  connection.close();
  await until(stored, () => stored.map("m").size === 2);
});

test("a hidden page leaves and hands its replica ID over, and a restored page returns", async (t) => {
  const server = await serve(t);
  const watcher = visit(t, server, "/trip");
  const present = new Recorder();
  watcher.doc.presence.on(() => present.add(watcher.doc.presence.all.size));
  const next = (size) => ((present.all.length = 0), present.find((each) => each === size));
  const fire = fakePage(t);
  const { doc, connection } = visit(t, server, "/trip");
  doc.presence.set("Ada");
  doc.map("m").set("a", 1);
  await Promise.all([next(1), connection.saved]);
  const { replica } = doc;
  fire("pagehide");
  assert.notEqual(doc.replica, replica);
  await next(0);
  fire("pageshow", { persisted: true });
  await next(1);
});

test("`status` is current in listeners, which can be added and removed at any time", async (t) => {
  const { connection, statuses } = visit(t, await serve(t), "/trip");
  const heard = [connection.status];
  const stop = connection.on((status) => heard.push(status, connection.status));
  await connection.synced;
  stop();
  connection.close();
  await statuses.find((status) => status === "closed");
  assert.deepEqual([...heard, connection.status], ["connecting", "open", "open", "closed"]);
});

/** Resolves with the first state of a connection, from now on, that satisfies the predicate. */
function reaches(connection, predicate) {
  const states = new Recorder();
  states.add(connection.state);
  const stop = connection.watch(states.add);
  return states.find(predicate).finally(stop);
}

const isSaved = (state) => !state.hasUnsavedEdits;

test("edits from before the connection, and from during a confirmation, are unsaved until confirmed", async (t) => {
  const [server, doc] = [await serve(t), new Doc()];
  doc.counter("c").add();
  const { connection } = visit(t, server, "/a", { doc });
  assert.ok(!isSaved(connection.state));
  await connection.synced;
  assert.ok(isSaved(connection.state));
  const first = save({ doc, connection }, "first");
  doc.counter("c").add();
  await first;
  assert.ok(!isSaved(connection.state));
  await reaches(connection, isSaved);
});

test("remote updates and presence leave the state alone, and offline edits are saved later", async (t) => {
  const server = await serve(t);
  const [{ doc, connection, statuses }, other] = [await enter(t, server, "/a"), await enter(t, server, "/a")];
  const { state } = connection;
  const { dir, port } = server;
  doc.presence.set("Ada");
  await save(other, "remote");
  await until(doc, () => doc.map("m").has("remote"));
  assert.equal(connection.state, state);
  await server.close();
  await statuses.find((status) => status === "closed");
  assert.ok(isSaved(connection.state));
  doc.map("m").delete("remote");
  assert.ok(!isSaved(connection.state));
  await serve(t, { dir, port });
  await reaches(connection, isSaved);
});

test("an update from another tab is not an unsaved edit", async (t) => {
  const { doc, connection } = await enter(t, await serve(t), "/a");
  const other = new Doc();
  const tabs = [doc, other].map((each) => connectTabs(each, "unsaved"));
  t.after(() => tabs.forEach((tab) => tab.close()));
  other.counter("c").add();
  await until(doc, () => doc.counter("c").value === 1);
  assert.ok(isSaved(connection.state));
});

test("a reader's stored copy is saved, but its edits are not", async (t) => {
  const server = await serve(t, { authorize: ({ token }) => (token === TOKEN ? "write" : "read") });
  const writer = await enter(t, server, "/a");
  await save(writer, "stored");
  const reader = await enter(t, server, "/a", { token: "reader", doc: Doc.load(writer.doc.encode()) });
  const expected = { status: "open", error: undefined, isReadOnly: true, hasUnsavedEdits: false };
  assert.deepEqual(reader.connection.state, expected);
  await assert.rejects(save(reader, "ignored"), { code: "read-only" });
  assert.ok(!isSaved(reader.connection.state));
});

test("the state keeps the last error until the connection is in sync again", async (t) => {
  let calls = 0;
  const token = () => (calls++ === 0 ? Promise.reject(new Error("no token")) : TOKEN);
  const { connection } = visit(t, await serve(t), "/a", { token });
  const seen = [];
  connection.watch(({ status, error }) => seen.push(`${status} ${error?.code}`));
  await connection.synced;
  assert.deepEqual(seen, ["closed unavailable", "connecting unavailable", "open unavailable", "open undefined"]);
});
