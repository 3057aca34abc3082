// Starts the workbench's worker. The first message is the compiled module, and the first reply says that it runs.
import { keepFile, keptFile } from "./handover.js";
import init from "./quorate-workbench.js";

// `worker/store.rs` calls these.
Object.assign(globalThis, { quorateKeepFile: keepFile, quorateKeptFile: keptFile });

const start = ({ data }) => init({ module_or_path: data }).then(() => postMessage(null), reportError);
addEventListener("message", start, { once: true });
