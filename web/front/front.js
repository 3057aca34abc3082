// The first screen's use of the browser: files, the address, the clipboard and the service worker. Trunk inlines it.

const WORKER = "front-worker.js";

/** @param {string} id */
const byId = (id) => /** @type {HTMLElement} */ (document.getElementById(id));

// It starts beside the module's download, not after it.
const worker = new Worker(WORKER, { type: "module" });
worker.addEventListener("error", ({ message }) => fail(message || `A file is missing: ${WORKER}`));
worker.addEventListener("message", ({ data }) => typeof data === "string" && fail(data));

/** Opens files once the module has started. @type {(files: File[], isAdded: boolean) => void} */
let openFiles = (...early) => worker.addEventListener("message", () => openFiles(...early), { once: true });

window.quorate = { attach, download, fail, reveal, setLink, startOver };

addEventListener("dragover", (event) => event.dataTransfer?.types.includes("Files") && event.preventDefault());
addEventListener("drop", (event) => {
  if (!event.dataTransfer?.files.length) return;
  event.preventDefault();
  route([...event.dataTransfer.files]);
});
addEventListener("change", ({ target }) => {
  if (!(target instanceof HTMLInputElement) || !target.files) return;
  openFiles([...target.files], "adds" in target.dataset);
  target.value = "";
});

byId("copy").addEventListener("click", async () => {
  const command = [...document.querySelectorAll(".command code")].find((code) => code.getClientRects().length > 0);
  if (!command) return;
  try {
    await navigator.clipboard.writeText(command.textContent);
    byId("copy").textContent = "Copied";
    setTimeout(() => (byId("copy").textContent = "Copy"), 2_000);
  } catch {
    getSelection()?.selectAllChildren(command);
  }
});

/**
 * Passes the page's events to the module, and returns the worker.
 *
 * @param {(link: string | undefined, plays: boolean) => void} onStart
 * @param {() => void} onTouch
 * @param {(files: File[], isAdded: boolean) => void} onFiles
 */
function attach(onStart, onTouch, onFiles) {
  const start = () => {
    if (window.quorateIsLaboratory()) return;
    onStart(location.hash.slice(1) || undefined, !matchMedia("(prefers-reduced-motion: reduce)").matches);
  };
  start();
  addEventListener("hashchange", start);
  // Not `pointerdown`, with which a finger starts to scroll.
  for (const type of ["click", "focusin"]) {
    for (const id of ["demo", "inside"]) byId(id).addEventListener(type, onTouch, { capture: true });
  }
  openFiles = onFiles;
  if (location.search === "?files") import("./handover.js").then(async (it) => onFiles(await it.takeOver(), false));
  // Without service workers, the next visit needs the network.
  worker.addEventListener("message", () => keepForOffline().catch(() => {}), { once: true });
  // Without the prefetch, the laboratory only takes longer to open.
  worker.addEventListener("message", () => prefetchLaboratory().catch(() => {}), { once: true });
  return worker;
}

/** Opens documents here, and sends scenarios, recordings and policies to their pages. @param {File[]} files */
async function route(files) {
  const isSentOn = await import("./handover.js").then((it) => it.routeFromFront(files)).catch(() => false);
  if (!isSentOn) openFiles(files, false);
}

/** @param {string} name @param {Uint8Array<ArrayBuffer>} bytes */
function download(name, bytes) {
  const href = URL.createObjectURL(new Blob([bytes]));
  Object.assign(document.createElement("a"), { href, download: name }).click();
  URL.revokeObjectURL(href);
}

/** Shows the first failure to load, or the first panic. @param {string} detail */
function fail(detail) {
  const card = byId("failure");
  if (!card.hidden) return;
  card.textContent = `The devices have stopped. Reload the page to try again. ${detail}`;
  card.hidden = false;
  byId("demo").inert = true;
  reveal("failure");
}

/** @param {string} id */
function reveal(id) {
  byId(id).scrollIntoView();
}

/** @param {string} fragment */
function setLink(fragment) {
  history.replaceState(null, "", fragment ? `#${fragment}` : location.pathname);
}

/** Opens the original note. The browser's Back button returns to the visitor's edits. */
function startOver() {
  if (location.hash) history.pushState(null, "", location.pathname);
  dispatchEvent(new Event("hashchange"));
}

/** Has the service worker store this page. It then stores the manual. */
async function keepForOffline() {
  await navigator.serviceWorker.register("offline.js");
  const { active } = await navigator.serviceWorker.ready;
  /** The laboratory stores its own modules. @param {string} name */
  const isOwn = (name) => !/\/quorate-(web|engine)[^/]*$/.test(name);
  const loaded = performance.getEntriesByType("resource").map(({ name }) => name).filter(isOwn);
  const files = ["./", WORKER, "quorate-front.js", "handover.js", ...loaded];
  active?.postMessage(files.map((name) => new URL(name, location.href).href));
}

/** Downloads the cluster laboratory's modules into the HTTP cache, unless the visitor saves data. */
async function prefetchLaboratory() {
  if (navigator.connection?.saveData) return;
  const response = await fetch("lab-modules.json");
  for (const href of await response.json()) {
    document.head.append(Object.assign(document.createElement("link"), { rel: "prefetch", href }));
  }
}
