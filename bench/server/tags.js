// The table of `npm/examples/tag-store` at one size. `bench/README.md` has the command.

import assert from "node:assert/strict";

import pg from "pg";

import { Postgres } from "../../npm/consumers/documents/node/postgres.js";
import { cpuOf } from "./measure.js";
import { CREATE_TABLE, PostgresTags } from "./node_modules/quorate/npm/examples/tag-store/tags.js";

const BATCH = 1_000;
const TAGS = Number(process.argv[2] ?? 1_000_000);
assert(TAGS > 0 && TAGS % (4 * BATCH) === 0, "usage: node tags.js [TAGS], with a multiple of 4000");
const OBJECTS = TAGS / 4;

const database = await Postgres.create();
// With one connection, all of the database's processes are alive when their CPU time is read.
const pool = new pg.Pool({ connectionString: database.url, max: 1, idleTimeoutMillis: 0 });
const postmaster = await database.sql("SELECT split_part(pg_read_file('postmaster.pid'), chr(10), 1)");
await pool.query(CREATE_TABLE);
const tags = new PostgresTags(pool);

/** @type {(number: number) => string} The keys do not arrive in their order. */
const keyOf = (number) => `object-${(number * 7_919) % OBJECTS}`;

/** @type {(number: number) => Record<string, string | number>} */
const tagsOf = (number) => ({
  "file:size": number,
  "file:owner": `user-${number % (OBJECTS / 100)}`,
  "storage:tier": ["hot", "warm", "cold"][number % 3],
  "storage:region": `region-${number % 7}`,
});

/** @type {(label: string, times: number, units: number, work: (turn: number) => Promise<unknown>) => Promise<void>} */
async function printCpu(label, times, units, work) {
  const before = await cpuOf([process.pid, postmaster]);
  for (let turn = 0; turn < times; turn++) await work(turn);
  const milliseconds = ((await cpuOf([process.pid, postmaster])) - before) / 1_000 / times / units;
  console.log(`| ${label} | ${Number(milliseconds.toPrecision(2))} ms |`);
}

await printCpu("Loading a tag", OBJECTS / BATCH, 4 * BATCH, (turn) => {
  const numbers = Array.from({ length: BATCH }, (_, at) => turn * BATCH + at);
  return tags.batch(numbers.map((number) => ({ key: keyOf(number), tags: tagsOf(number) })));
});
await pool.query("VACUUM ANALYZE objects");
console.log(`| Size | ${await database.sql("SELECT pg_size_pretty(pg_total_relation_size('objects'))")} |`);

const cold = { tag: "storage:tier", eq: "cold" };
const rare = (/** @type {number} */ turn) => ({ all: [cold, { tag: "file:owner", eq: `user-${turn}` }] });
const broad = { all: [cold, { tag: "storage:region", eq: "region-1" }] };
await printCpu("Reading an object", 5_000, 1, async (turn) => assert.ok(await tags.get(keyOf(turn))));
await printCpu("A page of a rare and a broad tag", 300, 1, (turn) => tags.query({ where: rare(turn) }));
await printCpu("A page of two broad tags", 100, 1, () => tags.query({ where: broad }));
await printCpu("Counting two broad tags", 3, 1, () => tags.query({ where: broad, count: true, limit: 0 }));
await printCpu("A range with 50 matches", 3, 1, async () => {
  assert.equal((await tags.query({ where: { tag: "file:size", lt: 50 } })).keys.length, 50);
});
await printCpu("Facets of all objects", 1, 1, () => tags.facets({ tag: "storage:tier" }));
await printCpu("Writing a tag", 2_000, 1, (turn) => tags.update(keyOf(turn), { tags: { "file:size": -turn } }));

await pool.end();
await database.remove();
