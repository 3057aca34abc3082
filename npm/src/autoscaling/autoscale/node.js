// `quorate/autoscale` in Node.

import { readPackaged } from "../../shared/packaged.js";
import { module } from "./policies.js";

export * from "../../shared/error.js";
export * from "./autoscale-types.js";
export { ManualClock } from "./clock.js";
export { Controller } from "./controller.js";
export { Autoscaler } from "./policies.js";

const file = () => new URL("../../quorate_autoscale_bg.wasm", import.meta.url);
const script = () => import("../../quorate_autoscale_bg.embedded.js");

/** @type {import("../../shared/module.js").Init} */
export function init(source) {
  return module.loadOnce(() => source ?? readPackaged(file, script));
}
