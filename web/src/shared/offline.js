// Lets the page open without a network once it was there. Whatever the network has comes first, so a new version
// is shown as soon as there is one.

// Chromium shares one download among concurrent requests, and fails all but one if its HTTP cache has no room for the
// file. So a page waits for a file that is being stored.
/** @type {Map<string, Promise<void>>} */
const storing = new Map();

self.addEventListener("install", () => self.skipWaiting());
self.addEventListener("activate", (event) => event.waitUntil(self.clients.claim()));

/** Stored once in this worker's life, not for every page that is read. @type {Promise<void> | undefined} */
let manual;

// Each page lists its files, and has its own cache. The files of older versions are deleted.
self.addEventListener("message", (event) => {
  const page = pageOf(event.source.url);
  const own = page === "manual" ? Promise.resolve() : keep(cacheOf(page), new Set(event.data));
  const all = !page || page === "manual" ? own.then(() => (manual ??= keepManual())) : own;
  // Without a network it has what was kept before. While the site is being built, the manual has no list.
  event.waitUntil(all.catch(() => (manual = undefined)));
});

self.addEventListener("fetch", (event) => {
  const { method, url } = event.request;
  if (method === "GET" && new URL(url).origin === location.origin) event.respondWith(answer(event.request));
});

/**
 * The page that an address belongs to, or nothing for the home page. The engine's worker names its page in its query.
 *
 * @param {string} address
 */
function pageOf(address) {
  const path = address.slice(new URL(".", location.href).href.length);
  return /^(?:quorate-engine_worker\.js\?)?(documents|lab|measure|workbench|manual)\b/.exec(path)?.[1];
}

/** @param {string | undefined} page */
function cacheOf(page) {
  return page ? `quorate-${page}` : "quorate";
}

async function keepManual() {
  const response = await fetch("manual/files.json", { cache: "no-cache" });
  /** @type {string[]} */
  const names = await response.json();
  await keep(cacheOf("manual"), new Set(names.map((name) => new URL(name, location.href).href)));
}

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
  // Scripts and modules have the same name in every version, so the HTTP cache could mix two versions.
  const isCode = /\.(css|js|json|wasm)$/.test(url.pathname);
  const download = isCode ? fetch(url, { cache: "no-cache" }) : fetch(request);
  const response = await download.catch(() => undefined);
  if (response && response.status < 500) return response;
  // Several pages store the engine, and may have done so in different versions.
  const cacheName = cacheOf(pageOf(request.mode === "navigate" ? request.url : request.referrer));
  const options = { ignoreSearch: true, ignoreVary: true };
  const find = async () => (await caches.match(url, { ...options, cacheName })) ?? caches.match(url, options);
  const kept = await find();
  url.pathname = url.pathname.replace(/\/index\.html$/, "/");
  return kept ?? (await find()) ?? response ?? Response.error();
}
