// Measures how long each kind of message occupies the server, and prints the table of docs/benchmarks/documents.md.
// The argument selects the rows that contain it.

import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { Doc, init } from "quorate";
import { WebSocket } from "ws";

import { KINDS, chunksOf, deltaNaming, message, versionNaming } from "./messages.js";
import { start } from "./start.js";

/**
 * @typedef {object} Scenario
 * @property {(socket: number) => (Buffer | string | null)[]} send What each connection sends; `null` is a ping.
 * @property {number} [senders] How many connections send.
 * @property {number} [listeners] How many others have synced.
 * @property {number} [mebibytes] The size of the document beforehand.
 * @property {boolean} [isSpread] Whether each sender opens a stored document of its own.
 */

/** The most replicas that a message may add. */
const MANY = 1 << 16;

await init();
const offer = message(KINDS.presence, "[] ");
const nothing = new Doc().version();
const [many, millions] = [await versionNaming(MANY), await versionNaming(7 << 20)];
const [small, large] = [updateOf(1), updateOf(16)];
const [crowd, hugeCrowd] = [await deltaNaming(MANY, small), await deltaNaming(7 << 20, small)];
const request = [offer, message(KINDS.request, nothing)];
const times = (/** @type {number} */ count, /** @type {any[]} */ messages) => Array(count).fill(messages).flat();
const upload = (/** @type {Uint8Array} */ update) => chunksOf(message(KINDS.update, update));
const presence = (/** @type {number} */ count, /** @type {number} */ socket, state = "") =>
  message(KINDS.presence, JSON.stringify(Array.from({ length: count }, (_, n) => [`${socket}${n}`, 1, state])));

/** @type {Record<string, Scenario>} */
const SCENARIOS = {
  "Sync request, 240 times": { send: () => times(240, request) },
  "Sync request, from 200 connections": { senders: 200, send: () => request },
  "Sync request that names 65,536 replicas": { send: () => [message(KINDS.request, many)] },
  "Sync request that names 7 million replicas": { send: () => chunksOf(message(KINDS.request, millions)) },
  "Version and full state request, 240 times": {
    send: () => times(240, [offer, message(KINDS.askAll, "0000"), offer, message(KINDS.version, nothing)]),
  },
  "Probe that names 65,536 replicas, 20 times": { send: () => times(20, [message(KINDS.probe, many)]) },
  "Update of 1 MiB, relayed to 200 clients": { mebibytes: 0, listeners: 200, send: () => upload(small) },
  "Update that adds 65,536 replicas, then 20 sync requests": {
    send: () => [...upload(crowd), ...times(20, request)],
  },
  "Update that clears 500,000 values that the server never had": { send: () => upload(deletionOf(500_000)) },
  "Update that adds 7 million replicas": { send: () => upload(hugeCrowd) },
  "Invalid stream update of 64 MiB": { send: () => chunksOf(message(KINDS.stream, Buffer.alloc(64 << 20))) },
  "Presence of 60,000 participants": { send: () => [presence(60_000, 0)] },
  "Presence of 8,000 participants, from 20 connections": { senders: 20, send: (n) => [presence(8_000, n), ...request] },
  "Presence of 1 MB, relayed to 500 clients": {
    mebibytes: 0,
    listeners: 500,
    send: () => [presence(1, 0, "x".repeat(1e6))],
  },
  "Text message of 16 MiB": { send: () => ["ä".repeat(8 << 20)] },
  "Request for a replica ID, 2,000 times": { send: () => times(2_000, ["ids", "n5·1"]) },
  "Ping, 10,000 times": { send: () => times(10_000, [null]) },
  "Ping, 10,000 times, from 100 connections": { senders: 100, mebibytes: 0, send: () => times(10_000, [null]) },
  "Opening 50 documents at once": { senders: 50, isSpread: true, send: () => request },
  "16 MiB: upload": { mebibytes: 0, send: () => upload(large) },
  "16 MiB: opening and sync request": { mebibytes: 16, isSpread: true, send: () => request },
};

console.log("| messages | longest turn | outcome |\n|---|---:|---|");
for (const [title, scenario] of Object.entries(SCENARIOS)) {
  if (title.includes(process.argv[2] ?? "")) console.log(`| ${title} | ${(await measure(scenario)).join(" | ")} |`);
}

/**
 * A delta of short map entries, which take the most time for their size.
 *
 * @param {number} mebibytes As `limits.documentBytes` counts them.
 */
function updateOf(mebibytes) {
  const doc = new Doc();
  let update = new Uint8Array();
  doc.on("update", (bytes) => (update = bytes));
  doc.transact(() => {
    for (let key = 0; key < (mebibytes << 20) / 54; key++) doc.map("m").set(`${1e5 + key}`, 0);
  });
  doc.free();
  return update;
}

/** @param {number} values */
function deletionOf(values) {
  const doc = new Doc();
  let update = new Uint8Array();
  doc.on("update", (bytes) => (update = bytes));
  doc.transact(() => {
    for (let key = 0; key < values; key++) doc.map("gone").set(`${key}`, 0);
    doc.map("gone").clear();
  });
  doc.free();
  return update;
}

/** @param {Scenario} scenario */
async function measure({ send, senders = 1, listeners = 0, mebibytes = 1, isSpread = false }) {
  const dir = await mkdtemp(join(tmpdir(), "quorate-bench-"));
  const server = start("server.js");
  const port = await server.call("listen", "quorate", { dir });
  const names = Array.from({ length: senders }, (_, index) => `${isSpread ? index : 0}`);
  for (const name of mebibytes > 0 ? new Set(names) : []) {
    const socket = await dial(port, name);
    await exchange(socket, upload(mebibytes > 1 ? large : small));
    socket.close();
  }
  for (let count = 0; count < listeners; count++) await exchange(await dial(port, "0"), request);
  await server.call("longestTurn");
  const sockets = await Promise.all(names.map((name) => dial(port, name)));
  const outcomes = await Promise.all(sockets.map((socket, index) => exchange(socket, send(index))));
  const ms = await server.call("longestTurn");
  await server.stop();
  await rm(dir, { recursive: true });
  return [`${Math.round(ms)} ms`, [...new Set(outcomes)].sort().join(" or ")];
}

/**
 * @param {number} port
 * @param {string} name
 */
async function dial(port, name) {
  const socket = new WebSocket(`ws://127.0.0.1:${port}/${name}`).on("error", () => {});
  await once(socket, "open");
  socket.send("token");
  await once(socket, "message");
  return socket;
}

/**
 * Sends messages, and resolves when the server has handled them or has closed the connection.
 *
 * @param {WebSocket} socket
 * @param {(Buffer | string | null)[]} messages
 */
function exchange(socket, messages) {
  for (const each of messages) {
    if (each === null) socket.ping();
    else socket.send(each);
  }
  socket.ping("last");
  return new Promise((resolve) => {
    socket.on("pong", (data) => data.length > 0 && resolve("handled"));
    socket.on("close", (code) => resolve(`closed with ${code}`));
  });
}
