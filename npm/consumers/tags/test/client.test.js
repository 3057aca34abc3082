import assert from "node:assert/strict";
import { test } from "node:test";

import { TagClient } from "quorate/tags";

import { TOKEN } from "../processes.js";
import { ONE_COPY, cluster, ok, refused } from "../support.js";

const urls = (nodes) => nodes.map((node) => node.url);
const LABEL = { addLabels: ["x"] };

test("a misspelled option is refused before anything is sent", async (t) => {
  const [url, fetch] = ["http://127.0.0.1:1", t.mock.fn()];
  const refusal = { code: "invalid", message: /unknown option "copy".* copies/ };
  assert.throws(() => new TagClient(url, { copy: 2, fetch }), refusal);
  await assert.rejects(new TagClient(url, { fetch }).update("a", LABEL, { copy: 2 }), refusal);
  assert.equal(fetch.mock.callCount(), 0);
});

test("values return without rounding, and none is lost silently", async (t) => {
  const [node] = await cluster(t, 1, { TOKEN });
  const client = new TagClient(node.url, { accessToken: TOKEN });
  const plain = [0.1 + 0.2, 1e-17, 2 ** 53 - 1, 1e18, '"12345678901234567890\\'];
  await client.update("..", { tags: { "t:v": [...plain, 2n ** 63n - 1n, new Date(1), Buffer.of(0, 255)] } });
  const typed = [{ decimal: "9223372036854775807" }, { time: "1970-01-01T00:00:00.001Z" }, { bytes: "AP8=" }];
  for (const value of [NaN, new Date(NaN), 1e30, Date.now]) {
    await assert.rejects(client.update("..", { tags: new Map([["t:v", value]]) }), { code: "invalid" });
  }
  assert.deepEqual((await client.get("..")).tags, { "t:v": [...plain, ...typed] });
  for (const eq of [undefined, Date.now]) {
    await assert.rejects(client.query({ where: { tag: "t:v", eq } }), { code: "invalid" });
  }
  await assert.rejects(new TagClient(node.url).changes().next(), { code: "unauthorized" });
  await assert.rejects(client.get("a", { signal: AbortSignal.abort() }), { name: "AbortError" });

  await client.batch(Array.from({ length: 1_001 }, (_, n) => ({ key: `${n}`, ...LABEL })));
  assert.equal((await client.find(undefined, { prefix: "99" }).next()).value.key, "99");
  const keys = new Set();
  for await (const { key } of client.find({ label: "x" })) keys.add(key);
  assert.deepEqual([keys.size, (await client.facets()).values], [1_001, [{ value: "x", count: 1_001 }]]);
});

test("on another node, the client reads its own writes or times out", async (t) => {
  const nodes = await cluster(t, 2, ONE_COPY);
  const client = new TagClient(urls(nodes), { timeoutMs: 60_000 });
  await nodes[1].stop();
  await Promise.all(Array.from({ length: 40 }, (_, n) => client.update(`${n}`, LABEL)));
  assert.equal(client.token.split("-")[3], (40).toString(16));
  await nodes[0].stop();
  await assert.rejects(client.get("0", { timeoutMs: 300 }), { code: "unavailable", message: /ECONNREFUSED/ });
  await nodes[1].start();
  await nodes[1].ready();
  await assert.rejects(client.get("0", { timeoutMs: 1_000 }), { code: "behind", message: /timed out/ });
  const other = Object.assign(new TagClient(nodes[1].url, { timeoutMs: 60_000 }), { token: client.token });
  const deletion = other.delete("39");
  await nodes[0].start();
  assert.deepEqual(await deletion, { changed: 1, token: other.token });
});

test("the client waits for what it has read, until it gives that up with an error and a reset", async (t) => {
  const nodes = await cluster(t, 2, ONE_COPY);
  const stop = new AbortController();
  t.after(() => stop.abort());
  await nodes[1].stop();
  const write = () => new TagClient(nodes[0].url).update("a", LABEL, { id: "once", idLifetime: 600 });
  assert.deepEqual([(await write()).repeated, (await write()).repeated], [false, true]);
  const create = (forgetReadsMs) => new TagClient(urls(nodes), { forgetReadsMs });
  const [patient, hasty, writer, follower] = [Infinity, 0, 0, 0].map(create);
  const changes = follower.changes(stop);
  await Promise.all([patient.get("a"), hasty.names(), writer.update("b", LABEL)]);
  await Promise.all([writer.get("b"), changes.next()]);
  await nodes[0].stop();
  await nodes[1].start();
  await nodes[1].ready();
  const isBehind = (client, message = /./) =>
    assert.rejects(client.get("a", { timeoutMs: 1_000 }), { code: "behind", message });
  await Promise.all([isBehind(patient), isBehind(writer), isBehind(hasty, /no longer waits/)]);
  await Promise.all([isBehind(patient), isBehind(writer)]);
  assert.equal(await hasty.get("a"), null);
  assert.deepEqual((await changes.next()).value, { type: "reset" });
  await nodes[0].start();
  assert.equal((await patient.delete("a", { timeoutMs: 60_000 })).changed, 1);
});

test("without a lost node, a reader and a session with its token fail once, and a writer for good", async (t) => {
  const nodes = await cluster(t, 2, ONE_COPY);
  await new TagClient(nodes[0].url, { copies: 2, timeoutMs: 60_000 }).update("kept", LABEL);
  await nodes[1].stop();
  const create = (token, options) => Object.assign(new TagClient(urls(nodes), options), { token });
  const [writer, reader] = [create(), create()];
  await writer.update("lost", LABEL);
  await create().update("later", LABEL);
  await Promise.all([reader.get("lost"), writer.get("later")]);
  const cookie = create(reader.token).token;
  assert.equal(cookie, reader.token);
  // A program that calls the HTTP API itself sends the marked tokens of reads as they are.
  assert.equal((await fetch(`${nodes[0].url}/objects/lost?after=${cookie}`)).status, 200);
  await nodes[0].stop();
  await nodes[1].start();
  await nodes[1].ready();

  const read = (client) => client.getMany(["kept", "lost"], { timeoutMs: 2_000 });
  const survivors = [reader, create(cookie), create([cookie, cookie].join())].map(async (client) => {
    await assert.rejects(read(client), { code: "behind", message: /no longer waits/ });
    assert.deepEqual((await read(client)).map((object) => object?.key), ["kept", undefined]);
  });
  const strict = [writer, create(writer.token), create(cookie, { forgetReadsMs: Infinity })];
  strict.push(create([writer.token, cookie, writer.token].join()));
  const failures = strict.map(async (client) => {
    for (let call = 0; call < 2; call++) await assert.rejects(read(client), { code: "behind" });
  });
  await Promise.all([...survivors, ...failures]);
});

test("joining the tokens of concurrent requests does not make a session's token grow", async () => {
  const answers = [
    Response.json({ changed: 1, token: "c-1-a-1-0" }),
    Response.json({ objects: [null] }, { headers: { "quorate-token": "c-1-a-2-f,c-2-a-1-0" } }),
  ];
  const client = new TagClient("http://127.0.0.1:1", { fetch: async () => answers.shift() });
  await client.update("a", LABEL);
  await client.get("a");
  const { token } = client;
  assert.equal(token.split(",").length, 3);
  client.token = [token, token].join();
  assert.equal(client.token, token);
});

test("a reader leaves a node that is cut off, and gives up what it has read only with an error", async (t) => {
  const SHOWN = "c-1-a-1-0";
  let [now, isCutOff] = [0, false];
  t.mock.method(performance, "now", () => now);
  const attempts = [];
  const fetch = async (address) => {
    const { port, searchParams } = new URL(address);
    if (!isCutOff) return Response.json({ objects: [null] }, { headers: { "quorate-token": SHOWN } });
    attempts.push([now, port, searchParams.get("after")]);
    now += 1_000;
    const code = port === "1" ? "cut_off" : searchParams.has("after") && "behind";
    return code ? Response.json({ code, message: "" }, { status: 504 }) : Response.json({ objects: [null] });
  };
  const addresses = [1, 2, 3].map((port) => `http://127.0.0.1:${port}`);
  const client = new TagClient(addresses, { fetch, contact: 2, timeoutMs: 4_000 });
  await client.get("a");
  isCutOff = true;
  await assert.rejects(client.get("a"), { code: "behind", message: /no longer waits/ });
  assert.equal(await client.get("a"), null);
  assert.deepEqual(attempts, [
    [0, "1", SHOWN],
    [1_000, "2", SHOWN],
    [2_000, "3", SHOWN],
    [3_000, "1", SHOWN],
    [4_000, "2", null],
  ]);
});

test("a feed that goes on behind a load balancer does not keep the client waiting for a lost read", async () => {
  let [feed, isLost] = [undefined, false];
  const fetch = async (url) => {
    if (url.includes("/changes")) return new Response(new ReadableStream({ start: (it) => void (feed = it) }));
    if (isLost && url.includes("c-2-b-1")) return Response.json({ code: "behind", message: "late" }, { status: 504 });
    return Response.json({ objects: [null] }, { headers: { "quorate-token": isLost ? "c-1-a-1-0" : "c-2-b-1-0" } });
  };
  const client = new TagClient("http://127.0.0.1:1", { fetch, timeoutMs: 50, forgetReadsMs: 1_000 });
  const changes = client.changes();
  const receiveEvent = async () => {
    const next = changes.next();
    feed.enqueue(Buffer.from('event: change\ndata: {"keys":["a"],"token":"c-1-a-1-0"}\n\n'));
    await next;
  };
  await receiveEvent();
  await client.get("a");
  isLost = true;
  let message = "";
  for (let call = 0; call < 10 && !message.includes("no longer waits"); call++) {
    await receiveEvent();
    message = await client.get("a").catch((error) => error.message);
  }
  await changes.return();
  assert.match(message, /no longer waits/);
  assert.equal(await client.get("a"), null);
});

test("a write without an answer is repeated only on request", async (t) => {
  const nodes = await cluster(t, 2, ONE_COPY);
  nodes[0].child.kill("SIGSTOP");
  const [careful, eager] = [false, true].map((repeatWrites) => new TagClient(urls(nodes), { repeatWrites }));
  await assert.rejects(careful.update("a", LABEL, { timeoutMs: 100 }), { code: "unknown_outcome" });
  assert.equal((await careful.update("a", LABEL)).changed, 1);
  assert.equal((await eager.update("b", LABEL, { timeoutMs: 6_000 })).changed, 1);
});

test("changes go on from another node, after a reset", async (t) => {
  const nodes = await cluster(t, 2, ONE_COPY);
  const stop = new AbortController();
  t.after(() => stop.abort());
  const [writer, reader] = [new TagClient(nodes[1].url), new TagClient(urls(nodes))];
  const changes = reader.changes(stop);
  for (const key of ["a\n\nb", "\u2028"]) {
    assert.deepEqual((await changes.next()).value, { type: "reset" });
    await writer.update(key, LABEL);
    assert.deepEqual((await changes.next()).value, { type: "change", keys: [key] });
    // It is the writer's token, with the mark of a read.
    assert.equal(reader.token, writer.token.replace(/-(\w+)$/, "-0$1"));
    await nodes[0].stop();
  }
  const last = changes.next();
  stop.abort();
  assert.ok((await last).done);
});

test("writes with two copies, and changes with a contact, leave a node that is cut off", async (t) => {
  const nodes = await cluster(t, 3);
  const stop = new AbortController();
  t.after(() => stop.abort());
  const changes = new TagClient(urls(nodes), { contact: 2 }).changes(stop);
  await changes.next();
  await Promise.all(nodes.slice(1).map((node) => node.stop()));
  for (const node of nodes.slice(1)) {
    node.options.SECRET = "the first node lacks this";
    await node.start();
  }
  assert.deepEqual((await changes.next()).value, { type: "reset" });
  await new TagClient(urls(nodes), { copies: 2 }).update("a", LABEL);
  assert.deepEqual((await changes.next()).value.keys, ["a"]);
  assert.equal(await new TagClient(nodes[0].url).get("a"), null);

  await refused(/503 not_ready.*1 of the 2/, nodes[0], "GET /ready?contact=2");
  await ok(nodes[1], "GET /ready?contact=2&probe=1");
  let turn = 0;
  const balance = (url, init) => fetch(url.replace(nodes[0].url, nodes[turn++ % 2].url), init);
  const balanced = new TagClient(nodes[0].url, { contact: 2, copies: 2, fetch: balance });
  assert.deepEqual((await balanced.get("a")).labels, ["x"]);
  assert.equal((await balanced.delete("a")).changed, 1);
});

test("a rolling restart fails no write", async (t) => {
  const nodes = await cluster(t, 2);
  let [count, isOver] = [0, false];
  const writers = Array.from({ length: 6 }, async () => {
    const client = new TagClient(urls(nodes), { timeoutMs: 60_000 });
    while (!isOver) await client.update(`${count++}`, LABEL);
  });
  const outcomes = Promise.allSettled(writers);
  for (const node of nodes) {
    assert.equal(await node.stop("SIGTERM"), 0);
    await node.start();
  }
  isOver = true;
  assert.deepEqual((await outcomes).filter((outcome) => outcome.reason), []);
});
