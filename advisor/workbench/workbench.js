// Compiles the workbench's module once, and starts it in a worker and in the page.
import { keep, takeKept, takeOver } from "./handover.js";
import init from "./quorate-workbench.js";
import { storeOffline } from "./store-offline.js";

const WORKER = "workbench-worker.js";
const MAX_COPIED_BYTES = 32 << 20;

// In a private window, WebKit can store bytes but not a `File`.
const pack = async (it) =>
  it instanceof File && it.size <= MAX_COPIED_BYTES ? { name: it.name, bytes: await it.arrayBuffer() } : it;
const unpack = (it) => (it?.bytes instanceof ArrayBuffer ? new File([it.bytes], it.name) : it);
const convert = async (files, each) =>
  files.set("manifests", await Promise.all(files.get("manifests").map(each)))
    .set("recording", await each(files.get("recording")));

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
const kept = await takeKept();
let stored = Promise.resolve();
worker.addEventListener("message", ({ data }) => {
  if (data instanceof Map) stored = stored.then(() => convert(data, pack)).catch(() => data).then(keep);
});
await init({ module_or_path: module });
if (kept) worker.postMessage(await convert(kept, unpack));
document.getElementById("loading")?.remove();
await storeOffline([WORKER]);
