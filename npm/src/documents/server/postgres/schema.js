// The tables and functions in PostgreSQL, and their versions. `products/documents/core/FORMAT.md` describes them.

import { QuorateError } from "../../../shared/error.js";
import { causedBy } from "../../sync/failures.js";
import { databaseError } from "./database.js";
import { REVISIONS } from "./revisions.js";

/**
 * The statements that lead to each version, starting with 1. Released entries never change.
 *
 * @type {((schema: string) => string)[]}
 */
const MIGRATIONS = [
  (schema) => `
    CREATE TABLE ${schema}.schema_version (version integer PRIMARY KEY);

    CREATE TABLE ${schema}.documents (
      id uuid PRIMARY KEY DEFAULT gen_random_uuid(),
      name text COLLATE "C" UNIQUE,
      prefix text,
      head bigint NOT NULL DEFAULT 0,
      stamp bigint NOT NULL DEFAULT 0,
      changed_at timestamptz NOT NULL DEFAULT now()
    ) WITH (fillfactor = 50);

    CREATE TABLE ${schema}.updates (
      document uuid REFERENCES ${schema}.documents ON DELETE CASCADE,
      number bigint,
      stamp bigint NOT NULL,
      authors integer[] NOT NULL,
      bytes bytea NOT NULL,
      PRIMARY KEY (document, number)
    );

    CREATE TABLE ${schema}.free_ids (
      document uuid REFERENCES ${schema}.documents ON DELETE CASCADE,
      last_event text,
      given_at timestamptz NOT NULL DEFAULT now(),
      database_start timestamptz NOT NULL DEFAULT pg_postmaster_start_time(),
      PRIMARY KEY (document, last_event)
    );

    -- Whatever the session's default is, a commit must be durable before it returns.
    CREATE FUNCTION ${schema}.require_durability() RETURNS trigger LANGUAGE plpgsql AS $$
    BEGIN
      IF current_setting('synchronous_commit') = 'off' THEN
        PERFORM set_config('synchronous_commit', 'on', true);
      END IF;
      RETURN NULL;
    END $$;
    CREATE TRIGGER durable BEFORE INSERT OR UPDATE ON ${schema}.documents
      EXECUTE FUNCTION ${schema}.require_durability();
    CREATE TRIGGER durable BEFORE DELETE ON ${schema}.free_ids
      EXECUTE FUNCTION ${schema}.require_durability();

    -- Returns the number of the new row, or NULL after a conflict. The checks are statements of their own, so they
    -- see the appends that committed while this one waited for the document's row.
    CREATE FUNCTION ${schema}.append_update(
      doc uuid, after_number bigint, after_stamp bigint,
      new_stamp bigint, new_authors integer[], new_bytes bytea, new_snapshot bytea
    ) RETURNS bigint LANGUAGE plpgsql SET lock_timeout = '10s' AS $$
    DECLARE
      new_number bigint;
    BEGIN
      SELECT head + 1 INTO new_number FROM ${schema}.documents WHERE id = doc FOR NO KEY UPDATE;
      IF NOT EXISTS (
        SELECT FROM ${schema}.updates WHERE document = doc AND number = after_number AND stamp = after_stamp
      ) OR EXISTS (
        SELECT FROM ${schema}.updates WHERE document = doc AND number > after_number AND authors && new_authors
      ) THEN
        RETURN NULL;
      END IF;
      UPDATE ${schema}.documents SET head = new_number, stamp = new_stamp, changed_at = now() WHERE id = doc;
      INSERT INTO ${schema}.updates VALUES (doc, new_number, new_stamp, new_authors, new_bytes);
      IF new_snapshot IS NOT NULL THEN
        UPDATE ${schema}.updates SET bytes = new_snapshot WHERE document = doc AND number = after_number;
        DELETE FROM ${schema}.updates WHERE document = doc AND number < after_number;
      END IF;
      RETURN new_number;
    END $$;

    -- The ID stays for a day, so that a process can tell a deleted document from one that a failover lost.
    CREATE FUNCTION ${schema}.delete_document(doc_name text) RETURNS uuid LANGUAGE plpgsql AS $$
    DECLARE
      doc uuid;
    BEGIN
      UPDATE ${schema}.documents SET name = NULL, prefix = NULL, changed_at = now()
        WHERE name = doc_name AND head > 0 RETURNING id INTO doc;
      DELETE FROM ${schema}.updates WHERE document = doc;
      DELETE FROM ${schema}.free_ids WHERE document = doc;
      DELETE FROM ${schema}.documents WHERE name IS NULL AND changed_at < now() - interval '1 day';
      RETURN doc;
    END $$;`,
];

/**
 * Creates or upgrades the schema. A schema that is current needs no privilege to create anything.
 *
 * @param {import("pg").Pool} pool
 * @param {string} schema A quoted identifier.
 */
export async function migrate(pool, schema) {
  for (let state = await inspect(pool, schema); ;) {
    const { version, revision } = state;
    const statements = nextStep(schema, state);
    if (!statements) return;
    // The statements of one message are one transaction. Writes queue behind it while it waits for a lock.
    const failure = await pool.query(`SET LOCAL lock_timeout = '10s'; ${statements}`).catch((error) => error);
    state = await inspect(pool, schema);
    // Of processes that start together, all but one fail here, and then find the work done.
    if (state.version !== version || state.revision !== revision) continue;
    if (version === 0) throw failure;
    const what = `cannot upgrade the schema ${schema} (${databaseError(failure).message})`;
    const advice = "Start one server of this release as the role that owns the schema and its tables.";
    throw causedBy("storage-failed", `${what}. ${failure.code === "42501" ? advice : "Nothing was changed."}`, failure);
  }
}

/**
 * Rejects unless this release can read the schema. Changes nothing.
 *
 * @param {import("pg").Pool} pool
 * @param {string} schema A quoted identifier.
 * @returns {Promise<{ hasDeletions: boolean }>} Whether it has the table of deletion records.
 */
export async function requireSchema(pool, schema) {
  const { version, revision } = await inspect(pool, schema);
  if (version === MIGRATIONS.length) return { hasDeletions: revision > 0 };
  const what = `no server of this release has used the schema ${schema} in this database`;
  throw new QuorateError("bad-argument", `${what}. Check the URL and the schema's name.`);
}

/**
 * The statements that are due next, if any.
 *
 * @param {string} schema
 * @param {Awaited<ReturnType<typeof inspect>>} state
 */
function nextStep(schema, { hasSchema, version, revision }) {
  if (version < MIGRATIONS.length) {
    return `${hasSchema ? "" : `CREATE SCHEMA ${schema};`}
      ${MIGRATIONS[version]?.(schema)}
      INSERT INTO ${schema}.schema_version VALUES (${version + 1})`;
  }
  const statements = REVISIONS[revision]?.(schema);
  return statements && `${statements} INSERT INTO ${schema}.revisions VALUES (${revision + 1})`;
}

/**
 * @param {import("pg").Pool} pool
 * @param {string} schema
 */
async function inspect(pool, schema) {
  const highest = async (/** @type {string} */ column, /** @type {string} */ table) => {
    const [{ relation }] = (await pool.query("SELECT to_regclass($1) AS relation", [table])).rows;
    return relation ? Number((await pool.query(`SELECT max(${column}) FROM ${table}`)).rows[0].max) : 0;
  };
  const [{ namespace }] = (await pool.query("SELECT to_regnamespace($1) AS namespace", [schema])).rows;
  const version = await highest("version", `${schema}.schema_version`);
  if (version > MIGRATIONS.length) {
    const what = `the schema ${schema} has version ${version}, and this release supports up to ${MIGRATIONS.length}`;
    throw new QuorateError("unsupported", `${what}. Upgrade Quorate.`);
  }
  const revision = version > 0 ? await highest("revision", `${schema}.revisions`) : 0;
  return { version, revision, hasSchema: namespace !== null };
}
