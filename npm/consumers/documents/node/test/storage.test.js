// What every storage of the server must do. Each test runs on a directory and on PostgreSQL.

import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { join } from "node:path";
import { after, test } from "node:test";

import { init } from "quorate";

import { run } from "../command.js";
import { Recorder, contentsOf, enter, fileHandlePrototype, namesOf, save, scratch, serve, until } from "../hosts.js";
import { Postgres } from "../postgres.js";
import { storagesOn } from "../storages.js";

await init();
const database = await Postgres.create();
after(() => database.remove());

const STORAGES = storagesOn(database);
const healthOf = async ({ port }) => (await fetch(`http://127.0.0.1:${port}/healthz`)).status;

function testEach(title, body) {
  for (const [kind, create] of Object.entries(STORAGES)) {
    test(`${kind}: ${title}`, async (t) => {
      const storage = await create(t);
      await body(t, (options) => serve(t, { basePath: "/", ...storage.options, ...options }), storage);
    });
  }
}

testEach("edits survive compactions and a restart", async (t, start) => {
  const server = await start();
  const client = await enter(t, server, "/trip");
  for (let round = 0; round < 30; round++) {
    client.doc.counter("rounds").add(1);
    await save(client, "photo", new Uint8Array(100_000).fill(round));
  }
  await server.close();
  assert.deepEqual(await contentsOf(await start(), "trip"), client.doc.toJSON());
});

testEach("list names every document in byte order, and filters by a literal prefix", async (t, start) => {
  const server = await start();
  assert.deepEqual(await namesOf(server), []);
  const names = ["50% off", "500", "Trip", "a/b", "a_b", "a~'\\", "trip", "旅".repeat(300), "\uff21", "😀"];
  for (const name of names.toReversed()) await contentsOf(server, name);
  assert.deepEqual(await namesOf(server), names);
  assert.deepEqual(await namesOf(server, { prefix: "50%" }), ["50% off"]);
  assert.deepEqual(await namesOf(server, { prefix: "a_" }), ["a_b"]);
});

testEach("delete disconnects the document's users, and frees its name", async (t, start) => {
  const server = await start();
  const [client, other] = [await enter(t, server, "/trip"), await enter(t, server, "/other")];
  await save(client, "tent");
  const held = await server.open("trip");
  const outcomes = await Promise.all([server.delete("trip"), server.delete("trip"), contentsOf(server, "trip")]);
  assert.deepEqual(outcomes, [true, false, {}]);
  await assert.rejects(save(client, "stove"), { code: "refused", message: /deleted/ });
  assert.ok(held.signal.aborted);
  await assert.rejects(held.release(), { code: "deleted" });
  await save(other, "map");
  await server.delete("trip");
  assert.deepEqual([await namesOf(server), other.errors.all, server.warnings.all], [["other"], [], []]);
});

testEach("onCreate fills a document once, and one that throws leaves nothing", async (t, start) => {
  let calls = 0;
  async function onCreate(doc, name) {
    doc.list("todos").push(name);
    await new Promise(setImmediate);
    if (++calls === 1) throw new Error("no template");
  }
  const server = await start({ onCreate });
  await assert.rejects(server.open("trip"), /onCreate failed: no template/);
  assert.deepEqual(await namesOf(server), []);
  const clients = await Promise.all([enter(t, server, "/trip"), enter(t, server, "/trip")]);
  for (const { doc } of clients) assert.deepEqual(doc.toJSON(), { todos: ["trip"] });
  clients[0].doc.list("todos").clear();
  await clients[0].connection.saved;
  await server.close();
  assert.deepEqual([await contentsOf(await start({ onCreate }), "trip"), calls], [{}, 2]);
});

testEach("the replica ID of an ended session is lent to one client", async (t, start) => {
  const server = await start();
  const ended = await enter(t, server, "/trip");
  const { replica } = ended.doc;
  await save(ended, "tent");
  await ended.connection.close();
  await server.events.find(({ type }) => type === "disconnected");
  await server.close();
  const again = await start();
  const clients = await Promise.all([1, 2, 3].map(() => enter(t, again, "/trip")));
  const heirs = () => clients.filter((client) => client.doc.replica === replica);
  while (heirs().length === 0) await clients[0].connection.saved;
  await again.close();
  assert.equal(heirs().length, 1);
});

testEach("without basePath, a document keeps its first prefix", async (t, start) => {
  const server = await start({ basePath: undefined });
  await enter(t, server, "/team-a/notes");
  await server.close();
  await assert.rejects(enter(t, await start({ basePath: undefined }), "/team-b/notes"), { code: "refused" });
});

testEach("while writes fail, nothing is relayed or acknowledged, and nothing is lost", async (t, start, { fail }) => {
  const server = await start();
  const [writer, reader] = [await enter(t, server, "/trip"), await enter(t, server, "/trip")];
  const repair = await fail();
  const acknowledgements = new Recorder();
  save(writer, "tent").then(acknowledgements.add);
  assert.equal((await reader.errors.find()).code, "storage-failed");
  assert.deepEqual([reader.doc.toJSON(), acknowledgements.all], [{}, []]);
  await repair();
  await Promise.all([acknowledgements.find(), until(reader.doc, () => reader.doc.map("m").has("tent"))]);
});

testEach("the health check fails while the storage is full, even without edits", async (t, start, { fail }) => {
  const server = await start();
  const repair = await fail();
  assert.equal(await healthOf(server), 503);
  await repair();
  assert.deepEqual([await healthOf(server), await namesOf(server)], [200, []]);
});

test("the health check fails while a document cannot be stored, even if a small write succeeds", async (t) => {
  const server = await serve(t);
  const client = await enter(t, server, "/trip");
  const prototype = await fileHandlePrototype();
  const mocks = ["write", "writeFile"].map((name) => {
    const original = prototype[name];
    return t.mock.method(prototype, name, function (bytes, ...rest) {
      return bytes.length > 10_000 ? Promise.reject(new Error("ENOSPC")) : original.call(this, bytes, ...rest);
    });
  });
  const saved = save(client, "photo", randomBytes(20_000));
  await client.errors.find();
  assert.equal(await healthOf(server), 503);
  for (const { mock } of mocks) mock.restore();
  await saved;
  assert.equal(await healthOf(server), 200);
});

testEach("a shutdown stores and relays the edits that have arrived", async (t, start) => {
  const server = await start();
  const [writer, reader] = [await enter(t, server, "/trip"), await enter(t, server, "/trip")];
  const { doc } = await server.open("trip");
  writer.doc.map("m").set("tent", true);
  await until(doc, () => doc.map("m").has("tent"));
  await server.close();
  await reader.statuses.find((status) => status === "closed");
  assert.deepEqual([reader.doc.toJSON(), reader.errors.all], [{ m: { tent: true } }, []]);
});

testEach("a live export can be imported twice, and offline clients still merge", async (t, start, { flags }) => {
  const server = await start({ basePath: undefined });
  const client = await enter(t, server, "/team/Trip");
  client.doc.counter("c").add(1);
  await save(client, "photo", Uint8Array.of(1, 2, 3));
  const printed = JSON.parse((await run(["export", ...flags])).stdout);
  assert.deepEqual(printed, { name: "Trip", data: { c: 1, m: { photo: { $base64: "AQID" } } } });

  const [out, target] = [join(await scratch(t), "backup"), await STORAGES.postgres(t)];
  for (const key of ["first", "second"]) {
    await save(client, key);
    assert.equal((await run(["export", ...flags, "--out", out, "--merge"])).status, 0);
    assert.match((await run(["import", "--dir", out, ...target.flags])).stderr, /imported 1 document\n/);
  }
  const moved = await serve(t, { ...target.options, basePath: undefined });
  assert.deepEqual(await contentsOf(moved, "Trip"), client.doc.toJSON());
  await assert.rejects(enter(t, moved, "/other/Trip"), { code: "refused" });
  client.connection.close();
  client.doc.counter("c").add(1);
  await enter(t, moved, "/team/Trip", { doc: client.doc });
  assert.equal((await contentsOf(moved, "Trip")).c, 2);
});

testEach("an export leaves an earlier backup as it is", async (t, start, { flags }) => {
  const client = await enter(t, await start(), "/trip");
  const out = await scratch(t);
  await save(client, "tent");
  assert.equal((await run(["export", ...flags, "--out", out])).status, 0);
  client.doc.map("m").delete("tent");
  await client.connection.saved;

  const { status, stderr } = await run(["export", ...flags, "--out", out]);
  assert.notEqual(status, 0);
  assert.match(stderr, /already has documents, such as "trip".*--merge/);
  assert.deepEqual(JSON.parse((await run(["export", "--dir", out])).stdout).data, { m: { tent: true } });
});

test("a server is unhealthy while another keeps it from opening a document", async (t) => {
  const first = await serve(t);
  const second = await serve(t, { dir: first.dir });
  const health = () => Promise.all([first, second].map(healthOf));
  const { release } = await first.open("trip");
  await second.open("other");
  assert.deepEqual(await health(), [200, 200]);
  await assert.rejects(second.open("trip"), { code: "directory-in-use" });
  assert.deepEqual(await health(), [200, 503]);
  await release();
  assert.deepEqual(await health(), [200, 200]);
});
