// The followers' queues in PostgreSQL. A trigger fills them in the writer's transaction: see `revisions.js`.

import { setTimeout as sleep } from "node:timers/promises";

import { MOST_LISTED_FAILURES, requireSamePrefix } from "../follow/queue.js";
import { Jobs } from "./jobs.js";

/** @typedef {import("./database.js").Database} Database */

const BACKFILL_NAMES = 200;
const PURGED_ROWS = 10_000;
const POLL_MS = 25;

/**
 * @param {Database} database
 * @param {string} schema A quoted identifier.
 * @param {import("./jobs.js").NewPool} newPool
 * @returns {import("../follow/queue.js").Queues}
 */
export function postgresQueues(database, schema, newPool) {
  return {
    async open(name, settings) {
      const register = `
        INSERT INTO ${schema}.followers AS f (name, prefix) VALUES ($1, $2)
        ON CONFLICT (name) DO UPDATE SET prefix = f.prefix RETURNING id, prefix`;
      const [{ id, prefix }] = await database.query(register, [name, settings.prefix]);
      requireSamePrefix(name, prefix, settings.prefix);
      const follower = { ...settings, database, schema, id };
      return new PostgresQueue(follower, new Jobs(follower, newPool));
    },
    async remove(name) {
      // The row stays until its queue is empty, so that the next call completes a removal that was interrupted.
      const retire = `UPDATE ${schema}.followers SET name = NULL, backfilled_to = NULL WHERE name = $1 RETURNING id`;
      const existed = (await database.query(retire, [name])).length > 0;
      const retired = await database.query(`SELECT id FROM ${schema}.followers WHERE name IS NULL`);
      for (const { id } of retired) await purge(database, schema, id);
      return existed;
    },
  };
}

class PostgresQueue {
  #follower;
  #jobs;
  /** The transactions that may not have seen the follower. @type {string[] | undefined} */
  #writers;

  /**
   * @param {import("./jobs.js").Registration} follower
   * @param {Jobs} jobs
   */
  constructor(follower, jobs) {
    this.#follower = follower;
    this.#jobs = jobs;
  }

  take() {
    return this.#jobs.take();
  }

  async maintain() {
    if (!this.#jobs.isBackfilling) return;
    const { database, schema, id, prefix, delayMs } = this.#follower;
    // Such a transaction queues nothing, so its change would be lost if it committed after the backfill had passed.
    if (this.#writers?.length !== 0) this.#writers = await writersOf(database, schema, this.#writers);
    if (this.#writers.length > 0) return;
    // The queue stays short, so that new changes do not wait for the whole backfill.
    const text = `
      WITH turn AS (
        SELECT backfilled_to FROM ${schema}.followers WHERE id = $1 AND backfilled_to IS NOT NULL AND NOT EXISTS (
          SELECT FROM ${schema}.queue WHERE follower = $1 AND due <= now() - $3::interval AND attempts = 0
          ORDER BY due OFFSET ${BACKFILL_NAMES / 2}
        ) FOR UPDATE SKIP LOCKED
      ), page AS (
        INSERT INTO ${schema}.queue (id, follower, name, due)
        SELECT 0, $1, name, greatest(least(changed_at, now()), now() - $3::interval) FROM ${schema}.documents
        WHERE EXISTS (SELECT FROM turn) AND name > (SELECT backfilled_to FROM turn) AND name LIKE $2 AND head > 0
        ORDER BY name LIMIT ${BACKFILL_NAMES} RETURNING name
      )
      UPDATE ${schema}.followers SET backfilled_to = (SELECT max(name) FROM page HAVING count(*) = ${BACKFILL_NAMES})
      WHERE id = $1 AND EXISTS (SELECT FROM turn)`;
    await database.query(text, [id, `${prefix.replace(/[\\%_]/g, "\\$&")}%`, `${delayMs} ms`]);
  }

  async position() {
    const { database, schema, id } = this.#follower;
    return Number((await database.query(`SELECT max(id) FROM ${rowsOf(schema)}`, [id]))[0].max);
  }

  /** @param {number} position */
  async hasHandled(position) {
    const { database, schema, id } = this.#follower;
    const text = `
      SELECT FROM ${schema}.followers WHERE id = $1 AND name IS NOT NULL AND backfilled_to IS NULL
        AND (SELECT id FROM ${rowsOf(schema)} AND id <= $2 ORDER BY due LIMIT 1) IS NULL`;
    return (await database.query(text, [id, position])).length > 0;
  }

  async status() {
    const { database, schema, id } = this.#follower;
    const text = `
      SELECT count(DISTINCT name)::float8 AS pending,
        count(DISTINCT name) FILTER (WHERE attempts > 0)::float8 AS "failingCount",
        count(*) FILTER (WHERE id = 0 AND attempts = 0) > 0
          OR EXISTS (SELECT FROM ${schema}.followers WHERE id = $1 AND backfilled_to IS NOT NULL) AS backfilling,
        ARRAY(
          SELECT DISTINCT ON (name) json_build_object('name', name, 'attempts', attempts, 'error', error)
          FROM ${rowsOf(schema)} AND attempts > 0 ORDER BY name LIMIT ${MOST_LISTED_FAILURES}
        ) AS failing
      FROM ${rowsOf(schema)}`;
    return (await database.query(text, [id]))[0];
  }

  close() {
    return this.#jobs.close();
  }
}

/**
 * The rows of the follower `$1`, with the condition of the partial index.
 *
 * @param {string} schema
 */
function rowsOf(schema) {
  return `${schema}.queue WHERE follower = $1 AND due IS NOT NULL`;
}

/**
 * The transactions that are writing documents.
 *
 * @param {Database} database
 * @param {string} schema
 * @param {string[]} [among] An earlier result.
 * @returns {Promise<string[]>}
 */
async function writersOf(database, schema, among) {
  const text = `
    SELECT virtualtransaction AS id FROM pg_locks
    WHERE relation = '${schema}.documents'::regclass AND mode IN ('RowShareLock', 'RowExclusiveLock')
      AND database = (SELECT oid FROM pg_database WHERE datname = current_database())`;
  return (await database.query(text)).map(({ id }) => id).filter((id) => among?.includes(id) ?? true);
}

/**
 * Removes a retired follower. It waits for the writers that may still add rows, and for the calls of other servers,
 * whose rows are locked. No handler commits afterwards.
 *
 * @param {Database} database
 * @param {string} schema
 * @param {string} id
 */
async function purge(database, schema, id) {
  for (let writers; (writers = await writersOf(database, schema, writers)).length > 0;) await sleep(POLL_MS);
  const text = `
    WITH purged AS (
      DELETE FROM ${schema}.queue
      WHERE ctid = ANY (ARRAY(SELECT ctid FROM ${rowsOf(schema)} LIMIT ${PURGED_ROWS} FOR UPDATE SKIP LOCKED))
    )
    SELECT FROM ${rowsOf(schema)} LIMIT 1`;
  while ((await database.query(text, [id])).length > 0) await sleep(POLL_MS);
  await database.query(`DELETE FROM ${schema}.followers WHERE id = $1`, [id]);
}
