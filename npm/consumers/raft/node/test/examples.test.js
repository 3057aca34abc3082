// A minimal host of `Raft`, and the example service.

import assert from "node:assert/strict";
import { fork, spawn } from "node:child_process";
import { once } from "node:events";
import { copyFile, mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { after, test } from "node:test";
import { fileURLToPath } from "node:url";

import { freePorts } from "../group.js";

/** What waits for something that never comes has failed. */
const LIMIT = { timeout: 60_000 };

const PACKAGE = join(process.env.QUORATE_ROOT, "npm");

/** A file beside this one, so that `quorate` is found as it is for every import here. */
function beside(t, name) {
  const file = fileURLToPath(new URL(name, import.meta.url));
  t.after(() => rm(file, { force: true }));
  return file;
}

// Removed last: a test's hooks run in the order of registration, so its processes would still be writing.
const scratch = await mkdtemp(join(tmpdir(), "quorate-"));
after(() => rm(scratch, { recursive: true }));

const emptyDirectory = () => mkdtemp(join(scratch, "test-"));

test("a minimal host commits, and replays its log after it was killed", LIMIT, async () => {
  const file = fileURLToPath(new URL("../minimal-host.js", import.meta.url));
  const cwd = await emptyDirectory();
  for (const count of [1, 2, 3]) {
    const host = spawn(process.execPath, [file], { cwd, stdio: ["ignore", "pipe", "inherit"] });
    // An iterator buffers lines that arrive in one chunk. `once` would miss all but the first.
    const lines = createInterface(host.stdout)[Symbol.asyncIterator]();
    for (let line = 0; line < count; line += 1) assert.equal((await lines.next()).value, "hello");
    host.kill("SIGKILL");
    await once(host, "exit");
  }
});

test("the example service counts on every node", LIMIT, async (t) => {
  const file = beside(t, "counter-service.mjs");
  await copyFile(join(PACKAGE, "examples/counter-service/server.js"), file);
  const cwd = await emptyDirectory();
  const env = { ...process.env, RAFT_PORTS: (await freePorts(3)).join(" "), HTTP_PORT: "0" };
  const nodes = ["1", "2", "3"].map((id) => fork(file, ["create", id], { cwd, env, silent: true }));
  t.after(() => Promise.all(nodes.map((node) => [once(node, "exit"), node.kill("SIGKILL")][0])));
  const firstLines = await Promise.all(nodes.map((node) => once(createInterface(node.stdout), "line")));
  const urls = firstLines.map(([line]) => line.match(/http:\S+/)[0]);
  const ask = async (url, method) => (await fetch(url, { method })).text();
  for (const [at, url] of urls.entries()) assert.equal(await ask(url, "POST"), `${at + 1}\n`);
  for (const url of urls) assert.equal(await ask(url, "GET"), "3\n");
});
