// Lets the page open without a network once it was there. Whatever the network has comes first, so a new version
// is shown as soon as there is one.

const CACHE = "quorate";

self.addEventListener("install", () => self.skipWaiting());
self.addEventListener("activate", (event) => event.waitUntil(self.clients.claim()));

// The page tells what it is made of. What belongs to an older version goes.
self.addEventListener("message", (event) => {
  // Without a network it has what was kept before.
  event.waitUntil(keep(new Set(event.data)).catch(() => {}));
});

self.addEventListener("fetch", (event) => {
  const { method, url } = event.request;
  if (method === "GET" && new URL(url).origin === location.origin) event.respondWith(answer(event.request));
});

/** @param {Set<string>} addresses */
async function keep(addresses) {
  const cache = await caches.open(CACHE);
  // The browser has just loaded most of them, so nothing travels twice. One by one: the last are those that the page
  // has not asked for, which must not slow down what it waits for.
  for (const address of addresses) {
    await cache.add(new Request(address, { cache: "force-cache" })).catch(() => {});
  }
  for (const { url } of await cache.keys()) {
    if (!addresses.has(url)) await cache.delete(url);
  }
}

/** @param {Request} request */
async function answer(request) {
  // The engine has one name in all versions. An old one must not answer a new page.
  const isEngine = new URL(request.url).pathname.includes("/quorate-engine");
  try {
    return await (isEngine ? fetch(request.url, { cache: "no-cache" }) : fetch(request));
  } catch (reason) {
    const kept = await caches.match(request, { ignoreSearch: true });
    if (kept) return kept;
    throw reason;
  }
}
