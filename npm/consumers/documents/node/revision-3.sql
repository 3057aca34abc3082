-- What version 0.4.0 stores in PostgreSQL, from `pg_dump --inserts`. Do not edit.
SET check_function_bodies = false;
CREATE SCHEMA released;
CREATE TABLE released.documents (
    id uuid DEFAULT gen_random_uuid() NOT NULL,
    name text COLLATE pg_catalog."C",
    prefix text,
    head bigint DEFAULT 0 NOT NULL,
    stamp bigint DEFAULT 0 NOT NULL,
    changed_at timestamp with time zone DEFAULT now() NOT NULL
)
WITH (fillfactor='50');
CREATE FUNCTION released.append_update(doc uuid, after_number bigint, after_stamp bigint, new_stamp bigint, new_authors integer[], new_bytes bytea, new_snapshot bytea, refuses_old_copies boolean DEFAULT false, home regclass DEFAULT 'released.documents'::regclass) RETURNS bigint
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET lock_timeout TO '10s'
    AS $$
    DECLARE
      result bigint;
      new_number bigint; doc_name text;
    BEGIN
      PERFORM set_config('search_path', relnamespace::regnamespace || ', pg_temp', true) FROM pg_class WHERE oid = home;
      
      SELECT head + 1, name INTO new_number, doc_name FROM documents WHERE id = doc FOR NO KEY UPDATE;
      IF NOT refuses_old_copies THEN
        IF EXISTS (SELECT FROM deletions WHERE name = doc_name) THEN 
  RAISE SQLSTATE 'QR001'
    USING MESSAGE = 'this name was deleted permanently. Upgrade this server to use it again'; END IF;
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
      END IF;
      IF to_regclass('documents') IS DISTINCT FROM home THEN
        RAISE 'the schema was renamed during a write';
      END IF;
      RETURN result;
    END $$;
CREATE FUNCTION released.append_updates(docs uuid[], after_numbers bigint[], after_stamps bigint[], new_stamps bigint[], new_authors text[], starts integer[], all_bytes bytea, home regclass DEFAULT 'released.documents'::regclass) RETURNS bigint[]
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET lock_timeout TO '10s'
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_hashjoin TO 'off'
    SET enable_mergejoin TO 'off'
    SET jit TO 'off'
    AS $$
    DECLARE
      result bigint[];
      appended integer[];
    BEGIN
      PERFORM set_config('search_path', relnamespace::regnamespace || ', pg_temp', true) FROM pg_class WHERE oid = home;
      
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
      END LOOP;
      IF to_regclass('documents') IS DISTINCT FROM home THEN
        RAISE 'the schema was renamed during a write';
      END IF;
      RETURN result;
    END $$;
CREATE FUNCTION released.await_standby(home regclass DEFAULT 'released.documents'::regclass) RETURNS boolean
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    AS $$
    DECLARE
      result boolean;
      written tid;
    BEGIN
      PERFORM set_config('search_path', relnamespace::regnamespace || ', pg_temp', true) FROM pg_class WHERE oid = home;
      
      result := current_setting('synchronous_standby_names') <> '';
      IF result THEN
        INSERT INTO barriers DEFAULT VALUES RETURNING ctid INTO written;
        DELETE FROM barriers WHERE ctid = written;
      END IF;
      IF to_regclass('documents') IS DISTINCT FROM home THEN
        RAISE 'the schema was renamed during a write';
      END IF;
      RETURN result;
    END $$;
CREATE FUNCTION released.delete_document(doc_name text, home regclass DEFAULT 'released.documents'::regclass) RETURNS uuid
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
    DECLARE
      result uuid;
      
    BEGIN
      PERFORM set_config('search_path', relnamespace::regnamespace || ', pg_temp', true) FROM pg_class WHERE oid = home;
      
      UPDATE documents SET name = NULL, prefix = NULL, changed_at = now()
        WHERE name = doc_name AND head > 0 RETURNING id INTO result;
      DELETE FROM updates WHERE document = result;
      DELETE FROM free_ids WHERE document = result;
      DELETE FROM documents WHERE name IS NULL AND changed_at < now() - interval '1 day';
      IF result IS NULL THEN PERFORM await_standby(home); END IF;
      IF to_regclass('documents') IS DISTINCT FROM home THEN
        RAISE 'the schema was renamed during a write';
      END IF;
      RETURN result;
    END $$;
CREATE FUNCTION released.probe_writes(home regclass DEFAULT 'released.documents'::regclass) RETURNS bigint
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
    DECLARE
      result bigint;
      doc uuid;
    BEGIN
      PERFORM set_config('search_path', relnamespace::regnamespace || ', pg_temp', true) FROM pg_class WHERE oid = home;
      
      INSERT INTO documents (head) VALUES (1) RETURNING id INTO doc;
      INSERT INTO updates VALUES (doc, 1, 0, '{}', '');
      result := append_update(doc, 1, 0, 0, '{}', '', NULL, true, home);
      DELETE FROM documents WHERE id = doc;
      IF to_regclass('documents') IS DISTINCT FROM home THEN
        RAISE 'the schema was renamed during a write';
      END IF;
      RETURN result;
    END $$;
CREATE FUNCTION released.queue_change() RETURNS trigger
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET jit TO 'off'
    AS $$
    DECLARE
      path text := set_config('search_path', quote_ident(TG_TABLE_SCHEMA) || ', pg_temp', true);
      doc_name text COLLATE "C" := coalesce(OLD.name, NEW.name);
      who uuid;
      queued bigint;
    BEGIN
      FOR who IN SELECT id FROM followers WHERE name IS NOT NULL AND starts_with(doc_name, prefix) LOOP
        -- The lock keeps a worker from taking the row, and reading the document, before this change commits.
        SELECT id INTO queued FROM queue WHERE name = doc_name AND follower = who
          ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED;
        IF NOT FOUND THEN
          INSERT INTO queue (follower, name) VALUES (who, doc_name);
        ELSIF NEW.name IS NULL THEN
          -- An error message may quote the deleted document.
          UPDATE queue SET due = DEFAULT, attempts = 0, error = NULL
            WHERE name = doc_name AND follower = who AND id = queued AND attempts > 0;
        END IF;
      END LOOP;
      RETURN NULL;
    END $$;
CREATE FUNCTION released.read_updates(docs uuid[], after_numbers bigint[], after_stamps bigint[], most_rows integer, most_bytes integer, home regclass DEFAULT 'released.documents'::regclass) RETURNS json
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_hashjoin TO 'off'
    SET enable_mergejoin TO 'off'
    SET jit TO 'off'
    AS $$
    DECLARE
      result json;
      has_rows boolean;
    BEGIN
      PERFORM set_config('search_path', relnamespace::regnamespace || ', pg_temp', true) FROM pg_class WHERE oid = home;
      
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
      IF has_rows THEN PERFORM await_standby(home); END IF;
      IF to_regclass('documents') IS DISTINCT FROM home THEN
        RAISE 'the schema was renamed during a write';
      END IF;
      RETURN result;
    END $$;
CREATE FUNCTION released.require_durability() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
    BEGIN
      IF current_setting('synchronous_commit') IN ('off', 'local') THEN
        PERFORM set_config('synchronous_commit', 'on', true);
      END IF;
      IF current_setting('client_min_messages') = 'error' THEN
        PERFORM set_config('client_min_messages', 'warning', true);
      END IF;
      RETURN NULL;
    END $$;
CREATE FUNCTION released.require_seen_deletions() RETURNS trigger
    LANGUAGE plpgsql
    AS $_$
    DECLARE
      records bigint;
    BEGIN
      EXECUTE format(
        'SELECT count(*) FROM %1$I.documents JOIN %1$I.deletions USING (name) WHERE id = $1', TG_TABLE_SCHEMA
      ) INTO records USING NEW.document;
      IF records > coalesce(nullif(current_setting('deletion_records.seen', true), ''), '0')::bigint THEN
        
  RAISE SQLSTATE 'QR001'
    USING MESSAGE = 'this name was deleted permanently. Upgrade this server to use it again';
      END IF;
      RETURN NULL;
    END $_$;
CREATE FUNCTION released.take_change(who uuid, delay interval, home regclass DEFAULT 'released.documents'::regclass) RETURNS json
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_hashjoin TO 'off'
    SET enable_mergejoin TO 'off'
    SET jit TO 'off'
    SET enable_bitmapscan TO 'off'
    SET enable_sort TO 'off'
    AS $$
    DECLARE
      result json;
      
      cutoff timestamptz := now() - delay;
      label text; is_backfilling boolean; candidate text; taken text; oldest bigint; failures integer;
      has_more boolean := false;
    BEGIN
      PERFORM set_config('search_path', relnamespace::regnamespace || ', pg_temp', true) FROM pg_class WHERE oid = home;
      
      SELECT name, backfilled_to IS NOT NULL INTO label, is_backfilling FROM followers WHERE id = who;
      IF label IS NOT NULL THEN
        FOR candidate IN SELECT name FROM queue WHERE follower = who AND due <= cutoff ORDER BY due LOOP
          has_more := taken IS NOT NULL;
          EXIT WHEN has_more;
          -- A change during a failed call does not shorten the wait. Such names must not fill the lock table.
          CONTINUE WHEN (
            SELECT bool_or(attempts > 0 AND due > cutoff) FROM queue WHERE name = candidate AND follower = who
          ) IS NOT FALSE;
          CONTINUE WHEN NOT pg_try_advisory_xact_lock(hashtextextended(label || '/' || candidate, home::oid::bigint));
          -- Another worker may have had the name since the loop began, so this checks again.
          WITH removed AS (
            DELETE FROM queue WHERE name = candidate AND follower = who AND (
              SELECT bool_or(due <= cutoff) AND NOT bool_or(attempts > 0 AND due > cutoff)
              FROM queue WHERE name = candidate AND follower = who
            ) RETURNING name, id, attempts
          )
          SELECT min(name), min(id), max(attempts) INTO taken, oldest, failures FROM removed;
        END LOOP;
        -- This is a later statement than the DELETE, so it sees every writer that relied on the removed rows.
        result := json_build_object(
          'name', taken, 'oldest', oldest, 'attempts', failures, 'hasMore', has_more, 'isBackfilling', is_backfilling,
          'document', (SELECT id FROM documents WHERE name = taken AND head > 0),
          'pid', pg_backend_pid(), 'xid', pg_current_xact_id_if_assigned()::xid
        );
      END IF;
      IF to_regclass('documents') IS DISTINCT FROM home THEN
        RAISE 'the schema was renamed during a write';
      END IF;
      RETURN result;
    END $$;
CREATE TABLE released.barriers (
    written_at timestamp with time zone DEFAULT now()
);
ALTER TABLE ONLY released.barriers REPLICA IDENTITY FULL;
CREATE TABLE released.deletions (
    name text NOT NULL COLLATE pg_catalog."C",
    number integer NOT NULL,
    version bytea NOT NULL,
    deleted_at timestamp with time zone DEFAULT now() NOT NULL
);
CREATE TABLE released.followers (
    id uuid DEFAULT gen_random_uuid() NOT NULL,
    name text COLLATE pg_catalog."C",
    prefix text NOT NULL,
    backfilled_to text DEFAULT ''::text COLLATE pg_catalog."C"
);
CREATE TABLE released.free_ids (
    document uuid NOT NULL,
    last_event text NOT NULL,
    given_at timestamp with time zone DEFAULT now() NOT NULL,
    database_start timestamp with time zone DEFAULT pg_postmaster_start_time() NOT NULL
);
CREATE TABLE released.queue (
    id bigint NOT NULL,
    follower uuid NOT NULL,
    name text NOT NULL COLLATE pg_catalog."C",
    due timestamp with time zone DEFAULT clock_timestamp(),
    attempts integer DEFAULT 0 NOT NULL,
    error text
)
WITH (vacuum_truncate=off);
ALTER TABLE released.queue ALTER COLUMN id ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME released.queue_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
CREATE TABLE released.revisions (
    revision integer NOT NULL
);
CREATE TABLE released.schema_version (
    version integer NOT NULL
);
CREATE TABLE released.updates (
    document uuid NOT NULL,
    number bigint NOT NULL,
    stamp bigint NOT NULL,
    authors integer[] NOT NULL,
    bytes bytea NOT NULL
);
INSERT INTO released.deletions VALUES ('gone', 1, '\x51520b011000a75af124a563c7380200aeffffffffffffffff01a2cf37cdafb7160101dff94ba0', '2027-01-01 14:19:04.917414+00');
INSERT INTO released.documents VALUES ('1df2a23c-5328-43ba-831c-ad1cc17b81ad', 'handled', NULL, 2, 3193124490324749, '2027-01-01 14:19:04.439518+00');
INSERT INTO released.documents VALUES ('45d31f97-9f2c-4aca-992a-ced453801bd9', 'trip', NULL, 3, 4571332935130791, '2027-01-01 14:19:04.895584+00');
INSERT INTO released.documents VALUES ('5e18f8d7-7eb6-4150-a939-df45bdf0503c', NULL, NULL, 2, 371540501270561, '2027-01-01 14:19:04.917414+00');
INSERT INTO released.followers VALUES ('85c53226-1966-41bd-8e53-03e19b2da8ba', 'index', '', NULL);
INSERT INTO released.queue VALUES (1, '85c53226-1966-41bd-8e53-03e19b2da8ba', 'trip', '2027-01-01 14:19:04.907292+00', 0, NULL);
INSERT INTO released.queue VALUES (2, '85c53226-1966-41bd-8e53-03e19b2da8ba', 'gone', '2027-01-01 14:19:04.931069+00', 0, NULL);
INSERT INTO released.revisions VALUES (1);
INSERT INTO released.revisions VALUES (2);
INSERT INTO released.revisions VALUES (3);
INSERT INTO released.schema_version VALUES (1);
INSERT INTO released.updates VALUES ('1df2a23c-5328-43ba-831c-ad1cc17b81ad', 1, 32425147994015, '{}', '\x51520402d8a21dd689ba0300000000002e33d0d4');
INSERT INTO released.updates VALUES ('1df2a23c-5328-43ba-831c-ad1cc17b81ad', 2, 3193124490324749, '{683099189}', '\x51520302000000018f83199cb9c92c0001010e6d00014d000174656e740001520006000074727565f69ce9a7da80b2060000f35e9007');
INSERT INTO released.updates VALUES ('45d31f97-9f2c-4aca-992a-ced453801bd9', 1, 30065072207012, '{}', '\x51520402bcd909a8a0a85d00000000007a392347');
INSERT INTO released.updates VALUES ('45d31f97-9f2c-4aca-992a-ced453801bd9', 2, 574809268004573, '{942232224}', '\x51520302000000019eb503b9dcd8730001010e6d00014d000174656e74000152000600007472756584cff9a7da80b206000080dcbbdf');
INSERT INTO released.updates VALUES ('45d31f97-9f2c-4aca-992a-ced453801bd9', 3, 4571332935130791, '{942232224}', '\x51520342000000019eb503b9dcd8730108020c0d096d00014d00016d61700001526e6f7465730001fc54000106150000747275650b6372c3a86d6520f09f9880011900b78bf1dc1116e6de9fa8da80b206e5de9fa8da80b2060000704217e2');
SELECT pg_catalog.setval('released.queue_id_seq', 2, true);
ALTER TABLE ONLY released.deletions
    ADD CONSTRAINT deletions_pkey PRIMARY KEY (name, number);
ALTER TABLE ONLY released.documents
    ADD CONSTRAINT documents_name_key UNIQUE (name);
ALTER TABLE ONLY released.documents
    ADD CONSTRAINT documents_pkey PRIMARY KEY (id);
ALTER TABLE ONLY released.followers
    ADD CONSTRAINT followers_name_key UNIQUE (name);
ALTER TABLE ONLY released.followers
    ADD CONSTRAINT followers_pkey PRIMARY KEY (id);
ALTER TABLE ONLY released.free_ids
    ADD CONSTRAINT free_ids_pkey PRIMARY KEY (document, last_event);
ALTER TABLE ONLY released.queue
    ADD CONSTRAINT queue_pkey PRIMARY KEY (name, follower, id);
ALTER TABLE ONLY released.revisions
    ADD CONSTRAINT revisions_pkey PRIMARY KEY (revision);
ALTER TABLE ONLY released.schema_version
    ADD CONSTRAINT schema_version_pkey PRIMARY KEY (version);
ALTER TABLE ONLY released.updates
    ADD CONSTRAINT updates_pkey PRIMARY KEY (document, number);
CREATE INDEX queue_follower_due_idx ON released.queue USING btree (follower, due) WHERE (due IS NOT NULL);
CREATE TRIGGER changed AFTER UPDATE ON released.documents FOR EACH ROW WHEN (((old.name IS NOT NULL) AND ((new.head <> old.head) OR (new.name IS NULL)))) EXECUTE FUNCTION released.queue_change();
CREATE TRIGGER created AFTER INSERT ON released.documents FOR EACH ROW WHEN (((new.head > 0) AND (new.name IS NOT NULL))) EXECUTE FUNCTION released.queue_change();
CREATE TRIGGER durable BEFORE INSERT ON released.barriers FOR EACH STATEMENT EXECUTE FUNCTION released.require_durability();
CREATE TRIGGER durable BEFORE INSERT OR UPDATE ON released.documents FOR EACH STATEMENT EXECUTE FUNCTION released.require_durability();
CREATE TRIGGER durable BEFORE INSERT OR UPDATE OF name ON released.followers FOR EACH STATEMENT EXECUTE FUNCTION released.require_durability();
CREATE TRIGGER durable BEFORE DELETE ON released.free_ids FOR EACH STATEMENT EXECUTE FUNCTION released.require_durability();
CREATE TRIGGER removed AFTER DELETE ON released.documents FOR EACH ROW WHEN (((old.head > 0) AND (old.name IS NOT NULL))) EXECUTE FUNCTION released.queue_change();
CREATE TRIGGER seen_deletions AFTER INSERT ON released.updates FOR EACH ROW WHEN ((new.number = 1)) EXECUTE FUNCTION released.require_seen_deletions();
ALTER TABLE ONLY released.free_ids
    ADD CONSTRAINT free_ids_document_fkey FOREIGN KEY (document) REFERENCES released.documents(id) ON DELETE CASCADE;
ALTER TABLE ONLY released.updates
    ADD CONSTRAINT updates_document_fkey FOREIGN KEY (document) REFERENCES released.documents(id) ON DELETE CASCADE;
