// Starts the three devices, and connects them to the browser: files, the address and the service worker.
import { restoreDrafts, storeDrafts } from "./devices-drafts.js";
import { WITH_FILES, keepFiles, keepSteps, keptVisit } from "./devices-files.js";
import { keepFocus } from "./devices-focus.js";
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

/** The page's value, once the worker has replied. @type {string | undefined} */
let value;

/** How often the visitor has gone to an address. */
let navigations = 0;

window.quorate = { attach, download, fail, keepFiles: beginVisit, reveal, setValue, startOver };

keepFocus(/** @type {Element} */ (document.querySelector("main")));

addEventListener("pagehide", () => value !== undefined && storeDrafts(value));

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
 * @param {(files: File[], isAdded: boolean, value?: string) => void} onFiles
 */
function attach(onStart, onSeen, onTouch, onFiles) {
  /** @param {string} link */
  const show = async (link) => {
    const navigation = ++navigations;
    const isVisit = link.startsWith(WITH_FILES);
    const visit = isVisit ? await keptVisit(link) : undefined;
    if (navigation !== navigations) return;
    visit?.resume();
    const plays = !matchMedia("(prefers-reduced-motion: reduce)").matches;
    if (visit) onFiles(visit.files, false, visit.value);
    else onStart(isVisit || link === "" ? undefined : link, plays);
  };
  // Another page may have passed on files.
  show(window.quorateAddress.read()).then(async () => onFiles(await takeOver(), false));
  window.quorateAddress.follow(show);
  const observer = new IntersectionObserver((entries) => entries.some((it) => it.isIntersecting) && onSeen(), {
    rootMargin: "0px 0px -30%",
  });
  observer.observe(byId("demo"));
  // Not `pointerdown`, with which a finger starts to scroll.
  for (const type of ["click", "focusin"]) {
    for (const id of ["demo", "inside"]) byId(id).addEventListener(type, onTouch, { capture: true });
  }
  openFiles = onFiles;
  worker.addEventListener("message", () => storeOffline([WORKER]), { once: true });
  return worker;
}

/** Back returns to what the files have replaced. @param {File[]} files @param {boolean} isAdded */
function beginVisit(files, isAdded) {
  window.quorateAddress.push(keepFiles(files, isAdded));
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

/** Takes the page's value after each reply of the worker. @param {string} latest */
function setValue(latest) {
  if (latest === value) return;
  // The fields are drawn after this call.
  if (value === undefined) setTimeout(() => restoreDrafts(latest));
  value = latest;
  window.quorateAddress.write(latest.startsWith(WITH_FILES) ? keepSteps(latest) : latest);
}

/** Opens the original note. The browser's Back button returns to the visitor's edits. */
function startOver() {
  window.quorateAddress.push("");
  dispatchEvent(new HashChangeEvent("hashchange", { newURL: new URL("#", location.href).href }));
}
