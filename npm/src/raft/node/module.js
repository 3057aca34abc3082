// Loads the WebAssembly module of a node from the package's files.

import { readPackaged } from "../../shared/packaged.js";
import { module } from "../host/module.js";

const file = () => new URL("../../quorate_host_bg.wasm", import.meta.url);
const script = () => import("../../quorate_host_bg.embedded.js");

/** @type {import("../../shared/module.js").Init} */
export function loadHost(source) {
  return module.loadOnce(() => source ?? readPackaged(file, script));
}
