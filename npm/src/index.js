// `quorate` in browsers, workers and bundlers.

import { module } from "./sets/main-module.js";

export { GCounter, OrSet } from "./sets/main-module.js";
export { Counter, Flag, SharedList, SharedMap, SharedSet } from "./documents/doc/containers.js";
export { Doc } from "./documents/doc/doc.js";
export { History } from "./documents/doc/history.js";
export { shared } from "./documents/doc/shared.js";
export { SharedText } from "./documents/doc/text.js";
export * from "./documents/doc-types.js";
export * from "./shared/error.js";
export * from "./shared/types.js";

/**
 * Loads the WebAssembly module of `quorate`. Await it before you use anything else from this entry point.
 * Calling it again has no effect. If it rejects with `load-failed`, a later call tries again.
 *
 * @param {import("./shared/types.js").ModuleSource | Promise<import("./shared/types.js").ModuleSource>} [source]
 *   By default, the package's own file.
 * @returns {Promise<void>}
 */
export function init(source) {
  // Without a source the generated code takes the file beside it. Bundlers look for that file's
  // name, and copy it once for every place where it occurs: so it occurs there and not here.
  return module.loadOnce(() => source);
}
