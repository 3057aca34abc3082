// Starts the workbench's worker. The first message is the compiled module, and the first reply says that it runs.
import init from "./quorate-workbench.js";

const start = ({ data }) => init({ module_or_path: data }).then(() => postMessage(null), reportError);
addEventListener("message", start, { once: true });
