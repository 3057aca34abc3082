// Nodes in the process of the test, each with a counter.

import { existsSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { RaftNode } from "quorate/raft/node";

import { freePorts } from "./group.js";

/** What waits for something that never comes has failed. */
export const LIMIT = { timeout: Number(process.env.LIM ?? 60_000) };

export class Nodes {
  #open = new Set();
  #warnings = [];
  #heard = () => {};

  constructor(directory, ports, options) {
    this.directory = directory;
    this.ports = ports;
    this.options = options;
  }

  /** Starts a group of nodes 1 to `size`, and stops all nodes when the test ends. */
  static async start(t, size, options) {
    const directory = await mkdtemp(join(tmpdir(), "quorate-"));
    const nodes = new Nodes(directory, await freePorts(size), { electionTimeout: 200_000, ...options });
    t.after(async () => {
      await Promise.all([...nodes.#open].map((node) => node.close()));
      await rm(directory, { recursive: true });
    });
    nodes.all = await Promise.all(Array.from({ length: size }, (_, at) => nodes.create(at + 1)));
    return nodes;
  }

  path(id) {
    return join(this.directory, `${id}`);
  }

  /** Starts a founder for the first time. */
  create(id, options) {
    return this.#start(id, options, (all) => RaftNode.create(all));
  }

  /** Restarts a node. A new one beyond the founders waits to be added. With `source`, it founds a restored group. */
  open(id, options, source, restoring) {
    return this.#start(id, options, (all) => (source ? RaftNode.restore(all, source, restoring) : RaftNode.open(all)));
  }

  async #start(id, options, start) {
    const scheme = this.options.tls ? "wss" : "ws";
    const urls = this.ports.map((port, at) => [at + 1, `${scheme}://127.0.0.1:${port}`]);
    const peers = urls.filter(([peer]) => peer !== id);
    const all = {
      id,
      peers: Object.fromEntries(peers),
      join: id > this.ports.length && !existsSync(options?.dir ?? this.path(id)),
      port: this.ports[id - 1] ?? 0,
      dir: this.path(id),
      secret: "the secret of this test",
      machine: counter(),
      warn: (text) => this.#heard(this.#warnings.push(`${id}: ${text}`)),
      ...this.options,
      ...options,
    };
    const node = await start(all);
    this.#open.add(node);
    node.closed.catch(() => {});
    return node;
  }

  /** Resolves when a node has warned of this, such as `/^2: .*torn/`. */
  async warning(pattern) {
    while (!this.#warnings.some((warning) => pattern.test(warning))) {
      await new Promise((resolve) => (this.#heard = resolve));
    }
  }

  /** The node that leads, when there is one. */
  async leader() {
    await this.all[0].read(() => {});
    return this.all.find((node) => node.status().role === "leader") ?? this.leader();
  }
}

/** A machine that counts, and refuses to count down. */
export function counter() {
  let count = 0;
  return {
    apply: (by) => {
      if (by < 0) throw new Error("it only grows");
      return (count += by);
    },
    snapshot: () => Buffer.from(`${count}`),
    restore: (state) => (count = Number(Buffer.from(state).toString())),
  };
}

/** Resolves when a condition holds. It is checked after each linearizable read on `node`. */
export async function until(node, condition) {
  while (!condition()) await node.read(() => {});
}

/** Imports a file of `RaftNode` that the package does not export. */
export function internal(file) {
  return import(new URL(`raft/node/${file}`, import.meta.resolve("quorate/raft.wasm")));
}

/** Returns a promise with its `resolve` function as a property. */
export function signal() {
  let resolve;
  return Object.assign(new Promise((settle) => (resolve = settle)), { resolve });
}
