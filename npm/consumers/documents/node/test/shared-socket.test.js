// Many documents on one socket, as an application sees them. `channels.test.js` has the clients that break the rules.

import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { before, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";

import { Doc, init } from "quorate";
import { connect } from "quorate/websocket";
import { WebSocket } from "ws";

import { Recorder, contentsOf, enter, save, serve, visit } from "../hosts.js";
import { proxy } from "../proxy.js";

before(() => init());

const serveShared = (t, { limits, ...options } = {}) =>
  serve(t, { basePath: "/", limits: { documentsPerSocket: 1_000, ...limits }, ...options });

/** Returns the options of one page's connections, and the sockets that it has opened. */
function page({ port }) {
  const sockets = [];
  class Recorded extends WebSocket {
    constructor(url) {
      super(url);
      sockets.push(this);
    }
  }
  return { sockets, options: { WebSocket: Recorded, sharedSocket: `ws://127.0.0.1:${port}/team/` } };
}

const names = (count) => Array.from({ length: count }, (_, n) => `team/${n}`);
const allSynced = (clients) => Promise.all(clients.map(({ connection }) => connection.synced));
const assertUnharmed = (client) => assert.deepEqual(client.statuses.all, ["connecting", "open"]);

test("300 documents take one socket, count as one client, and open in order, at most 64 at a time", async (t) => {
  const asked = [];
  let [waiting, most] = [0, 0];
  const authorize = async ({ name }) => {
    asked.push(name);
    most = Math.max(most, ++waiting);
    while (asked.length < 64) await sleep(1);
    waiting--;
    return "write";
  };
  const server = await serveShared(t, { authorize, limits: { clients: 1 } });
  const { sockets, options } = page(server);
  const clients = names(300).map((name) => visit(t, server, `/${name}`, options));
  await allSynced(clients);
  await save(clients[299], "last");
  assert.deepEqual([sockets.length, most, asked], [1, 64, names(300)]);
  assert.deepEqual(await contentsOf(server, "team/299"), { m: { last: true } });
  clients.forEach(assertUnharmed);

  const other = visit(t, server, "/other", { sharedSocket: undefined });
  assert.match((await other.errors.find()).message, /limits\.clients/);
  for (const { connection } of clients) connection.close();
  await Promise.all([once(sockets[0], "close"), other.connection.synced]);
});

test("the options are checked", async (t) => {
  for (const sharedSocket of ["ws://127.0.0.1:1/a", "ws://127.0.0.1:1/b/", "ws://127.0.0.1:1/a/b/", "ws://127.0.0.1:2/", "", 1]) {
    const call = () => connect(new Doc(), "ws://127.0.0.1:1/a/b", { sharedSocket, WebSocket });
    assert.throws(call, { code: "bad-argument", message: /options\.sharedSocket/ });
  }
  const outside = () => connect(new Doc(), "ws://127.0.0.1:1/a/../b", { sharedSocket: "ws://127.0.0.1:1/a/", WebSocket });
  assert.throws(outside, { code: "bad-argument" });
  await assert.rejects(serveShared(t, { basePath: undefined }), { message: /needs options\.basePath/ });
  await assert.rejects(serveShared(t, { limits: { documentsPerSocket: 0 } }), { message: /positive integer/ });
});

test("a slow check, a refusal and an expired token affect only their own documents", async (t) => {
  const slow = new Recorder();
  const authorize = ({ name }) => {
    if (name === "team/slow") return new Promise(slow.add);
    return { "team/secret": "none", "team/expired": { access: "write", expiresAt: 1 } }[name] ?? "write";
  };
  const server = await serveShared(t, { authorize });
  const { sockets, options } = page(server);
  const [late, secret, expired, plain] = ["slow", "secret", "expired", "plain"].map((name) =>
    visit(t, server, `/team/${name}`, options),
  );
  await assert.rejects(secret.connection.synced, { code: "refused" });
  await assert.rejects(expired.connection.synced, { code: "token-expired" });
  await save(plain, "first");
  (await slow.find())("write");
  await save(late, "second");
  [late, plain].forEach(assertUnharmed);
  assert.equal(sockets.length, 1);
});

test("a quick refusal among slow checks gives no later document an error", async (t) => {
  const authorize = ({ name }) => (name === "team/0" ? "none" : sleep(50, "write"));
  const server = await serveShared(t, { authorize });
  const { options } = page(server);
  const [, ...others] = names(100).map((name) => visit(t, server, `/${name}`, options));
  await allSynced(others);
  others.forEach(assertUnharmed);
});

test("a document syncs behind more refused ones than a pending socket may try, and with long tokens", async (t) => {
  const server = await serveShared(t, { authorize: ({ name }) => (name === "team/149" ? "write" : "none") });
  const { options } = page(server);
  const token = () => "t".repeat(8_000);
  const clients = names(150).map((name) => visit(t, server, `/${name}`, { ...options, token }));
  await clients.pop().connection.synced;
  for (const { connection } of clients) await assert.rejects(connection.synced, { code: "refused" });
});

test("an upload of 20 MB that is held and rate-limited completes once, while another document syncs", async (t) => {
  const held = new Recorder();
  const authorize = ({ name }) => (name === "team/large" ? new Promise(held.add) : "write");
  const server = await serveShared(t, { authorize, limits: { messagesPerSecond: 200 } });
  const { sockets, options } = page(server);
  const [large, small] = [visit(t, server, "/team/large", options), visit(t, server, "/team/small", options)];
  await large.statuses.find((status) => status === "open");
  for (let part = 0; part < 20; part++) large.doc.map("m").set(`${part}`, randomBytes(750_000).toString("base64"));
  let isSaved = false;
  const saved = large.connection.saved.then(() => (isSaved = true));
  await save(small, "while it is held");
  (await held.find())("write");

  let rounds = 0;
  for (; !isSaved; rounds++) await Promise.all([save(small, "round", rounds), sleep(20)]);
  await saved;
  assert.ok(rounds > 3);
  [large, small].forEach(assertUnharmed);
  assert.deepEqual([sockets.length, await contentsOf(server, "team/large")], [1, large.doc.toJSON()]);
});

/** 60 documents of 100 kB, with their names. */
const largeDocuments = () =>
  names(60).map((name) => {
    const doc = new Doc();
    doc.map("m").set("body", randomBytes(100_000).toString("base64"));
    return { name, doc };
  });

/** A page whose link passes a little in each direction, and then pauses. `traffic` counts the bytes. */
function slowPage(t, server) {
  const traffic = { bytes: 0 };
  const slow = (deliver) => {
    const queue = [];
    const timer = setInterval(() => {
      for (let room = 16_000; room > 0 && queue.length > 0; queue.shift()) {
        const size = queue[0][0].byteLength ?? 0;
        [room, traffic.bytes] = [room - size, traffic.bytes + size];
        deliver(...queue[0]);
      }
    }, 100);
    timer.unref();
    t.after(() => clearInterval(timer));
    return (...message) => queue.push(message);
  };
  class Slow extends WebSocket {
    constructor(url) {
      super(url, { autoPong: false });
      const receive = slow((data, type, isBinary) =>
        type === "ping" ? this.pong(data) : super.emit(type, data, isBinary),
      );
      this.emit = (type, data, more) =>
        ["message", "ping"].includes(type) ? receive(data, type, more) : super.emit(type, data, more);
      this.send = slow((data) => super.send(data));
    }
  }
  return { traffic, options: { ...page(server).options, WebSocket: Slow } };
}

for (const direction of ["download", "upload"]) {
  test(`an edit is saved after a small part of 60 other documents' ${direction}`, async (t) => {
    const [server, documents] = [await serveShared(t), largeDocuments()];
    for (const { name, doc } of direction === "download" ? documents : []) await enter(t, server, `/${name}`, { doc });
    const { traffic, options } = slowPage(t, server);
    const visible = await enter(t, server, "/team/visible", options);
    for (const { name, doc } of documents) {
      visit(t, server, `/${name}`, { ...options, doc: direction === "upload" ? doc : new Doc() });
    }
    while (traffic.bytes < 200_000) await sleep(10);
    const before = traffic.bytes;
    await save(visible, "keystroke");
    assert.ok(traffic.bytes - before < 1_000_000, `${traffic.bytes - before} bytes came first`);
  });
}

/** A page whose handshakes carry its current cookie, and a server that takes the cookie for the user. */
function signedIn(t) {
  const site = { cookie: "ada", sockets: [] };
  site.serve = () => serveShared(t, { authorize: ({ headers }) => ({ access: "write", user: headers.cookie }) });
  class WithCookie extends WebSocket {
    constructor(url) {
      super(url, { headers: { cookie: site.cookie } });
      site.sockets.push(this);
    }
  }
  site.visit = (server, name) => visit(t, server, `/team/${name}`, { ...page(server).options, WebSocket: WithCookie });
  site.awaitSockets = async (count) => {
    while (site.sockets.filter(({ readyState }) => readyState !== WebSocket.CLOSED).length > count) await sleep(5);
  };
  return site;
}

const usersOf = (...servers) =>
  Object.fromEntries(servers.flatMap(({ clients }) => clients.map(({ name, user }) => [name.slice(5), user])));

test("each document opens with the cookie of its own time, and all end up on the first socket", async (t) => {
  const site = signedIn(t);
  const server = await site.serve();
  const first = site.visit(server, "first");
  await undefined;
  // The first handshake is still in flight.
  site.cookie = "bob";
  const second = site.visit(server, "second");
  await allSynced([first, second]);
  site.cookie = "cy";
  const third = site.visit(server, "third");
  await third.connection.synced;
  assert.deepEqual(usersOf(server), { first: "ada", second: "bob", third: "cy" });
  await site.awaitSockets(1);
  assert.equal(site.sockets[0].readyState, WebSocket.OPEN);
  [first, second, third].forEach(assertUnharmed);

  site.cookie = "dee";
  await server.disconnect({ user: "ada" });
  await server.events.find(() => server.events.all.filter(({ type }) => type === "connected").length === 4);
  assert.deepEqual(usersOf(server), { first: "dee", second: "bob", third: "cy" });
});

test("behind a load balancer, a page keeps one socket for each process", async (t) => {
  const site = signedIn(t);
  const servers = [await site.serve(), await site.serve()];
  const balancer = await proxy(t, () => servers[site.sockets.length % 2].port);
  const expected = {};
  for (let number = 0; number < 6; number++) {
    expected[number] = site.cookie = `user-${number}`;
    await site.visit(balancer, number).connection.synced;
  }
  assert.deepEqual(usersOf(...servers), expected);
  await site.awaitSockets(2);
});

test("closing a connection sends what is beyond its window first", async (t) => {
  const server = await serveShared(t);
  const client = await enter(t, server, "/team/a", page(server).options);
  client.doc.map("m").set("large", randomBytes(750_000).toString("base64"));
  client.connection.close();
  await server.events.find(({ type }) => type === "disconnected");
  assert.deepEqual(await contentsOf(server, "team/a"), client.doc.toJSON());
});

test("a document beyond the limit has an error that names it, and syncs when another closes", async (t) => {
  const server = await serveShared(t, { limits: { documentsPerSocket: 2 } });
  const { options } = page(server);
  const [first, second, third] = names(3).map((name) => visit(t, server, `/${name}`, options));
  assert.match((await third.errors.find()).message, /limits\.documentsPerSocket/);
  await first.connection.synced;
  first.connection.close();
  await allSynced([second, third]);
  assertUnharmed(second);
});

test("after an outage, one socket returns with all documents and their edits", async (t) => {
  const first = await serveShared(t);
  const { sockets, options } = page(first);
  const clients = names(100).map((name) => visit(t, first, `/${name}`, options));
  await allSynced(clients);
  await first.close();
  const saved = clients.map((client) => save(client, "offline"));
  while (sockets.length < 3) await sleep(10);
  await serveShared(t, { dir: first.dir, port: Number(new URL(options.sharedSocket).port) });
  await Promise.all(saved);
  assert.equal(sockets.filter(({ readyState }) => readyState === WebSocket.OPEN).length, 1);
  assert.ok(sockets.length < 20, `${sockets.length} sockets`);
});

test("silence ends the socket and all its channels after 45 seconds, but waiting for a turn does not", async (t) => {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  const sockets = [];
  class Scripted {
    readyState = 1;
    terminate = t.mock.fn();
    constructor() {
      sockets.push(this);
    }
    send() {}
    close() {}
  }
  const options = { WebSocket: Scripted, sharedSocket: "ws://127.0.0.1:1/team/" };
  const clients = names(65).map((name) => visit(t, { port: 1 }, `/${name}`, options));
  await undefined;
  sockets[0].onmessage({ data: "channels 256" });
  t.mock.timers.tick(44_999);
  sockets[0].onmessage({ data: new ArrayBuffer(0) });
  t.mock.timers.tick(44_999);
  assert.deepEqual([clients[63].connection.status, clients[64].statuses.all], ["open", ["connecting"]]);
  t.mock.timers.tick(1);
  assert.equal(sockets[0].terminate.mock.callCount(), 1);
  for (const { errors } of clients) assert.match(errors.all[0].message, /the server sent nothing within 45 s/);
  t.mock.timers.tick(375);
  await undefined;
  assert.deepEqual([sockets.length, clients.every(({ connection }) => connection.status === "connecting")], [2, true]);
});

async function assertOwnSockets(t, server) {
  const { sockets, options } = page(server);
  const clients = names(3).map((name) => visit(t, server, `/${name}`, options));
  await allSynced(clients);
  clients.push(await enter(t, server, "/team/later", options));
  clients.forEach(assertUnharmed);
  assert.deepEqual(sockets.map(({ url }) => url.split("/").at(-1)), ["", "0", "1", "2", "later"]);
}

test("at a server that has not opted in, each connection uses its own socket", async (t) => {
  for (const basePath of ["/", undefined]) await assertOwnSockets(t, await serve(t, { basePath }));
});
