// The example for PostgreSQL, with the tag server as its oracle.

import assert from "node:assert/strict";
import { test } from "node:test";

import { TagClient } from "quorate/tags";

import { CREATE_TABLE, PostgresTags, collect, database, endMirror, mirror } from "../database.js";
import { until } from "../processes.js";
import { IS_FULL, cluster } from "../support.js";

const HOSTILE = `'"); DROP TABLE objects; -- $1 \\ %_`;
const KEYS = ["a", "a/b", "a/c", "B", "é", "😀", "\uFFFD", "__proto__", "%", HOSTILE];
const NAMES = ["t:a", "t:B", "t:é", "t:time", `t:${HOSTILE}`];
const LABELS = ["x", "Y", "é", "😀", "\uFFFD", HOSTILE];
/** By type, because both bounds of a range must have the same one. */
const SCALARS = [
  [false, true],
  [-1.5, 0, 0.1, 1e-17, 9, 10, 1e18, 2n ** 63n - 1n, { decimal: "9223372036854775806" }, { decimal: "10.0" }],
  ["", "time", "10", "a", "B", "é", "😀", "\uFFFD", HOSTILE],
  [new Date(0), new Date(10_000), { time: "1970-01-01T01:00:10.0000005+01:00" }, { time: "2027-01-02T03:04:05.5Z" }],
  [Buffer.of(), Buffer.of(0), Buffer.of(0, 255), { bytes: "/w==" }, Buffer.of(208)],
];

function generator(seed) {
  const below = (count) => Math.floor(((seed = (Math.imul(seed, 1_664_525) + 1_013_904_223) >>> 0) / 2 ** 32) * count);
  const pick = (items) => items[below(items.length)];
  const some = (most, make) => Array.from({ length: below(most + 1) }, make);
  const scalar = () => pick(pick(SCALARS));
  const value = () => (below(4) === 0 ? some(2, scalar) : scalar());
  const change = () => ({
    key: pick(KEYS),
    delete: below(12) === 0,
    tags: Object.fromEntries(some(3, () => [pick(NAMES), below(4) === 0 ? null : value()])),
    [pick(["addLabels", "removeLabels"])]: some(2, () => pick(LABELS)),
  });
  const range = (type) => ({
    [pick(["gt", "gte"])]: pick(type),
    ...(below(2) === 0 && { [pick(["lt", "lte"])]: pick(type) }),
  });
  const condition = (depth = 0) =>
    pick([
      () => ({ tag: pick(NAMES) }),
      () => ({ label: pick(LABELS) }),
      () => ({ tag: pick(NAMES), eq: value() }),
      () => ({ tag: pick(NAMES), ...range(pick(SCALARS)) }),
      ...(depth < 2 ? [() => ({ [pick(["all", "any"])]: some(3, () => condition(depth + 1)) })] : []),
      ...(depth < 2 ? [() => ({ not: condition(depth + 1) })] : []),
    ])();
  return { pick, some, change, condition };
}

async function pages(read, query) {
  const all = [await read(query)];
  while (all.at(-1).cursor !== null) all.push(await read({ ...query, cursor: all.at(-1).cursor }));
  return all;
}

async function setUp(t) {
  const [[node], pool] = await Promise.all([cluster(t, 1), database(t)]);
  await pool.query(CREATE_TABLE);
  return { server: new TagClient(node.url), table: new PostgresTags(pool), pool };
}

test("random writes, queries and facets give the answers of the tag server", async (t) => {
  const { server, table, pool } = await setUp(t);
  const statements = t.mock.method(pool, "query");
  const { pick, some, change, condition } = generator(1);
  for (let round = 0; round < (IS_FULL ? 1_000 : 150); round++) {
    const changes = some(6, change);
    const [where, limit] = [condition(), pick([2, 100])];
    const query = { where, prefix: pick(["", "", "a", "a/", "%"]), limit, count: true, objects: true };
    const facets = { tag: pick([...NAMES, undefined]), where: pick([where, undefined]), limit };
    const answers = async (store) => {
      await store.batch(changes);
      return {
        objects: await store.getMany(KEYS),
        query: await pages((it) => store.query(it), query),
        facets: await pages((it) => store.facets(it), facets),
        names: await pages((it) => store.names(it), { limit }),
      };
    };
    assert.deepEqual(await answers(table), await answers(server));
  }
  assert.deepEqual(await collect(table.find()), await collect(server.find()));
  assert.ok(statements.mock.calls.every((call) => !call.arguments[0].includes("DROP")));
});

test("the table refuses what the server refuses, and batch IDs and U+0000, and then changes nothing", async (t) => {
  const { server, table } = await setUp(t);
  const first = { key: "a", addLabels: ["x"] };
  for (const store of [server, table]) {
    for (const change of [
      { key: "" },
      { key: "k".repeat(1_025) },
      { labels: ["x"] },
      { addLabels: [""] },
      { addLabels: ["x"], removeLabels: ["x"] },
      ...["colour", "label:x"].map((name) => ({ tags: { [name]: 1 } })),
      ...[NaN, [[1]], [null], {}, "\uD800", { decimal: "1}" }, { bytes: "?" }, new Date(-1)].map((value) => ({
        tags: { "t:a": value },
      })),
      ...["2026-02-30T00:00:00Z", "2026-01-01T24:00:00Z", "9999-12-31T23:59:59-01:00"].map((time) => ({
        tags: { "t:a": { time } },
      })),
    ]) {
      await assert.rejects(store.batch([first, { key: "b", ...change }]), { code: "invalid" });
    }
    for (const where of [{}, { tag: "t:a", eq: undefined }, { tag: "t:a", ne: 1 }, { label: "x", eq: 1 }]) {
      await assert.rejects(store.query({ where }), { code: "invalid" });
    }
    await assert.rejects(store.query({ filter: { label: "x" } }), { code: "invalid" });
  }
  await assert.rejects(table.batch([first], { id: "job-1" }), { code: "invalid", message: /no batch IDs/ });
  await assert.rejects(table.update("a", { tags: { "t:a": "\0" } }), { code: "invalid", message: /"a".*U\+0000/ });
  assert.deepEqual((await table.query()).keys, []);
});

test("concurrent batches in opposite orders lose no tag", async (t) => {
  const { table } = await setUp(t);
  const write = async (_, writer) => {
    const keys = writer % 2 === 0 ? KEYS : KEYS.toReversed();
    for (let turn = 0; turn < 20; turn++) {
      await table.batch(keys.map((key) => ({ key, tags: { [`t:${writer}`]: turn } })));
    }
  };
  await Promise.all(Array.from({ length: 8 }, write));
  for (const { tags } of await table.getMany(KEYS)) assert.deepEqual(Object.values(tags), Array(8).fill(19));
});

test("a write whose connection is lost rejects, and the next one succeeds", async (t) => {
  const { table, pool } = await setUp(t);
  const write = () => table.update("a", { addLabels: ["x"] });
  pool.once("acquire", (sql) => setImmediate(() => sql.connection.stream.destroy()));
  await assert.rejects(write(), /Connection terminated/);
  await write();
  assert.deepEqual((await table.query()).keys, ["a"]);
});

test("starting a mirror does not wait for an open write", async (t) => {
  const { server, pool } = await setUp(t);
  assert.equal((await pool.query("SELECT FROM pg_indexes WHERE indexname = 'objects_by_tag'")).rowCount, 1);
  const [writer, impatient] = [await pool.connect(), await pool.connect()];
  try {
    await writer.query("BEGIN; DELETE FROM objects");
    await impatient.query("SET lock_timeout = 1");
    const sql = { query: (text) => impatient.query(text), connect: () => pool.connect() };
    assert.equal((await mirror(server, sql).next()).value.reset, true);
  } finally {
    for (const client of [writer, impatient]) client.release(true);
  }
});

test("during the guide's move, every read succeeds and no write is lost", async (t) => {
  const [nodes, pool] = await Promise.all([cluster(t, 3, { HISTORY: 100_000 }), database(t)]);
  const urls = nodes.map((node) => node.url);
  const [servers, table] = [new TagClient(urls), new PostgresTags(pool)];
  await servers.batch(Array.from({ length: 2_500 }, (_, n) => ({ key: `old/${n}`, addLabels: ["old"] })));
  let [store, isPaused, isOver, written] = [servers, false, false, 0];
  const writers = urls.map(async (url, at) => {
    for (const client = new TagClient(url); !isPaused; written++) {
      await client.batch([{ key: `count/${at}`, tags: { "t:n": written } }, { key: `old/${written}`, delete: true }]);
    }
  });
  const reads = new Map([[servers, 0], [table, 0]]);
  const reader = (async () => {
    for (let source = store; !isOver; source = store) {
      assert.deepEqual((await source.get("old/2499")).labels, ["old"]);
      reads.set(source, reads.get(source) + 1);
    }
  })();
  const follow = () => mirror(new TagClient(urls), pool);
  for await (const { more } of follow()) if (!more && written > 50) break;
  await until(() => written > 100);

  isPaused = true;
  await Promise.all(writers);
  for (const url of urls) await new TagClient(url).batch([], { copies: urls.length });
  for await (const { more, reset } of follow()) {
    assert.equal(reset, false);
    if (!more) break;
  }
  await endMirror(pool);
  store = table;

  assert.deepEqual(await collect(table.find()), await collect(servers.find()));
  await until(() => reads.get(table) > 0);
  isOver = true;
  await reader;
  assert.ok(reads.get(servers) > 0);
  await assert.rejects(follow().next(), /is not a mirror/);
});

test("a mirror stops if another has advanced, and names an object that it cannot store", async (t) => {
  const { server, table, pool } = await setUp(t);
  const [first, second] = [mirror(server, pool), mirror(server, pool)];
  await first.next();
  await server.update("a", { addLabels: ["x"] });
  await second.next();
  await assert.rejects(first.next(), /another process/);
  await server.update("b\0", { addLabels: ["x"] });
  await assert.rejects(second.next(), /"b\\u0000"/);
  await server.delete("b\0");
  await mirror(server, pool).next();
  assert.deepEqual((await table.query()).keys, ["a"]);
});
