// Starts the three devices, and connects them to the browser: files, the address and the service worker.
import { routeFromDocuments, takeOver } from "./handover.js";
import { storeOffline } from "./store-offline.js";

const WORKER = "devices-worker.js";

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

try {
  const { default: init } = await import("./quorate-devices.js");
  await init();
} catch (error) {
  fail(String(error));
}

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
    onStart(location.hash.slice(1) || undefined, !matchMedia("(prefers-reduced-motion: reduce)").matches);
  };
  start();
  addEventListener("hashchange", start);
  const observer = new IntersectionObserver((entries) => entries.some((it) => it.isIntersecting) && onSeen(), {
    rootMargin: "0px 0px -30%",
  });
  observer.observe(byId("demo"));
  // Not `pointerdown`, with which a finger starts to scroll.
  for (const type of ["click", "focusin"]) {
    for (const id of ["demo", "inside"]) byId(id).addEventListener(type, onTouch, { capture: true });
  }
  openFiles = onFiles;
  takeOver().then((files) => onFiles(files, false));
  worker.addEventListener("message", () => storeOffline([WORKER]), { once: true });
  return worker;
}

/** Opens documents here, and sends scenarios, recordings and policies to their pages. @param {File[]} files */
async function route(files) {
  const isSentOn = await routeFromDocuments(files);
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
