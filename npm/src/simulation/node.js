// `quorate/simulation` in Node.

import { readPackaged } from "../shared/packaged.js";
import { module } from "./simulator.js";

export * from "../shared/error.js";
export { checkMachine } from "./check-machine.js";
export * from "./simulation-types.js";
export { Simulation } from "./simulator.js";

const file = () => new URL("../quorate_simulation_bg.wasm", import.meta.url);
const script = () => import("../quorate_simulation_bg.embedded.js");

/** @type {import("../shared/module.js").Init} */
export function init(source) {
  return module.loadOnce(() => source ?? readPackaged(file, script));
}
