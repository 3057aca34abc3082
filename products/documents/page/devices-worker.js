// Starts the worker of the three devices. The first message is the compiled module, and the first reply says that it
// runs.
import init from "./quorate-devices.js";

/** @param {MessageEvent<WebAssembly.Module>} event */
const start = ({ data }) => init({ module_or_path: data }).then(() => postMessage(null), reportError);
addEventListener("message", start, { once: true });
