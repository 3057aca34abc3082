// The schema in PostgreSQL: upgrades from stored dumps, roles, and renames.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { after, test } from "node:test";

import { init } from "quorate";

import { run } from "../command.js";
import { contentsOf, defer, enter, save, scratch, serve } from "../hosts.js";
import { Postgres } from "../postgres.js";

await init();
const database = await Postgres.create();
after(() => database.remove());

const FIXTURE = await readFile(new URL("../schema-1.sql", import.meta.url), "utf8");
const STORED = { m: { map: true, tent: true }, notes: "crème 😀" };
const withKeys = (...keys) => ({
  ...STORED,
  m: { ...STORED.m, ...Object.fromEntries(keys.map((key) => [key, true])) },
});

/** A schema as the release wrote it, with the document `trip`. */
async function releasedSchema(postgres = database.newSchema()) {
  await database.sql(FIXTURE.replaceAll("released", postgres.schema));
  return postgres;
}

/** The release's statements. Its append repeats the bytes of the last row, which adds no edit. */
const released = {
  version: (schema) => database.sql(`SELECT max(version) FROM ${schema}.schema_version`),
  create: (schema, name) =>
    database.sql(`
      WITH created AS (
        INSERT INTO ${schema}.documents AS d (name, head, stamp) VALUES ('${name}', 1, 7)
        ON CONFLICT (name) DO UPDATE SET head = 1, stamp = 7, changed_at = now() WHERE d.head = 0 RETURNING id
      )
      INSERT INTO ${schema}.updates SELECT id, 1, 7, '{}', '\\x51520402ae8f288392d770000000000095207496' FROM created`),
  append: (schema, name) =>
    database.sql(`
      SELECT ${schema}.append_update(id, head, d.stamp, 8, '{}', bytes, NULL)
      FROM ${schema}.documents d JOIN ${schema}.updates ON document = id AND number = head WHERE name = '${name}'`),
  delete: (schema, name) => database.sql(`SELECT ${schema}.delete_document('${name}') IS NOT NULL`),
};

test("after the upgrade, the release's statements work, except on a name that was deleted permanently", async (t) => {
  const postgres = await releasedSchema();
  const { schema } = postgres;
  const server = await serve(t, { postgres });
  assert.deepEqual([await released.version(schema), await released.append(schema, "trip")], ["1", "5"]);
  await released.create(schema, "new");
  assert.deepEqual([await contentsOf(server, "trip"), await contentsOf(server, "new")], [STORED, {}]);
  assert.equal(await released.delete(schema, "new"), "t");

  await server.delete("trip");
  await assert.rejects(released.create(schema, "trip"), /deleted permanently/);
  await save(await enter(t, server, "/trip"), "stove");
  await assert.rejects(released.append(schema, "trip"), /deleted permanently/);
});

test("revision 3 opens with its documents, deletion records and a follower's progress", async (t) => {
  await database.restore(await readFile(new URL("../revision-3.sql", import.meta.url), "utf8"));
  const server = await serve(t, { postgres: { connectionString: database.url, schema: "released" } });
  const changes = {};
  const follower = await server.follow("index", ({ name, doc }) => {
    changes[name] = doc?.toJSON() ?? "deleted";
  });
  await follower.caughtUp();
  assert.deepEqual(changes, { trip: STORED, gone: "deleted" });
  assert.deepEqual(await contentsOf(server, "handled"), { m: { tent: true } });
  await assert.rejects(released.create("released", "gone"), /deleted permanently/);

  await save(await enter(t, server, "/trip"), "stove");
  await follower.caughtUp();
  assert.deepEqual(changes.trip, withKeys("stove"));
});

test("a role without DDL rights exports an old schema, and serves it once the owner has upgraded it", async (t) => {
  const postgres = await releasedSchema();
  const { schema } = postgres;
  await database.sql(`
    CREATE ROLE app LOGIN PASSWORD '${database.password}'; CREATE ROLE backup LOGIN PASSWORD '${database.password}';
    GRANT USAGE ON SCHEMA ${schema} TO app, backup;
    GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA ${schema} TO app;
    GRANT SELECT ON ALL TABLES IN SCHEMA ${schema} TO backup;
    ALTER DEFAULT PRIVILEGES REVOKE EXECUTE ON FUNCTIONS FROM PUBLIC`);
  const urlOf = (role) => database.url.replace("test:", `${role}:`);
  const backUp = async () =>
    (await run(["export", "--postgres", urlOf("backup"), "--postgres-schema", schema, "--out", await scratch(t)]))
      .stderr;
  const app = { schema, connectionString: urlOf("app") };
  assert.equal(await backUp(), "exported 1 document\n");
  await assert.rejects(serve(t, { postgres: app }), { code: "storage-failed", message: /upgrade the schema.*owns/ });

  await (await serve(t, { postgres })).close();
  const server = await serve(t, { postgres: app });
  const follower = await server.follow("index", () => {});
  await save(await enter(t, server, "/trip"), "stove");
  await follower.caughtUp();
  assert.equal(await server.unfollow("index"), true);
  await server.delete("other");
  assert.equal((await fetch(`http://127.0.0.1:${server.port}/healthz`)).status, 200);
  assert.equal(await backUp(), "exported 1 document and the deletion records of 1 name\n");
});

for (const isUpgraded of [false, true]) {
  test(`a schema moved ${isUpgraded ? "after" : "before"} its upgrade stays apart from its dump`, async (t) => {
    const [postgres, aside] = [await releasedSchema(), database.newSchema()];
    if (isUpgraded) await (await serve(t, { postgres })).close();
    const dump = await database.dump(postgres.schema);
    await database.sql(`ALTER SCHEMA ${postgres.schema} RENAME TO ${aside.schema}`);
    await database.restore(dump);
    const servers = [await serve(t, { postgres }), await serve(t, { postgres: aside })];
    await save(await enter(t, servers[1], "/trip"), "stove");
    assert.deepEqual(await contentsOf(servers[1], "trip"), withKeys("stove"));
    assert.ok(await released.append(aside.schema, "trip"));
    assert.equal(await servers[1].delete("trip"), true);
    assert.equal(await database.sql(`SELECT head FROM ${postgres.schema}.documents`), "4");
    assert.deepEqual(await contentsOf(servers[0], "trip"), STORED);
  });
}

test("a dump that is edited to another name stays apart from its original", async (t) => {
  const [original, copy] = [await releasedSchema(), database.newSchema()];
  const live = await serve(t, { postgres: original });
  // This edit misses the name wherever it is quoted.
  await database.restore((await database.dump(original.schema)).replaceAll(` ${original.schema}`, ` ${copy.schema}`));
  const server = await serve(t, { postgres: copy });
  await save(await enter(t, server, "/trip"), "stove");
  assert.equal(await server.delete("trip"), true);
  assert.deepEqual([await contentsOf(server, "trip"), await contentsOf(live, "trip")], [{}, STORED]);
});

test("a running server stops writing to a schema that is renamed, and continues when the name returns", async (t) => {
  const [postgres, aside] = [await releasedSchema(), database.newSchema()];
  const server = await serve(t, { postgres });
  const ada = await enter(t, server, "/trip");
  await database.sql(`ALTER SCHEMA ${postgres.schema} RENAME TO ${aside.schema}`);
  const saved = save(ada, "stove");
  assert.equal((await fetch(`http://127.0.0.1:${server.port}/healthz`)).status, 503);
  const other = await serve(t, { postgres: aside });
  assert.deepEqual(await contentsOf(other, "trip"), STORED);
  await database.sql(`ALTER SCHEMA ${aside.schema} RENAME TO ${postgres.schema}`);
  await saved;
  assert.deepEqual(await contentsOf(await serve(t, { postgres }), "trip"), withKeys("stove"));
});

test("an append that waits for a lock during a rename does not reach the schema that takes the name", async (t) => {
  const [{ schema }, aside] = [await releasedSchema(), database.newSchema()];
  await (await serve(t, { postgres: { ...aside, schema } })).close();
  const dump = await database.dump(schema);
  const holder = await database.connect();
  defer(t, () => holder.end());
  await holder.query(`BEGIN; SELECT FROM ${schema}.documents FOR UPDATE`);
  const refused = assert.rejects(released.append(schema, "trip"), /renamed/);
  await database.until("SELECT FROM pg_stat_activity WHERE wait_event_type = 'Lock'");
  await database.sql(`ALTER SCHEMA ${schema} RENAME TO ${aside.schema}`);
  await database.restore(dump);
  await Promise.all([holder.query("COMMIT"), refused]);
  assert.equal(await database.sql(`SELECT head FROM ${schema}.documents`), "4");
});
