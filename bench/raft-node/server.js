// One RaftNode with a key-value store and an HTTP API. It exits with the process that started it.

import { createServer } from "node:http";
import { createInterface } from "node:readline";

import { RaftNode } from "quorate/raft/node";

const { clientPort, streams, founds, ...options } = JSON.parse(process.argv[2]);
const store = new Map();
let revision = 0;

/** @param {{ key: string, value: string }} command */
function apply({ key, value }) {
  store.set(key, value);
  return (revision += 1);
}

function* lines() {
  yield `${revision}\n`;
  for (const entry of store) yield `${JSON.stringify(entry)}\n`;
}

/** @param {string} line */
function restoreLine(line) {
  const item = JSON.parse(line);
  if (Array.isArray(item)) return void store.set(...item);
  store.clear();
  revision = item;
}

const streaming = {
  apply,
  snapshotStream: lines,
  async restoreStream(input) {
    for await (const line of createInterface({ input })) restoreLine(line);
  },
};

const buffered = {
  apply,
  snapshot() {
    let [size, at] = [0, 0];
    for (const line of lines()) size += Buffer.byteLength(line);
    const bytes = Buffer.allocUnsafe(size);
    for (const line of lines()) at += bytes.write(line, at);
    return bytes;
  },
  restore(bytes) {
    for (let at = 0, end; at < bytes.length; at = end + 1) {
      end = bytes.indexOf("\n", at);
      restoreLine(bytes.toString("utf8", at, end));
    }
  },
};

process.on("disconnect", () => process.exit());
const node = await RaftNode[founds ? "create" : "open"]({ ...options, machine: streams ? streaming : buffered });

const routes = {
  "/v3/kv/put": async (command) => ({ header: { revision: await node.propose(command) } }),
  "/v3/kv/range": ({ key }) => node.read(() => ({ header: { revision }, value: store.get(key), keys: store.size })),
  "/checkpoint": () => node.checkpoint(),
  "/members": (change) => node.changeMembers(change),
  "/status": () => ({ ...node.status(), divergences: node.divergences() }),
};

createServer({ keepAliveTimeout: 0 }, (request, response) => {
  let body = "";
  request.on("data", (chunk) => (body += chunk));
  request.on("end", async () => {
    try {
      response.end(JSON.stringify((await routes[request.url](JSON.parse(body))) ?? {}));
    } catch (error) {
      response.statusCode = 503;
      response.end(error.message);
    }
  });
}).listen(clientPort, "127.0.0.1");
