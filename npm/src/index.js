// `quorate` in browsers, workers and bundlers.

import { module } from "./sets.js";

export { GCounter, OrSet } from "./sets.js";
export { Counter, Flag, SharedList, SharedMap, SharedSet } from "./doc/containers.js";
export { Doc } from "./doc/doc.js";
export { History } from "./doc/history.js";
export { shared } from "./doc/shared.js";
export { SharedText } from "./doc/text.js";
export * from "./doc-types.js";
export * from "./error.js";
export * from "./types.js";

/**
 * Loads the WebAssembly module of `quorate`. Await it before you use anything else from this entry point.
 * Calling it again has no effect. If it rejects with `load-failed`, a later call tries again.
 *
 * @param {import("./types.js").ModuleSource | Promise<import("./types.js").ModuleSource>} [source]
 *   By default, the package's own file.
 * @returns {Promise<void>}
 */
export function init(source) {
  // Without a source the generated code takes the file beside it. Bundlers look for that file's
  // name, and copy it once for every place where it occurs: so it occurs there and not here.
  return module.loadOnce(() => source);
}
