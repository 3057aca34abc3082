// Keeps the table equal to a cluster of `quorate-tags`.

import { CREATE_TABLE } from "./tags.js";
import { applyChanges, transaction } from "./writes.js";

/** @import { Pool, PoolClient } from "pg" */
/** @import { FeedPage, TagClient } from "quorate/tags" */

// The key allows only one row. While `more` is true, the table lacks some objects or changes.
const CREATE_STATE = `
  CREATE TABLE IF NOT EXISTS mirror (one boolean PRIMARY KEY DEFAULT true CHECK (one), cursor text, more boolean)`;

/**
 * Applies each page of the feed, and then yields it. It continues where the last run stopped.
 * @param {TagClient} tags
 * @param {Pool} pool
 * @param {{ signal?: AbortSignal }} [options]
 * @returns {AsyncGenerator<FeedPage>}
 */
export async function* mirror(tags, pool, options) {
  await pool.query(`${CREATE_TABLE}; ${CREATE_STATE}`);
  // The first page clears the table, so a new mirror must not start on objects that someone else has written.
  await pool.query("INSERT INTO mirror SELECT WHERE NOT EXISTS (TABLE objects) ON CONFLICT DO NOTHING");
  const [state] = (await pool.query("SELECT cursor FROM mirror")).rows;
  if (!state) throw new Error("the table `objects` is in use, and is not a mirror; empty it to start one");

  let { cursor } = state;
  for await (const page of tags.follow({ cursor }, options)) {
    await transaction(pool, (sql) => applyPage(sql, cursor, page));
    cursor = page.cursor;
    yield page;
  }
}

/** @type {(pool: Pool) => Promise<unknown>} Afterwards, no mirror changes the table, not even one that still runs. */
export const endMirror = (pool) => pool.query("DELETE FROM mirror");

/** @type {(sql: PoolClient, previous: string | null, page: FeedPage) => Promise<void>} */
async function applyPage(sql, previous, { reset, objects, removed, more, cursor }) {
  // The cursor is stored with its page, so a crash loses both or neither.
  const { rowCount } = await sql.query("UPDATE mirror SET cursor = $1, more = $2 WHERE cursor IS NOT DISTINCT FROM $3", [
    cursor,
    more,
    previous,
  ]);
  if (rowCount === 0) throw new Error("the mirror was ended, or another process runs it");
  if (reset) await sql.query("DELETE FROM objects");
  await applyChanges(sql, [
    ...objects.map(({ key, tags, labels }) => ({ key, delete: true, tags, addLabels: labels })),
    // PostgreSQL cannot have stored such a key, and deleting its object is how you unblock the mirror.
    ...removed.filter((key) => !key.includes("\0")).map((key) => ({ key, delete: true })),
  ]);
}
