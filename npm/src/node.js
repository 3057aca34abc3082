// `quorate` in Node.

import { module } from "./sets/main-module.js";
import { readPackaged } from "./shared/packaged.js";

export { GCounter, OrSet } from "./sets/main-module.js";
export { Counter, Flag, SharedList, SharedMap, SharedSet } from "./documents/doc/containers.js";
export { Doc } from "./documents/doc/doc.js";
export { History } from "./documents/doc/history.js";
export { shared } from "./documents/doc/shared.js";
export { SharedText } from "./documents/doc/text.js";
export * from "./documents/doc-types.js";
export * from "./shared/error.js";
export * from "./shared/types.js";

const file = () => new URL("./quorate_bg.wasm", import.meta.url);
const script = () => import("./quorate_bg.embedded.js");

/** @type {import("./shared/module.js").Init} */
export function init(source) {
  return module.loadOnce(() => source ?? readPackaged(file, script));
}
