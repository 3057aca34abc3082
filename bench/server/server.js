// The server under test. It loads only its own library.

import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";

import { WebSocketServer } from "ws";

/** @typedef {{ dir?: string, postgres?: { connectionString: string }, redis?: number }} Place */

/**
 * @param {string} library `yjs`, `hocuspocus`, or the name of a build of Quorate.
 * @param {Place} place
 * @returns {Promise<number>} The port.
 */
export async function listen(library, place) {
  if (library === "yjs") return listenYjs(place);
  if (library === "hocuspocus") return listenHocuspocus(place);
  const { serveDocuments } = await import(`${library}/server`);
  const options = { ...place, token: () => true, basePath: "/", port: 0, limits: { clients: 2_000 } };
  return (await serveDocuments(options)).port;
}

/** @param {Place} place */
async function listenYjs({ dir }) {
  process.env.YPERSISTENCE = dir;
  console.info = () => {};
  const { setupWSConnection } = await import("@y/websocket-server/utils");
  const server = new WebSocketServer({ host: "127.0.0.1", port: 0 }).on("connection", setupWSConnection);
  await once(server, "listening");
  return server.address().port;
}

/**
 * Every setting that affects the cost has its default.
 *
 * @param {Place} place
 */
async function listenHocuspocus({ postgres, redis }) {
  const { Server } = await import("@hocuspocus/server");
  const { Database } = await import("@hocuspocus/extension-database");
  const { Pool } = await import("pg");
  const pool = new Pool({ connectionString: postgres?.connectionString });
  await pool.query("CREATE TABLE IF NOT EXISTS documents (name text PRIMARY KEY, data bytea NOT NULL)");
  const select = "SELECT data FROM documents WHERE name = $1";
  const upsert = "INSERT INTO documents VALUES ($1, $2) ON CONFLICT (name) DO UPDATE SET data = $2";
  const extensions = [
    new Database({
      fetch: async ({ documentName }) => (await pool.query(select, [documentName])).rows[0]?.data ?? null,
      store: async ({ documentName, state }) => void (await pool.query(upsert, [documentName, state])),
    }),
  ];
  if (redis) {
    const { Redis } = await import("@hocuspocus/extension-redis");
    const { error } = console;
    // It logs an error each time that it leaves a save to another process.
    console.error = (...parts) => void (/already storing/.test(parts.join()) || error(...parts));
    extensions.unshift(new Redis({ host: "127.0.0.1", port: redis }));
  }
  const server = new Server({ address: "127.0.0.1", port: 0, quiet: true, extensions });
  await server.listen();
  return server.address.port;
}

/** Resolves when the process has worked off its backlog. */
export async function settle() {
  for (let last = 0; ; await sleep(100)) {
    const { user, system } = process.cpuUsage();
    if (user + system - last < 2_000) return;
    last = user + system;
  }
}

let longest = 0;
/** @type {ReturnType<typeof setInterval> | undefined} */
let watch;

/**
 * The longest turn of the event loop since the last call, in milliseconds. Time during which the process was not
 * running does not count.
 */
export async function longestTurn() {
  let last = { at: performance.now(), used: process.cpuUsage() };
  watch ??= setInterval(() => {
    const { user, system } = process.cpuUsage(last.used);
    longest = Math.max(longest, Math.min(performance.now() - last.at, (user + system) / 1_000));
    last = { at: performance.now(), used: process.cpuUsage() };
  }, 5);
  for (let busy = 1; busy > 0.3; ) {
    const before = performance.eventLoopUtilization();
    await sleep(400);
    busy = performance.eventLoopUtilization(before).utilization;
  }
  const ms = longest;
  longest = 0;
  return ms;
}

/** The memory in use after a garbage collection. */
export async function memory() {
  await settle();
  globalThis.gc();
  await sleep(200);
  return process.memoryUsage();
}
