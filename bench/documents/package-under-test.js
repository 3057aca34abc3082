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
  const folder = process.env.QUORATE_PACKAGE;
  if (!folder) return import(entry);
  return import(pathToFileURL(createRequire(resolve(folder, "package.json")).resolve(entry)).href);
}
