// Lets the page open without a network once it was there. Whatever the network has comes first, so a new version
// is shown as soon as there is one.

// Chromium shares one download among concurrent requests, and fails all but one if its HTTP cache has no room for the
// file. So a page waits for a file that is being stored.
/** @type {Map<string, Promise<void>>} */
const storing = new Map();

self.addEventListener("install", () => self.skipWaiting());
self.addEventListener("activate", (event) => event.waitUntil(self.clients.claim()));

// Each page lists its files, and has its own cache. The files of older versions are deleted.
self.addEventListener("message", (event) => {
  const [, page] = /\/(lab|workbench)(\.html)?$/.exec(new URL(event.source.url).pathname) ?? [];
  const name = page ? `quorate-${page}` : "quorate";
  // Without a network it has what was kept before.
  event.waitUntil(keep(name, new Set(event.data)).catch(() => {}));
});

self.addEventListener("fetch", (event) => {
  const { method, url } = event.request;
  if (method === "GET" && new URL(url).origin === location.origin) event.respondWith(answer(event.request));
});

/**
 * @param {string} name
 * @param {Set<string>} addresses
 */
async function keep(name, addresses) {
  const cache = await caches.open(name);
  // The browser has just loaded most of them, so nothing travels twice. One by one: the last are those that the page
  // has not asked for, which must not slow down what it waits for.
  for (const address of addresses) {
    /** @param {RequestCache} mode */
    const add = (mode) => cache.add(new Request(address, { cache: mode, mode: "same-origin" }));
    // The first attempt waits for a page's download instead of sharing it.
    storing.set(address, add("only-if-cached").catch(() => add("force-cache")).catch(() => {}));
    await storing.get(address);
  }
  for (const { url } of await cache.keys()) {
    if (!addresses.has(url)) await cache.delete(url);
  }
}

/** @param {Request} request */
async function answer(request) {
  const url = new URL(request.url);
  await storing.get(url.href);
  // These files have the same name in every version, so the HTTP cache could mix two versions.
  const isUnversioned = /\/quorate-(engine|front)[^/]*$|workbench[^/]*\.(js|wasm)$|\.css$/.test(url.pathname);
  const response = await (isUnversioned ? fetch(url, { cache: "no-cache" }) : fetch(request)).catch(() => undefined);
  if (response && response.status < 500) return response;
  const find = () => caches.match(url, { ignoreSearch: true, ignoreVary: true });
  const kept = await find();
  url.pathname = url.pathname.replace(/\/index\.html$/, "/");
  return kept ?? (await find()) ?? response ?? Response.error();
}
