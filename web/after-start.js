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
  const engine = ["_worker.js", ".js"].map((end) => `quorate-engine${end}`);
  // A release loads the rest of each program later. Wait for that, or it would be downloaded twice.
  for (const address of WebAssembly.Module.customSections(await window.quorateEngineProgram, "rest")) {
    engine.push(new TextDecoder().decode(address));
    await new Promise((arrived) => {
      const look = (list) => list.getEntries().some(({ name }) => name.includes("_rest.wasm")) && arrived();
      new PerformanceObserver(look).observe({ type: "resource", buffered: true });
    });
  }
  const page = new URL(".", document.baseURI).href;
  const loaded = performance.getEntriesByType("resource").map(({ name }) => name);
  // The first screen redirects released links to this page.
  const own = [page, page + location.pathname.split("/").pop(), import.meta.url, `${page}handover.js`];
  const files = [...own, ...engine.map((name) => page + name), ...loaded.filter((name) => name.startsWith(page))];
  const extras = files.map((name) => name.replace("_rest.wasm", "_extras.wasm"));
  await navigator.serviceWorker.register("offline.js");
  const { active } = await navigator.serviceWorker.ready;
  active.postMessage([...files, ...extras]);
}
