// Measures the time from the death of the leader until a write on a follower returns: for RaftNode processes, and for
// RaftHost in the workers of a browser. Set CHROME to the path of Chromium.

import { readFile } from "node:fs/promises";

import { runPage } from "../browser.mjs";
import { post } from "./clients.js";
import { Cluster, raftNode } from "./cluster.js";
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
  return (await runPage(`size=${size}`, read)).times;
}

/** Reads a file of the folder `failover`, or of the package under `/quorate/`. @param {string} path */
function read(path) {
  const file = path.startsWith("/quorate/")
    ? new URL(`..${path.slice("/quorate".length)}`, import.meta.resolve("quorate/raft"))
    : new URL(`failover${path}`, import.meta.url);
  return readFile(file);
}
