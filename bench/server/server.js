// The server under test. It loads only its own library.

import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";

import { WebSocketServer } from "ws";

/**
 * @param {string} subject
 * @param {{ dir?: string, postgres?: object }} storage
 * @returns {Promise<number>} The port.
 */
export async function listen(subject, storage) {
  if (subject !== "yjs") {
    const { serveDocuments } = await import("quorate/server");
    const options = { ...storage, token: () => true, basePath: "/", port: 0, limits: { clients: 2_000 } };
    return (await serveDocuments(options)).port;
  }
  process.env.YPERSISTENCE = storage.dir;
  console.info = () => {};
  const { setupWSConnection } = await import("@y/websocket-server/utils");
  const server = new WebSocketServer({ host: "127.0.0.1", port: 0 }).on("connection", setupWSConnection);
  await once(server, "listening");
  return server.address().port;
}

/** The CPU time of all threads in microseconds, once the process has worked off its backlog. */
export async function cpu() {
  for (let last = 0; ; await sleep(100)) {
    const { user, system } = process.cpuUsage();
    if (user + system - last < 2_000) return user + system;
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

/** Resident memory after a garbage collection. */
export async function megabytes() {
  await cpu();
  globalThis.gc();
  await sleep(200);
  return process.memoryUsage.rss() / 1e6;
}
