// Three processes of each system. The first takes all requests, over one connection for each client.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync } from "node:fs";
import { join } from "node:path";

import { Redis } from "ioredis";
import { Client } from "undici";

import { freePort, startNodes, until } from "../../npm/consumers/tags/processes.js";

/** @import { Conditions, Tagged } from "./packages.js" */

/**
 * @typedef {object} System
 * @property {number[]} pids
 * @property {(objects: Tagged[]) => Promise<void>} load
 * @property {(client: number, object: Tagged) => Promise<void>} write Resolves when the first process has synced it.
 * @property {(client: number, key: string) => Promise<Tagged["tags"]>} read
 * @property {(client: number, conditions: Conditions) => Promise<string[]>} query
 * @property {(client: number, conditions: Conditions) => Promise<number>} count
 * @property {() => Promise<void>} settle Resolves when all three have everything.
 * @property {() => Promise<unknown>} stop
 */

export const MOST_CLIENTS = 64;

/**
 * Sends a request without streams, which would take more time than the server does.
 * @type {(client: Client, method: "GET" | "POST" | "PATCH", path: string, body?: object) => Promise<any>}
 */
function send(client, method, path, body) {
  return new Promise((resolve, reject) => {
    const chunks = [];
    client.dispatch({ method, path, body: JSON.stringify(body) }, {
      onRequestStart() {},
      onResponseStart: (_, status) => assert.equal(status, 200),
      onResponseData: (_, chunk) => chunks.push(chunk),
      onResponseEnd: () => resolve(JSON.parse(Buffer.concat(chunks).toString())),
      onResponseError: (_, error) => reject(error),
    });
  });
}

/** @type {(folder: string, program: string) => Promise<System>} */
export async function quorate(folder, program) {
  // Redis does not wait for its replicas either.
  const nodes = await startNodes(program, mkdtempSync(join(folder, "quorate-")), 3, { COPIES: 1 });
  const clients = Array.from({ length: MOST_CLIENTS }, () => new Client(nodes[0].url, { keepAliveTimeout: 15_000 }));
  /** @type {(client: number, conditions: Conditions, options: object) => Promise<any>} */
  const search = (client, conditions, options) => {
    const where = { all: conditions.map(([tag, eq]) => ({ tag, eq })) };
    return send(clients[client], "POST", "/query", { where, ...options });
  };
  return {
    pids: nodes.map((node) => node.child.pid),
    async load(objects) {
      const result = await nodes[0].run(["import", "-"], objects.map((object) => JSON.stringify(object)).join("\n"));
      assert.equal(result.code, 0, result.errors);
    },
    write: (client, { key, tags }) => send(clients[client], "PATCH", `/objects/${key}`, { tags }),
    read: async (client, key) => (await send(clients[client], "GET", `/objects/${key}`)).tags,
    count: async (client, conditions) => (await search(client, conditions, { count: true, limit: 0 })).count,
    async query(client, conditions) {
      const pages = [];
      while (pages.at(-1)?.cursor !== null) {
        pages.push(await search(client, conditions, { limit: 100_000, cursor: pages.at(-1)?.cursor }));
      }
      return [].concat(...pages.map((page) => page.keys));
    },
    settle: () => send(clients[0], "POST", "/batch?copies=3&timeout=300", { changes: [] }),
    stop: () => Promise.all(nodes.map((node) => node.stop())),
  };
}

/** @type {(folder: string) => Promise<System>} A hash for each object, and a set for each value. */
export async function redis(folder) {
  const ports = [await freePort(), await freePort(), await freePort()];
  const children = ports.map((port) => {
    const role = port === ports[0] ? "--repl-diskless-sync-delay 0" : `--replicaof 127.0.0.1 ${ports[0]}`;
    const words = `--bind 127.0.0.1 --port ${port} --appendonly yes --appendfsync always ${role} --save`.split(" ");
    return spawn("redis-server", [...words, ""], { cwd: mkdtempSync(join(folder, "redis-")), stdio: "ignore" });
  });
  process.on("exit", () => children.forEach((child) => child.kill("SIGKILL")));
  const connect = (/** @type {number} */ port) => new Redis(port, "127.0.0.1").on("error", () => {});
  const monitors = ports.map(connect);
  const clients = Array.from({ length: MOST_CLIENTS }, () => connect(ports[0]));
  const setsOf = (/** @type {Conditions} */ conditions) => conditions.map((condition) => condition.join("="));
  /** @type {(client: number, objects: Tagged[]) => Promise<void>} */
  const write = async (client, objects) => {
    const commands = objects.map(({ key, tags }) => ["hset", key, ...Object.entries(tags).flat().map(String)]);
    /** @type {Map<string, string[]>} */
    const sets = new Map();
    for (const { key, tags } of objects) {
      for (const set of Object.entries(tags).flatMap(([name, value]) => [value].flat().map((it) => `${name}=${it}`))) {
        if (!sets.has(set)) sets.set(set, ["sadd", set]);
        sets.get(set).push(key);
      }
    }
    await clients[client].multi([...commands, ...sets.values()]).exec();
  };
  const settle = async () => {
    // `WAIT` covers only what came before the last write of its own connection.
    await clients[0].incr("turns");
    await clients[0].wait(2, 0);
    const isBusy = /aof_rewrite_(in_progress|scheduled):1/;
    for (const client of monitors) await until(async () => !isBusy.test(await client.info("persistence")));
  };
  await settle();
  return {
    pids: children.map((child) => child.pid),
    async load(objects) {
      for (let first = 0; first < objects.length; first += 200) await write(0, objects.slice(first, first + 200));
    },
    write: (client, object) => write(client, [object]),
    read: (client, key) => clients[client].hgetall(key),
    query: (client, conditions) => clients[client].sinter(setsOf(conditions)),
    count: (client, conditions) => clients[client].sintercard(conditions.length, setsOf(conditions)),
    settle,
    stop() {
      for (const client of [...monitors, ...clients]) client.disconnect();
      return Promise.all(children.map((child) => child.kill("SIGKILL") && once(child, "exit")));
    },
  };
}
