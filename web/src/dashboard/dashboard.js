// Loads the laboratory's two modules, which run the dashboard, and says why it waits until then. Trunk inlines it.

const MODULE_LIST = "lab-modules.json";
const ENGINE = "quorate-engine_bg.wasm";
const POLL_MS = 1_000;
const STARTS_BY_ITSELF = "The cluster starts by itself when it is ready.";

/** @typedef {{ script: string, module: string, bytes: number }} Modules */

/** @param {string} id */
const byId = (id) => /** @type {HTMLElement} */ (document.getElementById(id));

/** Each part that the module fills, with a copy of its placeholder. */
const placeholders = [...document.querySelectorAll("#dashboard .slot")].map((it) => [it, it.cloneNode(true)]);
let hasFailed = false;

window.quorateFailed = (_title, detail) => fail(detail);

/** The files that the service worker must store, once they have arrived. @type {Promise<string[]>} */
window.quorateDashboardFiles = window.quorateIsLaboratory() ? Promise.resolve([]) : begin();

/** @returns {Promise<string[]>} */
async function begin() {
  if (typeof WebAssembly !== "object") {
    show("The simulator cannot run.", "Enable JavaScript and WebAssembly.");
    return [];
  }
  if (!navigator.connection?.saveData) return load();
  const button = Object.assign(document.createElement("button"), { className: "btn primary", onclick: load });
  button.append("Load the simulator");
  show("The simulator is not loaded yet.", "Your browser asks to save data.", button);
  return [];
}

/** @returns {Promise<string[]>} */
async function load() {
  try {
    const modules = (await findModules()) ?? (await waitForBuild());
    await start(modules);
    const worker = ["quorate-engine_worker.js?dashboard", "quorate-engine.js"];
    return [MODULE_LIST, modules.script, modules.module, ENGINE, ...worker];
  } catch (error) {
    fail(error instanceof Error ? error.message : String(error));
    return [];
  }
}

/** @returns {Promise<Modules | undefined>} */
async function findModules() {
  const response = await download(MODULE_LIST, { cache: "no-cache" });
  // `trunk serve` answers with the home page for a file that does not exist yet.
  return response.json().catch(() => undefined);
}

/** Waits while `lab.html` is the page that stands in for it during a build. @returns {Promise<Modules>} */
async function waitForBuild() {
  for (let isFirst = true; ; isFirst = false) {
    const response = await download("lab.html", { cache: "no-store" });
    const page = new DOMParser().parseFromString(await response.text(), "text/html");
    const building = page.getElementById("building");
    if (!building) break;
    if (building.dataset.error) throw new Error(`Its build failed: ${building.dataset.error}.`);
    const detail = `${STARTS_BY_ITSELF} The terminal shows the progress.`;
    if (isFirst) show("The simulator is still compiling.", detail, progressBar("Compiling").label);
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  }
  const modules = await findModules();
  if (!modules) throw missing(MODULE_LIST);
  return modules;
}

/** Downloads both modules side by side, and starts them. @param {Modules} modules */
async function start({ script, module, bytes }) {
  const { label, bar } = progressBar("Downloading");
  show("Loading the simulator…", STARTS_BY_ITSELF, label);
  bar.max = bytes;
  const [engine, page] = [ENGINE, module].map(async (name) => {
    // Its name is the same in every version, so the HTTP cache could pair it with another version's page.
    const response = await download(name, { cache: name === ENGINE ? "no-cache" : "default" });
    if (!response.ok) throw missing(name);
    // The module's own reader reports a download that breaks off.
    countBytes(response.clone(), (count) => (bar.value += count)).catch(() => {});
    return response;
  });
  window.quorateStartEngine("dashboard", engine, fail);
  const bindings = import(new URL(script, document.baseURI).href).catch(() => Promise.reject(missing(script)));
  const [{ default: init }, response] = await Promise.all([bindings, page]);
  await Promise.all([init({ module_or_path: response }), window.quorateEngineProgram]);
}

/** @param {string} name @param {RequestInit} options */
function download(name, options) {
  return fetch(name, options).catch(() => Promise.reject(missing(name)));
}

/** @param {string} name */
function missing(name) {
  return new Error(`A file is missing: ${name}. Check your connection, and reload the page.`);
}

/** @param {Response} response @param {(count: number) => void} onBytes */
async function countBytes(response, onBytes) {
  const reader = /** @type {ReadableStream<Uint8Array>} */ (response.body).getReader();
  for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) onBytes(chunk.value.length);
}

/** @param {string} text */
function progressBar(text) {
  const [label, bar] = [document.createElement("label"), document.createElement("progress")];
  label.append(text, bar);
  return { label, bar };
}

/**
 * Writes the placeholder's sentence, and fills the centre of its ring.
 *
 * @param {string} headline
 * @param {string} detail
 * @param {HTMLElement[]} centre
 */
function show(headline, detail, ...centre) {
  const [first, second] = byId("waiting").children;
  first.textContent = headline;
  second.textContent = detail;
  byId("wait").replaceChildren(...centre);
}

/**
 * Shows the first failure. The last picture of a run would look live, so the placeholder returns.
 *
 * @param {string} reason
 */
function fail(reason) {
  if (hasFailed) return;
  hasFailed = true;
  const hadStarted = !document.getElementById("waiting");
  window.quorateEngine?.terminate();
  for (const [slot, placeholder] of placeholders) slot.replaceWith(placeholder);
  if (hadStarted) show("The simulator has stopped.", `Reload the page to start it again. ${reason}`);
  else show("The simulator did not start.", reason);
}
