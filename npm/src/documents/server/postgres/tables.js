// The statements that read and write documents. Each is a transaction of its own, so a process that pauses between
// two of them holds no lock. Only `deletions.js` runs several in one transaction.

import { randomInt } from "node:crypto";

import { Appends } from "./appends.js";
import { Reads } from "./reads.js";
import { SEEN_DELETIONS, UNSEEN_DELETION } from "./revisions.js";

/** @typedef {{ id: string, prefix: string | null, deletions: Uint8Array[] }} Entry */
/** @typedef {[number: number, stamp: number, bytes: Uint8Array]} Row */

/** After this long, a process that claimed a new document is presumed dead. */
const CLAIM_SECONDS = 10;
const PAGE_NAMES = 1_000;
/** A document with more or longer new rows is read alone, so that it does not delay others. */
const [TAIL_ROWS, TAIL_ROW_BYTES] = [32, 8 << 10];

export class Tables {
  #database;
  #schema;
  /** The last argument of each function. It is always passed, because an edited dump may leave its default wrong. */
  #home;
  /** Appends that share transactions. @type {Appends} */
  appends = new Appends(this);
  /** Reads that share transactions. @type {Reads} */
  reads = new Reads(this);

  /**
   * @param {import("./database.js").Queryable} database
   * @param {string} schema A quoted identifier.
   */
  constructor(database, schema) {
    this.#database = database;
    this.#schema = schema;
    this.#home = `'${schema}.documents'`;
  }

  /**
   * A name's document, if it has one, and its deletion records at the same moment.
   *
   * @param {string} name
   * @param {{ hasDeletions?: boolean }} [schema] A schema without revisions has no table for the records.
   * @returns {Promise<{ entry?: Entry, deletions: Uint8Array[] }>}
   */
  async find(name, { hasDeletions = true } = {}) {
    const records = `ARRAY(SELECT version FROM ${this.#schema}.deletions WHERE name = $1 ORDER BY number)`;
    const text = `
      SELECT id, prefix, ${hasDeletions ? records : "'{}'::bytea[]"} AS versions
      FROM (SELECT) AS one LEFT JOIN ${this.#schema}.documents ON name = $1 AND head > 0`;
    const [{ id, prefix, versions }] = await this.#query(text, [name]);
    const deletions = versions.map((/** @type {Buffer} */ version) => new Uint8Array(version));
    return { entry: id ? { id, prefix, deletions } : undefined, deletions };
  }

  /**
   * Resolves with whether this process should fill a new document. A claim only avoids duplicate work.
   *
   * @param {string} name
   */
  async claim(name) {
    const text = `
      INSERT INTO ${this.#schema}.documents AS d (name) VALUES ($1)
      ON CONFLICT (name) DO UPDATE SET changed_at = now()
        WHERE d.head = 0 AND d.changed_at < now() - interval '${CLAIM_SECONDS} seconds'
      RETURNING id`;
    return (await this.#query(text, [name])).length > 0;
  }

  /** @param {string} name */
  async dropClaim(name) {
    await this.#query(`DELETE FROM ${this.#schema}.documents WHERE name = $1 AND head = 0`, [name]);
  }

  /**
   * Stores the first row of a document, unless it has one, or its name has more deletion records than `seen`.
   *
   * @param {string} name
   * @param {Uint8Array} bytes
   * @param {number} seen
   */
  async create(name, bytes, seen) {
    const text = `
      WITH created AS (
        INSERT INTO ${this.#schema}.documents AS d (name, head, stamp) VALUES ($1, 1, $2)
        ON CONFLICT (name) DO UPDATE SET head = 1, stamp = $2, changed_at = now() WHERE d.head = 0
        RETURNING id, set_config('${SEEN_DELETIONS}', $4, true)
      )
      INSERT INTO ${this.#schema}.updates SELECT id, 1, $2, '{}', $3 FROM created`;
    await this.#query(text, [name, randomInt(2 ** 47), bytes, `${seen}`]).catch(async (error) => {
      const isOutdated = error.cause?.code === UNSEEN_DELETION && (await this.find(name)).deletions.length > seen;
      if (!isOutdated) throw error;
    });
  }

  /**
   * The rows after a cursor, or all rows if the cursor's row is gone.
   *
   * A commit whose wait for the synchronous standby was interrupted is visible, although a failover can lose it. A read
   * that finds anything new therefore waits for the standby itself. It does so in the same transaction, because a later
   * one could reach another primary.
   *
   * @param {string} id
   * @param {number[]} cursor
   * @param {{ awaitsStandby?: boolean }} [options] Without the wait, the read writes nothing.
   * @returns {Promise<{ rows: Row[], isWhole: boolean } | "deleted" | "lost" | "truncated">}
   */
  async read(id, cursor, { awaitsStandby = true } = {}) {
    // The subquery runs at most once, and only if its branch is taken.
    const wait = `
      CASE WHEN u.number IS NOT NULL OR d.name IS NULL THEN (SELECT ${this.#schema}.await_standby(${this.#home})) END`;
    const text = `
      SELECT d.name IS NULL AS deleted, c.number IS NULL AS whole, d.head, u.number, u.stamp, u.bytes,
        ${awaitsStandby ? wait : "NULL"} AS waited
      FROM ${this.#schema}.documents d
      LEFT JOIN ${this.#schema}.updates c ON c.document = $1 AND c.number = $2 AND c.stamp = $3
      LEFT JOIN LATERAL (
        SELECT * FROM ${this.#schema}.updates WHERE document = $1 AND number > coalesce(c.number, 0) ORDER BY number
      ) u ON true
      WHERE d.id = $1 AND d.head > 0 ORDER BY u.number`;
    const found = await this.#query(text, [id, ...cursor]);
    if (found.length === 0) return "lost";
    if (found[0].deleted) return "deleted";
    if (Number(found.at(-1).number ?? cursor[0]) !== Number(found[0].head)) return "truncated";
    return {
      rows: found.filter((row) => row.bytes).map((row) => [Number(row.number), Number(row.stamp), row.bytes]),
      isWhole: found[0].whole,
    };
  }

  /**
   * The rows after the cursors of several documents. It waits for the standby as `read` does.
   *
   * @param {import("./reads.js").Read[]} reads
   * @returns {Promise<(Row[] | undefined)[]>} Nothing for a document that needs `read`.
   */
  async readTails(reads) {
    const text = `
      SELECT ${this.#schema}.read_updates($1, $2, $3, ${TAIL_ROWS}, ${TAIL_ROW_BYTES}, ${this.#home}) AS tails`;
    const arrays = [reads.map(({ id }) => id), ...[0, 1].map((field) => reads.map(({ cursor }) => cursor[field]))];
    /** @type {([number, number, string][] | null)[]} */
    const tails = (await this.#query(text, arrays.map(arrayOf)))[0].tails;
    return tails.map((rows) => rows?.map(([number, stamp, bytes]) => [number, stamp, Buffer.from(bytes, "base64")]));
  }

  /**
   * @param {string} id
   * @param {import("./appends.js").Fields} fields
   * @returns {Promise<number | null>} The number of the new row, or `null` after a conflict.
   */
  async append(id, fields) {
    const text = `SELECT ${this.#schema}.append_update($1, $2, $3, $4, $5, $6, $7, true, ${this.#home}) AS number`;
    const [{ number }] = await this.#query(text, [id, ...fields]);
    return number === null ? null : Number(number);
  }

  /**
   * Appends to several documents in one transaction, without compaction. It skips those that are locked or gone, so it
   * cannot deadlock, and no document waits for the lock of another.
   *
   * @param {import("./appends.js").Append[]} appends
   * @returns {Promise<(number | null)[]>} What `append` returns for each, or 0 if it was skipped.
   */
  async appendUnlocked(appends) {
    const text = `SELECT to_json(${this.#schema}.append_updates($1, $2, $3, $4, $5, $6, $7, ${this.#home})) AS numbers`;
    const updates = appends.map(({ fields }) => fields[4]);
    let end = 1;
    const starts = [end, ...updates.map(({ length }) => (end += length))];
    const arrays = [
      appends.map(({ id }) => id),
      ...[0, 1, 2].map((field) => appends.map(({ fields }) => fields[field])),
      appends.map(({ fields }) => `"{${fields[3]}}"`),
      starts,
    ];
    return (await this.#query(text, [...arrays.map(arrayOf), Buffer.concat(updates)]))[0].numbers;
  }

  /**
   * The documents that are gone, or whose last row has another stamp.
   *
   * @param {string[]} ids
   * @param {number[]} stamps
   * @returns {Promise<string[]>}
   */
  async changed(ids, stamps) {
    const text = `
      SELECT o.id FROM unnest($1::uuid[], $2::bigint[]) AS o (id, stamp)
      LEFT JOIN ${this.#schema}.documents d USING (id) WHERE d.name IS NULL OR d.stamp <> o.stamp`;
    return (await this.#query(text, [ids, stamps].map(arrayOf))).map((row) => row.id);
  }

  /**
   * @param {string} id
   * @param {string} prefix
   * @returns {Promise<string>}
   */
  async recordPrefix(id, prefix) {
    const text = `UPDATE ${this.#schema}.documents SET prefix = coalesce(prefix, $2) WHERE id = $1 RETURNING prefix`;
    return (await this.#query(text, [id, prefix]))[0]?.prefix ?? prefix;
  }

  /**
   * @param {string} prefix
   * @param {"documents" | "deletions"} table
   * @returns {AsyncGenerator<string>}
   */
  async *names(prefix, table) {
    const text = `
      SELECT name FROM ${this.#schema}.${table}
      WHERE name > $1 AND name LIKE $2 AND ${table === "documents" ? "head > 0" : "number = 1"}
      ORDER BY name LIMIT ${PAGE_NAMES}`;
    const pattern = `${prefix.replace(/[\\%_]/g, "\\$&")}%`;
    for (let last = ""; last !== undefined;) {
      const page = await this.#query(text, [last, pattern]);
      for (const { name } of page) yield name;
      last = page[PAGE_NAMES - 1]?.name;
    }
  }

  /** @param {string} name */
  async delete(name) {
    await this.#query(`SELECT ${this.#schema}.delete_document($1, ${this.#home})`, [name]);
  }

  /** Commits the writes of a new document and an edit, and leaves no row behind. */
  async probeWrites() {
    await this.#query(`SELECT ${this.#schema}.probe_writes(${this.#home})`, []);
  }

  /** Fails on a standby and without the privilege to write. It writes nothing, so it does not wait for a standby. */
  async checkWritable() {
    await this.#query(`UPDATE ${this.#schema}.documents SET head = head WHERE false`, []);
  }

  /**
   * @param {string} text
   * @param {unknown[]} values
   */
  #query(text, values) {
    return this.#database.query(text, values);
  }
}

/**
 * An array literal. `pg` would escape each element, which numbers and UUIDs do not need.
 *
 * @param {unknown[]} elements
 */
function arrayOf(elements) {
  return `{${elements}}`;
}
