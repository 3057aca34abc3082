// The records of deletions in PostgreSQL.

import { withTemporaryDoc } from "../temporary.js";
import { readOnce } from "./log.js";
import { Tables } from "./tables.js";

/**
 * Adds a deletion record, and deletes the document in the same transaction if `decide` says so. The name is locked
 * meanwhile, so that no process appends to the document or creates it. Without the lock, a busy document could change
 * before every attempt.
 *
 * @param {import("./database.js").Database} database
 * @param {string} schema A quoted identifier.
 * @param {string} name
 * @param {import("../deletion-records.js").Decide} decide
 * @returns {Promise<{ outcome: import("../storage.js").DeletionOutcome, id: string }>}
 */
export function recordDeletion(database, schema, name, decide) {
  const lock = `
    INSERT INTO ${schema}.documents AS d (name) VALUES ($1)
    ON CONFLICT (name) DO UPDATE SET head = d.head RETURNING id, head > 0 AS stored`;
  const record = `
    INSERT INTO ${schema}.deletions (name, number, version)
    SELECT $1, coalesce(max(number), 0) + 1, $2 FROM ${schema}.deletions WHERE name = $1`;
  return database.transaction(async (transaction) => {
    const tables = new Tables(transaction, schema);
    const [{ id, stored }] = await transaction.query(lock, [name]);
    const { version, deletes } = await withTemporaryDoc(async (doc) => {
      if (stored) await readOnce(doc, tables, id);
      return decide(doc);
    });
    await transaction.query(record, [name, version]);
    if (!stored) await tables.dropClaim(name);
    else if (deletes) await tables.delete(name);
    return { outcome: stored ? (deletes ? "deleted" : "kept") : "absent", id };
  });
}
