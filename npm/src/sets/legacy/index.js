// `quorate/legacy` in browsers, workers and bundlers.

import { module } from "./formats.js";

export * from "../../shared/error.js";
export * from "./legacy-types.js";
export {
  exportSet,
  importSet,
  mergeGCounters,
  mergePnCounters,
  mergeSets,
  readBatch,
  readGCounter,
  readPnCounter,
  readRegister,
  readSet,
  writeBatch,
  writeGCounter,
  writePnCounter,
  writeRegister,
} from "./formats.js";

/**
 * Loads the WebAssembly module of `quorate/legacy`. Await it before you use anything else from this entry point.
 * Calling it again has no effect. If it rejects with `load-failed`, a later call tries again.
 *
 * @param {import("../../shared/types.js").ModuleSource | Promise<import("../../shared/types.js").ModuleSource>} [source]
 *   By default, the package's own file.
 * @returns {Promise<void>}
 */
export function init(source) {
  return module.loadOnce(() => source);
}
