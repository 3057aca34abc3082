// The Rust client against the document server.

import assert from "node:assert/strict";
import { EventEmitter, once } from "node:events";
import { test } from "node:test";

import { Doc } from "quorate";
import { WebSocketServer } from "ws";

import { TOKEN, connectNode, scratch, serve, startRust } from "../programs.js";

/** Without a token, the client's tokens count from 1. */
async function connectRust(t, ...urlAndToken) {
  const rust = startRust(t);
  await rust("connect", ...urlAndToken);
  await rust("synced");
  return rust;
}

test("large offline edits travel in both directions, under a name that needs escaping", async (t) => {
  const url = `${(await serve(t)).url} für 2`;
  const node = await connectNode(t, url);
  const rust = startRust(t);
  node.items.push("n".repeat(1 << 20));
  await node.connection.saved;
  await rust("listen");
  await rust("push", "r".repeat(1 << 20));
  await rust("connect", url, TOKEN);
  await rust("saved");
  await node.connection.saved;
  assert.equal(node.items.length, 2);
  assert.deepEqual(await rust("items"), node.items.toJSON());
  await rust("close");
  for (const event of ["local", "remote", "None"]) assert.equal(await rust("event"), event);
});

test("edits are confirmed without a request, and closing sends the last ones", async (t) => {
  const { url } = await serve(t);
  const rust = await connectRust(t, url, TOKEN);
  const [, { edits }] = await Promise.all([rust("push", "a"), rust("state")]);
  assert.equal(edits, "unsaved");
  await rust("until", "edits", "saved");
  await Promise.all([rust("push", "b"), rust("disconnect")]);
  await assert.rejects(rust("saved"), { kind: "Closed" });
  assert.deepEqual((await connectNode(t, url)).items.toJSON(), ["a", "b"]);
});

for (const [kind, options, isFinal] of [
  ["Refused", { token: `not ${TOKEN}` }, true],
  ["TokenExpired", { authorize: () => ({ access: "write", expiresAt: 1 }) }, true],
  ["TooLarge", { token: TOKEN, limits: { documentBytes: 1_000 } }, false],
]) {
  test(`${kind} fails the waiters, and ${isFinal ? "ends the connection" : "is retried"}`, async (t) => {
    const rust = startRust(t);
    await rust("push", "x".repeat(5_000));
    await rust("connect", (await serve(t, options)).url, TOKEN);
    await assert.rejects(rust("synced"), { kind });
    await assert.rejects(rust("saved"), { kind });
    await (isFinal ? rust("ended") : rust("until", "status", "Open"));
  });
}

test("an expired token is replaced, and one that expires soon is renewed on the same socket", async (t) => {
  const tokens = new EventEmitter();
  const log = [];
  const authorize = ({ token }) => {
    tokens.emit(token);
    return { access: "write", expiresAt: { 1: 1, 2: Date.now() + 60_000 }[token] };
  };
  const { url } = await serve(t, { authorize, onEvent: ({ type }) => log.push(type) });
  t.mock.timers.enable({ apis: ["setTimeout"] });
  const rust = await connectRust(t, url);
  t.mock.timers.tick(30_000);
  t.mock.timers.reset();
  await once(tokens, "3");
  await rust("saved");
  assert.deepEqual(log, ["refused", "connected"]);
});

test("a reader's edits stay local until it may write", async (t) => {
  let access = "read";
  let onEvent;
  const wasRefused = new Promise((resolve) => (onEvent = ({ code }) => code === 4404 && resolve()));
  const { server, url } = await serve(t, { authorize: () => access, onEvent });
  const rust = startRust(t);
  await rust("connect", url, TOKEN);
  await rust("push", "a");
  // A reader creates no document, so the client retries until this one exists.
  await wasRefused;
  await (await server.open("list")).release();
  await assert.rejects(rust("saved"), { kind: "ReadOnly" });
  assert.deepEqual(await rust("state"), { status: "Open", error: null, access, edits: "unsaved" });
  access = "write";
  await server.disconnect({ name: "list" });
  await rust("saved");
  assert.deepEqual(await rust("state"), { status: "Open", error: null, access, edits: "saved" });
});

test("a reader that prunes a deleted counter makes no edit", async (t) => {
  const { server, url } = await serve(t, { authorize: () => "read" });
  const { doc, release } = await server.open("list");
  const voter = new Doc();
  voter.map("votes").counter("tea").add(1);
  doc.apply(voter.deltaSince());
  doc.map("votes").delete("tea");
  await release();
  const rust = await connectRust(t, url, TOKEN);
  await rust("prune");
  await rust("saved");
  assert.equal(await rust("replicas"), 2);
});

test("heartbeats keep a connection open, and silence makes the client reconnect", async (t) => {
  t.mock.timers.enable({ apis: ["setInterval"] });
  const { server, url } = await serve(t);
  const rust = await connectRust(t, url, TOKEN);
  const [{ id }] = server.clients;
  for (let beat = 0; beat < 6; beat++) {
    t.mock.timers.tick(15_000);
    // Two commands let the client read the heartbeat, and the server read the pong.
    await rust("state");
    await rust("skip", "15");
  }
  await rust("saved");
  assert.equal(server.clients[0].id, id);
  const [, { error }] = await Promise.all([rust("skip", "46"), rust("until", "status", "Closed")]);
  assert.match(error, /sent nothing/);
  await rust("saved");
});

test("30 runs write under one replica ID", async (t) => {
  const { url } = await serve(t);
  const dir = scratch();
  for (let run = 1; run <= 30; run++) {
    const rust = startRust(t);
    const commands = [["open", dir], ["connect", url, TOKEN], ["synced"], ["push", "a"], ["close"]];
    await Promise.all(commands.map((command) => rust(...command)));
    assert.equal((await rust("items")).length, run);
    assert.equal(await rust("replicas"), 1);
  }
});

test("presence travels in both directions, survives a new token, and ends with the connection", async (t) => {
  const { server, url } = await serve(t, { authorize: () => "write" });
  const rust = await connectRust(t, url);
  const [{ id }] = server.clients;
  const { presence } = (await connectNode(t, url)).doc;
  const until = async (states) => {
    while (`${[...presence.all.values()].sort()}` !== states) await new Promise((resolve) => presence.on(resolve));
  };
  await rust("listen");
  presence.set("node");
  assert.equal(await rust("event"), "presence");
  assert.deepEqual(await rust("presence"), ["node"]);
  await rust("show", "rust");
  await until("node,rust");
  await server.disconnect({ id });
  await rust("show", "returned");
  await until("node,returned");
  await rust("disconnect");
  await until("node");
  assert.deepEqual(await rust("presence"), ["returned"]);
});

test("a deletion ends the connection, and the copy is refused", async (t) => {
  const { server, url } = await serve(t);
  const rust = await connectRust(t, url, TOKEN);
  await rust("push", "a");
  await rust("saved");
  await server.delete("list");
  assert.match((await rust("ended")).error, /deleted/);
  await rust("connect", url, TOKEN);
  await assert.rejects(rust("saved"), { kind: "Refused", message: /deleted/ });
  assert.deepEqual((await connectNode(t, url)).items.toJSON(), []);
});

test("each socket starts with the new and the first token, and an unknown message ends the connection", async (t) => {
  const server = new WebSocketServer({ host: "127.0.0.1", port: 0 });
  t.after(() => server.close());
  const texts = [];
  server.on("connection", (socket) => {
    const isFirst = texts.length === 0;
    socket.on("message", (message, isBinary) => {
      if (!isBinary) texts.push(`${message}`);
      else if (isFirst) socket.close(1012);
      else socket.send(Uint8Array.of(31));
    });
  });
  await once(server, "listening");
  const url = `ws://127.0.0.1:${server.address().port}/list`;
  await assert.rejects(connectRust(t, url), { kind: "BadBytes", message: /upgrade this client/ });
  assert.deepEqual(texts, ["1", "first-token 1", "2", "first-token 1"]);
});
