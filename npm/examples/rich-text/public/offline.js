// A service worker that lets the page load without a network. The document itself is in IndexedDB.

self.addEventListener("install", (event) => event.waitUntil(cacheBuild()));
self.addEventListener("fetch", (event) => event.request.method === "GET" && event.respondWith(load(event.request)));

async function cacheBuild() {
  const { file, css = [], assets = [] } = (await (await fetch("/files.json")).json())["index.html"];
  await (await caches.open("rich-text")).addAll(["/", file, ...css, ...assets]);
}

/** Prefers the network, so that a new build replaces the cached one. */
async function load(request) {
  const [cache, { pathname }] = [await caches.open("rich-text"), new URL(request.url)];
  const response = await fetch(request).catch(() => undefined);
  if (response?.ok) await cache.put(pathname, response.clone());
  return response ?? (await cache.match(pathname, { ignoreVary: true })) ?? Response.error();
}
