// Compiles the workbench's module once, and starts it in a worker and in the page.
import { takeOver } from "./handover.js";
import init from "./quorate-workbench.js";
import { storeOffline } from "./store-offline.js";

const WORKER = "workbench-worker.js";

const worker = new Worker(WORKER, { type: "module" });
worker.addEventListener("error", ({ message }) => window.quorateFailed("", message || `A file is missing: ${WORKER}.`));
// A panic arrives as an array.
worker.addEventListener("message", ({ data }) => Array.isArray(data) && window.quorateFailed("", data[0]));

const response = await fetch("quorate-workbench_bg.wasm");
if (!response.ok) throw new Error(`A file is missing: ${response.url}.`);
// Not every host knows the type.
const headers = { "content-type": "application/wasm" };
const module = await WebAssembly.compileStreaming(new Response(response.body, { headers }));
worker.postMessage(module);
await new Promise((ready) => worker.addEventListener("message", ready, { once: true }));

window.quorateWorker = worker;
window.quorateFiles = await takeOver();
await init({ module_or_path: module });
document.getElementById("loading")?.remove();
await storeOffline([WORKER]);
