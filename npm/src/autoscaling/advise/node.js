// `quorate/advise` in Node.

import { readPackaged } from "../../shared/packaged.js";
import { module } from "./advise.js";

export * from "../../shared/error.js";
export * from "./advice-types.js";
export { advise, replay } from "./advise.js";

const file = () => new URL("../../quorate_advise_bg.wasm", import.meta.url);
const script = () => import("../../quorate_advise_bg.embedded.js");

/** @type {import("../../shared/module.js").Init} */
export function init(source) {
  return module.loadOnce(() => source ?? readPackaged(file, script));
}
