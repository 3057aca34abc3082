import assert from "node:assert/strict";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { test } from "node:test";

import { READ_TOKEN, TOKEN, until } from "../processes.js";
import { API, IS_FULL, ONE_COPY, cluster, exercised, metric, ok, refused, settle, source } from "../support.js";

const LABEL = { addLabels: ["x"] };

test("every kind of value and of key returns exactly from another node", async (t) => {
  const [one, two] = await cluster(t, 2);
  const scalars = `9223372036854775807 -0.000000000000000001 false "" "\\u0000😀" "1.10" {"bytes":"AP8="}
    {"time":"2027-01-02T03:04:05.678901Z"}`.split(/\s+/);
  const tags = `{${[...scalars, "[]", `[${scalars}]`].map((value, at) => `"t:${at}":${value}`)}}`;
  for (const key of ["a/b//", "/", "100%", "%2F", "..", "a b+c?d#e", "é😀", "a\0\n", "k".repeat(1_024)]) {
    const path = `/objects/${encodeURIComponent(key)}`;
    const { token } = await ok(one, `PATCH ${path}`, `{"tags":${tags}}`);
    const { raw } = await two.send(`GET ${path}?after=${token}`);
    assert.equal(raw, `{"key":${JSON.stringify(key)},"tags":${tags},"labels":[]}\n`);
    const object = await ok(two, `GET ${path}`);
    assert.deepEqual(await ok(two, "POST /read", { keys: ["absent", key] }), { objects: [null, object] });
    for (const changed of [1, 0]) assert.equal((await ok(two, `DELETE ${path}`)).changed, changed);
    await refused(/404 not_found/, two, `GET ${path}`);
  }
});

test("pages, counts and facets agree with a filter", async (t) => {
  const [node] = await cluster(t, 1);
  const numbers = Array.from({ length: 60 }, (_, n) => 100 + n);
  const changes = numbers.map((n) => ({ key: `${n}`, tags: { "t:n": n, "t:rest": n % 7 }, addLabels: [`l${n % 5}`] }));
  assert.equal((await ok(node, "POST /batch", { changes, id: "first" })).changed, 180);
  const pages = async (line, query, field, cursor = null) => {
    const page = await ok(node, line, { ...query, cursor, limit: 3 });
    return [...page[field], ...(page.cursor === null ? [] : await pages(line, query, field, page.cursor))];
  };
  const counts = (values) =>
    [...new Set(values)].sort().map((value) => ({ value, count: values.filter((it) => it === value).length }));
  for (const [where, matches] of [
    [undefined, () => true],
    [{ tag: "t:n", gt: 110, lte: 113 }, (n) => n > 110 && n <= 113],
    [{ not: { tag: "t:n", gte: 110, lt: 150 } }, (n) => n < 110 || n >= 150],
    [{ any: [{ label: "l4" }, { tag: "t:rest", eq: 0 }] }, (n) => n % 5 === 4 || n % 7 === 0],
    [{ all: [{ tag: "t:n" }, { not: { label: "l0" } }] }, (n) => n % 5 > 0],
  ]) {
    const found = numbers.filter(matches);
    const objects = await pages("POST /query", { where, objects: true }, "objects");
    assert.deepEqual(objects.map((object) => object.tags["t:n"]), found);
    assert.equal((await ok(node, "POST /query", { where, count: true, limit: 0 })).count, found.length);
    assert.deepEqual(await pages("POST /facets", { where, tag: "t:rest" }, "values"), counts(found.map((n) => n % 7)));
    assert.deepEqual(await pages("POST /facets", { where }, "values"), counts(found.map((n) => `l${n % 5}`)));
  }
  const first = await ok(node, "POST /names", { limit: 1 });
  assert.deepEqual(first, { names: [{ name: "t:n", count: 60 }], cursor: "t:n" });
  const second = await ok(node, "POST /names", { limit: 1, cursor: first.cursor });
  assert.deepEqual(second, { names: [{ name: "t:rest", count: 60 }], cursor: null });
  await ok(node, "DELETE /objects/100");
  assert.equal((await ok(node, "POST /query", { count: true })).count, 59);
});

test("a prefix selects exactly its keys, and a page of labels has only those that match", async (t) => {
  const [node] = await cluster(t, 1);
  const numbered = Array.from({ length: 600 }, (_, n) => `b/${100 + n}`);
  const keys = ["a", "a\0", "a\0b", "a😀", "b", "b.😀", ...numbered, "b0", "é", "ê"];
  const changes = keys.map((key, n) => ({ key, tags: { "t:n": n }, addLabels: [`l${100 + n}`] }));
  await ok(node, "POST /batch", { changes, id: "hidden", idLifetime: 600 });
  for (const least of [0, 300, 600]) {
    const where = least ? { tag: "t:n", gte: least } : undefined;
    for (const prefix of ["", "\0", "a", "a\0", "b", "b/", "b/2", "c", "é"]) {
      const expected = keys.slice(least).filter((key) => key.startsWith(prefix));
      const first = await ok(node, "POST /query", { where, prefix, limit: 2, count: true });
      const rest = first.cursor && (await ok(node, "POST /query", { where, prefix, limit: 999, cursor: first.cursor }));
      assert.deepEqual([first.count, [...first.keys, ...(rest?.keys ?? [])]], [expected.length, expected]);
    }
    const { values, cursor } = await ok(node, "POST /facets", { where, limit: 1, cursor: "l100" });
    assert.deepEqual([values, cursor], [[{ value: cursor, count: 1 }], `l${100 + (least || 1)}`]);
  }
});

test("batch IDs with a lifetime leave nothing behind, even if their node is gone, and others stay", async (t) => {
  const [one, two] = await cluster(t, 2, ONE_COPY);
  const send = (node, id, idLifetime) => ok(node, "POST /batch", { id, idLifetime, changes: [{ key: "a", ...LABEL }] });
  assert.equal((await send(one, "long", 3_600)).changed, 1);
  await send(one, "\x01permanent");
  const ids = Array.from({ length: 250 }, (_, n) => `short-${n}`.padEnd(1_024, "."));
  await Promise.all(ids.map((id) => send(one, id, 2)));
  await settle([one, two]);
  await one.stop();
  await until(async () => (await ok(two, "POST /erase")) && !(await ok(two, "GET /backup")).includes("short-"));
  assert.ok((await metric(two, "log_bytes")) < 1_000);
  for (const id of ["long", "\x01permanent"]) assert.equal((await send(two, id, 1)).repeated, true);
  assert.equal((await send(two, ids[0], 1)).repeated, false);
});

test("a refused request says why, and changes nothing", async (t) => {
  const [node] = await cluster(t, 1);
  const batch = (...changes) => ["POST /batch", { changes: [{ key: "a", ...LABEL }, ...changes] }];
  const large = (bytes) => ({ key: "b", tags: { "t:v": "x".repeat(bytes) } });
  const unwanted = [{ removeLabels: ["y"] }, { headers: { "transfer-encoding": "chunked" } }];
  await ok(node, "PATCH /objects/kept", LABEL);
  const nested = (depth) => `{"where":${'{"not":'.repeat(depth)}{"label":"x"}${"}".repeat(depth)}}`;
  for (const [pattern, ...request] of [
    [/400 invalid: changes\[1\].tags.*namespace:name/, ...batch({ key: "b", tags: { colour: 1 } })],
    [/65537 bytes/, ...batch(large(65_537))],
    [/413 too_large: the write/, ...batch(...Array(9).fill(large(65_536)))],
    [/413 too_large: a request/, ...batch(large(3 << 20))],
    [/413 too_large: a request/, ...batch(large(3 << 20)), { headers: { "transfer-encoding": "chunked" } }],
    [/needs an `id`/, "POST /batch", { changes: [{ key: "a", ...LABEL }], idLifetime: 1 }],
    [/idLifetime/, "POST /batch", { changes: [{ key: "a", ...LABEL }], id: "a", idLifetime: 0 }],
    [/needs a `key`/, ...batch(LABEL)],
    [/both added and removed/, ...batch({ key: "b", ...LABEL, removeLabels: ["x"] })],
    [/reserved/, ...batch({ key: "b", tags: { "label:x": 1 } })],
    [/unknown field `labels`/, "PATCH /objects/a", { labels: ["x"] }],
    [/invalid JSON/, "PATCH /objects/a", '{"addLabels":["x"]} x'],
    [/UTF-8/, "PATCH /objects/%FFbatches", LABEL],
    [/number of members/, "PATCH /objects/a?copies=2", LABEL],
    [/unknown field `copy`/, "PATCH /objects/a?copy=2", LABEL],
    [/malformed/, "PATCH /objects/a?after=1", LABEL],
    [/in seconds/, "PATCH /objects/a?timeout=5000", LABEL],
    [/403 forbidden/, "PATCH /objects/a", LABEL, { headers: { origin: "https://example.org" } }],
    [/403 forbidden/, "GET /export", undefined, { headers: { host: "example.org" } }],
    [/nested 16 deep/, "POST /query", nested(16)],
    [/400 invalid/, "POST /query", nested(10_000)],
    [/256 conditions/, "POST /query", { where: { any: Array(257).fill({ label: "x" }) } }],
    [/where.eq: expected/, "POST /query", { where: { tag: "t:v", eq: null } }],
    [/exactly one/, "POST /query", { where: {} }],
    [/is missing/, "PUT /members", { 2: "localhost:1" }],
    [/--secret/, "PUT /members", { 1: "node.invalid:1" }],
    [/405 no_route/, "PUT /objects/a", LABEL],
    [/400 invalid.*`if-none-match`/, "PATCH /objects/a", LABEL, { headers: { "if-none-match": "*" } }],
    [/400 invalid.*`if-match`/, "DELETE /objects/kept", undefined, { headers: { "if-match": '"other"' } }],
    [/`if-unmodified-since`/, ...batch(), { headers: { "if-unmodified-since": new Date(0).toUTCString() } }],
    ...["DELETE /objects/kept", "POST /erase", "GET /export"].map((line) => [
      /400 invalid.*no body/,
      line,
      ...unwanted,
    ]),
  ]) {
    await refused(pattern, node, ...request);
  }
  const cached = { headers: { "if-none-match": '"old"' } };
  assert.deepEqual((await ok(node, "POST /query", {}, cached)).keys, ["kept"]);
  assert.equal((await ok(node, "DELETE /objects/kept", {}, unwanted[1])).changed, 1);
});

test("only the full token writes, and only readiness and the description are public", async (t) => {
  const [node] = await cluster(t, 1, { TOKEN, READ_TOKEN });
  const writes = ["update", "delete", "batch", "backup", "erase", "setMembers"];
  for (const [path, item] of Object.entries(API.paths)) {
    for (const method of Object.keys(item).filter((name) => name !== "parameters")) {
      const line = `${method.toUpperCase()} ${path.replace("{key}", "a")}`;
      const status = async (token) => (await node.open(line, undefined, { token })).destroy().statusCode;
      for (const token of ["", `${TOKEN}x`]) assert.equal(await status(token), item[method].security ? 200 : 401, line);
      assert.equal((await status(READ_TOKEN)) === 403, writes.includes(item[method].operationId), line);
    }
  }
});

test("waits end with a clear answer, and a concurrent addition wins", async (t) => {
  const [one, two] = await cluster(t, 2, ONE_COPY);
  await ok(one, "PATCH /objects/a?copies=2", { addLabels: ["kept", "removed"] });
  assert.equal(await two.stop("SIGTERM"), 0);
  await until(async () => !(await ok(one, "GET /status")).peers[0].connected);
  assert.equal((await one.run(["status"])).code, 1);
  await refused(/504 cut_off/, one, "PATCH /objects/a?copies=2&timeout=0.1", LABEL);
  await two.start({ isFull: true });
  await ok(one, "GET /objects/a?contact=2&timeout=60");
  const again = { addLabels: ["kept"] };
  const { token } = await refused(/504 too_few_copies/, one, "PATCH /objects/a?copies=2&timeout=0.1", again);
  await until(async () => /peer_lag_changes\{peer="2"\} 1\n.*tombstones 1\n/s.test(await ok(one, "GET /metrics")));
  assert.match(await ok(one, "GET /metrics"), /age_seconds \d{1,3}\.\d+\n.*sync_seconds_count [1-9]/s);
  await ok(one, `GET /objects/a?after=${token}&timeout=0`);
  await Promise.all([one.stop(), two.stop()]);
  await two.start();
  await two.ready();
  await refused(/504 behind/, two, `PATCH /objects/a?after=${token}&timeout=0.1`, LABEL);
  await ok(two, "PATCH /objects/a", { removeLabels: ["kept", "removed"] });
  await one.start();
  assert.deepEqual((await ok(two, `GET /objects/a?after=${token}&timeout=60`)).labels, ["kept"]);
});

test("a node that has no data yet refuses, until its members are corrected", async (t) => {
  const [node, absent] = await cluster(t, 2);
  await Promise.all([node.stop(), absent.stop()]);
  node.options.DIR += "-new";
  await node.start();
  for (const line of ["GET /ready", "GET /objects/a", "DELETE /objects/a", "GET /export", "GET /backup"]) {
    await refused(/503 not_ready/, node, line);
  }
  assert.equal((await ok(node, "GET /status")).ready, false);
  await ok(node, "PUT /members", { 1: node.address });
  await ok(node, "GET /ready");
  for (const ids of [["1"], ["1", "3"]]) {
    await node.stop();
    await node.start();
    assert.deepEqual(Object.keys(await ok(node, "GET /members")), ids);
    node.options.MEMBERS = node.options.MEMBERS.replace("2=", "3=");
  }
  await node.stop();
  delete node.options.MEMBERS;
  await assert.rejects(node.start(), /had peers/);
});

test("erasure reaches the disk, and a stream of changes ends with the server", async (t) => {
  const [node] = await cluster(t, 1);
  const stream = await node.open("GET /changes");
  assert.ok(stream.headers["content-type"] in API.paths["/changes"].get.responses[200].content);
  exercised.add("changes");
  await ok(node, "PATCH /objects/someone", { tags: { "t:name": "someone" } });
  await ok(node, "DELETE /objects/someone");
  assert.deepEqual((await ok(node, "POST /changes", {})).objects, []);
  assert.equal(await ok(node, "GET /export"), "");
  assert.match(await ok(node, "GET /backup"), /someone/);
  await ok(node, "POST /erase");
  assert.doesNotMatch(readFileSync(join(node.options.DIR, "tags.log"), "latin1"), /someone/);
  assert.deepEqual(await ok(node, "GET /openapi.json"), API);
  assert.equal(await node.stop("SIGTERM"), 0);
  const change = 'event: change\ndata: {"keys":["someone"]}\n\n';
  const events = (await text(stream)).replace(/,?"token":"[^"]+"/g, "");
  assert.equal(events, `event: reset\ndata: {}\n\n${change}${change}`);
});

test("a reader that falls behind is told to read again", async (t) => {
  const [node] = await cluster(t, 1);
  const stream = await node.open("GET /changes");
  // In JSON, these keys are long enough to fill the sockets' buffers.
  const changes = Array.from({ length: 300 }, (_, n) => ({ key: "\x01".repeat(1_000) + n, ...LABEL }));
  for (let round = 0; round < 8; round++) await node.send("POST /batch", { changes });
  for (let round = 0; round < 1_100; round++) await node.send("PATCH /objects/a", LABEL);
  let events = "";
  // On a slow machine, the reader is disconnected first, which tells it the same.
  stream.on("data", (chunk) => (events += chunk)).on("error", () => {});
  await until(() => events.lastIndexOf("event: reset") > 0 || stream.destroyed);
});

test("connections above the limit are refused, and stalled ones make room", async (t) => {
  const [node] = await cluster(t, 1, { MAX_CONNECTIONS: 2 });
  await node.stop();
  await node.start();
  const stalled = [];
  for (const start of ["GET /re", "POST /batch HTTP/1.1\r\ncontent-length: 9\r\n\r\n{"]) {
    stalled.push(connect(node.port, "127.0.0.1").resume());
    await once(stalled.at(-1), "connect");
    stalled.at(-1).write(start);
  }
  await refused(/503 busy/, node, "GET /ready");
  assert.deepEqual([await metric(node, "connections"), await metric(node, "connections_refused_total")], [2, 1]);
  await until(() => node.log.includes("--max-connections"));
  if (!IS_FULL) stalled.forEach((socket) => socket.end());
  await until(() => stalled.every((socket) => socket.destroyed));
  await node.ready();
});

test("the description has every route, and the tests above have used each of its operations", () => {
  const routes = [...source("src/http/mod.rs").matchAll(/\.route\(\s*"(.*?)"/g)].map(([, it]) => it.replace("*", ""));
  assert.deepEqual(routes.sort(), Object.keys(API.paths).sort());
  const operations = Object.values(API.paths).flatMap(Object.values).flatMap((it) => it.operationId ?? []);
  assert.deepEqual([...exercised].sort(), operations.sort());
});
