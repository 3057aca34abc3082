// The names of documents, and how the path of a request leads to one.

import { QuorateError } from "../../shared/error.js";

const LONGEST_NAME_BYTES = 1_024;
/** The most segments of a base path that `splitsOf` tries. Each costs a look at the storage. */
const LONGEST_BASE = 4;

/** The option by which `quorate-server` sets the base path for a storage that has recorded none. */
export const DEFAULT_BASE_PATH = Symbol("default basePath");

/**
 * The document that a request asks for, or why there is none. `prefix` is the part of the path before the name, in a
 * canonical spelling; it is present only without a `basePath`.
 *
 * @typedef {{ name: string, prefix?: string } | { problem: string }} Route
 */

/**
 * Returns a name in NFC, or throws if it is not valid.
 *
 * @param {string} name
 */
export function checkName(name) {
  const problem = typeof name === "string" ? problemOfName(name.normalize("NFC")) : "a name must be a string";
  if (problem) throw new QuorateError("bad-argument", `${JSON.stringify(name)} is not a document name: ${problem}`);
  return name.normalize("NFC");
}

/**
 * Says why a text cannot be the name of a document, if it cannot.
 *
 * @param {string} name
 */
function problemOfName(name) {
  if (Buffer.byteLength(name) > LONGEST_NAME_BYTES) return `a name has at most ${LONGEST_NAME_BYTES} bytes`;
  if (/[\p{Cc}\p{Cs}]/u.test(name)) return "a name cannot contain control characters or lone surrogates";
  const isInvalid = (/** @type {string} */ segment) => ["", ".", ".."].includes(segment);
  return name.split("/").some(isInvalid) ? 'no part of a name can be empty, "." or ".."' : undefined;
}

export class Router {
  /** The decoded segments of `basePath`. */
  #base;

  /** @param {string | undefined} basePath */
  constructor(basePath) {
    this.#base = basePath === undefined ? undefined : canonical(basePath.split("/"));
  }

  /** Whether any path may name a document, so that the path does not tell documents from other routes. */
  get matchesEverything() {
    return !this.#base?.length;
  }

  /**
   * Whether a request is below `basePath`.
   *
   * @param {string} url
   */
  matches(url) {
    const segments = segmentsOf(url);
    return (this.#base ?? []).every((base, index) => base === canonical(segments.slice(index, index + 1))[0]);
  }

  /**
   * @param {string} url
   * @returns {Route}
   */
  route(url) {
    if (!this.matches(url)) return { problem: "it is not below the server's basePath" };
    const segments = segmentsOf(url);
    const start = this.#base?.length ?? segments.length - 1;
    const name = decode(segments.slice(start).join("/"));
    if (name === undefined) return { problem: "encode the name with encodeURIComponent" };
    const problem = problemOfName(name);
    if (problem) return { problem };
    if (this.#base) return { name };
    return { name, prefix: prefixOf(segments.slice(0, start)) };
  }
}

/**
 * The ways to divide a path into a prefix and a valid name, starting with the longest name.
 *
 * @param {string} url
 */
export function splitsOf(url) {
  const segments = segmentsOf(url);
  const starts = [...segments.keys()].filter((start) => start <= LONGEST_BASE || start === segments.length - 1);
  return starts.flatMap((start) => {
    const name = decode(segments.slice(start).join("/"));
    return name === undefined || problemOfName(name) ? [] : [{ name, prefix: prefixOf(segments.slice(0, start)) }];
  });
}

/**
 * The canonical spelling of the segments before a name.
 *
 * @param {string[]} segments
 */
export function prefixOf(segments) {
  return `/${canonical(segments).map(encodeURIComponent).join("/")}`;
}

/**
 * The path of a request, without the query, and without the origin that a proxy may send.
 *
 * @param {string} url
 */
export function pathOf(url) {
  return url.replace(/\?.*/s, "").replace(/^\w+:\/\/[^/]*/, "");
}

/** @param {string} url */
function segmentsOf(url) {
  return pathOf(url).replace(/^\//, "").split("/");
}

/** @param {string[]} segments */
function canonical(segments) {
  return segments.filter((segment) => segment !== "").map((segment) => decode(segment) ?? segment);
}

/** @param {string} text */
function decode(text) {
  try {
    return decodeURIComponent(text).normalize("NFC");
  } catch {
    return undefined;
  }
}
