-- What version 0.1.1 stores in PostgreSQL, from `pg_dump --inserts`. Do not edit.
SET check_function_bodies = false;
CREATE SCHEMA released;
CREATE FUNCTION released.append_update(doc uuid, after_number bigint, after_stamp bigint, new_stamp bigint, new_authors integer[], new_bytes bytea, new_snapshot bytea) RETURNS bigint
    LANGUAGE plpgsql
    SET lock_timeout TO '10s'
    AS $$
    DECLARE
      new_number bigint;
    BEGIN
      SELECT head + 1 INTO new_number FROM "released".documents WHERE id = doc FOR NO KEY UPDATE;
      IF NOT EXISTS (
        SELECT FROM "released".updates WHERE document = doc AND number = after_number AND stamp = after_stamp
      ) OR EXISTS (
        SELECT FROM "released".updates WHERE document = doc AND number > after_number AND authors && new_authors
      ) THEN
        RETURN NULL;
      END IF;
      UPDATE "released".documents SET head = new_number, stamp = new_stamp, changed_at = now() WHERE id = doc;
      INSERT INTO "released".updates VALUES (doc, new_number, new_stamp, new_authors, new_bytes);
      IF new_snapshot IS NOT NULL THEN
        UPDATE "released".updates SET bytes = new_snapshot WHERE document = doc AND number = after_number;
        DELETE FROM "released".updates WHERE document = doc AND number < after_number;
      END IF;
      RETURN new_number;
    END $$;
CREATE FUNCTION released.delete_document(doc_name text) RETURNS uuid
    LANGUAGE plpgsql
    AS $$
    DECLARE
      doc uuid;
    BEGIN
      UPDATE "released".documents SET name = NULL, prefix = NULL, changed_at = now()
        WHERE name = doc_name AND head > 0 RETURNING id INTO doc;
      DELETE FROM "released".updates WHERE document = doc;
      DELETE FROM "released".free_ids WHERE document = doc;
      DELETE FROM "released".documents WHERE name IS NULL AND changed_at < now() - interval '1 day';
      RETURN doc;
    END $$;
CREATE FUNCTION released.require_durability() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
    BEGIN
      IF current_setting('synchronous_commit') = 'off' THEN
        PERFORM set_config('synchronous_commit', 'on', true);
      END IF;
      RETURN NULL;
    END $$;
CREATE TABLE released.documents (
    id uuid DEFAULT gen_random_uuid() NOT NULL,
    name text COLLATE pg_catalog."C",
    prefix text,
    head bigint DEFAULT 0 NOT NULL,
    stamp bigint DEFAULT 0 NOT NULL,
    changed_at timestamp with time zone DEFAULT now() NOT NULL
)
WITH (fillfactor='50');
CREATE TABLE released.free_ids (
    document uuid NOT NULL,
    last_event text NOT NULL,
    given_at timestamp with time zone DEFAULT now() NOT NULL,
    database_start timestamp with time zone DEFAULT pg_postmaster_start_time() NOT NULL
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
INSERT INTO released.documents VALUES ('bd0ca31a-f347-4b77-a090-7a5017bb9fdc', 'trip', NULL, 4, 815574607405371, '2026-12-27 07:41:06.780464+00');
INSERT INTO released.schema_version VALUES (1);
INSERT INTO released.updates VALUES ('bd0ca31a-f347-4b77-a090-7a5017bb9fdc', 1, 29640752614433, '{}', '\x51520402ae8f288392d770000000000095207496');
INSERT INTO released.updates VALUES ('bd0ca31a-f347-4b77-a090-7a5017bb9fdc', 2, 4371392123695363, '{2117056284}', '\x5152030200000001eceb1e8688e64c0001010e6d00014d000174656e74000152000600007472756592ceffe095e6b10600002251d94a');
INSERT INTO released.updates VALUES ('bd0ca31a-f347-4b77-a090-7a5017bb9fdc', 3, 1476059766514151, '{2117056284}', '\x5152034200000001eceb1e8688e64c0109020c0d096d00014d00016d61700001526e6f7465730001fc54080006160000747275650c6372c3a86d6520f09f988021011100fdfdecd613180082f183e195e6b1060000d17288fc');
INSERT INTO released.updates VALUES ('bd0ca31a-f347-4b77-a090-7a5017bb9fdc', 4, 815574607405371, '{2117056284}', '\x5152030200000001eceb1e8688e64c0a01000001010d6e6f7465730001fc5400010100a28d85e195e6b10600089a3ba95e');
ALTER TABLE ONLY released.documents
    ADD CONSTRAINT documents_name_key UNIQUE (name);
ALTER TABLE ONLY released.documents
    ADD CONSTRAINT documents_pkey PRIMARY KEY (id);
ALTER TABLE ONLY released.free_ids
    ADD CONSTRAINT free_ids_pkey PRIMARY KEY (document, last_event);
ALTER TABLE ONLY released.schema_version
    ADD CONSTRAINT schema_version_pkey PRIMARY KEY (version);
ALTER TABLE ONLY released.updates
    ADD CONSTRAINT updates_pkey PRIMARY KEY (document, number);
CREATE TRIGGER durable BEFORE INSERT OR UPDATE ON released.documents FOR EACH STATEMENT EXECUTE FUNCTION released.require_durability();
CREATE TRIGGER durable BEFORE DELETE ON released.free_ids FOR EACH STATEMENT EXECUTE FUNCTION released.require_durability();
ALTER TABLE ONLY released.free_ids
    ADD CONSTRAINT free_ids_document_fkey FOREIGN KEY (document) REFERENCES released.documents(id) ON DELETE CASCADE;
ALTER TABLE ONLY released.updates
    ADD CONSTRAINT updates_document_fkey FOREIGN KEY (document) REFERENCES released.documents(id) ON DELETE CASCADE;
