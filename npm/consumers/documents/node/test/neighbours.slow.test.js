// One client of a server cannot take the presence, the memory or the time of the others.

import assert from "node:assert/strict";
import { once } from "node:events";
import { after, test } from "node:test";
import { setImmediate } from "node:timers/promises";

import { Doc, init } from "quorate";
import { connectTabs } from "quorate/tabs";

import { defer, dial, enter, save, serve, until } from "../hosts.js";
import { Postgres } from "../postgres.js";

await init();
const database = await Postgres.create();
after(() => database.remove());

const presence = (...entries) => Buffer.from(`\x06${JSON.stringify(entries)}`);
const sees = ({ doc }, id, state) => until(doc, () => doc.presence.all.get(id) === state);
/** A token is a user's name and anything after a colon. Without a colon, no user is named. */
const authorize = ({ token }) => ({ access: "write", user: token.includes(":") ? token.split(":")[0] : undefined });

async function admitted(t, server, path, token) {
  const socket = await dial(t, server, path);
  socket.send(token);
  await socket.messages.find();
  return socket;
}

/** Makes each reading of the clock 4 ms later, so that a turn of the scheduler has time for one task. */
function makeEveryTaskSlow(t) {
  let now = performance.now();
  t.mock.method(performance, "now", () => (now += 4));
}

for (const [owner, tokens] of Object.entries({ user: ["ada:1", "ada:2"], token: ["secret", "secret"] })) {
  test(`presence belongs to its ${owner} in every process, and follows a reconnect at once`, async (t) => {
    const postgres = database.newSchema();
    const servers = [await serve(t, { postgres, authorize }), await serve(t, { postgres, authorize })];
    const watchers = await Promise.all(servers.map((server) => enter(t, server, "/board", { token: "bob:1" })));
    const everyoneSees = (id, state) => Promise.all(watchers.map((watcher) => sees(watcher, id, state)));
    const ada = await enter(t, servers[0], "/board", { token: tokens[0] });
    ada.doc.presence.set("Ada");
    const { id } = ada.doc.presence;
    await everyoneSees(id, "Ada");

    for (const [index, server] of servers.entries()) {
      const eve = await admitted(t, server, "/board", index ? "eve:1" : "ada");
      eve.send(presence([id, 1_000, "Eve"], [id, 1_001, null], [`eve${index}`, 1, "done"]));
      await everyoneSees(`eve${index}`, "done");
      for (const { doc } of watchers) assert.equal(doc.presence.all.get(id), "Ada");
    }

    // The first connection is still open, as after a change of networks.
    (await admitted(t, servers[1], "/board", tokens[1])).send(presence([id, 50, "Ada elsewhere"]));
    for (const { doc } of watchers) await until(doc, () => doc.presence.all.get(id) === "Ada elsewhere");
  });
}

test("presence follows a client with a new token, even while its last connection is open", async (t) => {
  const server = await serve(t, { authorize });
  const bob = await enter(t, server, "/board", { token: "bob:1" });
  const ada = await enter(t, server, "/board", { token: () => "first" });
  ada.doc.presence.set("Ada");
  const { id } = ada.doc.presence;
  await sees(bob, id, "Ada");
  for (const [firstToken, expected] of Object.entries({ guess: "Ada", first: "moved" })) {
    const socket = await admitted(t, server, "/board", "second");
    socket.send(`first-token ${firstToken}`);
    socket.send(presence([id, 50, "moved"], [firstToken, 1, "done"]));
    await until(bob.doc, () => bob.doc.presence.all.has(firstToken) && bob.doc.presence.all.get(id) === expected);
  }
});

test("presence that a tab relays belongs to the tab's user", async (t) => {
  const server = await serve(t, { authorize });
  const [connected, other] = [new Doc(), new Doc()];
  for (const doc of [connected, other]) defer(t, connectTabs(doc, "relay").close);
  other.presence.set("second tab");
  await sees({ doc: connected }, other.presence.id, "second tab");
  await enter(t, server, "/board", { doc: connected, token: "ada:1" });
  const bob = await enter(t, server, "/board", { token: "bob:1" });
  (await admitted(t, server, "/board", "eve:1")).send(presence([other.presence.id, 1_000, "Eve"], ["eve", 1, "done"]));
  await sees(bob, "eve", "done");
  assert.equal(bob.doc.presence.all.get(other.presence.id), "second tab");
  other.presence.set("moved");
  await sees(bob, other.presence.id, "moved");
});

test("presence counts against its sender's memory, not its document's", async (t) => {
  const server = await serve(t, { authorize, limits: { totalBytes: 2 << 20 } });
  const writer = await enter(t, server, "/board", { token: "ada:1" });
  const eve = await admitted(t, server, "/board", "eve:1");
  const state = "x".repeat(100_000);
  for (let count = 0; count < 25; count++) {
    eve.send(presence([`eve${count}`, 1, state]));
    // States that wait in the writer's queue would count against the writer.
    await Promise.race([sees(writer, `eve${count}`, state), eve.closed]);
  }
  assert.equal(await eve.closed, 1013);
  await save(writer, "still here");
  assert.deepEqual(writer.statuses.all, ["connecting", "open"]);
});

test("a burst of messages waits for the client of another document", async (t) => {
  const server = await serve(t, { authorize });
  const [eve, bob] = [await admitted(t, server, "/a", "eve:1"), await admitted(t, server, "/b", "bob:1")];
  const { doc } = await server.open("a");
  makeEveryTaskSlow(t);
  eve._socket.cork();
  for (let clock = 1; clock <= 400; clock++) eve.send(presence(["eve", clock, clock]));
  eve._socket.uncork();
  await until(doc, () => doc.presence.all.has("eve"));
  bob.ping();
  await once(bob, "pong");
  assert.ok(doc.presence.all.get("eve") < 40, `${doc.presence.all.get("eve")} messages went first`);
  await sees({ doc }, "eve", 400);
});

test("queues that share an account wait for others, also after that account was forgotten", async (t) => {
  const { TaskQueue } = await import(new URL("scheduler.js", import.meta.resolve("quorate/server")));
  const [busy, sibling, other] = ["eve", "eve", "bob"].map((name) => new TaskQueue().chargeTo([name]));
  let now = performance.now() + 2_000;
  t.mock.method(performance, "now", () => now);
  await other.settled();
  await setImmediate();
  const order = [];
  busy.run(() => (now += 20));
  for (const [name, queue] of Object.entries({ sibling, other })) queue.run(() => order.push(name));
  await Promise.all([sibling.settled(), other.settled()]);
  assert.deepEqual(order, ["other", "sibling"]);
});

test("edits that wait for their turn are stored although their client has left and the server closes", async (t) => {
  const server = await serve(t, { authorize });
  const [ada, source] = [await admitted(t, server, "/a", "ada:1"), new Doc()];
  const { doc } = await server.open("a");
  makeEveryTaskSlow(t);
  source.on("update", (update) => ada.send(Uint8Array.of(3, ...update)));
  ada._socket.cork();
  for (let count = 0; count < 200; count++) source.counter("edits").add(1);
  ada.close();
  ada._socket.uncork();
  await ada.closed;
  assert.ok((doc.toJSON().edits ?? 0) < 200);
  await server.close();
  const restarted = await serve(t, { dir: server.dir });
  assert.deepEqual((await enter(t, restarted, "/a")).doc.toJSON(), { edits: 200 });
});
