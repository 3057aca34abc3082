// Finds the stored document for a path, if the server was not told its `basePath`.
//
// `serveDocuments` then names a new document by the last segment of its path, and `quorate-server` by the whole path.
// Each must find the documents of the other, or a client would get an empty one.

import { splitsOf } from "./names.js";

/**
 * Returns the document that was stored for a path under another name, or else the route that was asked for.
 *
 * @param {import("./storage.js").Storage} storage
 * @param {string} url
 * @param {{ name: string, prefix?: string }} route
 * @returns {Promise<{ name: string, prefix?: string }>}
 */
export async function locate(storage, url, route) {
  const others = splitsOf(url).filter(({ name }) => name !== route.name);
  if (others.length === 0) return route;
  const own = await storage.find(route.name);
  if (own && (route.prefix === undefined || own.prefix === route.prefix)) return route;
  for (const { name, prefix } of others) {
    const found = await storage.find(name);
    // The prefix must match, or the clients of two paths would share one document.
    if (found && (found.prefix ?? "/") === prefix) return { name };
  }
  return route;
}
