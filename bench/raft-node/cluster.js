// Starts RaftNode processes on loopback, and reads their memory use from /proc.

import { fork } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";

import { post } from "./clients.js";

export const FOUNDERS = [1, 2, 3];
/** Not the temporary directory, which may be in memory, where fsync does nothing. */
const ROOT = fileURLToPath(new URL("../target", import.meta.url));

export class Cluster {
  #processes = new Map();
  #launch;
  #ports;
  secret = randomUUID();
  founders = FOUNDERS;

  /**
   * `launch(cluster, id)` returns the process of a node.
   *
   * @param {(cluster: Cluster, id: number) => import("node:child_process").ChildProcess} launch
   * @param {number} size The number of founders. One more node can join.
   */
  static async start(launch, size = FOUNDERS.length) {
    const cluster = new Cluster(launch, await freePorts(2 * size + 2));
    cluster.founders = Array.from({ length: size }, (_, at) => at + 1);
    for (const id of cluster.founders) cluster.spawn(id);
    for (const id of cluster.founders) await cluster.read(id);
    return cluster;
  }

  /**
   * @param {(cluster: Cluster, id: number) => import("node:child_process").ChildProcess} launch
   * @param {number[]} ports
   */
  constructor(launch, ports) {
    this.#launch = launch;
    this.#ports = ports;
    mkdirSync(ROOT, { recursive: true });
    this.directory = mkdtempSync(join(ROOT, "raft-node-"));
    process.on("exit", () => this.stop());
  }

  /** @param {number} id */
  clientPort(id) {
    return this.#ports[2 * id - 2];
  }

  /** @param {number} id */
  peerPort(id) {
    return this.#ports[2 * id - 1];
  }

  /** @param {number} id */
  spawn(id) {
    this.#processes.set(id, this.#launch(this, id));
  }

  /** @param {number} id */
  hasStarted(id) {
    return this.#processes.has(id);
  }

  /** @param {number} id */
  async kill(id) {
    const child = this.#processes.get(id);
    child.kill("SIGKILL");
    await once(child, "exit");
  }

  /**
   * Performs a linearizable read, and waits for a node that is starting.
   *
   * @param {number} id
   */
  async read(id) {
    for (const end = performance.now() + 60_000; ; await sleep(100)) {
      try {
        return await post(this.clientPort(id), "/v3/kv/range", { key: btoa("none") });
      } catch (error) {
        if (performance.now() > end) throw error;
      }
    }
  }

  /**
   * The largest resident size that a node's process has had, in bytes.
   *
   * @param {number} id
   */
  peakMemory(id) {
    const status = readFileSync(`/proc/${this.#processes.get(id).pid}/status`, "utf8");
    return status.match(/VmHWM:\s*(\d+)/)[1] * 1024;
  }

  stop() {
    for (const child of this.#processes.values()) child.kill("SIGKILL");
    rmSync(this.directory, { recursive: true, force: true, maxRetries: 5 });
  }
}

/**
 * @param {Cluster} cluster
 * @param {number} id
 * @param {boolean} streams
 */
export function raftNode(cluster, id, streams) {
  const others = cluster.founders.filter((peer) => peer !== id);
  const peers = others.map((peer) => [peer, `ws://127.0.0.1:${cluster.peerPort(peer)}`]);
  const options = {
    id,
    peers: Object.fromEntries(peers),
    founds: cluster.founders.includes(id) && !cluster.hasStarted(id),
    join: !cluster.founders.includes(id) && !cluster.hasStarted(id),
    port: cluster.peerPort(id),
    dir: join(cluster.directory, `${id}`),
    secret: cluster.secret,
    clientPort: cluster.clientPort(id),
    streams,
    // On a busy machine, serializing the large state can take longer than the default.
    timeout: 60_000_000,
  };
  return fork(new URL("server.js", import.meta.url), [JSON.stringify(options)]);
}

/** @param {number} count */
async function freePorts(count) {
  const servers = Array.from({ length: count }, () => createServer().listen(0, "127.0.0.1"));
  await Promise.all(servers.map((server) => once(server, "listening")));
  const ports = servers.map((server) => server.address().port);
  await Promise.all(servers.map((server) => once(server.close(), "close")));
  return ports;
}
