// The load: 1,000 real clients of one library, without presence.

import { setTimeout as sleep } from "node:timers/promises";

import { HocuspocusProvider } from "@hocuspocus/provider";
import { WebSocket } from "ws";
import { WebsocketProvider } from "y-websocket";
import * as Y from "yjs";

/**
 * @typedef {object} Client
 * @property {{ size: number, has(key: string): boolean, set(key: string, value: string): unknown }} map
 * @property {(listener: () => void) => void} onChange
 * @property {() => Promise<void>} [saved] Absent if the server does not say when an edit is durable.
 * @property {() => void} close
 */

const CLIENTS = 1_000;
const VALUE = "x".repeat(50);

// Each Yjs provider adds an exit listener.
process.setMaxListeners(0);
/** @type {Client[]} */
const clients = [];
let [written, documents] = [0, 0];

/**
 * Replaces the clients with new ones, spread over `count` documents. They take the ports in turn, so a document with
 * several clients is open in every process.
 *
 * @param {string} library
 * @param {number[]} ports
 * @param {number} first The number of the first document.
 * @param {number} count
 */
export async function join(library, ports, first, count) {
  for (const client of clients.splice(0)) client.close();
  [written, documents] = [0, count];
  const open = { yjs: openYjs, hocuspocus: openHocuspocus }[library] ?? (await quorateOpener(library));
  while (clients.length < CLIENTS) {
    const indexes = Array.from({ length: 50 }, (_, index) => clients.length + index);
    const opening = indexes.map((at) => open(`ws://127.0.0.1:${ports[at % ports.length]}`, `${first + (at % count)}`));
    clients.push(...(await Promise.all(opening)));
  }
}

/**
 * Lets the clients write in turn, and resolves when each has every update of its document.
 *
 * @param {number} updates A multiple of the number of clients.
 * @param {number} rate Updates per second.
 * @param {(index: number, key: string) => void} [onWrite]
 */
export async function write(updates, rate, onWrite) {
  const start = performance.now();
  for (let count = 0; count < updates; count++) {
    while (performance.now() < start + (count * 1_000) / rate) await sleep(1);
    const [index, key] = [written % CLIENTS, `key ${written++}`];
    clients[index].map.set(key, VALUE);
    onWrite?.(index, key);
  }
  const deadline = performance.now() + 120_000;
  while (clients.some(({ map }) => map.size < written / documents)) {
    if (performance.now() > deadline) throw new Error("the clients did not converge");
    await sleep(20);
  }
}

/**
 * Like `write`, but asks for the acknowledgement of every update, and measures how long it takes.
 *
 * @param {number} updates
 * @param {number} rate
 */
export async function timeSaving(updates, rate) {
  /** @type {Promise<number>[]} */
  const saves = [];
  if (!clients[0].saved) return percentiles([]);
  await write(updates, rate, (index) => {
    const start = performance.now();
    saves.push(Promise.resolve(clients[index].saved?.()).then(() => performance.now() - start));
  });
  return percentiles(await Promise.all(saves));
}

/**
 * Like `write`, but measures how long each update takes to reach the first client of its document.
 *
 * @param {number} updates
 * @param {number} rate
 */
export async function timeRelaying(updates, rate) {
  if (documents === CLIENTS) return percentiles([]);
  /** @type {number[]} */
  const relayed = [];
  const awaited = clients.slice(0, documents).map(({ map, onChange }) => {
    /** @type {Map<string, number>} */
    const starts = new Map();
    onChange(() => {
      const now = performance.now();
      for (const [key, start] of starts) if (map.has(key) && starts.delete(key)) relayed.push(now - start);
    });
    return starts;
  });
  await write(updates, rate, (index, key) => {
    if (index >= documents) awaited[index % documents].set(key, performance.now());
  });
  return percentiles(relayed);
}

/** Resolves when the server has acknowledged every edit. */
export async function saved() {
  await Promise.all(clients.map((client) => client.saved?.()));
}

/**
 * The median and the 99th percentile, or zeros.
 *
 * @param {number[]} times
 */
function percentiles(times) {
  times.sort((a, b) => a - b);
  return [0.5, 0.99].map((share) => times[Math.floor(times.length * share)] ?? 0);
}

/** @type {(library: string) => Promise<(url: string, name: string) => Promise<Client>>} */
async function quorateOpener(library) {
  const [{ Doc, init }, { connect }] = await Promise.all([import(library), import(`${library}/websocket`)]);
  await init();
  return async (url, name) => {
    const doc = new Doc();
    const connection = connect(doc, `${url}/${name}`, { WebSocket });
    await connection.synced;
    return {
      map: doc.map("m"),
      onChange: (listener) => doc.on("change", listener),
      saved: () => connection.saved,
      close: () => (connection.close(), doc.free()),
    };
  };
}

/** @type {(url: string, name: string) => Promise<Client>} */
async function openYjs(url, name) {
  const doc = new Y.Doc();
  const provider = new WebsocketProvider(url, name, doc, { WebSocketPolyfill: WebSocket, disableBc: true });
  provider.awareness.setLocalState(null);
  await new Promise((resolve) => provider.once("sync", resolve));
  return yjsClient(doc, provider);
}

/** @type {(url: string, name: string) => Promise<Client>} */
function openHocuspocus(url, name) {
  const document = new Y.Doc();
  return new Promise((resolve) => {
    const onSynced = () => resolve(yjsClient(document, provider));
    const options = { url, name, document, awareness: null, WebSocketPolyfill: WebSocket, onSynced };
    const provider = new HocuspocusProvider(options);
  });
}

/** @type {(doc: Y.Doc, provider: { destroy(): void }) => Client} */
function yjsClient(doc, provider) {
  const map = doc.getMap("m");
  return { map, onChange: (listener) => map.observe(listener), close: () => (provider.destroy(), doc.destroy()) };
}
