// Loads the optional peer dependencies.

import { causedBy } from "../sync/failures.js";

/**
 * The name is a variable, so that bundlers do not require the package from programs that never load it.
 *
 * @param {string} name
 * @param {string} purpose
 * @returns {Promise<any>} The package's default export.
 */
export async function importOptional(name, purpose) {
  try {
    return (await import(/* webpackIgnore: true */ /* @vite-ignore */ name)).default;
  } catch (cause) {
    if (/** @type {NodeJS.ErrnoException} */ (cause).code !== "ERR_MODULE_NOT_FOUND") throw cause;
    throw causedBy("load-failed", `${purpose} needs the package ${name}. Run: npm install ${name}`, cause);
  }
}
