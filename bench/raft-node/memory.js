// Measures the peak resident memory of RaftNode processes with a state of 100 MB.

import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";

import { jsonClient, post } from "./clients.js";
import { Cluster, FOUNDERS, raftNode } from "./cluster.js";

const KEYS = 10_000;
/** Stored as 10,000 characters of base64. */
const VALUE_BYTES = 7_500;
const CLIENTS = 16;

// Exit handlers stop the servers.
for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => process.exit(1));

console.log("| peak resident MB | largest founding node | joining node | restarted node |\n|---|---:|---:|---:|");
for (const streams of [true, false]) {
  const cluster = await Cluster.start((cluster, id) => raftNode(cluster, id, streams));
  const peaks = (await measure(cluster)).map((bytes) => Math.round(bytes / 1e6));
  console.log(`| \`${streams ? "snapshotStream" : "snapshot"}\` | ${peaks.join(" | ")} |`);
  cluster.stop();
}

/** @param {Cluster} cluster */
async function measure(cluster) {
  const call = (id, path, body = {}) => post(cluster.clientPort(id), path, body);
  await fill(cluster);
  await call(1, "/checkpoint");
  for (const id of FOUNDERS) await cluster.read(id);
  cluster.spawn(4);
  await call((await call(1, "/status")).leader, "/members", { voter: 4 });
  for (const id of [...FOUNDERS, 4]) {
    assert.equal((await cluster.read(id)).keys, KEYS);
    assert.deepEqual((await call(id, "/status")).divergences, []);
  }
  const founding = Math.max(...FOUNDERS.map((id) => cluster.peakMemory(id)));
  await cluster.kill(1);
  cluster.spawn(1);
  assert.equal((await cluster.read(1)).keys, KEYS);
  return [founding, cluster.peakMemory(4), cluster.peakMemory(1)];
}

/** @param {Cluster} cluster */
async function fill(cluster) {
  let next = 0;
  const work = async (_, number) => {
    const client = jsonClient(cluster.clientPort(FOUNDERS[number % FOUNDERS.length]));
    while (next < KEYS) await client.put(`key-${next++}`, randomBytes(VALUE_BYTES));
    client.close();
  };
  await Promise.all(Array.from({ length: CLIENTS }, work));
}
