// Processes of `quorate-tags` on loopback, for the tests here and for `bench/tags`. They end with this process.

import { execFileSync, spawn } from "node:child_process";
import { randomInt } from "node:crypto";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import http from "node:http";
import https from "node:https";
import { createServer } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";

export const TOKEN = "a-token-for-these-tests";
export const READ_TOKEN = "a-token-only-for-reading";

const running = new Set();
process.on("exit", () => running.forEach((child) => child.kill("SIGKILL")));
process.on("SIGTERM", () => process.exit(1));

/** Ports count up, because one that was given out can still be unused. */
let nextPort = randomInt(10_000, 30_000);

/** Below the range that the system gives to outgoing connections, so that it stays free during a restart. */
export async function freePort() {
  const port = nextPort++;
  const server = createServer().listen(port, "127.0.0.1");
  return once(server, "listening").then(() => once(server.close(), "close").then(() => port), freePort);
}

export async function until(condition) {
  for (let attempt = 0; !(await condition()); attempt++) {
    if (attempt === 6_000) throw new Error(`still false after two minutes: ${condition}`);
    await sleep(20);
  }
}

export class Node {
  log = "";

  /** `options` are the environment's variables, without their prefix. */
  static async create(program, folder, id, options) {
    const node = Object.assign(new Node(), { program, id, port: await freePort() });
    node.address = `127.0.0.1:${await freePort()}`;
    node.url = `${options.TLS_CA ? "https" : "http"}://127.0.0.1:${node.port}`;
    const own = { ID: id, DIR: join(folder, `${id}`), LISTEN: `127.0.0.1:${node.port}`, URL: node.url };
    node.options = { CLUSTER: "local", ...own, ...options };
    node.ca = options.TLS_CA && readFileSync(options.TLS_CA);
    return node;
  }

  #spawn(program, words) {
    const env = Object.fromEntries(Object.entries(this.options).map(([name, it]) => [`QUORATE_TAGS_${name}`, it]));
    const child = spawn(program, words, { env });
    running.add(child.on("exit", () => running.delete(child)));
    return child;
  }

  /** Resolves when the node listens. With `isFull`, it cannot write to any file. */
  async start({ isFull = false } = {}) {
    const script = `${isFull ? "trap '' XFSZ; ulimit -f 0;" : ""} exec "$0"`;
    [this.log, this.child] = ["", this.#spawn("/bin/sh", ["-c", script, this.program])];
    this.exit = once(this.child, "close");
    await new Promise((resolve, reject) => {
      this.child.stderr.on("data", (chunk) => (this.log += chunk).includes(" serves ") && resolve());
      this.exit.then(() => reject(new Error(this.log)));
    });
  }

  ready() {
    return until(async () => (await this.send("GET /ready")).status === 200);
  }

  /** Resolves with the exit code. */
  async stop(signal = "SIGKILL") {
    this.child?.kill(signal);
    return (await this.exit)?.[0];
  }

  /** Runs a command with this node's settings. */
  async run(words, input = "") {
    const child = this.#spawn(this.program, words);
    child.stdin.on("error", () => {}).end(input);
    const [output, errors, [code]] = await Promise.all([text(child.stdout), text(child.stderr), once(child, "close")]);
    return { output, errors, code };
  }

  /** Sends a request such as `GET /ready`, and resolves with the unread response. */
  open(line, body, { token = this.options.TOKEN, headers, ...rest } = {}) {
    const [method, path] = line.split(" ");
    const all = { ...headers, ...(token && { authorization: `Bearer ${token}` }) };
    return new Promise((resolve, reject) => {
      const options = { method, path, headers: all, ca: this.ca, ...rest };
      const request = (this.ca ? https : http).request(this.url, options, resolve);
      request.on("error", reject).end(typeof body === "object" ? JSON.stringify(body) : body);
    });
  }

  async send(line, body, options) {
    const response = await this.open(line, body, options);
    const [raw, type] = [await text(response), response.headers["content-type"]];
    const parsed = type === "application/json" ? JSON.parse(raw) : undefined;
    return { status: response.statusCode, headers: response.headers, type, raw, body: parsed };
  }
}

export const membersOf = (nodes) => nodes.map((node) => `${node.id}=${node.address}`).join();

/** Returns ready nodes. */
export async function startNodes(program, folder, count, options = {}) {
  const nodes = [];
  while (nodes.length < count) nodes.push(await Node.create(program, folder, nodes.length + 1, options));
  for (const node of nodes) node.options.MEMBERS = membersOf(nodes);
  await Promise.all(nodes.map((node) => node.start().then(() => node.ready())));
  return nodes;
}

/** The options for tokens and TLS. It needs the program `openssl`. */
export function protection(folder, days = 30) {
  const [certificate, key] = [join(folder, "node.pem"), join(folder, "node.key")];
  const words = `req -x509 -newkey ed25519 -nodes -days ${days} -subj /CN=node-${days}
    -addext subjectAltName=DNS:tags.internal,IP:127.0.0.1 -addext basicConstraints=CA:FALSE`.split(/\s+/);
  execFileSync("openssl", [...words, "-out", certificate, "-keyout", key], { stdio: "pipe" });
  return { SECRET: "a secret for these tests", TOKEN, TLS_CERT: certificate, TLS_KEY: key, TLS_CA: certificate };
}
