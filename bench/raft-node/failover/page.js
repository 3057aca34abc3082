// Runs each member in a worker, terminates the leaders, and posts the times to the server.

import { measure } from "./kills.js";

const ids = Array.from({ length: Number(new URLSearchParams(location.search).get("size")) }, (_, at) => at + 1);
/** @type {Map<number, Worker>} */
const workers = new Map();

/** @param {object} result */
const report = (result) => fetch("/", { method: "POST", body: JSON.stringify(result) });

/** @param {number} id */
function start(id) {
  const worker = new Worker(`worker.js?id=${id}&members=${ids}`, { type: "module" });
  worker.onerror = (event) => report({ error: event.message ?? "a worker did not load" });
  workers.set(id, worker);
}

/**
 * @param {number} id
 * @param {"read" | "leader" | "write"} call
 */
function ask(id, call) {
  const { port1, port2 } = new MessageChannel();
  workers.get(id).postMessage(call, [port2]);
  return new Promise((resolve) => (port1.onmessage = ({ data }) => resolve(data)));
}

ids.forEach(start);
measure({
  ids,
  read: (id) => ask(id, "read"),
  leader: (id) => ask(id, "leader"),
  write: (id) => ask(id, "write"),
  kill: (id) => workers.get(id).terminate(),
  restart: start,
}).then(
  (times) => report({ times }),
  (error) => report({ error: error.message }),
);
