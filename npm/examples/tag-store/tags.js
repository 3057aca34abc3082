import { createHash } from "node:crypto";

export const CREATE_TABLE = `
  CREATE TABLE IF NOT EXISTS tags (bucket text, object text, name text, value jsonb);
  CREATE INDEX IF NOT EXISTS tags_by_value ON tags (name, value, object);
  CREATE INDEX IF NOT EXISTS tags_by_bucket ON tags (bucket)`;

/** The name of the document that holds an object. */
export function bucketOf(object, buckets) {
  return `tags-${createHash("sha256").update(object).digest().readUIntBE(0, 6) % buckets}`;
}

/** Sets tags of an object, and removes those whose value is `null`. Resolves when that is stored. */
export async function tag(server, buckets, object, changes) {
  const { doc, release } = await server.open(bucketOf(object, buckets));
  try {
    const tags = doc.map("objects").map(object);
    for (const [name, value] of Object.entries(changes)) {
      if (value === null) tags.delete(name);
      else tags.set(name, value);
    }
  } finally {
    await release();
  }
}

/** Makes a bucket's rows equal to its document, and writes only the difference. A deleted bucket has no `doc`. */
export async function index({ name: bucket, doc, sql }) {
  await sql.query(
    `WITH wanted AS (
       SELECT o.key AS object, t.key AS name, t.value FROM jsonb_each($2) o, jsonb_each(o.value) t
     ), removed AS (
       DELETE FROM tags WHERE bucket = $1 AND (object, name, value) NOT IN (TABLE wanted)
     )
     INSERT INTO tags SELECT $1, * FROM wanted EXCEPT SELECT * FROM tags WHERE bucket = $1`,
    [bucket, JSON.stringify(doc?.map("objects").toJSON() ?? {})],
  );
}

/** The objects that have all of these tags. Pass at least one. */
export async function find(pool, tags) {
  const conditions = Object.entries(tags).map(([name, value]) => [name, JSON.stringify(value)]);
  const matches = conditions.map(
    (_, at) => `(SELECT object FROM tags WHERE name = $${2 * at + 1} AND value = $${2 * at + 2}) t${at}`,
  );
  const text = `SELECT object FROM ${matches.join(" NATURAL JOIN ")} ORDER BY object`;
  return (await pool.query(text, conditions.flat())).rows.map((row) => row.object);
}
