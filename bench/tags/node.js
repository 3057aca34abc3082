// One process of the example `tag_store`, with a pipelined connection to it.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { connect, createServer } from "node:net";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";

export class Node {
  /** @type {((reply: string | undefined) => void)[]} */
  #waiting = [];
  /** @type {import("node:net").Socket | undefined} */
  #socket;
  /** @type {import("node:child_process").ChildProcess | undefined} */
  #child;

  /**
   * @param {string} program
   * @param {string} directory
   * @param {number} port
   * @param {number[]} ports Those of all nodes.
   */
  constructor(program, directory, port, ports) {
    this.program = program;
    this.arguments = ["--node", directory, port, ...ports.filter((peer) => peer !== port)].map(String);
    this.port = port;
    this.log = join(directory, `${port}.log`);
    process.on("exit", () => this.#child?.kill("SIGKILL"));
  }

  /** @returns {Promise<void>} Resolves when the node answers. */
  async start() {
    const child = spawn(this.program, this.arguments, { stdio: ["ignore", "pipe", "inherit"] });
    this.#child = child;
    await once(child.stdout, "readable");
    const socket = connect({ host: "127.0.0.1", port: this.port, noDelay: true });
    await once(socket, "connect");
    // A killed node resets the connection, which then closes.
    createInterface({ input: socket })
      .on("line", (line) => this.#waiting.shift()?.(line))
      .on("error", () => {});
    socket.on("error", () => {});
    socket.on("close", () => {
      this.#socket = undefined;
      for (const resolve of this.#waiting.splice(0)) resolve(undefined);
    });
    this.#socket = socket;
    await this.ask("version");
  }

  /** @returns {Promise<void>} */
  async kill() {
    if (!this.#child?.kill("SIGKILL")) return;
    await once(this.#child, "exit");
    await until(async () => !this.#socket);
  }

  /**
   * @param {string} command
   * @returns {Promise<string | undefined>} The reply, or `undefined` if the node is down.
   */
  async ask(command) {
    const socket = this.#socket;
    if (!socket) return undefined;
    if (!socket.writableCorked) {
      socket.cork();
      setImmediate(() => socket.uncork());
    }
    socket.write(`${command}\n`);
    return new Promise((resolve) => this.#waiting.push(resolve));
  }

  /**
   * @param {string} command
   * @returns {Promise<number>} The number with which the reply starts.
   */
  async count(command) {
    return parseInt((await this.ask(command)) ?? "");
  }

  /**
   * @param {"VmRSS" | "VmHWM"} field
   * @returns {number} The current or the peak resident memory, on Linux.
   */
  megabytes(field) {
    const status = readFileSync(`/proc/${this.#child?.pid}/status`, "utf8");
    return (parseInt(status.split(`${field}:`)[1]) * 1024) / 1e6;
  }
}

/**
 * @param {string} program
 * @param {string} directory
 * @returns {Promise<Node[]>} Three running nodes, on ports that the system picks.
 */
export async function startCluster(program, directory) {
  const servers = [0, 1, 2].map(() => createServer().listen(0, "127.0.0.1"));
  await Promise.all(servers.map((server) => once(server, "listening")));
  const ports = servers.map((server) => /** @type {import("node:net").AddressInfo} */ (server.address()).port);
  await Promise.all(servers.map((server) => once(server.close(), "close")));
  const nodes = ports.map((port) => new Node(program, directory, port, ports));
  await Promise.all(nodes.map((node) => node.start()));
  for (const node of nodes) await until(async () => !(await node.ask("status"))?.includes("is_ready: false"));
  return nodes;
}

/**
 * @param {() => Promise<boolean>} condition
 * @returns {Promise<void>}
 */
export async function until(condition) {
  for (let attempt = 0; !(await condition()); attempt++) {
    if (attempt === 12_000) throw new Error(`still false after two minutes: ${condition}`);
    await sleep(10);
  }
}

/**
 * @param {Node[]} nodes
 * @returns {Promise<void>} Resolves when they have the same version.
 */
export function converge(nodes) {
  return until(async () => new Set(await Promise.all(nodes.map((node) => node.ask("version")))).size === 1);
}
