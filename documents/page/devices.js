// The three devices' use of the browser: files, the address, the clipboard and the service worker. Trunk inlines it.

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

// A fragment would lead to the laboratory.
byId("to-install").addEventListener("click", (event) => {
  event.preventDefault();
  reveal("install");
  byId("install").focus({ preventScroll: true });
});

// A link to the devices scrolls before their module has loaded.
if (location.hash) reveal("app");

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
 * @param {() => void} onSeen
 * @param {() => void} onTouch
 * @param {(files: File[], isAdded: boolean) => void} onFiles
 */
function attach(onStart, onSeen, onTouch, onFiles) {
  const start = () => {
    if (window.quorateIsLaboratory()) return;
    onStart(location.hash.slice(1) || undefined, !matchMedia("(prefers-reduced-motion: reduce)").matches);
  };
  start();
  addEventListener("hashchange", () => {
    start();
    if (location.hash) reveal("app");
  });
  const observer = new IntersectionObserver((entries) => entries.some((it) => it.isIntersecting) && onSeen(), {
    rootMargin: "0px 0px -30%",
  });
  observer.observe(byId("demo"));
  // Not `pointerdown`, with which a finger starts to scroll.
  for (const type of ["click", "focusin"]) {
    for (const id of ["demo", "inside"]) byId(id).addEventListener(type, onTouch, { capture: true });
  }
  openFiles = onFiles;
  if (location.search === "?files") import("./handover.js").then(async (it) => onFiles(await it.takeOver(), false));
  // Without service workers, the next visit needs the network.
  worker.addEventListener("message", () => keepForOffline().catch(() => {}), { once: true });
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
  // The service worker would download a module a second time if it were still in flight.
  const dashboard = await window.quorateDashboardFiles;
  await navigator.serviceWorker.register("offline.js");
  const { active } = await navigator.serviceWorker.ready;
  const loaded = performance.getEntriesByType("resource").map(({ name }) => name);
  // While the site is being built, the dashboard asks for this page. It belongs in the laboratory's cache.
  const own = loaded.filter((name) => !name.endsWith("/lab.html"));
  const files = ["./", WORKER, "quorate-front.js", "handover.js", ...own, ...dashboard];
  active?.postMessage(files.map((name) => new URL(name, location.href).href));
}
