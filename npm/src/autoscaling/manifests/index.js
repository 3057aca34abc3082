// `quorate/manifests` in browsers, workers and bundlers.

import { module } from "./manifests.js";

export * from "../../shared/error.js";
export * from "./manifest-types.js";
export { readManifest, writeManifest } from "./manifests.js";

/**
 * Loads the WebAssembly module of `quorate/manifests`. Await it before you use anything else from this entry point.
 * Calling it again has no effect. If it rejects with `load-failed`, a later call tries again.
 *
 * @param {import("../../shared/types.js").ModuleSource | Promise<import("../../shared/types.js").ModuleSource>} [source]
 *   By default, the package's own file.
 * @returns {Promise<void>}
 */
export function init(source) {
  return module.loadOnce(() => source);
}
