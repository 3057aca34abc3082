// `quorate/crdt` in Node.

import { readPackaged } from "../../shared/packaged.js";
import { module } from "./classes.js";

export * from "../../shared/error.js";
export * from "../../shared/types.js";
export { GCounter, LwwRegister, OrSet, PnCounter } from "./classes.js";

const file = () => new URL("../../quorate_crdt_bg.wasm", import.meta.url);
const script = () => import("../../quorate_crdt_bg.embedded.js");

/** @type {import("../../shared/module.js").Init} */
export function init(source) {
  return module.loadOnce(() => source ?? readPackaged(file, script));
}
