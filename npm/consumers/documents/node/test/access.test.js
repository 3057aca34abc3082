// The document server: read and write access, identities, expiry and revocation.

import assert from "node:assert/strict";
import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { before, test } from "node:test";

import { Doc, init } from "quorate";

import { Recorder, contentsOf, dial, enter, namesOf, save, serve, until, visit } from "../hosts.js";

before(() => init());

const MINUTE = 60_000;
/** A token is its grant, as JSON. */
const authorize = ({ token }) => JSON.parse(token);
const as = (grant) => ({ token: JSON.stringify(grant) });

test("a reader follows the document and shares its presence, but its edits stay local", async (t) => {
  const server = await serve(t, { authorize });
  const doc = new Doc();
  doc.map("m").set("offline", true);
  const writer = await enter(t, server, "/trip", as("write"));
  const reader = await enter(t, server, "/trip", { ...as("read"), doc });
  assert.deepEqual([reader.connection.isReadOnly, writer.connection.isReadOnly], [true, false]);
  await assert.rejects(save(reader, "online"), { code: "read-only" });
  doc.presence.set({ name: "Bob" });
  await until(writer.doc, () => writer.doc.presence.all.size === 1);
  await Promise.all([save(writer, "tent"), until(doc, () => doc.map("m").has("tent"))]);
  assert.deepEqual(await contentsOf(server, "trip"), { m: { tent: true } });
  assert.deepEqual(reader.statuses.all, ["connecting", "open"]);
});

test("a reader that prunes erases a deleted counter, and makes no edit", async (t) => {
  const server = await serve(t, { authorize });
  const voter = new Doc();
  voter.map("votes").counter("oolong").add(1);
  const writer = await enter(t, server, "/poll", { ...as("write"), doc: Doc.load(voter.encode()) });
  writer.doc.map("votes").delete("oolong");
  await writer.connection.saved;
  const { doc, connection } = await enter(t, server, "/poll", as("read"));
  const hasKey = () => Buffer.from(doc.deltaSince()).includes("oolong");
  doc.prune();
  await connection.saved;
  assert.deepEqual([doc.tombstoneCount, connection.state.hasUnsavedEdits, hasKey()], [0, false, false]);
});

test("a reader cannot write with a full state, or return a replica ID", async (t) => {
  const server = await serve(t, { authorize });
  const writer = await enter(t, server, "/trip", as("write"));
  await save(writer, "tent");
  const [socket, copy] = [await dial(t, server, "/trip"), Doc.load(writer.doc.encode())];
  copy.map("m").delete("tent");
  socket.send('"read"');
  socket.send(`${writer.doc.replica}·1`);
  for (const kind of [3, 5]) socket.send(Uint8Array.of(kind, ...copy.deltaSince()));
  socket.send(Uint8Array.of(9, ...copy.version()));
  await socket.messages.find(([kind]) => kind === 16);
  assert.deepEqual(await contentsOf(server, "trip"), { m: { tent: true } });
  await server.close();
  assert.ok(!(await readdir(join(server.dir, "trip"))).includes("ids"));
});

test("a denied client and an invalid answer open nothing", async (t) => {
  const server = await serve(t, { authorize });
  await assert.rejects(enter(t, server, "/trip", as("none")), { code: "refused" });
  const grants = [{ user: 7 }, { expiresAt: "soon" }, { expiresAt: 2e9 }].map((it) => ({ access: "write", ...it }));
  for (const answer of [true, null, "admin", {}, ...grants]) {
    assert.equal((await visit(t, server, "/trip", as(answer)).errors.find()).code, "unavailable");
  }
  assert.deepEqual(await namesOf(server), []);
});

test("a change carries its user, and disconnect selects by user and document", async (t) => {
  const server = await serve(t, { authorize });
  const add = (user, path) => enter(t, server, path, as({ access: "write", user }));
  const [ada] = [await add("ada", "/trip"), await add("ada", "/notes"), await add("bob", "/trip")];
  const authors = [];
  (await server.open("trip")).doc.on("change", (_, { user }) => authors.push(user));
  await save(ada, "tent");
  assert.deepEqual(authors, ["ada"]);
  for (const selector of [{}, "ada", { user: undefined, name: "trip" }]) {
    await assert.rejects(server.disconnect(selector), { code: "bad-argument" });
  }
  await server.disconnect({ user: "ada", name: "trip" });
  assert.deepEqual(
    server.clients.map(({ user, name }) => `${user} ${name}`),
    ["ada notes", "bob trip"],
  );
});

test("a revocation also applies to a client whose token is being checked", async (t) => {
  const checks = new Recorder();
  const server = await serve(t, { authorize: () => (checks.all.length > 0 ? "none" : new Promise(checks.add)) });
  const entered = enter(t, server, "/trip");
  const grant = await checks.find();
  await server.disconnect({ user: "ada" });
  grant({ access: "write", user: "ada" });
  await assert.rejects(entered, { code: "refused" });
});

test("a reader's edits are stored once it may write", async (t) => {
  let access = "read";
  const server = await serve(t, { authorize: () => access });
  await server.open("trip");
  const client = await enter(t, server, "/trip");
  await assert.rejects(save(client, "tent"), { code: "read-only" });
  access = "write";
  await server.disconnect({ name: "trip" });
  await client.connection.saved;
  assert.deepEqual([client.connection.isReadOnly, await contentsOf(server, "trip")], [false, { m: { tent: true } }]);
});

test("a token is renewed without a reconnect, and a fixed one ends its connection", async (t) => {
  t.mock.timers.enable({ apis: ["setTimeout", "Date"] });
  const checks = new Recorder();
  const server = await serve(t, { authorize: (request) => (checks.add(Date.now()), authorize(request)) });
  let access = "write";
  const token = () => JSON.stringify({ access, expiresAt: Date.now() + MINUTE });
  const [renewing, fixed] = [await enter(t, server, "/a", { token }), await enter(t, server, "/b", { token: token() })];
  const advance = () => (t.mock.timers.tick(MINUTE / 2), checks.find((time) => time === Date.now()));
  await advance();
  await Promise.all([save(renewing, "tent"), save(fixed, "tent")]);
  await advance();
  await save(renewing, "map");
  await assert.rejects(save(fixed, "map"), { code: "token-expired" });
  assert.deepEqual(renewing.statuses.all, ["connecting", "open"]);
  access = "read";
  await advance();
  assert.match((await renewing.errors.find()).message, /checked again/);
});

test("a client whose token has expired fetches another", async (t) => {
  const server = await serve(t, { authorize });
  const grants = [
    { access: "none", expiresAt: 0 },
    { access: "write", expiresAt: 0 },
    { access: "write", expiresAt: 1e14 },
  ];
  const { errors } = await enter(t, server, "/trip", { token: () => JSON.stringify(grants.shift()) });
  assert.deepEqual(
    errors.all.map(({ code }) => code),
    ["token-expired", "token-expired"],
  );
});
