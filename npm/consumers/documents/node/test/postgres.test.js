// Several servers on one PostgreSQL database.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { after, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";

import { Doc, init } from "quorate";

import { run } from "../command.js";
import { Recorder, contentsOf, defer, enter, namesOf, save, serve, until, visit } from "../hosts.js";
import { Postgres } from "../postgres.js";
import { proxy } from "../proxy.js";

await init();
const database = await Postgres.create();
after(() => database.remove());

/** Two servers that create their schema at the same time. */
async function pair(t, options) {
  const postgres = options?.postgres ?? database.newSchema();
  const servers = await Promise.all([1, 2].map(() => serve(t, { basePath: "/", ...options, postgres })));
  return { servers, postgres, schema: postgres.schema };
}

const enterEach = (t, servers) => Promise.all(servers.map((server) => enter(t, server, "/trip")));
const arrival = ({ doc }, key) => until(doc, () => doc.map("m").has(key));

/** Makes appends wait. Returns a function that lets them continue once `count` are waiting. */
async function holdAppends(t, schema, names = "%") {
  const client = await database.connect();
  defer(t, () => client.end());
  await client.query(`BEGIN; SELECT FROM ${schema}.documents WHERE name LIKE '${names}' FOR UPDATE`);
  return async (count, meanwhile) => {
    await database.until(`SELECT FROM pg_stat_activity WHERE wait_event_type = 'Lock' HAVING count(*) >= ${count}`);
    await meanwhile?.();
    await client.query("COMMIT");
  };
}

test("edits and presence reach the clients of another server without polling", async (t) => {
  t.mock.timers.enable({ apis: ["setInterval"] });
  const { servers } = await pair(t);
  const ada = await enter(t, servers[0], "/trip");
  const state = { avatar: "旅".repeat(10_000) };
  ada.doc.presence.set(state);
  await save(ada, "tent");
  const bob = await enter(t, servers[1], "/trip");
  await until(bob.doc, () => bob.doc.presence.all.size === 1);
  assert.deepEqual([...bob.doc.presence.all.values()], [state]);
  await Promise.all([save(ada, "map"), save(bob, "stove"), arrival(ada, "stove"), arrival(bob, "map")]);
  ada.connection.close();
  await until(bob.doc, () => bob.doc.presence.all.size === 0);
});

test("without announcements, a new client sees every saved edit, and the others follow by polling", async (t) => {
  t.mock.timers.enable({ apis: ["setInterval"] });
  const listen = database.url.replace(/postgres$/, "template1");
  const { servers } = await pair(t, { postgres: { ...database.newSchema(), listen } });
  const [ada, bob] = await enterEach(t, servers);
  await save(ada, "tent");
  assert.deepEqual((await enter(t, servers[1], "/trip")).doc.toJSON(), { m: { tent: true } });
  await save(ada, "map");
  t.mock.timers.tick(1_000);
  await arrival(bob, "map");
});

test("compactions of two servers keep the log short and whole", async (t) => {
  const { servers, postgres, schema } = await pair(t);
  const write = async (client) => {
    for (let round = 0; round < 50; round++) {
      client.doc.counter("c").add(1);
      await save(client, "photo", new Uint8Array(100_000).fill(round));
    }
  };
  await Promise.all((await enterEach(t, servers)).map(write));
  assert.ok(Number(await database.sql(`SELECT count(*) FROM ${schema}.updates`)) < 70);
  assert.equal((await contentsOf(await serve(t, { postgres }), "trip")).c, 100);
});

test("an append whose reply was lost is stored once, and its client stays connected", async (t) => {
  const route = await proxy(t, () => database.port);
  const postgres = database.newSchema(route.port);
  const ada = await enter(t, await serve(t, { postgres }), "/trip");
  const resume = await holdAppends(t, postgres.schema);
  await Promise.all([save(ada, "tent"), resume(1, route.cut)]);
  assert.equal(await database.sql(`SELECT head FROM ${postgres.schema}.documents`), "2");
  assert.deepEqual(ada.statuses.all, ["connecting", "open"]);
});

/** Opens the documents 0 to 4. `edit` changes them all in one turn, and returns the promises that they are stored. */
async function openSeveral(t) {
  const postgres = database.newSchema();
  const server = await serve(t, { postgres });
  const leases = await Promise.all([..."01234"].map((name) => server.open(name)));
  const edit = () => leases.map(({ doc, release }) => (doc.map("m").set("tent", true), release()));
  return { server, schema: postgres.schema, edit };
}

test("appends share a transaction, and do not wait for the lock of another document", async (t) => {
  const { server, schema, edit } = await openSeveral(t);
  const resume = await holdAppends(t, schema, "2");
  // On a busy machine, the scheduler would run out of time and leave some appends to a later batch.
  t.mock.method(performance, "now", () => 0);
  // The 5 ms for which a batch gathers can also pass between two of the appends.
  const { setTimeout: after } = globalThis;
  t.mock.method(globalThis, "setTimeout", (run, ms, ...rest) => after(run, ms === 5 ? 1_000 : ms, ...rest));
  const saved = edit();
  await resume(1, () => Promise.all(saved.toSpliced(2, 1)));
  await saved[2];
  // The first append does not wait, and the locked one goes alone.
  assert.equal(await database.sql(`SELECT count(DISTINCT xmin::text) FROM ${schema}.updates WHERE number = 2`), "3");
  for (const name of "01234") assert.deepEqual(await contentsOf(server, name), { m: { tent: true } });
});

test("a document whose appends fail does not keep the rest of its batch from being stored", async (t) => {
  const { schema, edit } = await openSeveral(t);
  await database.sql(`ALTER TABLE ${schema}.documents ADD CONSTRAINT broken CHECK (name <> '2' OR head < 2)`);
  const saved = edit();
  await Promise.all(saved.toSpliced(2, 1));
  await database.sql(`ALTER TABLE ${schema}.documents DROP CONSTRAINT broken`);
  await saved[2];
  assert.equal(await database.sql(`SELECT count(*) FROM ${schema}.documents WHERE head = 2`), "5");
});

test("two clients that use one replica ID at different servers both keep their edits", async (t) => {
  const { servers, postgres, schema } = await pair(t);
  const first = new Doc();
  first.map("m").set("map", true);
  const last = first.handOver();
  const clients = [];
  for (const server of servers) {
    const doc = Doc.load(first.encode());
    assert.ok(doc.takeOver(last));
    clients.push(await enter(t, server, "/trip", { doc }));
  }
  const resume = await holdAppends(t, schema);
  await Promise.all([save(clients[0], "tent"), save(clients[1], "stove"), resume(2)]);
  const { m } = await contentsOf(await serve(t, { postgres }), "trip");
  assert.deepEqual(m, { map: true, stove: true, tent: true });
});

test("onCreate runs once when two servers open a new document together", async (t) => {
  const calls = [];
  const { servers } = await pair(t, { onCreate: (doc, name) => (calls.push(name), doc.counter("c").add(1)) });
  const names = [..."abcdefgh"];
  const all = await Promise.all(names.flatMap((name) => servers.map((server) => contentsOf(server, name))));
  assert.deepEqual([all, calls.sort()], [Array(16).fill({ c: 1 }), names]);
});

test("if a server stalls in onCreate, another takes over, and only one result is stored", async (t) => {
  const stalled = new Recorder();
  async function onCreate(doc) {
    doc.list("calls").push(stalled.all.length + 1);
    if (stalled.all.length === 0) await new Promise(stalled.add);
  }
  const { servers, schema } = await pair(t, { onCreate });
  const slow = contentsOf(servers[0], "trip");
  const resume = await stalled.find();
  await database.sql(`UPDATE ${schema}.documents SET changed_at = now() - interval '1 minute'`);
  assert.deepEqual(await contentsOf(servers[1], "trip"), { calls: [2] });
  resume();
  assert.deepEqual(await slow, { calls: [2] });
});

test("delete reaches the clients of another server, and their edits do not bring the document back", async (t) => {
  const { servers, schema } = await pair(t);
  const bob = await enter(t, servers[1], "/trip");
  await servers[0].delete("trip");
  await assert.rejects(save(bob, "tent"), { code: "refused", message: /deleted/ });
  assert.equal(await database.sql(`SELECT count(*) FROM ${schema}.updates`), "0");
});

for (const isCutOff of [false, true]) {
  test(`a revocation reaches another server${isCutOff ? " that was not listening" : ""}`, async (t) => {
    let [access, port] = ["write", database.port];
    const route = await proxy(t, () => port);
    const postgres = { ...database.newSchema(), listen: database.urlAt(route.port) };
    const { servers } = await pair(t, { postgres, authorize: () => ({ access, user: "bob" }) });
    const bob = await enter(t, servers[1], "/trip");
    [access, port] = ["none", undefined];
    if (isCutOff) route.cut();
    await servers[0].disconnect({ user: "bob" });
    port = database.port;
    await bob.errors.find(({ code }) => code === "refused");
    assert.deepEqual(servers[1].clients, []);
  });
}

test("after a failover to a standby that lags, open documents are stored again, and no ID is lent twice", async (t) => {
  t.mock.timers.enable({ apis: ["setInterval"] });
  let port = database.port;
  const route = await proxy(t, () => port);
  const { servers, postgres } = await pair(t, { postgres: database.newSchema(route.port) });
  const ended = await enter(t, servers[0], "/ids");
  const { replica } = ended.doc;
  await save(ended, "tent");
  await ended.connection.close();
  await servers[0].events.find(({ type }) => type === "disconnected");
  const [ada] = await enterEach(t, servers);
  const standby = await Postgres.create({ primary: database });
  t.after(() => standby.remove());
  await standby.promote();
  const holder = await enter(t, servers[0], "/ids");
  await holder.connection.saved;
  assert.equal(holder.doc.replica, replica);
  const bob = await enter(t, servers[1], "/new");
  await Promise.all([save(ada, "tent"), save(bob, "tent")]);
  // This takes the number of the lost row.
  const early = await serve(t, { postgres: { ...postgres, connectionString: standby.url } });
  await save(await enter(t, early, "/trip"), "map");

  port = standby.port;
  route.cut();
  await servers[0].warnings.find((text) => /reconnected/.test(text));
  await Promise.all([save(ada, "map"), save(bob, "map")]);
  const fresh = await serve(t, { postgres });
  for (const name of ["trip", "new"]) assert.deepEqual(await contentsOf(fresh, name), { m: { map: true, tent: true } });
  const heir = await enter(t, fresh, "/ids");
  await heir.connection.saved;
  assert.notEqual(heir.doc.replica, replica);
});

test("a damaged or missing row is an error that changes nothing and spares other documents", async (t) => {
  for (const damage of ["UPDATE %.updates SET bytes = substr(bytes, 1, 9)", "DELETE FROM %.updates"]) {
    const { servers, schema } = await pair(t);
    await save(await enter(t, servers[0], "/trip"), "tent");
    await database.sql(`${damage.replace("%", schema)} WHERE number = 2`);
    const rows = () => database.sql(`SELECT * FROM ${schema}.updates`);
    const before = await rows();
    await assert.rejects(servers[1].open("trip"), { code: "bad-bytes", message: /restore a backup/ });
    assert.match((await visit(t, servers[1], "/trip").errors.find()).message, /damaged or too new/);
    assert.equal(await rows(), before);
    await save(await enter(t, servers[1], "/other"), "tent");
  }
});

test("list continues beyond one page", async (t) => {
  const { servers, schema } = await pair(t);
  await database.sql(`INSERT INTO ${schema}.documents (name, head) SELECT generate_series(1000, 2999), 1`);
  const expected = Array.from({ length: 2_000 }, (_, index) => `${1_000 + index}`);
  assert.deepEqual(await namesOf(servers[0]), expected);
});

test("a newer schema, a bad schema name and a wrong password are errors at the start", async (t) => {
  const { postgres, schema } = await pair(t);
  await database.sql(`INSERT INTO ${schema}.schema_version VALUES (99)`);
  await assert.rejects(serve(t, { postgres }), { code: "unsupported", message: /version 99.*Upgrade/ });
  await assert.rejects(serve(t, { postgres: { ...postgres, schema: 'a"b' } }), { code: "bad-argument" });
  const wrong = database.url.replace(database.password, "wrong");
  await assert.rejects(serve(t, { postgres: wrong }), { code: "storage-failed", message: /password/ });
});

test("the health check fails while the database is away", async (t) => {
  let port = database.port;
  const route = await proxy(t, () => port);
  const server = await serve(t, { postgres: database.newSchema(route.port) });
  const status = async () => (await fetch(`http://127.0.0.1:${server.port}/healthz`)).status;
  port = undefined;
  route.cut();
  assert.equal(await status(), 503);
  port = database.port;
  while ((await status()) !== 200);
});

test("while a commit waits for a standby, the health check fails and no further commits pile up", async (t) => {
  const server = await serve(t, { postgres: database.newSchema() });
  const ada = await enter(t, server, "/trip");
  const repair = () => database.configure("synchronous_standby_names", "");
  defer(t, repair);
  await database.configure("synchronous_standby_names", "absent");
  for (let edit = 0; !server.warnings.all.some((text) => /synchronous standby/.test(text)); edit++) {
    ada.doc.map("m").set("edit", edit);
    await Promise.all([fetch(`http://127.0.0.1:${server.port}/healthz`), sleep(200)]);
  }
  await assert.rejects(server.open("other"), /synchronous standby/);
  await repair();
  await ada.connection.saved;
});

test("a server whose LISTEN receives nothing says so, and still notices a revocation", async (t) => {
  t.mock.timers.enable({ apis: ["setInterval"] });
  let access = "write";
  const postgres = { ...database.newSchema(), listen: database.url.replace(/postgres$/, "template1") };
  const server = await serve(t, { postgres, authorize: () => access });
  const bob = await enter(t, server, "/trip");
  access = "none";
  while (server.warnings.all.length === 0) {
    t.mock.timers.tick(5_000);
    await Promise.allSettled([sleep(50), bob.connection.saved]);
  }
  assert.match(server.warnings.all[0], /LISTEN receives nothing/);
  await bob.errors.find(({ code }) => code === "refused");
});

test("an export from a mistyped schema fails, and creates nothing", async () => {
  const { status } = await run(["export", "--postgres", database.url, "--postgres-schema", "typo"]);
  assert.deepEqual([status, await database.sql("SELECT to_regnamespace('typo')")], [2, ""]);
});

test("a database with schema 1 opens whole and takes new edits", async (t) => {
  await database.sql(await readFile(new URL("../schema-1.sql", import.meta.url), "utf8"));
  const { servers } = await pair(t, { postgres: { connectionString: database.url, schema: "released" } });
  await save(await enter(t, servers[0], "/trip"), "stove");
  const m = { map: true, stove: true, tent: true };
  assert.deepEqual(await contentsOf(servers[1], "trip"), { m, notes: "crème 😀" });
});
