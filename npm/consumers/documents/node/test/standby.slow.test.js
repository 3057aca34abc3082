// While the synchronous standby is away, no server acknowledges or relays anything, however a commit's wait ends.
// A standby that never connects stands for one that is down. `cluster.slow.test.js` has the failovers.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";

import { init } from "quorate";

import { run } from "../command.js";
import { defer, enter, save, serve, until, visit } from "../hosts.js";
import { Postgres } from "../postgres.js";

await init();
const database = await Postgres.create();
after(() => database.remove());
// The server must not depend on these defaults. The second one hides the warning of a cancelled wait.
await database.configure("synchronous_commit", "local");
await database.configure("client_min_messages", "error");

const WAITING = "FROM pg_stat_activity WHERE wait_event = 'SyncRep'";

/** Returns the function that lets commits finish again. */
async function loseStandby(t) {
  const repair = () => database.configure("synchronous_standby_names", "");
  defer(t, repair);
  await database.configure("synchronous_standby_names", "absent");
  // The checkpointer applies the setting a little later. A commit that waits shows that it has.
  while (!(await isWaiting(database.sql("SET synchronous_commit = on; CREATE TABLE t (); DROP TABLE t"))));
  await endWaits("pg_cancel_backend");
  return repair;
}

/** Resolves with `true` when `count` commits wait for the standby, or with `false` if a promise settles first. */
async function isWaiting(promises, count = 1) {
  let hasSettled = false;
  for (const promise of [promises].flat()) promise.finally(() => (hasSettled = true)).catch(() => {});
  while (!hasSettled && Number(await database.sql(`SELECT count(*) ${WAITING}`)) < count) await sleep(20);
  return !hasSettled;
}

/** Signals the commits that wait, and resolves when their rows are visible. */
async function endWaits(signal) {
  const ended = await database.sql(`SELECT string_agg(backend_xid::text, ','), bool_and(${signal}(pid)) ${WAITING}`);
  const ids = `'{${ended.split("|")[0]}}'::text[]`;
  await database.until(`SELECT FROM pg_stat_activity WHERE backend_xid::text = ANY (${ids}) HAVING count(*) = 0`);
}

const ENDINGS = {
  "is cancelled": () => endWaits("pg_cancel_backend"),
  "is terminated": () => endWaits("pg_terminate_backend"),
  "ends in a crash": () => database.crash().then(database.start),
};

for (const [ending, endWait] of Object.entries(ENDINGS)) {
  test(`an edit whose wait ${ending} is not acknowledged or relayed until the standby has it`, async (t) => {
    const postgres = database.newSchema();
    const servers = [await serve(t, { postgres }), await serve(t, { postgres })];
    const [ada, bob] = await Promise.all(servers.map((server) => enter(t, server, "/trip")));
    await save(ada, "tent");
    const repair = await loseStandby(t);
    const outcomes = [save(ada, "stove"), until(bob.doc, () => bob.doc.map("m").has("stove"))];
    assert.ok(await isWaiting(outcomes));
    await endWait();
    assert.equal(await database.sql(`SELECT head FROM ${postgres.schema}.documents`), "3");
    assert.ok(await isWaiting(outcomes, 2));

    const fresh = await serve(t, { postgres });
    outcomes.push(visit(t, fresh, "/trip").connection.synced);
    assert.ok(await isWaiting(outcomes, 3));
    await repair();
    await Promise.all(outcomes);
  });
}

test("a creation or deletion whose wait is cancelled fails, and its repetition waits", async (t) => {
  const postgres = database.newSchema();
  const server = await serve(t, { postgres });
  await server.open("old");
  const other = await serve(t, { postgres });
  await server.close();
  const repair = await loseStandby(t);
  const calls = [...Array(2).fill(() => other.delete("old")), () => other.open("new")];
  for (const call of calls) {
    const result = call();
    assert.ok(await isWaiting(result), `${call}`);
    await endWaits("pg_cancel_backend");
    await assert.rejects(result, { code: "storage-failed", message: /standby was cancelled/ });
  }
  const opened = other.open("new");
  assert.ok(await isWaiting(opened));
  // An export does not wait.
  const { stdout } = await run(["export", "--postgres", database.url, "--postgres-schema", postgres.schema]);
  assert.equal(JSON.parse(stdout).name, "new");
  await repair();
  await opened;
});

test("a server closes while its health check waits for the standby", async (t) => {
  const server = await serve(t, { postgres: { ...database.newSchema(), query_timeout: 0 } });
  await loseStandby(t);
  void fetch(`http://127.0.0.1:${server.port}/healthz`).catch(() => {});
  await database.until(`SELECT ${WAITING}`);
  await server.close();
  assert.deepEqual(server.warnings.all, []);
});
