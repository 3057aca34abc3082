// Measures the time from the death of the leader until a write on a follower returns: for RaftNode processes, and for
// RaftHost in the workers of a browser. Set CHROME to the path of Chromium.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { fileURLToPath } from "node:url";

import { post } from "./clients.js";
import { Cluster, ROOT, raftNode } from "./cluster.js";
import { KILLS, measure } from "./failover/kills.js";

// Exit handlers stop the servers and the browser.
for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => process.exit(1));

console.log("| nodes | host | median ms | second slowest | slowest |\n|---|---|---:|---:|---:|");
for (const size of [3, 5]) {
  for (const [name, run] of Object.entries({ RaftNode: inProcesses, RaftHost: inWorkers })) {
    const times = (await run(size)).sort((one, other) => one - other);
    const figures = [(times[KILLS / 2 - 1] + times[KILLS / 2]) / 2, ...times.slice(-2)];
    console.log(`| ${size} | ${name} | ${figures.map((time) => time.toFixed(1)).join(" | ")} |`);
  }
}

/**
 * @param {number} size
 * @returns {Promise<number[]>}
 */
async function inProcesses(size) {
  const cluster = await Cluster.start((cluster, id) => raftNode(cluster, id, false), size);
  const times = await measure({
    ids: cluster.founders,
    read: async (id) => (await cluster.read(id)).header.revision,
    leader: async (id) => (await post(cluster.clientPort(id), "/status", {})).leader,
    write: (id) => post(cluster.clientPort(id), "/v3/kv/put", { key: "key", value: "value" }),
    kill: (id) => cluster.kill(id),
    restart: (id) => cluster.spawn(id),
  });
  cluster.stop();
  return times;
}

/**
 * @param {number} size
 * @returns {Promise<number[]>}
 */
async function inWorkers(size) {
  const server = createServer(async (request, response) => {
    if (request.method === "POST") server.emit("result", await json(request));
    else await serveFile(new URL(request.url, "http://localhost").pathname, response);
    response.end();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const profile = mkdtempSync(join(ROOT, "browser-"));
  const flags = ["--headless", "--no-sandbox", "--disable-background-networking", `--user-data-dir=${profile}`];
  const page = `http://127.0.0.1:${server.address().port}/?size=${size}`;
  // Without a debugging port, the headless shell exits once the page has loaded.
  const browser = spawn(process.env.CHROME ?? "chromium", [...flags, "--remote-debugging-port=0", page], {
    stdio: "ignore",
  });
  process.on("exit", () => browser.kill());
  const [{ times, error }] = await once(server, "result");
  browser.kill();
  await once(browser, "exit");
  server.close();
  rmSync(profile, { recursive: true, force: true, maxRetries: 5 });
  assert.ifError(error);
  return times;
}

/**
 * Serves the page, the folder `failover`, and the package's files under `/quorate/`.
 *
 * @param {string} path
 * @param {import("node:http").ServerResponse} response
 */
async function serveFile(path, response) {
  if (path === "/") {
    response.setHeader("content-type", "text/html").write(`<script type="module" src="page.js"></script>`);
    return;
  }
  const file = path.startsWith("/quorate/")
    ? new URL(`..${path.slice("/quorate".length)}`, import.meta.resolve("quorate/raft"))
    : new URL(`failover${path}`, import.meta.url);
  const type = path.endsWith(".wasm") ? "application/wasm" : "text/javascript";
  const bytes = await readFile(fileURLToPath(file)).catch(() => undefined);
  if (bytes) response.setHeader("content-type", type).write(bytes);
  else response.statusCode = 404;
}
