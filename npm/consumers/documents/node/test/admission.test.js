// Which clients a server admits, and what happens when one asks for a document that does not exist.

import assert from "node:assert/strict";
import { after, test } from "node:test";

import { Doc, init } from "quorate";

import { Recorder, TOKEN, contentsOf, dial, enter, namesOf, save, serve, until, visit } from "../hosts.js";
import { Postgres } from "../postgres.js";
import { storagesOn } from "../storages.js";

await init();
const database = await Postgres.create();
after(() => database.remove());

/** `start` serves the same storage each time, and `startEmpty` a new one, as after a restore of an older backup. */
function testEach(title, body) {
  for (const [kind, create] of Object.entries(storagesOn(database))) {
    test(`${kind}: ${title}`, async (t) => {
      const { options } = await create(t);
      const startEmpty = async (more) => serve(t, { ...(await create(t)).options, ...more });
      await body(t, (more) => serve(t, { ...options, ...more }), startEmpty);
    });
  }
}

function onCreate(doc) {
  doc.text("body").insert(0, "Agenda. ");
  doc.map("m").set("status", "draft");
  doc.list("todos").pushMap({ title: "first" });
  doc.counter("credits").add(10);
}

/** Connects a client, saves an edit, and returns its document without a connection. */
async function editedCopy(t, server, key = "status") {
  const client = await enter(t, server, "/notes");
  await save(client, key, "final");
  client.connection.close();
  return client.doc;
}

async function assertRefused(t, server, doc) {
  const before = doc.toJSON();
  const { connection } = visit(t, server, "/notes", { doc });
  await assert.rejects(connection.synced, { code: "refused", message: /deleted permanently/ });
  assert.deepEqual(doc.toJSON(), before);
}

testEach("copies from before a deletion are refused, also when the name is in use again", async (t, start) => {
  const first = await start();
  const copies = [await editedCopy(t, first, "phone")];
  await first.delete("notes");
  await first.close();

  const server = await start();
  const neverSynced = new Doc();
  neverSynced.map("m").set("offline", true);
  for (const doc of [...copies, neverSynced]) await assertRefused(t, server, doc);
  assert.deepEqual(await namesOf(server), []);

  copies.push(await editedCopy(t, server, "second"));
  await assertRefused(t, server, copies[0]);
  await enter(t, server, "/notes", { doc: copies[1] });
  assert.deepEqual(await contentsOf(server, "notes"), { m: { second: "final" } });

  await server.delete("notes");
  assert.deepEqual(await contentsOf(server, "notes"), {});
  for (const doc of copies) await assertRefused(t, server, doc);
});

testEach("a copy that is loaded after the first sync is refused too", async (t, start) => {
  const server = await start({ onCreate });
  const copy = await editedCopy(t, server);
  await server.delete("notes");
  const late = await enter(t, server, "/notes");
  const fresh = late.doc.toJSON();
  late.doc.apply(copy.deltaSince());
  await assert.rejects(late.connection.saved, { code: "refused" });
  assert.deepEqual([fresh.m.status, await contentsOf(server, "notes")], ["draft", fresh]);
});

testEach("a reader creates no document, and syncs once a writer has", async (t, start) => {
  const authorize = ({ token }) => (token === TOKEN ? "write" : "read");
  for (const [name, options] of Object.entries({ plain: {}, filled: { onCreate } })) {
    const server = await start({ authorize, ...options });
    const reader = visit(t, server, `/${name}`, { token: "reader" });
    const { code, message } = await reader.errors.find();
    assert.deepEqual([code, /does not exist/.test(message), reader.connection.isReadOnly], ["unavailable", true, true]);
    assert.deepEqual([await namesOf(server, { prefix: name }), server.warnings.all], [[], []]);
    await save(await enter(t, server, `/${name}`), "status", "final");
    await reader.connection.synced;
    // The reader may have retried between the writer's arrival and its edit.
    await until(reader.doc, () => reader.doc.toJSON().m?.status === "final");
    await server.close();
  }
});

testEach("a reader does not start a deleted document again, and its old copy is refused", async (t, start) => {
  const first = await start();
  const copy = await editedCopy(t, first);
  await first.delete("notes");
  const server = await start({ authorize: () => "read" });
  assert.match((await visit(t, server, "/notes").errors.find()).message, /does not exist/);
  await assertRefused(t, server, copy);
  assert.deepEqual(await namesOf(server), []);
});

testEach("after a restore, onCreate does not run for a client that has a copy", async (t, start, startEmpty) => {
  const copy = await editedCopy(t, await start({ onCreate }));
  const [expected, calls] = [copy.toJSON(), new Recorder()];
  const restored = await startEmpty({ onCreate: calls.add });
  await enter(t, restored, "/notes", { doc: copy });
  assert.deepEqual([calls.all, await contentsOf(restored, "notes")], [[], expected]);
});

testEach("after a restore, a copy is unchanged by an onCreate that ran before it came", async (t, start, startEmpty) => {
  const copy = await editedCopy(t, await start({ onCreate }));
  copy.text("body").delete(0, 2);
  copy.list("todos").delete(0);
  const [expected, restored] = [copy.toJSON(), await startEmpty({ onCreate })];
  assert.equal((await contentsOf(restored, "notes")).body, "Agenda. ");
  await enter(t, restored, "/notes", { doc: copy });
  assert.deepEqual([copy.toJSON(), await contentsOf(restored, "notes")], [expected, expected]);
});

testEach("onCreate fills a new document whose first client has edits, and those win", async (t, start) => {
  const doc = new Doc();
  doc.map("m").set("status", "mine");
  await enter(t, await start({ onCreate }), "/notes", { doc });
  assert.deepEqual([doc.toJSON().body, doc.toJSON().m], ["Agenda. ", { status: "mine" }]);
});

test("after a restore, a reader's copy waits for the document, and is then unchanged", async (t) => {
  const copy = await editedCopy(t, await serve(t, { onCreate }));
  const [expected, restored] = [copy.toJSON(), await serve(t, { onCreate, authorize: () => "read" })];
  const reader = visit(t, restored, "/notes", { doc: copy });
  assert.match((await reader.errors.find()).message, /does not exist/);
  assert.equal((await contentsOf(restored, "notes")).body, "Agenda. ");
  await reader.connection.synced;
  assert.deepEqual(copy.toJSON(), expected);
});

test("a client that sends no sync request does not keep others from creating the document", async (t) => {
  const server = await serve(t, { onCreate });
  const silent = await dial(t, server, "/notes");
  silent.send(TOKEN);
  assert.equal(`${await silent.messages.find()}`, "ids");
  assert.equal((await enter(t, server, "/notes")).doc.toJSON().body, "Agenda. ");
  await server.close();
  assert.equal(await silent.closed, 1001);
});

test("connections without an accepted token do not count as clients", async (t) => {
  const checks = new Recorder();
  const authorize = ({ token }) => (token === "slow" ? new Promise(checks.add) : token === TOKEN ? "write" : "none");
  const server = await serve(t, { authorize, limits: { clients: 1 } });
  const [, slow, wrong] = await Promise.all([1, 2, 3].map(() => dial(t, server, "/trip")));
  slow.send("slow");
  // It does not answer the server's close frame.
  wrong.pause();
  wrong.send("wrong");
  await Promise.all([checks.find(), server.events.find(({ type }) => type === "refused")]);
  await enter(t, server, "/trip");
  assert.match((await visit(t, server, "/trip", { sharedSocket: undefined }).errors.find()).message, /limits\.clients/);
  checks.all[0]("none");
});

test("at the limit of pending connections, the oldest one without a token is dropped", async () => {
  const { ClientLimit } = await import(new URL("client-limit.js", import.meta.resolve("quorate/server")));
  const [clientLimit, evicted] = [new ClientLimit(1), []];
  for (let number = 0; number < 1_002; number++) {
    const client = { evict: () => evicted.push(number) };
    clientLimit.addPending(client);
    if (number === 0) clientLimit.beginCheck(client);
  }
  assert.deepEqual(evicted, [1, 2]);
});
