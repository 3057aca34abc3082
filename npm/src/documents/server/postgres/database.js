// Runs statements on the pool. A statement succeeds only if its commit has waited for the synchronous standby.

import { causedBy, messageOf } from "../../sync/failures.js";

/** @typedef {{ query(text: string, values?: unknown[]): Promise<any[]> }} Queryable */

const STUCK_SECONDS = 5;
const STUCK_COMMITS = `
  SELECT FROM pg_stat_activity
  WHERE wait_event = 'SyncRep' AND query_start < now() - interval '${STUCK_SECONDS} seconds' LIMIT 1`;
/** The timeout releases the locks of a process that pauses. */
const BEGIN = `
  BEGIN ISOLATION LEVEL READ COMMITTED;
  SET LOCAL lock_timeout = '10s';
  SET LOCAL idle_in_transaction_session_timeout = '20s'`;

export class Database {
  #pool;
  /**
   * A commit that waits for a standby keeps its database process even after the client has timed out. Further
   * commits would use up all of the database's connections, so after a failure the next query checks for that first.
   */
  #mayBeStuck = false;
  /** @type {Set<import("pg").PoolClient>} */
  #busy = new Set();

  /** @param {import("pg").Pool} pool */
  constructor(pool) {
    this.#pool = pool;
  }

  /**
   * Runs one statement as a transaction of its own.
   *
   * @type {Queryable["query"]}
   */
  query(text, values) {
    return this.#withConnection((connection) => connection.query(text, values));
  }

  /**
   * @template R
   * @param {(transaction: Queryable) => Promise<R>} task
   */
  transaction(task) {
    return this.#withConnection(async (connection) => {
      await connection.query(BEGIN);
      const result = await task(connection);
      await connection.query("COMMIT");
      return result;
    });
  }

  /**
   * Runs a write, and rejects before its timeout if it or an earlier commit is stuck waiting for a standby.
   *
   * @param {() => Promise<void>} write
   */
  async unlessStuck(write) {
    let timer;
    this.#mayBeStuck = true;
    const stuck = new Promise((_, reject) => {
      const look = () => {
        this.#mayBeStuck = true;
        this.query("SELECT").catch(reject);
      };
      timer = setTimeout(look, STUCK_SECONDS * 1_000 + 500);
    });
    try {
      await Promise.race([write(), stuck]);
    } finally {
      clearTimeout(timer);
    }
  }

  /** Fails the statements in flight, which may be waiting for a standby, and closes the pool. */
  async close() {
    const ended = this.#pool.end();
    for (const client of this.#busy) client.end().catch(() => {});
    await ended;
  }

  /**
   * The pool discards a connection whose task fails. That rolls back, and the next attempt can reach a new primary.
   *
   * @template R
   * @param {(connection: Queryable) => Promise<R>} task
   */
  async #withConnection(task) {
    const client = await this.#pool.connect().catch((cause) => this.#fail(cause));
    // An error of the connection also rejects its statement, or the next one.
    const ignore = () => {};
    this.#busy.add(client.on("error", ignore));
    /** @type {Queryable} */
    const connection = { query: (text, values) => confirmed(client, text, values).catch((cause) => this.#fail(cause)) };
    let hasFailed = true;
    try {
      if (this.#mayBeStuck && (await connection.query(STUCK_COMMITS)).length > 0) {
        this.#fail(new Error("commits are waiting for a synchronous standby"));
      }
      this.#mayBeStuck = false;
      const result = await task(connection);
      hasFailed = false;
      return result;
    } finally {
      this.#busy.delete(client);
      client.off("error", ignore).release(hasFailed);
    }
  }

  /**
   * @param {unknown} cause
   * @returns {never}
   */
  #fail(cause) {
    this.#mayBeStuck = true;
    throw databaseError(cause);
  }
}

/** @param {unknown} cause */
export function databaseError(cause) {
  // A host name with several addresses fails with one error for each.
  const first = cause instanceof AggregateError ? cause.errors[0] : cause;
  return causedBy("storage-failed", `PostgreSQL: ${messageOf(first)}`, cause);
}

/**
 * If the wait for the standby is cancelled, PostgreSQL reports success, and only warns that the commit may not be
 * replicated. The warning's text is translated and its SQLSTATE is generic, so its source identifies it. A proxy may
 * drop that field, and then any warning counts.
 *
 * @param {import("pg").PoolClient} client
 * @param {string} text
 * @param {unknown[]} [values]
 */
async function confirmed(client, text, values) {
  let wasCancelled = false;
  const onNotice = (/** @type {{ routine?: string, code?: string }} */ { routine, code }) => {
    wasCancelled ||= routine ? routine.startsWith("SyncRepWait") && code !== "00000" : code === "01000";
  };
  client.on("notice", onNotice);
  try {
    const { rows } = await client.query(text, values);
    if (wasCancelled) throw new Error("the wait for the synchronous standby was cancelled");
    return rows;
  } finally {
    client.off("notice", onNotice);
  }
}
