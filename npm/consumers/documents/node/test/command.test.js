// `quorate-server`, its logs, and its HTTP endpoints.

import assert from "node:assert/strict";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { before, test } from "node:test";

import { Registry } from "prom-client";
import { init } from "quorate";

import { run, start } from "../command.js";
import { TOKEN, contentsOf, enter, save, scratch, serve } from "../hosts.js";

before(() => init());

const get = ({ port }, path) => fetch(`http://127.0.0.1:${port}${path}`);

test("it serves with flags and variables, reports on itself, and stops at SIGTERM", async (t) => {
  const [dir, token] = [await scratch(t), "only for reading"];
  const env = {
    QUORATE_TOKEN: TOKEN,
    QUORATE_READ_TOKEN: token,
    QUORATE_MAX_DOCUMENT_BYTES: "1",
    QUORATE_METRICS: "true",
  };
  const server = await start(t, ["--dir", dir, "--max-document-bytes", "2kB"], env);
  await save(await enter(t, server, "/team/trip"), "tent");
  await assert.rejects(save(await enter(t, server, "/team/trip", { token }), "map"), { code: "read-only" });
  await assert.rejects(enter(t, server, "/team/trip", { token: "wrong" }), { code: "refused" });
  const metrics = (await (await get(server, "/metrics")).text()).split("\n");
  const expected = [
    "documents 1",
    'connections_total{access="read"} 1',
    'closes_total{code="4401"} 1',
    "store_seconds_count 1",
  ];
  for (const line of expected) assert.ok(metrics.includes(`quorate_${line}`), line);
  await assert.rejects(save(await enter(t, server, "/large"), "x".repeat(3_000)), /2000 bytes/);

  server.kill("SIGTERM");
  assert.deepEqual(await server.ended, [0, null]);
  const { document, access } = await server.log.find(({ msg }) => msg === "client connected");
  assert.deepEqual([document, access, server.log.all.at(-1).msg], ["team/trip", "write", "stopped"]);
  assert.ok(!JSON.stringify(server.log.all).includes(TOKEN));
  assert.deepEqual(await contentsOf(await serve(t, { dir }), "team/trip"), { m: { tent: true } });
});

test("it takes hooks from a module", async (t) => {
  const dir = await scratch(t);
  const hooks = `
    let port;
    export const authorize = ({ token }) => ({ access: "write", user: token });
    export const onStart = (server) => (port = server.port);
    export const onCreate = (doc) => doc.map("m").set("port", port);`;
  await writeFile(join(dir, "hooks.mjs"), hooks);
  const server = await start(t, ["--dir", dir, "--hooks", join(dir, "hooks.mjs")]);
  assert.deepEqual((await enter(t, server, "/trip", { token: "ada" })).doc.toJSON(), { m: { port: server.port } });
  assert.equal((await server.log.find(({ msg }) => msg === "client connected")).user, "ada");
});

test("bad settings end it with status 2 and an explanation", async () => {
  const cases = [
    [[], /QUORATE_TOKEN/],
    [[], /QUORATE_POSTGRES has no value/, { QUORATE_POSTGRES: "" }],
    [["export", "--postgres", "postgres:/ada:secret@127.0.0.1"], /must have the form/],
    [["--prot", "1"], /--prot/],
    [["--postgres", ""], /--postgres is empty/],
    [["--token", TOKEN, "--max-total-bytes", "lots"], /--max-total-bytes must be a size/],
    [["export", "--dir", "missing"], /no directory "missing"/],
  ];
  for (const [args, message, env] of cases) {
    const { status, stderr } = await run(args, env);
    assert.match(stderr, message);
    assert.equal(status, 2);
  }
});

test("an export continues after a damaged document, and fails", async (t) => {
  const server = await serve(t);
  for (const path of ["/a", "/b"]) await save(await enter(t, server, path), "tent");
  const file = join(server.dir, "a/journal");
  const bytes = await readFile(file);
  bytes[20] ^= 1;
  await writeFile(file, bytes);
  const { status, stdout, stderr } = await run(["export", "--dir", server.dir]);
  assert.deepEqual([status, JSON.parse(stdout).name], [1, "b"]);
  assert.match(stderr, /"a" was not exported.*damaged/);
});

test("the health check fails if the directory cannot be written, and metrics are off by default", async (t) => {
  const dir = join(await scratch(t), "file");
  await writeFile(dir, "");
  const server = await serve(t, { dir });
  assert.deepEqual([(await get(server, "/healthz")).status, (await get(server, "/metrics")).status], [503, 426]);
});

test("metrics can join your registry, and memory is released with the last client", async (t) => {
  const metrics = new Registry();
  const server = await serve(t, { metrics });
  const bytes = async () => (await metrics.getSingleMetric("quorate_memory_bytes").get()).values[0].value;
  const client = await enter(t, server, "/trip");
  await save(client, "photo", new Uint8Array(100_000));
  assert.equal(Math.round((await bytes()) / 10_000), 10);
  client.connection.close();
  await server.events.find(({ type }) => type === "disconnected");
  assert.equal(await bytes(), 0);
  await server.close();
  assert.deepEqual(metrics.getMetricsAsArray(), []);
});
