// The tag store of `npm/examples/tag-store` at one size. `docs/benchmarks/tag-store.md` describes the method.

import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";

import pg from "pg";
import { Doc } from "quorate";
import { serveDocuments } from "quorate/server";

import { Postgres } from "../../npm/consumers/documents/postgres.js";
import { CREATE_TABLE, bucketOf, find, tag } from "../../npm/examples/tag-store/tags.js";
import { cpuOf } from "./measure.js";
import { start } from "./start.js";

const { openStorage } = await import(`${new URL("open-storage.js", import.meta.resolve("quorate/server"))}`);

const TAGS = Number(process.argv[2] ?? 1_000_000);
assert(TAGS >= 100_000 && TAGS % 4 === 0, "usage: node tags.js [TAGS], with a multiple of 4 from 100000");
const OBJECTS = TAGS / 4;
const BUCKETS = Math.ceil(OBJECTS / 32);
/** Those of a million tags. The others are inserted in bulk. */
const TIMED_BUCKETS = 7_813;
/** The two sides of a ratio take turns this often, so that other load on the machine affects both. */
const ROUNDS = 4;
const EDITS_PER_SECOND = 120;
const IDLE_SECONDS = 15;

const database = await Postgres.create();
const postgres = { connectionString: database.url };
const postmaster = await database.sql("SELECT split_part(pg_read_file('postmaster.pid'), chr(10), 1)");
const sql = new pg.Client(postgres);
await sql.connect();
const server = await serveDocuments({ postgres, noServer: true, authorize: () => "none" });
const follower = start("tag-follower.js");
let edits = 0;

const keyOf = (/** @type {number} */ number) => `object-${number}`;
const nextObject = () => keyOf((++edits * 7_919) % OBJECTS);
const edit = (object = nextObject()) => tag(server, BUCKETS, object, { size: -++edits });
const median = (/** @type {number[]} */ values) => values.sort((a, b) => a - b)[values.length >> 1];
const switchTrigger = (/** @type {boolean} */ isOn) =>
  sql.query(`ALTER TABLE quorate.documents ${isOn ? "ENABLE" : "DISABLE"} TRIGGER changed`);

for (const phase of [loading, queries, editing, latency, aging, cheapestWrite, idling]) await phase();
await Promise.all([follower.stop(), server.close(), sql.end()]);
await database.remove();

async function loading() {
  /** @type {Record<string, number[]>} */
  const members = {};
  for (let number = 0; number < OBJECTS; number++) (members[bucketOf(keyOf(number), BUCKETS)] ??= []).push(number);
  const timed = Object.entries(members);
  await preload(timed.splice(TIMED_BUCKETS));
  const store = async (/** @type {number} */ at) => {
    const { doc, release } = await server.open(timed[at][0]);
    fill(doc, timed[at][1]);
    await release();
  };
  const load = await cpu(() => repeat(timed.length, 16, store));
  const backfill = await cpu(() => follower.call("follow", postgres));
  const tags = 4 * timed.flatMap(([, numbers]) => numbers).length;
  compare("Backfill / load, CPU µs per tag", backfill / tags, load / tags);
  await switchTrigger(false);
  await sql.query("UPDATE quorate.documents SET head = 1 WHERE head = 0");
  await switchTrigger(true);
  await sql.query("VACUUM ANALYZE");
  assert.equal(Number(await database.sql("SELECT count(*) FROM tags")), TAGS);
  for (const table of ["quorate.documents", "quorate.updates", "tags"]) {
    report(`${table}, bytes per tag`, Number(await database.sql(`SELECT pg_total_relation_size('${table}')`)) / TAGS);
  }
  report("Follower's peak memory, MB", await follower.call("peakMegabytes"));
  await follower.call("stop");
}

/**
 * Inserts documents and their tags in bulk. While their `head` is 0, the backfill skips them.
 *
 * @param {[name: string, numbers: number[]][]} buckets
 */
async function preload(buckets) {
  await sql.query(`${CREATE_TABLE}; DROP INDEX tags_by_value, tags_by_bucket`);
  await sql.query("SET maintenance_work_mem = '1GB'");
  const text = `
    WITH input AS (SELECT * FROM unnest($1::text[], $2::bytea[], $3::jsonb[]) AS i (name, bytes, objects)),
      created AS (INSERT INTO quorate.documents (name) SELECT name FROM input RETURNING id, name),
      stored AS (INSERT INTO quorate.updates SELECT id, 1, 0, '{}', bytes FROM created JOIN input USING (name))
    INSERT INTO tags SELECT name, o.key, t.key, t.value FROM input, jsonb_each(objects) o, jsonb_each(o.value) t`;
  await repeat(Math.ceil(buckets.length / 200), 2, (at) => {
    const rows = buckets.slice(200 * at, 200 * (at + 1)).map(([name, numbers]) => {
      const doc = new Doc();
      fill(doc, numbers);
      const row = [name, doc.deltaSince(), JSON.stringify(doc.map("objects"))];
      doc.free();
      return row;
    });
    const columns = [0, 1, 2].map((column) => rows.map((row) => row[column]));
    return sql.query(text, columns);
  });
  await sql.query(CREATE_TABLE);
}

/** @type {(doc: Doc, numbers: number[]) => void} */
function fill(doc, numbers) {
  doc.transact(() => {
    for (const number of numbers) {
      const values = { tier: `tier-${number % 3}`, type: `type-${number % 10}`, owner: number >> 5, size: number };
      const tags = doc.map("objects").map(keyOf(number));
      for (const [name, value] of Object.entries(values)) tags.set(name, value);
    }
  });
}

async function queries() {
  const cost = async (/** @type {number} */ count, /** @type {object} */ tags) =>
    (await cpu(() => repeat(count, 1, () => find(sql, tags)))) / count / 1_000;
  report("A rare and a broad tag, CPU ms", await cost(300, { owner: 7, tier: "tier-0" }));
  report("Two broad tags, CPU ms", await cost(5, { type: "type-0", tier: "tier-0" }));
}

async function editing() {
  let [writing, handling, calls] = [0, 0, 0];
  for (let round = 0; round < ROUNDS; round++) {
    writing += await cpu(() => repeat(500, 8, () => edit()));
    handling += await cpu(async () => (calls += (await follower.call("follow", postgres)).length));
    await follower.call("stop");
  }
  compare("Handler call / edit, CPU µs", handling / calls, writing / (500 * ROUNDS));
}

async function latency() {
  const [followed, alone, delays] = /** @type {number[][]} */ ([[], [], []]);
  for (let round = 0; round < ROUNDS; round++) {
    await switchTrigger(false);
    await editSteadily(alone);
    await switchTrigger(true);
    await follower.call("follow", postgres);
    const storedAt = await editSteadily(followed);
    for (const [name, time] of await follower.call("catchUp")) {
      if (storedAt.has(name)) delays.push(time - storedAt.get(name));
      storedAt.delete(name);
    }
    await follower.call("stop");
  }
  compare("Median latency with / without a follower, ms", median(followed), median(alone));
  compare("Median delay / delayMs", median(delays), 50);
}

/**
 * Edits for two seconds. Returns when each document's first edit was stored.
 *
 * @param {number[]} latencies Receives those of the edits.
 */
async function editSteadily(latencies) {
  const storedAt = new Map();
  await repeat(2 * EDITS_PER_SECOND, 2 * EDITS_PER_SECOND, async (at) => {
    await sleep((1_000 * at) / EDITS_PER_SECOND);
    const [object, begin] = [nextObject(), performance.now()];
    await edit(object);
    latencies.push(performance.now() - begin);
    const name = bucketOf(object, BUCKETS);
    if (!storedAt.has(name)) storedAt.set(name, Date.now());
  });
  return storedAt;
}

async function aging() {
  const editIn = async (/** @type {number} */ bucket) => {
    const { doc, release } = await server.open(`tags-${bucket}`);
    const keys = [...doc.map("objects").keys()];
    const tags = doc.map("objects").map(keys[Math.floor(Math.random() * keys.length)]);
    tags.set("size", ++edits);
    await release();
  };
  await repeat(4, 4, (bucket) => repeat(750, 1, () => editIn(bucket)));
  let [aged, young] = [0, 0];
  for (let round = 0; round < ROUNDS; round++) {
    aged += await cpu(() => repeat(180, 1, (at) => editIn(at % 4)));
    young += await cpu(() => repeat(180, 1, (at) => editIn(4 + 180 * round + at)));
  }
  compare("Aged / young edit, CPU µs", aged / (180 * ROUNDS), young / (180 * ROUNDS));
}

async function cheapestWrite() {
  const storage = await openStorage({ postgres }, console.warn);
  const docs = Array.from({ length: 64 }, () => new Doc());
  const hooks = { onError: assert.fail, onEnd: assert.fail };
  const stores = await Promise.all(docs.map((doc, at) => storage.open(`open-${at}`, doc, hooks)));
  const writeAll = () => {
    for (const doc of docs) doc.map("m").set("key", ++edits);
    return Promise.all(stores.map((store) => store.saved));
  };
  await repeat(50, 1, writeAll);
  const costs = [0, 0];
  for (let turn = 0; turn < 2 * ROUNDS; turn++) {
    await switchTrigger(turn % 2 === 1);
    costs[turn % 2] += (await cpu(() => repeat(50, 1, writeAll))) / (50 * docs.length * ROUNDS);
  }
  compare("Cheapest write with / without the trigger, CPU µs", costs[1], costs[0]);
  await Promise.all(stores.map((store) => store.close()));
  await storage.close();
}

async function idling() {
  await follower.call("follow", postgres);
  // These documents have no contents, and must not reach the follower.
  await sql.query("ALTER TABLE quorate.documents DISABLE TRIGGER created");
  const costWith = async (/** @type {number} */ documents) => {
    await sql.query(`
      TRUNCATE quorate.documents, tags CASCADE;
      INSERT INTO quorate.documents (name, head) SELECT n, 1 FROM generate_series(1, ${documents}) n`);
    for (const statement of ["VACUUM ANALYZE", "CHECKPOINT"]) await sql.query(statement);
    // The pools close the connections of earlier phases after ten seconds.
    await sleep(12_000);
    return (await cpu(() => sleep(1_000 * IDLE_SECONDS))) / IDLE_SECONDS / 1_000;
  };
  compare("Idle with a million / a thousand documents, CPU ms/s", await costWith(1_000_000), await costWith(1_000));
}

/**
 * The microseconds that the writer, the follower and PostgreSQL use during `work`.
 *
 * @param {() => Promise<unknown>} work
 */
async function cpu(work) {
  const before = await cpuOf([process.pid, postmaster]);
  await work();
  return (await cpuOf([process.pid, postmaster])) - before;
}

/**
 * @param {number} count
 * @param {number} concurrency
 * @param {(at: number) => Promise<unknown>} task
 */
async function repeat(count, concurrency, task) {
  let next = 0;
  const work = async () => {
    while (next < count) await task(next++);
  };
  await Promise.all(Array.from({ length: concurrency }, work));
}

/** @type {(label: string, first: number, second: number) => void} */
function compare(label, first, second) {
  console.log(`${label}: ${first.toFixed(1)} / ${second.toFixed(1)} = ${(first / second).toFixed(2)}`);
}

/** @type {(label: string, value: number) => void} */
function report(label, value) {
  console.log(`${label}: ${value.toFixed(1)}`);
}
