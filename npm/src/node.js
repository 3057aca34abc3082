// `quorate` in Node.

import { module } from "./sets.js";
import { readPackaged } from "./packaged.js";

export { GCounter, OrSet } from "./sets.js";
export { Counter, Flag, SharedList, SharedMap, SharedSet } from "./doc/containers.js";
export { Doc } from "./doc/doc.js";
export { History } from "./doc/history.js";
export { shared } from "./doc/shared.js";
export { SharedText } from "./doc/text.js";
export * from "./doc-types.js";
export * from "./error.js";
export * from "./types.js";

const file = () => new URL("./quorate_bg.wasm", import.meta.url);
const script = () => import("./quorate_bg.embedded.js");

/** @type {import("./module.js").Init} */
export function init(source) {
  return module.loadOnce(() => source ?? readPackaged(file, script));
}
