// The records of a shared socket, and the server's answer to clients that break their rules.

import assert from "node:assert/strict";
import { before, test } from "node:test";

import { init } from "quorate";

import { Recorder, TOKEN, dial, enter, save, serve } from "../hosts.js";

const records = await import(new URL("channel-records.js", import.meta.resolve("quorate/websocket")));
const { KIND, bytesOf, decodeClose, decodeRecord, encodeClose, encodeRecord } = records;

before(() => init());

const serveShared = (t, { limits, ...options } = {}) =>
  serve(t, { basePath: "/sync", limits: { documentsPerSocket: 100, ...limits }, ...options });

/** Opens a shared socket. `open` starts a channel, and resolves `admitted` or `closed` for it. */
async function dialShared(t, server, path = "/sync/team/") {
  const socket = await dial(t, server, path);
  const post = (channel, kind, payload = "") => socket.send(encodeRecord(channel, kind, bytesOf(payload)));
  const answer = (channel, kind) =>
    socket.messages.find((message) => message[4] === kind && message.readUInt32BE(0) === channel);
  let last = 0;
  function open(name, token = TOKEN) {
    const channel = ++last;
    post(channel, KIND.open, name);
    if (token !== null) post(channel, KIND.text, token);
    return {
      post: (kind, payload) => post(channel, kind, payload),
      admitted: () => answer(channel, KIND.credit),
      closed: async () => decodeClose((await answer(channel, KIND.close)).subarray(5)),
    };
  }
  return { socket, post, open };
}

function generator(seed) {
  return (count) => Math.floor(((seed = (Math.imul(seed, 1_664_525) + 1_013_904_223) >>> 0) / 2 ** 32) * count);
}

test("random bytes are either refused, or are exactly the encoding of their record", () => {
  const below = generator(1);
  const kinds = new Set();
  for (let round = 0; round < 20_000; round++) {
    const length = below([8, 12, 140, 5_000][below(4)]);
    const buffer = Uint8Array.from({ length: 3 + length }, () => [0, 0, below(7), below(256)][below(4)]);
    const bytes = buffer.subarray(3);
    const record = decodeRecord(bytes);
    kinds.add(record?.kind);
    if (!record) continue;
    assert.deepEqual(encodeRecord(record.channel, record.kind, record.payload), bytes);
    // The readers of payloads do not check the length again.
    if (record.kind === KIND.close) decodeClose(record.payload);
    if (record.kind === KIND.credit) records.decodeCount(record.payload);
  }
  assert.deepEqual(kinds, new Set([undefined, ...Object.values(KIND)]));
  assert.deepEqual(decodeClose(encodeClose(4401, "é".repeat(100))), { code: 4401, reason: "é".repeat(61) });
});

test("random records leave the server with no client, and disturb no other socket", async (t) => {
  const server = await serveShared(t);
  const bystander = await enter(t, server, "/sync/team/a");
  const below = generator(2);
  for (let round = 0; round < 60; round++) {
    const { socket, post, open } = await dialShared(t, server);
    await open("a").admitted();
    for (let [step, last] = [0, 1]; step < 30; step++) {
      const payload = Uint8Array.from({ length: [0, 2, 4, 4, 40][below(5)] }, () => below(256));
      const kind = [KIND.binary, KIND.text, KIND.credit, KIND.close, below(8)][below(5)];
      if (below(3) === 0 && ++last) open(["a", "b", "", "%"][below(4)], [TOKEN, "wrong", null][below(3)]);
      else post(1 + below(last), kind, payload);
    }
    socket.close();
    await socket.closed;
  }
  const count = (type) => server.events.all.filter((event) => event.type === type).length;
  await save(bystander, "still here");
  await server.events.find(() => count("connected") === count("disconnected") + 1 && server.clients.length === 1);
  assert.deepEqual(bystander.statuses.all, ["connecting", "open"]);
});

test("a malformed record closes the socket", async (t) => {
  const server = await serveShared(t);
  const record = (channel, kind, length = 0) => encodeRecord(channel, kind, new Uint8Array(length));
  for (const message of [
    "text",
    Uint8Array.of(0, 0, 0, 1),
    record(1, 6),
    record(1, 0),
    record(1, KIND.open),
    record(2, KIND.binary),
    record(2, KIND.open, 4_097),
    record(1, KIND.credit, 3),
    record(1, KIND.close, 1),
  ]) {
    const { socket, open } = await dialShared(t, server);
    await open("a").admitted();
    socket.send(message);
    assert.equal(await socket.closed, 1008);
  }
});

test("no spelling of a path leaves the socket's prefix", async (t) => {
  const asked = [];
  const server = await serveShared(t, { authorize: ({ name }) => (asked.push(name), "write") });
  const { open } = await dialShared(t, server, "/sync/team/?query=/");
  for (const path of ["../b", "%2e%2e/b", "..%2Fb", "a/../../b", "/sync/b", "//host/sync/b", "ws://host/sync/b", ".", "", "?a", "a\0", "%"]) {
    assert.equal((await open(path).closed()).code, 4401, path);
  }
  for (const path of ["..\\b", "%252e%252e/b", "a?/../../b", "\u0338"]) await open(path).admitted();
  assert.deepEqual(asked, ["team/..\\b", "team/%2e%2e/b", "team/a", "team/\u0338"]);
  assert.equal(await (await dial(t, server, "/other/")).closed, 4401);
});

test("a ticket works once, at its own path, and an invalid one does not leave the earlier headers", async (t) => {
  const server = await serveShared(t);
  const ticketOf = async ({ socket }) =>
    `${await socket.messages.find((it) => `${it}`.startsWith("handshake "))}`.split(" ")[2];
  const [carrier, fresh, foreign, used] = await Promise.all(
    ["team", "team", "other", "team"].map((path) => dialShared(t, server, `/sync/${path}/`)),
  );
  await Promise.all([carrier.open("a").admitted(), used.open("a").admitted()]);
  const ticket = await ticketOf(fresh);
  carrier.socket.send(`use ${ticket}`);
  await carrier.open("b").admitted();
  assert.equal(await fresh.socket.closed, 1000);
  for (const invalid of [ticket, await ticketOf(foreign), await ticketOf(used), ""]) {
    carrier.socket.send(`use ${invalid}`);
    assert.equal((await carrier.open("c").closed()).code, 1012);
  }
});

test("channels beyond a limit are refused, and the others go on", async (t) => {
  const checks = new Recorder();
  const authorize = ({ token }) => (token === "slow" ? new Promise(checks.add) : "write");
  const server = await serveShared(t, { authorize, limits: { documentsPerSocket: 66 } });
  const { open } = await dialShared(t, server);
  await open("first").admitted();
  const slow = Array.from({ length: 64 }, () => open("a", "slow"));
  // A closed channel keeps its place until its check has ended.
  slow[0].post(KIND.close, encodeClose(1000, ""));
  assert.match((await open("a").closed()).reason, /no accepted token yet/);
  await checks.find(() => checks.all.length === 64);
  for (const answer of checks.all) answer("write");
  for (const channel of slow.slice(1)) await channel.admitted();
  await slow[0].closed();
  await server.events.find(({ type }) => type === "disconnected");
  await Promise.all([open("b").admitted(), open("c").admitted()]);
  assert.match((await open("d").closed()).reason, /limits\.documentsPerSocket/);
});

test("a channel that ignores its window is closed", async (t) => {
  const authorize = ({ token }) => (token === "slow" ? new Promise(() => {}) : "write");
  const { open } = await dialShared(t, await serveShared(t, { authorize }));
  await open("first").admitted();
  const [greedy, long] = [open("a", "slow"), open("a", "x".repeat(300_000))];
  for (let count = 0; count < 100; count++) greedy.post(KIND.binary, "");
  for (const channel of [greedy, long]) assert.match((await channel.closed()).reason, /exceeded the window/);
  await open("last").admitted();
});

test("held channels together queue a bounded number of bytes", async (t) => {
  const created = new Recorder();
  const server = await serveShared(t, { onCreate: () => new Promise(created.add) });
  const { open } = await dialShared(t, server);
  const channels = ["a", "b", "c"].map((name) => open(name));
  for (const channel of channels) {
    await channel.admitted();
    for (let count = 0; count < 8; count++) channel.post(KIND.text, "holds the channel");
  }
  await created.find(() => created.all.length === 3);
  for (const channel of channels) channel.post(KIND.text, new Uint8Array(9 << 20));
  assert.match((await channels[2].closed()).reason, /too many messages are waiting/);
  for (const finish of created.all) finish();
});

test("a socket without an admitted channel has the bytes of any stranger, and 64 tokens", async (t) => {
  const authorize = t.mock.fn(() => "none");
  const server = await serveShared(t, { authorize });
  const guesser = await dialShared(t, server);
  for (let count = 0; count < 64; count++) await guesser.open("a", "wrong").closed();
  guesser.open("a", "wrong");
  assert.deepEqual([await guesser.socket.closed, authorize.mock.callCount()], [4408, 64]);

  const talker = await dialShared(t, server);
  talker.open("a", "x".repeat(300_000));
  assert.deepEqual([await talker.socket.closed, authorize.mock.callCount()], [1006, 64]);
});

test("a socket is closed 15 seconds after its last admitted channel", async (t) => {
  const server = await serveShared(t);
  const { socket, open } = await dialShared(t, server);
  const only = open("a");
  await server.events.find(({ type }) => type === "connected");
  t.mock.timers.enable({ apis: ["setTimeout"] });
  only.post(KIND.close, encodeClose(1000, ""));
  await server.events.find(({ type }) => type === "disconnected");
  t.mock.timers.tick(14_999);
  assert.equal((await open("b", "wrong").closed()).code, 4401);
  t.mock.timers.tick(1);
  t.mock.timers.reset();
  assert.equal(await socket.closed, 4408);
});

test("a client that causes replies and reads none is dropped", async (t) => {
  const server = await serveShared(t, { limits: { documentsPerSocket: 2, messagesPerSecond: Infinity } });
  const { socket, open } = await dialShared(t, server);
  for (const name of ["a", "b"]) open(name);
  await server.events.find(() => server.clients.length === 2);
  socket.pause();
  while (server.clients.length > 0) {
    for (let count = 0; count < 2_000; count++) open("c", null);
    await new Promise(setImmediate);
  }
  socket.resume();
  assert.equal(await socket.closed, 1006);
});
