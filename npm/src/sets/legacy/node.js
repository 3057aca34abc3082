// `quorate/legacy` in Node.

import { readPackaged } from "../../shared/packaged.js";
import { module } from "./formats.js";

export * from "../../shared/error.js";
export * from "./legacy-types.js";
export {
  exportSet,
  importSet,
  mergeGCounters,
  mergePnCounters,
  mergeSets,
  readBatch,
  readGCounter,
  readPnCounter,
  readRegister,
  readSet,
  writeBatch,
  writeGCounter,
  writePnCounter,
  writeRegister,
} from "./formats.js";

const file = () => new URL("../../quorate_legacy_bg.wasm", import.meta.url);
const script = () => import("../../quorate_legacy_bg.embedded.js");

/** @type {import("../../shared/module.js").Init} */
export function init(source) {
  return module.loadOnce(() => source ?? readPackaged(file, script));
}
