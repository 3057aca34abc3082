// Starts the engine in its worker, for the dashboard and for the laboratory. Trunk inlines it into both pages.
// Each page defines `quorateFailed`, which shows a panic.

/**
 * @param {"dashboard" | "lab"} name Tells the engine and the service worker which page the worker belongs to.
 * @param {Promise<Response>} download The engine's module. A worker would ask for it only after its two scripts.
 * @param {(reason: string) => void} onLoadFailure
 */
window.quorateStartEngine = (name, download, onLoadFailure) => {
  const program = download.then(async (response) => {
    if (!response.ok) throw new Error(`A file is missing: ${response.url}. Reload to try again.`);
    // Not every host knows the type.
    return response.headers.get("content-type") === "application/wasm"
      ? WebAssembly.compileStreaming(response)
      : WebAssembly.compile(await response.arrayBuffer());
  });
  const engine = new Worker(`quorate-engine_worker.js?${name}`, { type: "module", name });
  program.then((module) => engine.postMessage(module)).catch(({ message }) => onLoadFailure(message));
  window.quorateEngine = engine;
  window.quorateEngineProgram = program;
  window.quorateEngineReady = new Promise((ready) => engine.addEventListener("message", ready, { once: true }));
  engine.addEventListener("message", ({ data }) => Array.isArray(data) && window.quorateFailed(...data));
  engine.addEventListener("error", ({ message }) => onLoadFailure(message || "A file is missing: quorate-engine.js."));
};
