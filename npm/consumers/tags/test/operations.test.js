// What a load balancer and an operator rely on: tokens of reads, readiness, draining, rotation and whole downloads.

import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import { once } from "node:events";
import { copyFileSync, readFileSync, readdirSync, statSync } from "node:fs";
import { createServer } from "node:http";
import { connect } from "node:net";
import { join } from "node:path";
import { buffer, text } from "node:stream/consumers";
import { test } from "node:test";

import { TagClient } from "quorate/tags";

import { distantCluster } from "../network.js";
import { READ_TOKEN, TOKEN, protection, until } from "../processes.js";
import { ONE_COPY, cluster, metric, ok, refused, reload, restart, scratch, settle } from "../support.js";

const LABEL = { addLabels: ["x"] };
const tokenOf = async (node, ...request) => (await node.send(...request)).headers["quorate-token"];
const logBytes = (node) => statSync(join(node.options.DIR, "tags.log")).size;

test("another node waits for what any read or event has shown", async (t) => {
  const [one, two] = await distantCluster(t, 2, ONE_COPY);
  await ok(two, `POST /query?after=${await tokenOf(one, "GET /objects/a")}`, {});
  two.allowance = 0;
  const stream = await one.open("GET /changes");
  assert.equal(stream.headers["x-accel-buffering"], "no");
  let events = "";
  stream.on("data", (chunk) => (events += chunk)).on("error", () => {});
  await ok(one, "PATCH /objects/a", LABEL);
  await until(() => events.includes("event: change"));
  const tokens = await Promise.all([
    JSON.parse(events.match(/change\ndata: (.*)/)[1]).token,
    ...["/objects/a", "/objects/absent", "/export"].map((path) => tokenOf(one, `GET ${path}`)),
    ...["/query", "/facets", "/names"].map((path) => tokenOf(one, `POST ${path}`, {})),
    tokenOf(one, "POST /read", { keys: ["a", "b"] }),
  ]);
  for (const token of tokens) await refused(/504 behind/, two, `DELETE /objects/a?after=${token}&timeout=0`);
  two.allowance = Infinity;
  assert.equal((await ok(two, `DELETE /objects/a?after=${tokens}&timeout=60`)).changed, 1);
});

test("after many restarts, tokens stay short, reads write nothing, and they work on a full disk", async (t) => {
  const nodes = await cluster(t, 2);
  const [one, two] = nodes;
  for (let round = 0; round < 8; round++) {
    await ok(one, `PATCH /objects/${round}?copies=2&timeout=60`, LABEL);
    await one.stop();
    await one.start();
  }
  let token = await tokenOf(two, "GET /objects/7");
  assert.ok(token.split(",").length <= 6, token);
  await settle(nodes);
  const sizes = nodes.map(logBytes);
  for (let turn = 0; turn < 50; turn++) token = await tokenOf(nodes[turn % 2], `GET /objects/7?after=${token}`);
  assert.deepEqual(nodes.map(logBytes), sizes);
  assert.equal(await metric(one, "log_bytes"), sizes[0]);

  await Promise.all(nodes.map((node) => node.stop()));
  await one.start({ isFull: true });
  token = await tokenOf(one, `GET /objects/7?contact=0&after=${token}`);
  await one.stop();
  await two.start();
  await ok(two, `GET /objects/7?timeout=60&after=${token}`);
  await two.ready();
});

test("a returning node serves a request when it has caught up, or at once with `contact=0`", async (t) => {
  const [one, two] = await distantCluster(t, 2, ONE_COPY);
  await two.stop();
  for (let key = 0; key < 20; key++) await ok(one, `PATCH /objects/${key}`, { tags: { "t:v": `${key}`.repeat(3e4) } });
  two.allowance = 20_000;
  await two.start();
  await until(async () => (await ok(two, "GET /status")).behind > 0);
  const { ready, caughtUp } = await ok(two, "GET /status");
  assert.deepEqual([ready, caughtUp, await metric(two, "caught_up")], [true, false, 0]);
  await refused(/404 not_found/, two, "GET /objects/19?contact=0");
  assert.equal(await new TagClient(two.url, { contact: 0 }).get("19"), null);
  for (const line of [
    "GET /ready",
    "GET /objects/19?timeout=0",
    "DELETE /objects/19?timeout=0",
    "GET /export?timeout=0",
  ]) {
    await refused(/503 not_ready.*catching up/, two, line);
  }
  assert.match((await two.run(["status"])).output, /is catching up/);
  const deletion = ok(two, "DELETE /objects/19?timeout=60");
  two.allowance = Infinity;
  assert.equal((await deletion).changed, 1);
  await ok(two, "GET /ready");
});

test("a draining node fails only its readiness, and refuses no request that it has accepted", async (t) => {
  const [node] = await cluster(t, 1, { DRAIN: 600 });
  assert.match(await reload(node), /nothing was reloaded/);
  node.child.kill("SIGTERM");
  await until(async () => (await ok(node, "GET /status")).draining);
  await refused(/503 not_ready.*stopping/, node, "GET /ready");
  const { status, headers } = await node.send("PATCH /objects/a?copies=1", LABEL);
  assert.deepEqual([status, headers.connection, headers["cache-control"]], [200, "close", "no-store"]);
  const socket = connect(node.port, "127.0.0.1");
  await once(socket, "connect");
  socket.write("GET /objects/a HTTP/1.1\r\n");
  const exit = node.stop("SIGINT");
  await until(() => node.log.includes("stopping"));
  socket.write("\r\n");
  assert.match(await text(socket), /^HTTP\/1.1 200/);
  assert.equal(await exit, 0);
});

test("SIGHUP renews the certificate for clients and peers, and keeps the old one after a mistake", async (t) => {
  const [old, next] = [30, 60].map((days) => protection(scratch(), days));
  const [one, two] = await cluster(t, 2, old);
  const checkExpiry = async () => {
    const seconds = Date.parse(new X509Certificate(one.ca).validTo) / 1_000;
    assert.equal(await metric(one, "certificate_expiry_timestamp_seconds"), seconds);
  };
  copyFileSync(next.TLS_CERT, old.TLS_CERT);
  assert.match(await reload(one), /nothing was reloaded.*--tls-key/);
  await ok(one, "GET /ready", undefined, { agent: false });
  await checkExpiry();
  copyFileSync(next.TLS_KEY, old.TLS_KEY);
  assert.match(await reload(one), /previous authorities.*reloaded the certificates/s);
  one.ca = two.ca = readFileSync(next.TLS_CA);
  await checkExpiry();
  await restart(two);
});

test("nodes that accept each other's secrets and tokens work together", async (t) => {
  const [SECRET, secret, token, reading] = ["old", "secret", "token", "reading"].map((it) => it.repeat(6));
  const accepted = { ACCEPT_SECRET: secret, ACCEPT_TOKEN: token, ACCEPT_READ_TOKEN: reading };
  const [one, two] = await cluster(t, 2, { SECRET, TOKEN, READ_TOKEN, ...accepted });
  await restart(two, { SECRET: secret, ACCEPT_SECRET: SECRET, TOKEN: token });
  for (const it of [TOKEN, token]) await ok(one, "PATCH /objects/a?copies=2", LABEL, { token: it });
  for (const it of [READ_TOKEN, reading]) await refused(/403/, one, "PATCH /objects/a", LABEL, { token: it });
  await refused(/401/, two, "PATCH /objects/a", LABEL, { token: TOKEN });
});

test("a download that a proxy ends early fails, and leaves nothing that can be loaded", async (t) => {
  const [node] = await cluster(t, 1);
  await ok(node, "POST /batch", { id: "hidden", changes: [{ key: "a", ...LABEL }] });
  // Each is cut where it would be valid.
  const cuts = { "/export": (await ok(node, "GET /export")).length, "/backup": logBytes(node) };
  await ok(node, "PATCH /objects/b", LABEL);
  const proxy = createServer(async ({ url }, response) => {
    const answer = await node.open(`GET ${url}`);
    delete answer.headers["content-length"];
    response.writeHead(200, answer.headers).end((await buffer(answer)).subarray(0, cuts[url]));
  });
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  t.after(() => proxy.close());
  const [folder, url] = [scratch(), `--url=http://127.0.0.1:${proxy.address().port}`];
  for (const command of ["export", "backup"]) {
    const { code, errors } = await node.run([command, join(folder, "file"), url]);
    assert.deepEqual([code, /ended early/.test(errors), readdirSync(folder)], [1, true, []]);
  }
  assert.match((await node.run(["import", "-"], (await node.run(["export", url])).output)).errors, /cut short/);
  const marked = Buffer.concat([await buffer(await node.open("GET /backup")), Buffer.from("INCOMPLETE DOWNLOAD")]);
  assert.match((await node.run(["restore", "-", "--dir", folder], marked)).errors, /complete/);

  const socket = connect(node.port, "127.0.0.1");
  socket.write("GET /export HTTP/1.0\r\n\r\n");
  const [head, body] = (await text(socket)).split("\r\n\r\n");
  assert.equal(head.match(/content-length: (\d+)/)[1], `${body.length}`);
});
