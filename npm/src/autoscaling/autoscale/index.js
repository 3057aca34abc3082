// `quorate/autoscale` in browsers, workers and bundlers.

import { module } from "./policies.js";

export * from "../../shared/error.js";
export * from "./autoscale-types.js";
export { ManualClock } from "./clock.js";
export { Controller } from "./controller.js";
export { Autoscaler } from "./policies.js";

/**
 * Loads the WebAssembly module of `quorate/autoscale`. Await it before you use anything else from this entry point.
 * Calling it again has no effect. If it rejects with `load-failed`, a later call tries again.
 *
 * @param {import("../../shared/types.js").ModuleSource | Promise<import("../../shared/types.js").ModuleSource>} [source]
 *   By default, the package's own file.
 * @returns {Promise<void>}
 */
export function init(source) {
  return module.loadOnce(() => source);
}
