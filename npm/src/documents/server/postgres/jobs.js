// The transactions of a follower. Each removes a name from the queue, reads the document and runs the handler's SQL.

import { setTimeout as sleep } from "node:timers/promises";

import { databaseError } from "./database.js";
import { HandlerSql } from "./handler-sql.js";
import { readOnce } from "./log.js";
import { Tables } from "./tables.js";

/** @typedef {import("pg").PoolClient} Client */
/** @typedef {(config: import("pg").PoolConfig) => import("pg").Pool} NewPool */
/**
 * @typedef {import("../follow/queue.js").Settings & {
 *   database: import("./database.js").Database, schema: string, id: string
 * }} Registration
 */
/**
 * @typedef {object} Taken From `take_change`.
 * @property {string} name
 * @property {number} oldest The lowest ID of the removed rows.
 * @property {number} attempts
 * @property {boolean} hasMore
 * @property {string | null} document
 * @property {number} pid
 * @property {string} xid
 */

/** The database's timeouts are this much longer than the handler's. They free the locks of a process that pauses. */
const GRACE_MS = 10_000;
const [CANCEL_MS, CANCEL_AGAIN_MS] = [3_000, 25];
const LONGEST_TIMEOUT_MS = 2 ** 31 - 1;

export class Jobs {
  #follower;
  #pool;
  #begin;
  /** The connections in use. @type {Map<Client, { cancel(): Promise<void>, lost: AbortController } | undefined>} */
  #busy = new Map();
  #isClosed = false;
  /** As of the last `take`. A restore or a failover can make it true again. */
  isBackfilling = true;

  /**
   * @param {Registration} follower
   * @param {NewPool} newPool
   */
  constructor(follower, newPool) {
    const { schema, id, delayMs, timeoutMs, concurrency } = follower;
    const limitMs = Math.min(timeoutMs + GRACE_MS, LONGEST_TIMEOUT_MS);
    this.#follower = follower;
    // Handlers must not use up the writers' connections.
    this.#pool = newPool({ max: concurrency, query_timeout: limitMs });
    this.#pool.on("connect", (client) => {
      client.on("error", (error) => this.#busy.get(client)?.lost.abort(databaseError(error)));
    });
    // A crash may lose the commit, but it then restores the queue's rows too.
    this.#begin = `
      BEGIN ISOLATION LEVEL READ COMMITTED;
      SET LOCAL synchronous_commit = off;
      SET LOCAL statement_timeout = ${limitMs};
      SET LOCAL idle_in_transaction_session_timeout = ${limitMs};
      SELECT ${schema}.take_change('${id}', '${delayMs} ms', '${schema}.documents') AS taken;
      SAVEPOINT quorate_handler`;
  }

  /** @type {import("../follow/queue.js").Queue["take"]} */
  async take() {
    let client;
    try {
      client = await this.#pool.connect();
      this.#busy.set(client, undefined);
      if (this.#isClosed) throw new Error("the follower has stopped");
      const taken = [await client.query(this.#begin)].flat().at(-2)?.rows[0].taken;
      this.isBackfilling = taken?.isBackfilling ?? false;
      if (taken?.name && !this.#isClosed) return this.#jobOf(client, taken);
      await this.#end(client, "ROLLBACK");
      return taken ? "empty" : "removed";
    } catch (error) {
      if (client) this.#discard(client);
      throw databaseError(error);
    }
  }

  async close() {
    this.#isClosed = true;
    const discarded = [...this.#busy].map(async ([client, job]) => {
      await job?.cancel();
      this.#discard(client);
    });
    await Promise.all([this.#pool.end(), ...discarded]);
  }

  /**
   * @param {Client} client
   * @param {Taken} taken
   * @returns {import("../follow/queue.js").Job}
   */
  #jobOf(client, taken) {
    const { name, attempts, hasMore, document } = taken;
    const connection = {
      query: async (/** @type {string} */ text, /** @type {unknown[] | undefined} */ values) => {
        return (await client.query(text, values)).rows;
      },
    };
    const sql = new HandlerSql(client);
    const lost = new AbortController();
    this.#busy.set(client, { cancel: () => this.#cancel(sql, taken), lost });
    return {
      name,
      attempts,
      hasMore,
      lost: lost.signal,
      load: async (doc) => document !== null && readOnce(doc, new Tables(connection, this.#follower.schema), document),
      run: (call, signal) => sql.run(call, signal),
      // After an error that the handler caught, COMMIT alone would roll back and report success. The first statement
      // fails instead. It also checks deferred constraints while the savepoint still exists.
      finish: () => this.#end(client, "SET CONSTRAINTS ALL IMMEDIATE; COMMIT").catch((error) => sql.explain(error)),
      retry: async (error, afterMs) => {
        const requeue = this.#requeue(taken, error, afterMs);
        try {
          await this.#cancel(sql, taken);
          if (sql.isBusy) throw new Error("the statement was not cancelled");
          await client.query("ROLLBACK TO quorate_handler");
          await client.query(requeue);
          await this.#end(client, "COMMIT");
        } catch {
          // The transaction is lost, but the next attempt must still wait.
          this.#discard(client);
          await this.#pool.query(requeue);
        }
      },
    };
  }

  /**
   * The row keeps its ID, so that `caughtUp` still waits for it. It replaces the rows of changes during the call,
   * which would count as due and hold back the backfill.
   *
   * @param {Taken} taken
   * @param {string} error
   * @param {number} afterMs
   */
  #requeue({ name, oldest, attempts }, error, afterMs) {
    const { schema, id, delayMs } = this.#follower;
    const text = `
      WITH replaced AS (
        DELETE FROM ${schema}.queue WHERE name = $3 AND follower = $1 AND id IN (
          SELECT id FROM ${schema}.queue WHERE name = $3 AND follower = $1 AND id > $2 FOR UPDATE SKIP LOCKED
        )
      )
      INSERT INTO ${schema}.queue (id, follower, name, due, attempts, error)
      SELECT $2, id, $3, clock_timestamp() + $4::interval, $5, $6 FROM ${schema}.followers
      WHERE id = $1 AND name IS NOT NULL
      ON CONFLICT (name, follower, id) DO UPDATE SET due = excluded.due, attempts = $5, error = $6`;
    return { text, values: [id, oldest, name, `${afterMs - delayMs} ms`, attempts + 1, error.replaceAll("\0", "")] };
  }

  /**
   * A statement keeps running, with its locks, even after its connection has closed.
   *
   * @param {HandlerSql} sql
   * @param {Taken} taken
   */
  async #cancel(sql, { pid, xid }) {
    if (!sql.isBusy) return;
    // A request that arrives late must not hit another transaction.
    const text = "SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE pid = $1 AND backend_xid = $2";
    const repeat = async () => {
      // PostgreSQL ignores a request that overtakes the statement.
      while (sql.isBusy) {
        await this.#follower.database.query(text, [pid, xid]);
        await Promise.race([sql.settled, sleep(CANCEL_AGAIN_MS)]);
      }
    };
    await Promise.race([repeat().catch(() => {}), sleep(CANCEL_MS, undefined, { ref: false })]);
  }

  /**
   * @param {Client} client
   * @param {string} statements
   */
  async #end(client, statements) {
    await client.query(statements);
    if (this.#busy.delete(client)) client.release();
  }

  /** Closing a connection rolls back its transaction. @param {Client} client */
  #discard(client) {
    if (this.#busy.delete(client)) client.release(true);
  }
}
