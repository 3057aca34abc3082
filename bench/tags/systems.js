// Three processes of each system. The first takes the writes, and the second the queries.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync } from "node:fs";
import { join } from "node:path";

import { Redis } from "ioredis";

import { freePort, startNodes, until } from "../../npm/consumers/tags/processes.js";

/** @import { Conditions, Tagged } from "./packages.js" */

/**
 * @typedef {object} System
 * @property {number[]} pids
 * @property {(objects: Tagged[]) => Promise<void>} load
 * @property {(object: Tagged) => Promise<void>} write Resolves when the first process has synced it.
 * @property {(conditions: Conditions) => Promise<string[]>} query
 * @property {() => Promise<void>} settle Resolves when all three have everything.
 * @property {() => Promise<unknown>} stop
 */

/** @type {(folder: string, program: string) => Promise<System>} */
export async function quorate(folder, program) {
  const nodes = await startNodes(program, folder, 3);
  /** @type {(line: string, body: object) => Promise<void>} */
  const write = async (line, body) => assert.equal((await nodes[0].send(line, body)).status, 200);
  return {
    pids: nodes.map((node) => node.child.pid),
    async load(objects) {
      const result = await nodes[0].run(["import", "-"], objects.map((object) => JSON.stringify(object)).join("\n"));
      assert.equal(result.code, 0, result.errors);
    },
    write: ({ key, tags }) => write(`PATCH /objects/${key}`, { tags }),
    async query(conditions) {
      const [where, pages] = [{ all: conditions.map(([tag, eq]) => ({ tag, eq })) }, []];
      while (pages.at(-1)?.cursor !== null) {
        pages.push((await nodes[1].send("POST /query", { where, limit: 100_000, cursor: pages.at(-1)?.cursor })).body);
      }
      return [].concat(...pages.map((page) => page.keys));
    },
    settle: () => write("POST /batch?copies=3&timeout=300", { changes: [] }),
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
  const clients = ports.map((port) => new Redis(port, "127.0.0.1").on("error", () => {}));
  /** @type {(objects: Tagged[]) => Promise<void>} */
  const write = async (objects) => {
    const commands = objects.map(({ key, tags }) => ["hset", key, ...Object.entries(tags).flat().map(String)]);
    /** @type {Map<string, string[]>} */
    const sets = new Map();
    for (const { key, tags } of objects) {
      for (const set of Object.entries(tags).flatMap(([name, value]) => [value].flat().map((it) => `${name}=${it}`))) {
        if (!sets.has(set)) sets.set(set, ["sadd", set]);
        sets.get(set).push(key);
      }
    }
    await clients[0].multi([...commands, ...sets.values()]).exec();
  };
  const settle = async () => {
    await clients[0].wait(2, 0);
    const isBusy = /aof_rewrite_(in_progress|scheduled):1/;
    for (const client of clients) await until(async () => !isBusy.test(await client.info("persistence")));
  };
  await settle();
  return {
    pids: children.map((child) => child.pid),
    async load(objects) {
      for (let first = 0; first < objects.length; first += 200) await write(objects.slice(first, first + 200));
    },
    write: (object) => write([object]),
    query: (conditions) => clients[1].sinter(conditions.map((condition) => condition.join("="))),
    settle,
    stop() {
      clients.forEach((client) => client.disconnect());
      return Promise.all(children.map((child) => child.kill("SIGKILL") && once(child, "exit")));
    },
  };
}
