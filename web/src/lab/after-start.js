// Runs once the laboratory has started, so that the first picture does not wait for it.
import { routeChoice, routeDrop, takeOver } from "./handover.js";

// Capturing, because the laboratory's own listener clears the input.
addEventListener("change", ({ target }) => target.files && routeChoice([...target.files]), true);
const handedOver = await takeOver();
if (handedOver.length > 0) {
  // The page is drawn in steps, and the file input comes last.
  while (!document.getElementById("file-input")) await new Promise(requestAnimationFrame);
  await routeDrop(handedOver, false);
}
await keepForOffline();

/** Has the service worker store the laboratory's files. Rejects in a browser without service workers. */
async function keepForOffline() {
  const engine = ["_worker.js?lab", ".js"].map((end) => `quorate-engine${end}`);
  // The service worker would download it a second time if it were still in flight.
  await window.quorateEngineProgram;
  const page = new URL(".", document.baseURI).href;
  const loaded = performance.getEntriesByType("resource").map(({ name }) => name);
  // The home page redirects released links to this page.
  const modules = [`${page}handover.js`];
  const own = [page, page + location.pathname.split("/").pop(), import.meta.url, ...modules];
  const files = [...own, ...engine.map((name) => page + name), ...loaded.filter((name) => name.startsWith(page))];
  await navigator.serviceWorker.register("offline.js");
  const { active } = await navigator.serviceWorker.ready;
  active.postMessage(files);
}
