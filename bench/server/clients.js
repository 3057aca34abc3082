// The load: 1,000 real clients of either library.

import { setTimeout as sleep } from "node:timers/promises";

import { Doc, init } from "quorate";
import { connect } from "quorate/websocket";
import { WebSocket } from "ws";
import { WebsocketProvider } from "y-websocket";
import * as Y from "yjs";

/** @typedef {{ map: { size: number, set(key: string, value: string): unknown }, close(): void }} Client */

const CLIENTS = 1_000;
const UPDATES_PER_SECOND = 1_000;
const VALUE = "x".repeat(50);

await init();
// Each Yjs provider adds an exit listener.
process.setMaxListeners(0);
/** @type {Client[]} */
const clients = [];
let [written, documents] = [0, 0];

/**
 * Replaces the clients with new ones, spread over `count` documents.
 *
 * @param {string} subject
 * @param {number} port
 * @param {number} first The number of the first document.
 * @param {number} count
 */
export async function join(subject, port, first, count) {
  for (const client of clients.splice(0)) client.close();
  [written, documents] = [0, count];
  const open = subject === "yjs" ? openYjs : openQuorate;
  while (clients.length < CLIENTS) {
    const names = Array.from({ length: 50 }, (_, index) => `${first + ((clients.length + index) % count)}`);
    clients.push(...(await Promise.all(names.map((name) => open(`ws://127.0.0.1:${port}`, name)))));
  }
}

/**
 * Lets the clients write in turn, and resolves when each has every update of its document.
 *
 * @param {number} updates A multiple of the number of clients.
 */
export async function write(updates) {
  const start = performance.now();
  for (let index = 0; index < updates; index++) {
    while (performance.now() < start + (index * 1_000) / UPDATES_PER_SECOND) await sleep(1);
    clients[written % CLIENTS].map.set(`key ${written++}`, VALUE);
  }
  while (clients.some(({ map }) => map.size < written / documents)) {
    if (performance.now() > start + 120_000) throw new Error("the clients did not converge");
    await sleep(20);
  }
}

/** @type {(url: string, name: string) => Promise<Client>} */
async function openQuorate(url, name) {
  const doc = new Doc();
  const connection = connect(doc, `${url}/${name}`, { WebSocket });
  await connection.synced;
  return { map: doc.map("m"), close: () => (connection.close(), doc.free()) };
}

/** @type {(url: string, name: string) => Promise<Client>} */
async function openYjs(url, name) {
  const doc = new Y.Doc();
  const provider = new WebsocketProvider(url, name, doc, { WebSocketPolyfill: WebSocket, disableBc: true });
  provider.awareness.setLocalState(null);
  await new Promise((resolve) => provider.once("sync", resolve));
  return { map: doc.getMap("m"), close: () => (provider.destroy(), doc.destroy()) };
}
