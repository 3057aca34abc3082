// The Rust example `doc_sync` against its Node client.

import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { appendFile, copyFile, mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { test } from "node:test";

const ROOT = process.env.QUORATE_ROOT;

/** Builds the example and returns its path. */
function build() {
  const words = "build -p quorate --features serde --example doc_sync --message-format json-render-diagnostics";
  const options = { cwd: ROOT, encoding: "utf8", stdio: ["ignore", "pipe", "inherit"] };
  const lines = execFileSync("cargo", words.split(" "), options).trim().split("\n");
  return lines.map((line) => JSON.parse(line)).find((message) => message.executable).executable;
}

/** Starts a program that ends with the test, or when its input closes. */
function start(t, program, ...words) {
  const child = spawn(program, words, { stdio: ["pipe", "pipe", "inherit"] });
  const exit = once(child, "exit");
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  t.after(() => child.kill());
  return {
    type: (line) => child.stdin.write(`${line}\n`),
    read: async () => (await lines.next()).value,
    async end() {
      child.stdin.end();
      assert.deepEqual(await exit, [0, null]);
    },
  };
}

// `DOC_SYNC` names a binary that is built already.
const program = process.env.DOC_SYNC ?? build();

test("edits travel in both directions and survive a restart of the server", { timeout: 60_000 }, async (t) => {
  const dir = await mkdtemp(join(tmpdir(), "quorate-"));
  t.after(() => rm(dir, { recursive: true }));
  // Here the client finds the packed package.
  await copyFile(join(ROOT, "npm/examples/rust-peer/client.js"), "client.js");
  const log = join(dir, "todos.log");
  const startBoth = async () => {
    const server = start(t, program, log, "0");
    const port = (await server.read()).split(":").at(-1);
    return [server, start(t, process.execPath, "client.js", port)];
  };
  const expect = async (programs, list) => {
    for (const each of programs) assert.equal(await each.read(), `To do: ${list}`);
  };

  const [server, client] = await startBoth();
  server.type("tent");
  await expect([server, client], "tent (Rust)");
  client.type("Käse");
  await expect([server, client], "tent (Rust), Käse (Node)");
  // The server sends this one in chunks.
  const long = "x".repeat(100_000);
  const list = `tent (Rust), Käse (Node), ${long} (Rust)`;
  server.type(long);
  await expect([server, client], list);
  await client.end();
  await server.end();

  await appendFile(log, "torn");
  const restarted = await startBoth();
  await expect(restarted, list);
  await restarted[1].end();
  await restarted[0].end();
});
