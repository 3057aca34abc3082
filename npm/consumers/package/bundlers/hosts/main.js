// Gives the test the package, and a way to start workers.

import * as quorate from "quorate/raft/browser";

const newWorker = () => new Worker(new URL("./worker.js", import.meta.url), { type: "module" });
Object.assign(globalThis, { quorate, newWorker });
