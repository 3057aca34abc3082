// Downloads and starts the two modules that the dashboard, the laboratory and Measure share. Each page inlines this
// script, and defines `quorateFailed`, which shows a panic.

/**
 * Resolves to the addresses that the service worker must store, once both modules have started.
 *
 * @param {"dashboard" | "lab" | "measure"} name Tells the engine and the service worker which page a worker serves.
 * @param {(share: number) => void} onProgress Receives the downloaded share of both modules, from 0 to 1.
 * @param {(reason: string) => void} onFailure
 * @returns {Promise<string[]>}
 */
window.quorateStart = async (name, onProgress, onFailure) => {
  const [PAGE, ENGINE] = ["quorate-web", "quorate-engine"];
  const worker = `${ENGINE}_worker.js?${name}`;
  // The build fills this in, because a server reports only the compressed size.
  const total = Number(document.documentElement.dataset.moduleBytes);
  let received = 0;

  /** @param {string} file */
  const missing = (file) => new Error(`A file is missing: ${file}. Check your connection, and reload the page.`);

  /** @param {Response} response */
  async function countBytes(response) {
    const reader = /** @type {ReadableStream<Uint8Array>} */ (response.body).getReader();
    for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
      received += chunk.value.length;
      onProgress(received / total);
    }
  }

  /** @param {string} file */
  async function compile(file) {
    // Its name is the same in every version, so the HTTP cache could pair it with another version's page.
    const response = await fetch(file, { cache: "no-cache" }).catch(() => undefined);
    if (!response?.ok) throw missing(file);
    // The compiler's own reader reports a download that breaks off.
    countBytes(response.clone()).catch(() => {});
    // Not every host knows the type.
    return response.headers.get("content-type") === "application/wasm"
      ? WebAssembly.compileStreaming(response)
      : WebAssembly.compile(await response.arrayBuffer());
  }

  async function startEngine() {
    // A worker would ask for its module only after its two scripts, so the page downloads it.
    const module = compile(`${ENGINE}_bg.wasm`);
    // A worker takes requests once it has sent its first message.
    window.quorateNewWorker = (role) => {
      const started = new Worker(worker, { type: "module", name: role });
      started.addEventListener("message", ({ data }) => Array.isArray(data) && window.quorateFailed(...data));
      started.addEventListener("error", ({ message }) => onFailure(message || missing(`${ENGINE}.js`).message));
      // The caller of `startEngine` reports a module that does not compile.
      module.then((compiled) => started.postMessage(compiled), () => {});
      return started;
    };
    const engine = window.quorateNewWorker(name);
    window.quorateEngine = engine;
    window.quorateEngineReady = new Promise((ready) => engine.addEventListener("message", ready, { once: true }));
    await module;
  }

  async function startPage() {
    const script = new URL(`${PAGE}.js`, document.baseURI).href;
    const [{ default: init }, module] = await Promise.all([
      import(script).catch(() => Promise.reject(missing(`${PAGE}.js`))),
      compile(`${PAGE}_bg.wasm`),
      document.readyState === "loading" && new Promise((parsed) => addEventListener("DOMContentLoaded", parsed)),
    ]);
    await init({ module_or_path: module });
  }

  try {
    if (typeof WebAssembly !== "object") throw new Error("Enable WebAssembly in your browser, and reload the page.");
    await Promise.all([startEngine(), startPage()]);
    return [worker, `${ENGINE}.js`, `${ENGINE}_bg.wasm`, `${PAGE}.js`, `${PAGE}_bg.wasm`];
  } catch (error) {
    onFailure(error instanceof Error ? error.message : String(error));
    return [];
  }
};
