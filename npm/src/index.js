// `quorate` in browsers, workers and bundlers.

import { module } from "./crdt.js";

export { GCounter, OrSet } from "./crdt.js";
export { Counter, Flag, SharedList, SharedMap, SharedSet } from "./doc/containers.js";
export { Doc } from "./doc/doc.js";
export { History } from "./doc/history.js";
export { shared } from "./doc/shared.js";
export { SharedText } from "./doc/text.js";
export * from "./doc-types.js";
export * from "./error.js";
export * from "./types.js";

/** @type {import("./module.js").Init} */
export function init(source) {
  // Without a source the generated code takes the file beside it. Bundlers look for that file's
  // name, and copy it once for every place where it occurs: so it occurs there and not here.
  return module.loadOnce(() => source);
}
