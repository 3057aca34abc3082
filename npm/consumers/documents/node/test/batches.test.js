// Appends, reads and announcements that share a transaction in PostgreSQL.

import assert from "node:assert/strict";
import { after, test } from "node:test";

import pg from "pg";
import { init } from "quorate";

import { Recorder, defer, enter, save, serve, until } from "../hosts.js";
import { Postgres } from "../postgres.js";

const internal = (name) => import(new URL(`postgres/${name}.js`, import.meta.resolve("quorate/server")));
const [{ Appends }, { Database }, { migrate }, { Tables }] = await Promise.all(
  ["appends", "database", "schema", "tables"].map(internal),
);

await init();
const database = await Postgres.create();
after(() => database.remove());

/** Creates documents with one row each, and returns their IDs and cursors. */
async function documents(t, count) {
  const schema = `"${database.newSchema().schema}"`;
  const pool = new pg.Pool({ connectionString: database.url });
  defer(t, () => pool.end());
  await migrate(pool, schema);
  const tables = new Tables(new Database(pool), schema);
  const all = [];
  for (let name = 0; name < count; name++) {
    await tables.create(`${name}`, Buffer.from("first"), 0);
    const { id } = (await tables.find(`${name}`)).entry;
    all.push({ id, cursor: (await tables.read(id, [0, 0])).rows[0].slice(0, 2) });
  }
  return { tables, all, schema, pool };
}

const append = ({ id, cursor }, stamp, authors, text) => ({
  id,
  fields: [...cursor, stamp, authors, Buffer.from(text), null],
});
const alone = (tables, { id, fields }) => tables.append(id, fields);

test("a batch of appends follows the rules of a single one", async (t) => {
  const { tables, all, schema, pool } = await documents(t, 7);
  const [next, behind, conflicting, otherStamp, damaged, deleted, twice] = all;
  for (const doc of [behind, conflicting]) await alone(tables, append(doc, 7, [1], "other"));
  await pool.query(`DELETE FROM ${schema}.updates WHERE document = $1`, [damaged.id]);
  await tables.delete("5");
  const outcomes = await tables.appendUnlocked([
    append(conflicting, 10, [2, 1], "conflict"),
    append(next, 2 ** 53 - 1, [2, 3], "next"),
    append(behind, 11, [], "behind"),
    append({ ...otherStamp, cursor: [1, -1] }, 12, [2], "other stamp"),
    append(damaged, 13, [2], "damaged"),
    append(deleted, 14, [2], "deleted"),
    append({ ...next, id: crypto.randomUUID() }, 15, [2], "lost"),
    append(twice, 16, [2], "twice"),
    append(twice, 16, [2], "twice"),
  ]);
  assert.deepEqual(outcomes.slice(0, 7), [null, 2, 3, null, null, null, 0]);
  assert.deepEqual(outcomes.slice(7).sort(), [2, null]);
  const stored = await database.sql(`
    SELECT name, number, u.stamp, authors, encode(bytes, 'escape')
    FROM ${schema}.documents d JOIN ${schema}.updates u ON document = id AND number = head AND u.stamp = d.stamp
    WHERE head > 1 ORDER BY name`);
  const expected = [`0|2|${2 ** 53 - 1}|{2,3}|next`, "1|3|11|{}|behind", "2|2|7|{1}|other", "6|2|16|{2}|twice"];
  assert.deepEqual(stored.split("\n"), expected);
});

test("a batch of appends notices an append and a deletion that commit after it has started", async (t) => {
  const { tables, all, schema } = await documents(t, 2);
  const other = await database.connect();
  defer(t, () => other.end());
  await other.query(`
    CREATE FUNCTION ${schema}.pause() RETURNS trigger LANGUAGE plpgsql
      AS 'BEGIN PERFORM pg_advisory_xact_lock(1); RETURN NULL; END';
    CREATE TRIGGER pause BEFORE UPDATE ON ${schema}.documents EXECUTE FUNCTION ${schema}.pause();
    SELECT pg_advisory_lock(1)`);
  const outcomes = tables.appendUnlocked(all.map((doc) => append(doc, 7, [1], "late")));
  await database.until("SELECT FROM pg_stat_activity WHERE wait_event = 'advisory'");
  const rival = new Tables({ query: async (...statement) => (await other.query(...statement)).rows }, schema);
  await alone(rival, append(all[0], 8, [1], "early"));
  await rival.delete("1");
  await other.query("SELECT pg_advisory_unlock(1)");
  assert.deepEqual(await outcomes, [null, null]);
});

test("a batch of reads finds what single reads find, and shares only the short and whole tails", async (t) => {
  const { tables, all, schema, pool } = await documents(t, 9);
  const [, short, long, many, gap, truncated, compacted, otherStamp] = all;
  for (const doc of [short, gap, truncated, compacted, otherStamp]) {
    for (const stamp of [2 ** 53 - 1, 8]) await alone(tables, append(doc, stamp, [], `${stamp}`.repeat(20)));
  }
  await alone(tables, append(long, 7, [], "x".repeat(10_000)));
  for (let stamp = 0; stamp < 40; stamp++) await alone(tables, append(many, stamp, [], "x"));
  for (const [index, { id }] of [compacted, gap, truncated].entries()) {
    await pool.query(`DELETE FROM ${schema}.updates WHERE document = $1 AND number = $2`, [id, index + 1]);
  }
  otherStamp.cursor[1]++;
  await tables.delete("8");
  all.push({ id: crypto.randomUUID(), cursor: [1, 1] });
  const expected = await Promise.all(all.map(({ id, cursor }) => tables.read(id, cursor)));
  const [shared, single] = [t.mock.method(tables, "readTails"), t.mock.method(tables, "read")];
  assert.deepEqual(await Promise.all(all.map(({ id, cursor }) => tables.reads.read(id, cursor))), expected);
  assert.deepEqual([shared.mock.callCount(), single.mock.callCount()], [1, all.length - 2]);
});

test("a batch gathers for 20 ms, or for 5 ms if one of its appends is awaited", (t) => {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  const batches = [];
  const appendUnlocked = (batch) => new Promise(() => batches.push(batch.map(({ id }) => id).join("")));
  const appends = new Appends({ appendUnlocked });
  const add = (ids) => [...ids].forEach((id) => appends.append(id, [1, 1, 1, [], Buffer.from("x"), null]));
  function sentAfter(ms) {
    for (let passed = 0; passed < ms; passed++) t.mock.timers.tick(1);
    return batches.splice(0);
  }
  add("abc");
  appends.hurry("a");
  assert.deepEqual([sentAfter(0), sentAfter(19), sentAfter(1)], [["a"], [], ["bc"]]);
  add("de");
  appends.hurry("e");
  assert.deepEqual([sentAfter(4), sentAfter(1)], [[], ["de"]]);
  add("f");
  assert.deepEqual(sentAfter(10), []);
  appends.hurry("f");
  assert.deepEqual([sentAfter(0), sentAfter(5)], [["f"], []]);
  add("g");
  assert.deepEqual(sentAfter(0), ["g"]);
});

test("`saved` and `release` hurry an append that is queued, and one that follows it", async (t) => {
  const server = await serve(t, { postgres: database.newSchema() });
  const ada = await enter(t, server, "/trip");
  const lease = await server.open("trip");
  const original = Appends.prototype.append;
  // These appends leave only when they are hurried.
  const [queued, held] = [new Recorder(), []];
  t.mock.method(Appends.prototype, "append", function (...request) {
    return new Promise((resolve) => (held.push(() => resolve(original.apply(this, request))), queued.add(request)));
  });
  t.mock.method(Appends.prototype, "hurry", () => held.shift()?.());
  for (const [index, saved] of [() => ada.connection.saved, lease.release].entries()) {
    const { doc } = index === 0 ? ada : lease;
    doc.map("m").set(`first ${index}`, true);
    await queued.find(() => held.length > 0);
    doc.map("m").set(`second ${index}`, true);
    await saved();
  }
  assert.equal(queued.all.length, 4);
});

test("a server that hears no other announces its changes only once it does", async (t) => {
  t.mock.timers.enable({ apis: ["setInterval"] });
  const postgres = database.newSchema();
  const servers = [await serve(t, { postgres }), await serve(t, { postgres })];
  const listener = await database.connect();
  defer(t, () => listener.end());
  const heard = new Recorder();
  listener.on("notification", ({ payload }) => {
    for (const [kind] of JSON.parse(atob(payload.split(" ")[3]))) heard.add(kind);
  });
  await listener.query(`LISTEN ${postgres.schema}`);
  const bob = await enter(t, servers[1], "/trip");
  const ada = await enter(t, servers[0], "/trip");
  // Once this has crossed, the first server has heard all that the second has to say.
  await Promise.all([save(bob, "map"), until(ada.doc, () => ada.doc.map("m").has("map"))]);
  await heard.find((kind) => kind === "changed");

  const now = performance.now.bind(performance);
  t.mock.method(performance, "now", () => now() + 6_000);
  await save(ada, "tent");
  ada.doc.presence.set("after the edit");
  await heard.find((kind) => kind === "presence");
  assert.equal(heard.all.filter((kind) => kind === "changed").length, 1);
  await servers[1].disconnect({ user: "absent" });
  await until(bob.doc, () => bob.doc.map("m").has("tent"));
});
