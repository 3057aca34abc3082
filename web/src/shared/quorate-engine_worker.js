// Starts the engine in its worker. The first message is its program, which start.js has fetched meanwhile.
import init from "./quorate-engine.js";

addEventListener("message", ({ data }) => init({ module_or_path: data }).catch(reportError), { once: true });
