// Keeps a `Doc` from being synced or stored under a second name, which would copy one document into another for good.

import { sessionOf } from "../doc/session.js";
import { QuorateError } from "../../shared/error.js";

/**
 * Throws if the document already has another name in this place.
 *
 * @param {import("../doc/doc.js").Doc<any>} doc
 * @param {string} place Such as "in IndexedDB". Each place has its own names.
 * @param {string} name
 * @returns {() => void} Undoes the call, if nothing was synced or stored.
 */
export function bindName(doc, place, name) {
  const { boundNames } = sessionOf(doc);
  const bound = boundNames.get(place);
  if (bound === undefined) {
    boundNames.set(place, name);
    return () => void boundNames.delete(place);
  }
  if (bound === name) return () => {};
  const problem = `this Doc is ${JSON.stringify(bound)} ${place}, so it cannot also be ${JSON.stringify(name)}`;
  const advice = "Use a new Doc for each document. To copy one, use Doc.load(doc.encode()).";
  throw new QuorateError("bad-argument", `${problem}. ${advice}`);
}

/**
 * Binds a document to its path on a server. All spellings of a path are equal, as they are for the server.
 *
 * @param {import("../doc/doc.js").Doc<any>} doc
 * @param {string} url
 */
export function bindPath(doc, url) {
  sessionOf(doc);
  let host, path;
  try {
    const parsed = new URL(url, globalThis.location?.href);
    [host, path] = [parsed.host, decodeURIComponent(parsed.pathname).normalize("NFC")];
  } catch {
    // The WebSocket or the server refuses such a URL.
    return () => {};
  }
  return bindName(doc, `at ${host}`, path);
}
