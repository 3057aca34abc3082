// `serveDocuments` and `quorate-server` find the same documents in a directory.

import assert from "node:assert/strict";
import { before, test } from "node:test";

import { init } from "quorate";

import { run, start } from "../command.js";
import { TOKEN, enter, namesOf, save, scratch, serve } from "../hosts.js";

before(() => init());

async function command(t, dir, ...flags) {
  const server = await start(t, ["--dir", dir, ...flags], { QUORATE_TOKEN: TOKEN });
  return { port: server.port, close: () => (server.kill("SIGTERM"), server.ended) };
}

const DEFAULTS = { library: (t, dir) => serve(t, { dir }), command };
const STARTS = {
  ...DEFAULTS,
  "library with basePath": (t, dir) => serve(t, { dir, basePath: "/sync" }),
  "command with --base-path": (t, dir) => command(t, dir, "--base-path", "/sync/"),
};
const PATHS = ["/sync/trip", "/sync/team%20a/board"];

/** Adds a key to each document, stops the server, and returns the keys that the documents have. */
async function visitAll(t, server, key) {
  const keys = [];
  for (const path of PATHS) {
    const client = await enter(t, server, path);
    await save(client, key);
    keys.push(Object.keys(client.doc.toJSON().m));
    client.connection.close();
  }
  await server.close();
  return keys;
}

for (const [name, first] of Object.entries(STARTS)) {
  test(`what the ${name} has stored is served with default settings`, async (t) => {
    const dir = await scratch(t);
    await visitAll(t, await first(t, dir), "a");
    await visitAll(t, await DEFAULTS.command(t, dir), "b");
    await visitAll(t, await DEFAULTS.library(t, dir), "c");
    const all = ["a", "b", "c", "d"];
    assert.deepEqual(await visitAll(t, await first(t, dir), "d"), [all, all]);
  });
}

test("a path with another prefix gets a document of its own", async (t) => {
  const dir = await scratch(t);
  await visitAll(t, await serve(t, { dir }), "a");
  const server = await command(t, dir);
  assert.deepEqual((await enter(t, server, "/other/trip")).doc.toJSON(), {});
  await server.close();
  assert.deepEqual(await namesOf(await serve(t, { dir })), ["board", "other/trip", "trip"]);
});

test("authorize decides about the stored name", async (t) => {
  const dir = await scratch(t);
  await visitAll(t, await command(t, dir), "a");
  const server = await serve(t, { dir, authorize: ({ name }) => (name === "trip" ? "write" : "none") });
  await assert.rejects(enter(t, server, "/sync/trip"), { code: "refused" });
});

test("a copy of a deleted document stays refused", async (t) => {
  const dir = await scratch(t);
  const first = await serve(t, { dir, basePath: "/" });
  const { doc, connection } = await enter(t, first, "/sync/trip");
  await save({ doc, connection }, "a");
  connection.close();
  await first.delete("sync/trip");
  await first.close();
  const server = await serve(t, { dir });
  await assert.rejects(enter(t, server, "/sync/trip", { doc }), { message: /deleted permanently/ });
});

test("an export keeps the paths of its documents", async (t) => {
  const [dir, out] = [await scratch(t), await scratch(t)];
  await visitAll(t, await serve(t, { dir, basePath: "/sync" }), "a");
  assert.equal((await run(["export", "--dir", dir, "--out", out])).status, 0);
  const both = ["a", "b"];
  assert.deepEqual(await visitAll(t, await command(t, out), "b"), [both, both]);
});
