// Gives the tests the package, and a way to start workers.

import { quorate, startHost } from "./hosts.js";

/** Starts a worker. `call` resolves with the result of a method of its host. */
function newWorker() {
  const worker = new Worker("/page/worker.js", { type: "module" });
  function call(...message) {
    const { port1, port2 } = new MessageChannel();
    worker.postMessage(message, [port2]);
    return new Promise((resolve) => (port1.onmessage = ({ data }) => resolve(data)));
  }
  return Object.assign(worker, { call });
}

/** Records each connection to IndexedDB, so that a test can close it as a browser may. */
const connections = [];
const { open } = IDBFactory.prototype;
IDBFactory.prototype.open = function (...all) {
  const request = open.apply(this, all);
  request.addEventListener("success", () => connections.push(request.result));
  return request;
};

Object.assign(globalThis, { quorate, startHost, newWorker, connections });
