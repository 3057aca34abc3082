// Measures durable writes of RaftNode and etcd in alternating rounds.

import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";

import { grpcClient, jsonClient } from "./clients.js";
import { Cluster, FOUNDERS, etcd, raftNode } from "./cluster.js";

const KEYS = 1_000;
const VALUE = randomBytes(256);
const ROUNDS = 5;
const ROUND_MS = 4_000;
const WARM_UP_MS = 15_000;

/** Yields the rows of a table. */
export async function* writes() {
  const [ours, theirs] = [await Cluster.start(raftNode), await Cluster.start(etcd)];
  const subjects = [
    { name: "RaftNode, JSON", cluster: ours, connect: jsonClient },
    { name: "etcd, JSON", cluster: theirs, connect: jsonClient },
    { name: "etcd, gRPC", cluster: theirs, connect: grpcClient },
  ];
  // Both clusters warm up for the same time.
  for (const subject of [...subjects, subjects[0]]) await round(subject, 16, WARM_UP_MS);
  yield [
    "system",
    "clients",
    "writes/s",
    "RaftNode's ratio",
    "p50 ms",
    "p99 ms",
    "server CPU µs/write",
    "client CPU µs/write",
  ];
  for (const clients of [16, 64]) {
    const samples = subjects.map(() => []);
    for (let count = 0; count < ROUNDS; count += 1) {
      for (const [at, subject] of subjects.entries()) samples[at].push(await round(subject, clients, ROUND_MS));
    }
    const medians = samples.map((rounds) => rounds.sort((a, b) => a.rate - b.rate)[ROUNDS >> 1]);
    for (const [at, { rate, latencies, cpu }] of medians.entries()) {
      const ratio = at === 0 ? "" : (medians[0].rate / rate).toFixed(2);
      const times = latencies.map((ms) => ms.toFixed(1));
      yield [subjects[at].name, clients, Math.round(rate), ratio, ...times, ...cpu.map(Math.round)];
    }
  }
  ours.stop();
  theirs.stop();
}

/**
 * Each client waits for one write before it sends the next. The clients are spread evenly over the nodes.
 *
 * @param {{ cluster: Cluster, connect: typeof jsonClient }} subject
 * @param {number} clients
 * @param {number} duration
 */
export async function round({ cluster, connect }, clients, duration) {
  const revision = async (id) => Number((await cluster.read(id)).header.revision);
  const before = await revision(1);
  const connections = FOUNDERS.map((id) => connect(cluster.clientPort(id)));
  const [times, serverCpu, clientCpu, start] = [[], cluster.cpu(), process.cpuUsage(), performance.now()];
  let sent = 0;
  const work = async (_, client) => {
    for (let begin = start; begin < start + duration; begin = performance.now()) {
      await connections[client % connections.length].put(`key-${sent++ % KEYS}`, VALUE);
      times.push(performance.now() - begin);
    }
  };
  await Promise.all(Array.from({ length: clients }, work));
  const [elapsed, { user, system }] = [performance.now() - start, process.cpuUsage(clientCpu)];
  const cpu = [cluster.cpu() - serverCpu, user + system].map((micros) => micros / sent);
  for (const connection of connections) connection.close();
  for (const id of FOUNDERS) assert.equal(await revision(id), before + sent, "every node executes every write once");
  times.sort((a, b) => a - b);
  return { rate: (1000 * sent) / elapsed, latencies: [0.5, 0.99].map((share) => times[Math.floor(share * sent)]), cpu };
}
