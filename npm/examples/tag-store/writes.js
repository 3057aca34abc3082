// Applies the changes of `TagClient` to the table.

import { checkName, labelName } from "./conditions.js";
import { checkText, invalid, toJson } from "./values.js";

/** @import { Pool, PoolClient } from "pg" */
/** @import { Change } from "quorate/tags" */
/** @typedef {{ replaces: boolean, tags: Map<string, string> }} Patch Each tag has its JSON. `null` removes it. */

/** The limit of `quorate-tags`. It also keeps a key within the size of an index entry. */
const KEY_BYTES = 1_024;

// Every batch locks its rows in the same order, so that no two deadlock.
const UPSERT = `
  INSERT INTO objects SELECT key, jsonb_strip_nulls(value -> 'tags') FROM jsonb_each($1) ORDER BY key COLLATE "C"
  ON CONFLICT (key) DO UPDATE SET tags = CASE
    WHEN ($1 -> excluded.key -> 'replaces')::boolean THEN excluded.tags
    ELSE jsonb_strip_nulls(objects.tags || ($1 -> excluded.key -> 'tags')) END
  RETURNING key, tags = '{}' AS "isEmpty"`;

/** @type {<T>(pool: Pool, work: (sql: PoolClient) => Promise<T>) => Promise<T>} */
export async function transaction(pool, work) {
  // A lost connection rejects its statement, but also emits `error`, which would end the process.
  const ignore = () => {};
  const sql = (await pool.connect()).on("error", ignore);
  try {
    await sql.query("BEGIN");
    const result = await work(sql);
    await sql.query("COMMIT");
    sql.off("error", ignore).release();
    return result;
  } catch (error) {
    // Closing the connection rolls the transaction back.
    sql.release(true);
    throw error;
  }
}

/**
 * Applies changes in order. Call it in a transaction.
 * @param {PoolClient} sql
 * @param {readonly (Change & { key: string })[]} changes
 */
export async function applyChanges(sql, changes) {
  /** @type {Map<string, Patch>} */
  const patches = new Map();
  for (const { key, ...change } of changes) {
    try {
      patches.set(checkKey(key), patchAfter(patches.get(key), change));
    } catch (error) {
      throw invalid(`the object ${JSON.stringify(key)}: ${/** @type {Error} */ (error).message}`);
    }
  }
  /** @type {(patch: Patch) => string} */
  const patchJson = ({ replaces, tags }) => `{"replaces":${replaces},"tags":${objectJson(tags, String)}}`;
  const { rows } = await sql.query(UPSERT, [objectJson(patches, patchJson)]);
  // An object without tags does not exist.
  const empty = rows.filter((row) => row.isEmpty).map((row) => row.key);
  if (empty.length > 0) await sql.query("DELETE FROM objects WHERE key = ANY ($1)", [empty]);
}

/** @type {(earlier: Patch | undefined, change: Change) => Patch} One statement cannot update a row twice. */
function patchAfter(earlier, change) {
  const { delete: replaces = false, tags = {}, addLabels = [], removeLabels = [], ...rest } = change;
  if (Object.keys(rest).length > 0) throw invalid(`unknown field "${Object.keys(rest)[0]}"`);
  if (addLabels.some((label) => removeLabels.includes(label))) throw invalid("a label is both added and removed");
  const patch = earlier && !replaces ? earlier : { replaces: Boolean(replaces), tags: new Map() };
  for (const [name, value] of tags instanceof Map ? tags : Object.entries(tags)) {
    if (value !== undefined) patch.tags.set(checkName(name), value === null ? "null" : toJson(value));
  }
  for (const label of addLabels) patch.tags.set(labelName(label), "true");
  for (const label of removeLabels) patch.tags.set(labelName(label), "null");
  return patch;
}

/** @type {(key: string) => string} */
function checkKey(key) {
  const bytes = Buffer.byteLength(checkText(key));
  if (bytes === 0 || bytes > KEY_BYTES) throw invalid(`a key must have 1 to ${KEY_BYTES} bytes`);
  return key;
}

/** @type {<T>(map: Map<string, T>, jsonOf: (value: T) => string) => string} */
const objectJson = (map, jsonOf) => `{${[...map].map(([name, value]) => `${JSON.stringify(name)}:${jsonOf(value)}`)}}`;
