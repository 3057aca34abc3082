// `server.follow` on both kinds of storage.

import assert from "node:assert/strict";
import { fork } from "node:child_process";
import { randomInt } from "node:crypto";
import { once } from "node:events";
import { appendFile, cp, readFile, readdir } from "node:fs/promises";
import { basename, join } from "node:path";
import { after, describe, test } from "node:test";

import { Registry } from "prom-client";
import { init } from "quorate";

import { copyTo } from "../follow-server.js";
import { Recorder, contentsOf, defer, enter, namesOf, save, scratch, serve } from "../hosts.js";
import { Postgres } from "../postgres.js";
import { storagesOn } from "../storages.js";

await init();
const database = await Postgres.create();
after(() => database.remove());

const storages = storagesOn(database);
const EFFORT = Number(process.env.QUORATE_EFFORT ?? 5);
const ROUNDS = Math.ceil((12 * EFFORT) / 100);
const IDLE = { backfilling: false, pending: 0, failing: [] };
const forever = () => new Promise(() => {});

async function set(server, name, value) {
  const { doc, release } = await server.open(name);
  doc.map("m").set("value", value);
  await release();
}

/** Starts a follower that records its calls and then runs `act`. */
async function follow(server, { act, ...options } = {}) {
  const calls = new Recorder();
  const handler = (change) => {
    calls.add({ ...change, value: change.doc ? change.doc.map("m").get("value") : "deleted" });
    return act?.(change, calls.all.length);
  };
  const follower = await server.follow("journal", handler, { delayMs: 0, ...options });
  /** The last value of each document that was handled since the previous call. */
  async function handled() {
    await follower.caughtUp();
    return Object.fromEntries(calls.all.splice(0).map(({ name, value }) => [name, value]));
  }
  return { ...follower, calls, handled };
}

/** The name and the text of every file below a directory. */
async function filesIn(dir) {
  const read = async (file) => [file, await readFile(join(dir, file), "utf8").catch(() => "")];
  return Object.fromEntries(await Promise.all((await readdir(dir, { recursive: true })).map(read)));
}

async function everythingIn({ dir, postgres }) {
  return dir ? JSON.stringify(await filesIn(dir)) : database.dump(postgres.schema);
}

/** A server on PostgreSQL with the document `a`, and a table for handlers. */
async function withTable(t) {
  const postgres = database.newSchema();
  const server = await serve(t, { postgres });
  const table = `${postgres.schema}.calls`;
  await database.sql(`CREATE TABLE ${table} (call integer UNIQUE DEFERRABLE INITIALLY DEFERRED)`);
  await set(server, "a", 1);
  return { server, postgres, table, schema: postgres.schema };
}

/** Begins a transaction with a statement. Returns the function that commits it. */
async function begin(t, statement) {
  const client = await database.connect();
  defer(t, () => client.end());
  await client.query(`BEGIN; ${statement}`);
  return () => client.query("COMMIT");
}

/** Each gets a server on an empty storage, and that storage's options. */
const onBoth = {
  async "the backfill, edits and deletions under the prefix arrive"(t, server) {
    for (const name of ["é_/a", "é_/b", "éx/c"]) await set(server, name, 1);
    const follower = await follow(server, { prefix: "e\u0301_", act: ({ doc }) => doc?.map("m").set("private", 1) });
    assert.deepEqual(await follower.handled(), { "é_/a": 1, "é_/b": 1 });
    assert.deepEqual(await contentsOf(server, "é_/a"), { m: { value: 1 } });
    await server.delete("é_absent");
    await set(server, "éx/c", 2);
    assert.deepEqual(await follower.handled(), {});

    await Promise.all([server.delete("é_/a"), server.delete("é_/b"), contentsOf(server, "é_new")]);
    assert.deepEqual(await follower.handled(), { "é_/a": "deleted", "é_/b": "deleted", é_new: undefined });
    await save(await enter(t, server, encodeURI("/é_new")), "value", 3);
    assert.deepEqual([await follower.handled(), await follower.status()], [{ é_new: 3 }, IDLE]);
    assert.deepEqual([await namesOf(server), server.warnings.all], [["é_new", "éx/c"], []]);
  },

  async "changes accumulate until a restart, and unfollow starts over"(t, server, options) {
    for (const name of ["a", "b", "c"]) await set(server, name, 1);
    const first = await follow(server);
    await first.caughtUp();
    await first.stop();
    for (const value of [2, 3]) await set(server, "a", value);
    await server.delete("b");
    assert.deepEqual(await first.status(), { ...IDLE, pending: 2 });
    await server.close();
    const next = await serve(t, options);
    await assert.rejects(follow(next, { prefix: "a" }), { code: "bad-argument", message: /unfollow/ });
    assert.deepEqual(await (await follow(next)).handled(), { a: 3, b: "deleted" });
    assert.deepEqual([await next.unfollow("journal"), await next.unfollow("journal")], [true, false]);
    assert.deepEqual(await (await follow(next)).handled(), { a: 3, c: 1 });
  },

  async "a long backfill keeps the queue short, and continues after a stop"(t, server) {
    for (let batch = 0; batch < 10; batch++) {
      await Promise.all(Array.from({ length: 25 }, (_, at) => contentsOf(server, `${batch}-${at}`)));
    }
    const first = await follow(server, { concurrency: 3, act: (_, call) => call > 10 && forever() });
    await first.calls.find((_, at) => at === 12);
    const { backfilling, pending } = await first.status();
    await first.stop();
    assert.deepEqual([backfilling, pending < 240, first.calls.all.length], [true, true, 13]);
    assert.equal(Object.keys(await (await follow(server)).handled()).length, 240);
  },

  async "a change during a call gets a later call, and does not wait"(t, server) {
    await set(server, "a", 1);
    const gate = new Recorder();
    const follower = await follow(server, { act: () => gate.find() });
    await follower.calls.find();
    await set(server, "a", 2);
    await set(server, "b", 1);
    await follower.calls.find(({ name }) => name === "b");
    assert.equal(follower.calls.all.length, 2);
    gate.add();
    assert.deepEqual(await follower.handled(), { a: 2, b: 1 });
  },

  async "no call starts before delayMs"(t, server) {
    const slow = await follow(server, { delayMs: 3_600_000 });
    await set(server, "a", 1);
    await (await server.follow("quick", () => {})).caughtUp();
    assert.deepEqual([slow.calls.all, (await slow.status()).pending], [[], 1]);
  },

  async "a failing document is reported and retried, and blocks no other"(t, server) {
    await set(server, "bad", 1);
    const act = ({ doc }) => assert.notEqual(doc.map("m").get("value"), 1, "broken");
    const follower = await follow(server, { act, concurrency: 1 });
    const handled = follower.handled();
    assert.match(await server.warnings.find(), /"journal" failed on the document "bad" \(broken\). Retrying in 1 s/);
    await set(server, "good", 2);
    await follower.calls.find(({ value }) => value === 2);
    const [{ name, attempts, error }] = (await follower.status()).failing;
    assert.deepEqual([name, attempts > 0, error], ["bad", true, "broken"]);
    const metrics = await (await fetch(`http://127.0.0.1:${server.port}/metrics`)).text();
    assert.match(metrics, /follower_failing_documents{follower="journal"} 1/);
    assert.match(metrics, /follower_pending_documents{follower="journal"} [12]/);
    assert.match(metrics, /follower_calls_total{follower="journal",outcome="failed"} [1-9]/);
    await set(server, "bad", 3);
    assert.deepEqual([await handled, (await follower.status()).failing], [{ bad: 3, good: 2 }, []]);
  },

  async "stop, unfollow and close abort a call without awaiting it"(t, server, options) {
    await set(server, "a", 1);
    for (const end of [({ stop }) => stop(), () => server.unfollow("journal"), () => server.close()]) {
      const follower = await follow(server, { act: ({ sql }) => sql?.query("SELECT pg_sleep(600)") ?? forever() });
      const { signal } = await follower.calls.find();
      await Promise.all([assert.rejects(follower.caughtUp(), { code: "closed" }), end(follower)]);
      assert.equal(signal.reason.code, "closed");
      await assert.rejects(follower.caughtUp(), { code: "closed" });
    }
    await assert.rejects(follow(server), { code: "closed" });
    assert.deepEqual([await (await follow(await serve(t, options))).handled(), server.warnings.all], [{ a: 1 }, []]);
  },

  async "a follower keeps no contents of a deleted document, even in an error"(t, server, options) {
    await set(server, "secret", "private");
    const follower = await follow(server, {
      act: ({ doc }) => doc?.map("m").get("value") === 2 && assert.fail("private"),
    });
    await follower.caughtUp();
    await set(server, "secret", 2);
    await server.warnings.find();
    await follower.stop();
    await server.delete("secret");
    assert.doesNotMatch(await everythingIn(options), /private/);
  },

  async "what another server stores arrives"(t, server, options) {
    const follower = await follow(server);
    await follower.caughtUp();
    await set(await serve(t, options), "a", 1);
    await follower.calls.find(({ value }) => value === 1);
  },
};

/** What a handler does after its INSERT, and the warning that it causes. */
const failures = {
  "a throw": [() => assert.fail("nul \0"), /nul/],
  "a swallowed error": [(sql) => sql.query("SELECT 1 / 0").catch(() => {}), /division by zero/],
  "an error that is not awaited": [(sql) => void sql.query("SELECT 1 / 0"), /division by zero/],
  "a deferred constraint": [(sql, table) => sql.query(`INSERT INTO ${table} VALUES (1)`), /duplicate key/],
  "a COMMIT": [(sql) => sql.query("COMMIT"), /already runs in a transaction/],
  "a hanging handler": [forever, /timed out/, 500],
  "hanging statements": [(sql) => [1, 2].map(() => sql.query("SELECT pg_sleep(600)")), /timed out/, 500],
  "a lost connection": [(sql) => sql.query("SELECT pg_terminate_backend(pg_backend_pid())").catch(forever), /terminat/],
};

describe("followers", { concurrency: 8 }, () => {
  for (const [kind, create] of Object.entries(storages)) {
    for (const [title, check] of Object.entries(onBoth)) {
      test(`${kind}: ${title}`, async (t) => {
        const { options } = await create(t);
        await check(t, await serve(t, { ...options, metrics: new Registry() }), options);
      });
    }
  }

  for (const [title, [fail, warning, timeoutMs]] of Object.entries(failures)) {
    test(`the SQL of a call is rolled back after ${title}`, async (t) => {
      const { server, table } = await withTable(t);
      async function act({ sql }, call) {
        await sql.query(`INSERT INTO ${table} VALUES ($1)`, [call]);
        if (call === 1) return fail(sql, table);
        assert.equal((await follower.status()).failing.length, 1);
      }
      const follower = await follow(server, { act, timeoutMs, concurrency: 1 });
      await follower.caughtUp();
      assert.match(server.warnings.all[0], warning);
      assert.equal(await database.sql(`TABLE ${table}`), `${follower.calls.all.length}`);
      for (const { sql } of follower.calls.all) await assert.rejects(sql.query("SELECT"), { code: "closed" });
    });
  }
});

test("bad arguments are refused", async (t) => {
  const server = await serve(t);
  const running = server.follow("running", forever);
  const options = [5, null, { delay: 1 }, { prefix: 1 }, { delayMs: -1 }, { timeoutMs: Infinity }, { concurrency: 0 }];
  for (const parameters of [
    ...["running", "", "Tags", "../a", "a".repeat(64), 7].map((name) => [name, forever]),
    ...options.map((each) => ["a", forever, each]),
    ["a"],
  ]) {
    await assert.rejects(server.follow(...parameters), { code: "bad-argument" });
  }
  await Promise.all([running, assert.rejects(server.unfollow("../a"), { code: "bad-argument" })]);
});

test("a call waits for the writer that relies on its row in the queue", async (t) => {
  const { server, schema } = await withTable(t);
  const first = await follow(server);
  await first.caughtUp();
  await first.stop();
  for (const value of [2, 3]) await set(server, "a", value);
  assert.equal(await database.sql(`SELECT count(*) FROM ${schema}.queue`), "1");
  const commit = await begin(t, `SELECT ${schema}.delete_document('a')`);
  const follower = await follow(server);
  await database.until(`SELECT FROM pg_locks WHERE NOT granted OR NOT EXISTS (TABLE ${schema}.queue)`);
  await commit();
  assert.deepEqual(await follower.handled(), { a: "deleted" });
});

test("the backfill waits for a writer that has not seen the follower", async (t) => {
  const { server, schema } = await withTable(t);
  const commit = await begin(t, `SELECT ${schema}.delete_document('a')`);
  const follower = await follow(server);
  for (const name of ["b", "c"]) {
    await set(server, name, 1);
    await follower.calls.find((call) => call.name === name);
  }
  await commit();
  assert.deepEqual(await follower.handled(), { b: 1, c: 1 });
});

test("unfollow waits for the call of another server, and stops its follower", async (t) => {
  const { server, postgres, schema, table } = await withTable(t);
  const act = async ({ sql }) => {
    await database.until(`SELECT WHERE NOT EXISTS (SELECT FROM ${schema}.followers WHERE name = 'journal')`);
    await sql.query(`INSERT INTO ${table} VALUES (1)`);
  };
  const follower = await follow(server, { act, concurrency: 1 });
  await follower.calls.find();
  await (await serve(t, { postgres })).unfollow("journal");
  assert.equal(await database.sql(`TABLE ${table}`), "1");
  await assert.rejects(follower.caughtUp(), { code: "closed" });
});

test("a follower continues in a renamed schema, and in its dump", async (t) => {
  const { server, postgres, schema } = await withTable(t);
  await (await follow(server)).caughtUp();
  await server.close();
  const [dump, aside] = [await database.dump(schema), database.newSchema()];
  await database.sql(`ALTER SCHEMA ${schema} RENAME TO ${aside.schema}`);
  await database.restore(dump);
  for (const each of [aside, postgres]) {
    const moved = await serve(t, { postgres: each });
    await set(moved, each.schema, 2);
    assert.deepEqual(await (await follow(moved)).handled(), { [each.schema]: 2 });
  }
});

test("directory: a deletion arrives after a crash during the document's first call", async (t) => {
  const [server, dir] = [await serve(t), await scratch(t)];
  await set(server, "a", 1);
  await (await follow(server, { act: forever })).calls.find();
  await assert.rejects(follow(await serve(t, { dir: server.dir })), { code: "directory-in-use" });
  await cp(server.dir, dir, { recursive: true, filter: (path) => !basename(path).startsWith("lock-") });
  await appendFile(join(dir, ".followers/journal.d/journal"), '["torn');
  const restarted = await serve(t, { dir });
  await restarted.delete("a");
  assert.deepEqual(await (await follow(restarted)).handled(), { a: "deleted" });
});

/** Runs a server in a process until its follower has made some calls. `progress` waits for more. */
async function startProcess(t, job) {
  const child = fork(new URL("../follow-server.js", import.meta.url), [JSON.stringify(job)]);
  const exited = once(child, "exit");
  const kill = () => child.kill("SIGKILL") && exited;
  defer(t, kill);
  async function progress() {
    for (let calls = randomInt(5, 20); calls > 0; calls--) {
      assert.equal((await Promise.race([once(child, "message"), exited]))[0], "called");
    }
  }
  await progress();
  return { kill, progress };
}

for (const [kind, create] of Object.entries(storages)) {
  test(`${kind}: after two servers and their followers are killed, the copies equal the documents`, async (t) => {
    const { options } = await create(t);
    if (options.postgres) await database.sql("CREATE TABLE copies (name text PRIMARY KEY, contents text)");
    // In a directory, a follower belongs to one process.
    const jobOf = async (follower) =>
      options.dir ? { follower, target: await scratch(t) } : { follower: "shared", target: "copies" };
    const jobs = [await jobOf("one"), await jobOf("two")];
    for (let round = 0; round < ROUNDS; round++) {
      const children = await Promise.all(jobs.map((job) => startProcess(t, { ...job, options, round })));
      if (options.postgres && round % 4 === 0) await database.crash().then(database.start);
      for (const { progress, kill } of children) await progress().then(kill);
    }
    const server = await serve(t, options);
    const copies = [];
    for (const { follower, target } of jobs) {
      const { caughtUp, stop } = await server.follow(follower, copyTo(target));
      await caughtUp().then(stop);
      const query = "SELECT json_object_agg(name, contents) FROM copies";
      copies.push(options.dir ? await filesIn(target) : JSON.parse(await database.sql(query)));
    }
    const documents = {};
    for (const name of await namesOf(server)) documents[name] = JSON.stringify(await contentsOf(server, name));
    assert.match(JSON.stringify(documents), /edits/);
    assert.deepEqual(copies, [documents, documents]);
  });
}
