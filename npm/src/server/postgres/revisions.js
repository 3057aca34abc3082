// Changes to schema version 1 that released servers can work with. They are counted in the table `revisions`, because
// those servers refuse to start if `schema_version` grows.

/** The SQLSTATE with which the database refuses a write that ignores a deletion record. */
export const UNSEEN_DELETION = "QR001";
/**
 * The transaction's setting that says how many deletion records the creator of a document has seen. It avoids the
 * default name of the schema, which people replace throughout a dump to restore it under another.
 */
export const SEEN_DELETIONS = "deletion_records.seen";

const REFUSE_WRITE = `
  RAISE SQLSTATE '${UNSEEN_DELETION}'
    USING MESSAGE = 'this name was deleted permanently. Upgrade this server to use it again'`;

/**
 * The statements that lead to each revision, starting with 1. Released entries never change.
 *
 * @type {((schema: string) => string)[]}
 */
export const REVISIONS = [
  (schema) => `
    CREATE TABLE ${schema}.revisions (revision integer PRIMARY KEY);

    CREATE TABLE ${schema}.deletions (
      name text COLLATE "C",
      number integer,
      version bytea NOT NULL,
      deleted_at timestamptz NOT NULL DEFAULT now(),
      PRIMARY KEY (name, number)
    );

    -- A publication of all tables would otherwise forbid DELETE here.
    CREATE TABLE ${schema}.barriers (written_at timestamptz DEFAULT now());
    ALTER TABLE ${schema}.barriers REPLICA IDENTITY FULL;

    -- Whatever the session's defaults are, a commit must wait for the standby, and warn if that wait is cancelled.
    CREATE OR REPLACE FUNCTION ${schema}.require_durability() RETURNS trigger LANGUAGE plpgsql AS $$
    BEGIN
      IF current_setting('synchronous_commit') IN ('off', 'local') THEN
        PERFORM set_config('synchronous_commit', 'on', true);
      END IF;
      IF current_setting('client_min_messages') = 'error' THEN
        PERFORM set_config('client_min_messages', 'warning', true);
      END IF;
      RETURN NULL;
    END $$;
    CREATE TRIGGER durable BEFORE INSERT ON ${schema}.barriers EXECUTE FUNCTION ${schema}.require_durability();

    -- This runs after the creator has locked the name, so it sees a deletion that committed in the meantime.
    CREATE FUNCTION ${schema}.require_seen_deletions() RETURNS trigger LANGUAGE plpgsql AS $$
    DECLARE
      records bigint;
    BEGIN
      EXECUTE format(
        'SELECT count(*) FROM %1$I.documents JOIN %1$I.deletions USING (name) WHERE id = $1', TG_TABLE_SCHEMA
      ) INTO records USING NEW.document;
      IF records > coalesce(nullif(current_setting('${SEEN_DELETIONS}', true), ''), '0')::bigint THEN
        ${REFUSE_WRITE};
      END IF;
      RETURN NULL;
    END $$;
    CREATE TRIGGER seen_deletions AFTER INSERT ON ${schema}.updates FOR EACH ROW WHEN (NEW.number = 1)
      EXECUTE FUNCTION ${schema}.require_seen_deletions();

    DROP FUNCTION ${schema}.append_update(uuid, bigint, bigint, bigint, integer[], bytea, bytea);
    DROP FUNCTION ${schema}.delete_document(text);
    ${FUNCTIONS_1.map((definition) => boundTo(schema, definition)).join("\n")}

    -- The roles that use the documents get the same privileges on what is new.
    DO $$
    DECLARE
      privilege text;
      who text;
    BEGIN
      FOR privilege, who IN
        SELECT privilege_type, CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END
        FROM pg_class, aclexplode(coalesce(relacl, acldefault('r', relowner)))
        WHERE oid = '${schema}.documents'::regclass AND privilege_type IN ('SELECT', 'INSERT', 'UPDATE', 'DELETE')
      LOOP
        EXECUTE format(
          'GRANT %s ON ${schema}.revisions, ${schema}.deletions, ${schema}.barriers TO %s', privilege, who
        );
        EXECUTE format(
          'GRANT EXECUTE ON FUNCTION ${FUNCTIONS_1.map(({ name }) => `${schema}.${name}`).join(", ")} TO %s', who
        );
      END LOOP;
    END $$;`,

  (schema) => `
    ${FUNCTIONS_2.map((definition) => boundTo(schema, definition)).join("\n")}

    -- The roles that may append may also call the new functions.
    DO $$
    DECLARE
      who text;
    BEGIN
      FOR who IN
        SELECT DISTINCT CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END
        FROM pg_proc, aclexplode(coalesce(proacl, acldefault('f', proowner)))
        WHERE pronamespace = '${schema}'::regnamespace AND proname = 'append_update'
      LOOP
        EXECUTE format(
          'GRANT EXECUTE ON FUNCTION ${FUNCTIONS_2.map(({ name }) => `${schema}.${name}`).join(", ")} TO %s', who
        );
      END LOOP;
    END $$;`,
];

/**
 * A PL/pgSQL function whose body names tables without a schema, and assigns to `result` instead of returning.
 *
 * @typedef {object} Definition
 * @property {string} name
 * @property {string[]} parameters
 * @property {string} returns
 * @property {string} body
 * @property {string} [variables]
 * @property {string} [settings]
 */

/** @type {Definition[]} */
const FUNCTIONS_1 = [
  {
    // Makes the transaction's commit wait until the synchronous standby has everything that the transaction has read.
    // Only a transaction that writes waits, and the standby receives commits in order.
    name: "await_standby",
    parameters: [],
    returns: "boolean",
    settings: "SET enable_seqscan = off",
    variables: "written tid;",
    body: `
      result := current_setting('synchronous_standby_names') <> '';
      IF result THEN
        INSERT INTO barriers DEFAULT VALUES RETURNING ctid INTO written;
        DELETE FROM barriers WHERE ctid = written;
      END IF;`,
  },
  {
    // Returns the number of the new row, or NULL after a conflict. The checks are statements of their own, so they see
    // the appends that committed while this one waited for the document's row.
    name: "append_update",
    parameters: [
      "doc uuid, after_number bigint, after_stamp bigint",
      "new_stamp bigint, new_authors integer[], new_bytes bytea, new_snapshot bytea",
      "refuses_old_copies boolean DEFAULT false",
    ],
    returns: "bigint",
    settings: "SET lock_timeout = '10s'",
    variables: "new_number bigint; doc_name text;",
    body: `
      SELECT head + 1, name INTO new_number, doc_name FROM documents WHERE id = doc FOR NO KEY UPDATE;
      IF NOT refuses_old_copies THEN
        IF EXISTS (SELECT FROM deletions WHERE name = doc_name) THEN ${REFUSE_WRITE}; END IF;
      END IF;
      IF EXISTS (
        SELECT FROM updates WHERE document = doc AND number = after_number AND stamp = after_stamp
      ) AND NOT EXISTS (
        SELECT FROM updates WHERE document = doc AND number > after_number AND authors && new_authors
      ) THEN
        UPDATE documents SET head = new_number, stamp = new_stamp, changed_at = now() WHERE id = doc;
        INSERT INTO updates VALUES (doc, new_number, new_stamp, new_authors, new_bytes);
        IF new_snapshot IS NOT NULL THEN
          UPDATE updates SET bytes = new_snapshot WHERE document = doc AND number = after_number;
          DELETE FROM updates WHERE document = doc AND number < after_number;
        END IF;
        result := new_number;
      END IF;`,
  },
  {
    // The ID stays for a day, so that a process can tell a deleted document from one that a failover lost. If the name
    // is free, an earlier deletion may not have reached the standby yet.
    name: "delete_document",
    parameters: ["doc_name text"],
    returns: "uuid",
    body: `
      UPDATE documents SET name = NULL, prefix = NULL, changed_at = now()
        WHERE name = doc_name AND head > 0 RETURNING id INTO result;
      DELETE FROM updates WHERE document = result;
      DELETE FROM free_ids WHERE document = result;
      DELETE FROM documents WHERE name IS NULL AND changed_at < now() - interval '1 day';
      IF result IS NULL THEN PERFORM await_standby(home); END IF;`,
  },
  {
    // Creates a document without a name, appends to it and removes it. No other transaction sees it.
    name: "probe_writes",
    parameters: [],
    returns: "bigint",
    variables: "doc uuid;",
    body: `
      INSERT INTO documents (head) VALUES (1) RETURNING id INTO doc;
      INSERT INTO updates VALUES (doc, 1, 0, '{}', '');
      result := append_update(doc, 1, 0, 0, '{}', '', NULL, true, home);
      DELETE FROM documents WHERE id = doc;`,
  },
];

/** Planning costs more than these statements do. One plan, by index, suits every batch and every size of table. */
const FIXED_PLAN = `
  SET plan_cache_mode = force_generic_plan SET enable_seqscan = off SET enable_hashjoin = off
  SET enable_mergejoin = off SET jit = off`;

/** @type {Definition[]} */
const FUNCTIONS_2 = [
  {
    // Returns what `append_update` would for each element, or 0 if the document is locked or gone. An append that
    // follows the last row cannot conflict, so one statement makes all of those. It sees a concurrent append or
    // deletion only in `head` and `name`. The updates are concatenated in `all_bytes`.
    name: "append_updates",
    parameters: [
      "docs uuid[], after_numbers bigint[], after_stamps bigint[]",
      "new_stamps bigint[], new_authors text[], starts integer[], all_bytes bytea",
    ],
    returns: "bigint[]",
    settings: `SET lock_timeout = '10s' ${FIXED_PLAN}`,
    variables: "appended integer[];",
    body: `
      WITH moved AS (
        UPDATE documents d SET head = head + 1, stamp = new_stamps[i], changed_at = now()
        FROM generate_subscripts(docs, 1) AS i
        WHERE id = docs[i] AND head = after_numbers[i] AND name IS NOT NULL AND EXISTS (
          SELECT FROM documents, updates u
          WHERE id = docs[i] AND document = docs[i] AND number = after_numbers[i] AND u.stamp = after_stamps[i]
          FOR NO KEY UPDATE OF documents SKIP LOCKED
        )
        RETURNING i, id, head, stamp
      ), inserted AS (
        INSERT INTO updates
        SELECT id, head, stamp, new_authors[i]::integer[], substr(all_bytes, starts[i], starts[i + 1] - starts[i])
        FROM moved
      )
      SELECT array_agg(i) INTO appended FROM moved;
      FOR i IN 1 .. cardinality(docs) LOOP
        IF i = ANY (appended) THEN
          result[i] := after_numbers[i] + 1;
        ELSIF EXISTS (SELECT FROM documents WHERE id = docs[i] FOR NO KEY UPDATE SKIP LOCKED) THEN
          result[i] := append_update(
            docs[i], after_numbers[i], after_stamps[i], new_stamps[i], new_authors[i]::integer[],
            substr(all_bytes, starts[i], starts[i + 1] - starts[i]), NULL, true, home
          );
        ELSE
          result[i] := 0;
        END IF;
      END LOOP;`,
  },
  {
    // Returns the rows after each cursor as [number, stamp, bytes in Base64]. An element is null unless the cursor's
    // row and all later ones exist, and those are few and short.
    name: "read_updates",
    parameters: ["docs uuid[], after_numbers bigint[], after_stamps bigint[], most_rows integer, most_bytes integer"],
    returns: "json",
    settings: FIXED_PLAN,
    variables: "has_rows boolean;",
    body: `
      SELECT json_agg(CASE WHEN is_whole THEN coalesce(tail, '[]') END ORDER BY i), bool_or(tail IS NOT NULL)
      INTO result, has_rows
      FROM generate_subscripts(docs, 1) AS i, LATERAL (
        SELECT count(*) = max(head) - after_numbers[i] + 1 AND min(number) = after_numbers[i] AS is_whole,
          json_agg(
            json_build_array(number, u.stamp, encode(bytes, 'base64')) ORDER BY number
          ) FILTER (WHERE number > after_numbers[i]) AS tail
        FROM documents, updates u
        WHERE id = docs[i] AND head <= after_numbers[i] + most_rows
          AND document = docs[i] AND number BETWEEN after_numbers[i] AND after_numbers[i] + most_rows
          AND CASE number WHEN after_numbers[i] THEN u.stamp = after_stamps[i] ELSE length(bytes) <= most_bytes END
      ) AS tails;
      IF has_rows THEN PERFORM await_standby(home); END IF;`,
  },
];

/**
 * Creates a function that works on the schema that holds it, under whatever name. PostgreSQL stores a body as text, so
 * a schema's name in it would outlive a rename. It stores the default of `home` as a reference to the table.
 *
 * @param {string} schema
 * @param {Definition} definition
 */
function boundTo(schema, { name, parameters, returns, body, variables = "", settings = "" }) {
  return `
    CREATE FUNCTION ${schema}.${name}(${[...parameters, `home regclass DEFAULT '${schema}.documents'`].join(", ")})
    RETURNS ${returns} LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp ${settings} AS $$
    DECLARE
      result ${returns};
      ${variables}
    BEGIN
      PERFORM set_config('search_path', relnamespace::regnamespace || ', pg_temp', true) FROM pg_class WHERE oid = home;
      ${body}
      IF to_regclass('documents') IS DISTINCT FROM home THEN
        RAISE 'the schema was renamed during a write';
      END IF;
      RETURN result;
    END $$;`;
}
