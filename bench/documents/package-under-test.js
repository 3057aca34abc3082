// Chooses the build of Quorate that is measured.

import { createRequire } from "node:module";
import { resolve } from "node:path";
import { pathToFileURL } from "node:url";

/**
 * Imports an entry of the package in the folder `QUORATE_PACKAGE`, or else of this repository's package.
 *
 * @param {string} entry Such as `quorate/exchange`.
 * @returns {Promise<any>}
 */
export function importQuorate(entry = "quorate") {
  return import(resolveQuorate(entry));
}

/** Returns the URL of the script that `importQuorate` imports. @param {string} entry */
export function resolveQuorate(entry) {
  const folder = process.env.QUORATE_PACKAGE;
  if (!folder) return import.meta.resolve(entry);
  return pathToFileURL(createRequire(resolve(folder, "package.json")).resolve(entry)).href;
}
