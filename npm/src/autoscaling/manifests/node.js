// `quorate/manifests` in Node.

import { readPackaged } from "../../shared/packaged.js";
import { module } from "./manifests.js";

export * from "../../shared/error.js";
export * from "./manifest-types.js";
export { readManifest, writeManifest } from "./manifests.js";

const file = () => new URL("../../quorate_manifests_bg.wasm", import.meta.url);
const script = () => import("../../quorate_manifests_bg.embedded.js");

/** @type {import("../../shared/module.js").Init} */
export function init(source) {
  return module.loadOnce(() => source ?? readPackaged(file, script));
}
