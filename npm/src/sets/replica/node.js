// `quorate/replica` in Node.

import { readPackaged } from "../../shared/packaged.js";
import { module } from "./replica.js";

export * from "../../shared/error.js";
export { TagReplica } from "./replica.js";
export * from "./types.js";

const file = () => new URL("../../quorate_replica_bg.wasm", import.meta.url);
const script = () => import("../../quorate_replica_bg.embedded.js");

/** @type {import("../../shared/module.js").Init} */
export function init(source) {
  return module.loadOnce(() => source ?? readPackaged(file, script));
}
