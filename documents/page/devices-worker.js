// Starts the home page's worker. The first message is the compiled module, and the first reply says that it runs.
import init from "./quorate-front.js";

/** @param {MessageEvent<WebAssembly.Module>} event */
const start = ({ data }) => init({ module_or_path: data }).then(() => postMessage(null), reportError);
addEventListener("message", start, { once: true });
