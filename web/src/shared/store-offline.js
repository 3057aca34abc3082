// Has the service worker store a page's files, so that the page opens again without a network.

/**
 * Call it after the page's modules have arrived, or the service worker downloads them a second time.
 *
 * @param {string[]} others The files that the page needs but has not loaded itself, such as those of its worker.
 */
export async function storeOffline(others) {
  try {
    await navigator.serviceWorker.register("offline.js");
    const { active } = await navigator.serviceWorker.ready;
    const site = new URL(".", import.meta.url).href;
    const loaded = performance.getEntriesByType("resource").map(({ name }) => name);
    // The home page redirects released links to the other pages, and any page can receive a dropped file.
    const names = ["./", location.pathname, "handover.js", import.meta.url, ...others, ...loaded];
    active?.postMessage(names.map((name) => new URL(name, site).href).filter((address) => address.startsWith(site)));
  } catch {
    // A browser without service workers needs the network for the next visit.
  }
}
