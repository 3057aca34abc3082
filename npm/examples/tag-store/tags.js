// The reads, writes and conditions of `TagClient`, on one table of PostgreSQL.

import { LABEL, checkName, sqlOf } from "./conditions.js";
import { checkText, fromJson, invalid, toJson } from "./values.js";
import { applyChanges, transaction } from "./writes.js";

/** @import { Pool } from "pg" */
/** @import { Change, Condition, FacetQuery, Facets, Names, Page, Query, TaggedObject } from "quorate/tags" */
/** @import { Bind } from "./conditions.js" */

/** @typedef {{ id?: undefined, idLifetime?: undefined }} WriteOptions Other options of `TagClient` are ignored. */

// `CREATE INDEX IF NOT EXISTS` locks the table even if the index exists, so all writers would wait for any open write.
export const CREATE_TABLE = `
  CREATE TABLE IF NOT EXISTS objects (key text COLLATE "C" PRIMARY KEY, tags jsonb NOT NULL);
  DO $$ BEGIN
    IF to_regclass(format('%I.objects_by_tag', current_schema())) IS NULL THEN
      CREATE INDEX IF NOT EXISTS objects_by_tag ON objects USING gin (tags jsonb_path_ops);
    END IF;
  END $$`;

const DEFAULT_LIMIT = 100;
const EVERYTHING = { all: [] };

export class PostgresTags {
  #pool;

  /** @param {Pool} pool */
  constructor(pool) {
    this.#pool = pool;
  }

  /** @type {(key: string) => Promise<TaggedObject | null>} */
  async get(key) {
    return (await this.getMany([key]))[0] ?? null;
  }

  /** @type {(keys: readonly string[]) => Promise<(TaggedObject | null)[]>} */
  async getMany(keys) {
    const rows = await this.#select(
      (bind) => `SELECT key, tags::text FROM objects WHERE key = ANY (${bind(keys.map(checkText))})`,
    );
    const found = new Map(rows.map((row) => [row.key, objectOf(row)]));
    return keys.map((key) => found.get(key) ?? null);
  }

  /** @type {(key: string, change: Change, options?: WriteOptions) => Promise<void>} */
  update(key, change, options) {
    return this.batch([{ ...change, key }], options);
  }

  /** @type {(key: string, options?: WriteOptions) => Promise<void>} */
  delete(key, options) {
    return this.update(key, { delete: true }, options);
  }

  /** @type {(changes: readonly (Change & { key: string })[], options?: WriteOptions) => Promise<void>} */
  async batch(changes, options) {
    // Ignoring an ID would let a repeated batch overwrite later writes.
    if (options?.id !== undefined || options?.idLifetime !== undefined) {
      throw invalid("this table has no batch IDs; record yours in a transaction with `applyChanges`");
    }
    await transaction(this.#pool, (sql) => applyChanges(sql, changes));
  }

  /** @type {(query?: Query) => Promise<Page>} */
  async query({ where = EVERYTHING, prefix = "", cursor, limit = DEFAULT_LIMIT, count, objects, ...rest } = {}) {
    checkPage(rest, limit, 0);
    /** @type {(bind: Bind) => string} */
    const matches = (bind) => `objects WHERE ${sqlOf(where, bind)} AND starts_with(key, ${bind(checkText(prefix))})`;
    // One more row shows whether another page follows.
    const rows = await this.#select(
      (bind) => `SELECT key${objects ? ", tags::text" : ""} FROM ${matches(bind)}
        AND key > ${bind(cursor ?? "")} ORDER BY key LIMIT ${bind(limit && limit + 1)}`,
    );
    const hasMore = rows.splice(limit).length > 0;
    /** @type {Page} */
    const page = { keys: rows.map((row) => row.key), cursor: hasMore ? rows.at(-1).key : null };
    if (objects) page.objects = rows.map(objectOf);
    if (count) page.count = Number((await this.#select((bind) => `SELECT count(*) FROM ${matches(bind)}`))[0].count);
    return page;
  }

  /**
   * @param {Condition} [where]
   * @param {{ prefix?: string }} [options]
   * @returns {AsyncGenerator<TaggedObject>}
   */
  async *find(where, { prefix } = {}) {
    /** @type {Page | undefined} */
    let page;
    while (page?.cursor !== null) {
      page = await this.query({ where, prefix, cursor: page?.cursor, limit: 1_000, objects: true });
      yield* page.objects ?? [];
    }
  }

  /** @type {(query?: FacetQuery) => Promise<Facets>} */
  async facets({ tag, where = EVERYTHING, cursor, limit = DEFAULT_LIMIT, ...rest } = {}) {
    checkPage(rest, limit, 1);
    /** @type {(bind: Bind) => string} */
    const valuesOf = (bind) =>
      tag === undefined
        ? `SELECT to_jsonb(substr(name, ${LABEL.length + 1})) FROM jsonb_object_keys(tags) name
           WHERE starts_with(name, '${LABEL}')`
        : `SELECT DISTINCT jsonb_path_query(tags -> ${bind(checkName(tag))}, '$[*]')`;
    /** @type {(bind: Bind) => string} */
    const isLater = (bind) =>
      cursor === undefined || cursor === null
        ? "true"
        : `(${sortKey("item")}) > (${sortKey(`${bind(toJson(cursor))}::jsonb`)})`;
    const rows = await this.#select(
      (bind) => `SELECT item::text AS json, count(*) FROM objects, LATERAL (${valuesOf(bind)}) items (item)
        WHERE ${sqlOf(where, bind)} AND ${isLater(bind)}
        GROUP BY item ORDER BY ${sortKey("item")} LIMIT ${bind(limit + 1)}`,
    );
    const values = rows.slice(0, limit).map((row) => ({ value: fromJson(row.json), count: Number(row.count) }));
    return { values, cursor: rows.length > limit ? values.at(-1)?.value : null };
  }

  /** @type {(query?: { cursor?: string | null, limit?: number }) => Promise<Names>} */
  async names({ cursor, limit = DEFAULT_LIMIT, ...rest } = {}) {
    checkPage(rest, limit, 1);
    const rows = await this.#select(
      (bind) => `SELECT name, count(*) FROM objects, jsonb_object_keys(tags) name
        WHERE NOT starts_with(name, '${LABEL}') AND name COLLATE "C" > ${bind(cursor ?? "")}
        GROUP BY name ORDER BY name COLLATE "C" LIMIT ${bind(limit + 1)}`,
    );
    const names = rows.slice(0, limit).map((row) => ({ name: row.name, count: Number(row.count) }));
    return { names, cursor: rows.length > limit ? names.at(-1)?.name : null };
  }

  /** @type {(statement: (bind: Bind) => string) => Promise<any[]>} */
  async #select(statement) {
    /** @type {unknown[]} */
    const values = [];
    const text = statement((value) => `$${values.push(value)}`);
    return (await this.#pool.query(text, values)).rows;
  }
}

/** @type {(scalar: string) => string} Orders a scalar as `quorate-tags` does: by its type, and then by its value. */
const sortKey = (scalar) => `
  CASE jsonb_typeof(${scalar}) WHEN 'boolean' THEN 0 WHEN 'number' THEN 1 WHEN 'string' THEN 3
    ELSE CASE WHEN ${scalar} ? 'time' THEN 2 ELSE 4 END END,
  CASE jsonb_typeof(${scalar}) WHEN 'number' THEN (${scalar} #>> '{}')::numeric ELSE 0 END,
  CASE jsonb_typeof(${scalar}) WHEN 'number' THEN ''
    ELSE coalesce(${scalar} ->> 'time', ${scalar} ->> 'bytes', ${scalar} #>> '{}') END COLLATE "C"`;

/** @type {(unknown: object, limit: number, least: number) => void} A misspelled `where` would match everything. */
function checkPage(unknown, limit, least) {
  if (Object.keys(unknown).length > 0) throw invalid(`unknown field "${Object.keys(unknown)[0]}"`);
  if (!Number.isInteger(limit) || limit < least) throw invalid(`\`limit\` must be a whole number from ${least}`);
}

/** @type {(row: { key: string, tags: string }) => TaggedObject} */
function objectOf({ key, tags }) {
  /** @type {TaggedObject} */
  const object = { key, tags: {}, labels: [] };
  const byName = Object.entries(fromJson(tags)).sort(([a], [b]) => Buffer.compare(Buffer.from(a), Buffer.from(b)));
  for (const [name, value] of byName) {
    if (name.startsWith(LABEL)) object.labels.push(name.slice(LABEL.length));
    else object.tags[name] = value;
  }
  return object;
}
