// `POST /changes`, and the client's method for it.

import assert from "node:assert/strict";
import { test } from "node:test";

import { TagClient } from "quorate/tags";

import { READ_TOKEN, TOKEN, until } from "../processes.js";
import { ONE_COPY, cluster, metric, ok, refused, settle } from "../support.js";

const LABEL = { addLabels: ["x"] };
const keysOf = (page) => page.objects.map((object) => object.key);
const poll = (node, body, seconds = 0) => ok(node, `POST /changes?timeout=${seconds}`, body);
const write = (node, changes) => ok(node, "POST /batch", { changes });

test("a filtered reader loads in pages, and continues on another node and after a restart", async (t) => {
  const nodes = await cluster(t, 2, { HISTORY: 1_000 });
  await write(nodes[0], ["in", "im", "io", "in/0"].map((key) => ({ key, ...LABEL })));
  await write(nodes[0], Array.from({ length: 2_500 }, (_, n) => ({ key: `in/${1_000 + n}`, ...LABEL })));
  await settle(nodes);
  const filter = { prefix: "in", where: { label: "x" } };
  const pages = [await poll(nodes[0], filter)];
  while (pages.at(-1).more) pages.push(await poll(nodes[pages.length % 2], { ...filter, cursor: pages.at(-1).cursor }));
  assert.deepEqual(pages.map((page) => page.reset), [true, ...Array(pages.length - 1).fill(false)]);
  assert.deepEqual([pages.length > 2, pages.flatMap(keysOf).length], [true, 2_502]);

  const changes = [{ key: "in", delete: true }, { key: "in/0", removeLabels: ["x"], addLabels: ["y"] }];
  await ok(nodes[0], "POST /batch", { changes: [...changes, { key: "io", delete: true }], id: "an ID is no object" });
  await settle(nodes);
  await nodes[1].stop();
  await nodes[1].start();
  await nodes[1].ready();
  const { cursor, ...page } = await poll(nodes[1], { ...filter, cursor: pages.at(-1).cursor });
  assert.deepEqual(page, { reset: false, objects: [], removed: ["in", "in/0"], more: false });

  const waiting = poll(nodes[1], { ...filter, cursor }, 100);
  await write(nodes[0], [{ key: "out", ...LABEL }]);
  await write(nodes[0], [{ key: "in/new", ...LABEL }]);
  assert.deepEqual(keysOf(await waiting), ["in/new"]);
});

test("a wrong cursor resets, and wrong input is refused", async (t) => {
  const [[node], [other]] = [await cluster(t, 1), await cluster(t, 1, { CLUSTER: "other" })];
  await write(node, [{ key: "a", ...LABEL }]);
  const { cursor } = await poll(node, {});
  assert.equal((await poll(node, { cursor })).reset, false);
  assert.equal((await poll(other, { cursor })).reset, true);
  for (const wrong of [{ cursor: cursor.slice(1) }, { cursor: "?" }, { prefix: "a" }, { where: { label: "x" } }]) {
    const page = await poll(node, { cursor, ...wrong });
    assert.deepEqual([page.reset, keysOf(page)], [true, ["a"]]);
  }
  await refused(/400 invalid.*unknown field `limit`/, node, "POST /changes", { limit: 1 });
  await refused(/400 invalid: `prefix` may have 1024/, node, "POST /changes", { prefix: "a".repeat(1_025) });
  await refused(/413 too_large/, node, "POST /changes", { cursor: "a".repeat(3 << 20) });
  assert.equal(await metric(node, "feed_resets_total"), 0);
});

test("pruning resets a reader, and the node names the option", async (t) => {
  const [node] = await cluster(t, 1);
  await write(node, [{ key: "a", ...LABEL }]);
  const { cursor } = await poll(node, {});
  await write(node, [{ key: "a", delete: true }]);
  await ok(node, "POST /erase");
  assert.equal((await poll(node, { cursor })).reset, true);
  assert.equal(await metric(node, "feed_resets_total"), 1);
  await until(() => node.log.includes("--history"));
});

test("a waiting reader needs only the read token, and gets a page when its node stops", async (t) => {
  const [node] = await cluster(t, 1, { TOKEN, READ_TOKEN, DRAIN: 0.1 });
  const { cursor } = await poll(node, {});
  const waiting = ok(node, "POST /changes?timeout=300", { cursor }, { token: READ_TOKEN });
  await until(async () => (await metric(node, "connections")) >= 2);
  assert.equal(await node.stop("SIGTERM"), 0);
  assert.deepEqual(await waiting, { reset: false, objects: [], removed: [], more: false, cursor });
  assert.doesNotMatch(node.log, /still in use/);
});

test("a reader with `contact` does not wait on a node that is cut off", async (t) => {
  const nodes = await cluster(t, 2);
  const { cursor } = await ok(nodes[0], "POST /changes?contact=2&timeout=60", {});
  const request = [/504 cut_off/, nodes[0], "POST /changes?contact=2&timeout=300", { cursor }];
  const waiting = refused(...request);
  await until(async () => (await metric(nodes[0], "connections")) >= 2);
  await nodes[1].stop();
  await waiting;
  await refused(...request);
});

test("a node that lacks what a cursor has seen refuses, and the client starts again if that is lost", async (t) => {
  const nodes = await cluster(t, 2, ONE_COPY);
  await nodes[1].stop();
  await write(nodes[0], [{ key: "lost", ...LABEL }]);
  const { cursor } = await poll(nodes[0], {});
  await nodes[0].stop();
  await nodes[1].start();
  await refused(/504 behind.*drop the cursor/, nodes[1], "POST /changes?contact=0&timeout=0.1", { cursor });
  const client = new TagClient(nodes.map((node) => node.url), { forgetReadsMs: 0 });
  const { value } = await client.follow({ cursor }).next();
  assert.deepEqual([value.reset, value.objects], [true, []]);
});

test("follow() ends when it is aborted, and throws an error that no other node would avoid", async (t) => {
  const [node] = await cluster(t, 1);
  await write(node, [{ key: "a", ...LABEL }]);
  const stop = new AbortController();
  const pages = new TagClient(node.url).follow({}, { signal: stop.signal });
  assert.deepEqual(keysOf((await pages.next()).value), ["a"]);
  const next = pages.next();
  stop.abort();
  assert.equal((await next).done, true);

  await assert.rejects(new TagClient(`${node.url}/wrong`).follow().next(), { code: "no_route" });
  await assert.rejects(new TagClient(node.url).follow({ where: {} }).next(), { code: "invalid" });
  await assert.rejects(new TagClient(node.url).follow({ limit: 1 }).next(), { message: /unknown option "limit"/ });
});

test("changes() reads its stream while the program is busy", async () => {
  const data = JSON.stringify({ keys: ["k".repeat(1_000)], token: "c-1-a-1-0" });
  const event = new TextEncoder().encode(`event: change\ndata: ${data}\n\n`);
  let sent = 0;
  const pull = (stream) => (++sent < 10_000 ? stream.enqueue(event) : stream.close());
  const fetch = async () => new Response(new ReadableStream({ pull }));
  const changes = new TagClient("http://127.0.0.1:1", { fetch }).changes();
  await changes.next();
  await until(() => sent === 10_000);
  await changes.return();
});
