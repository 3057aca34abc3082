// `quorate/advise` in browsers, workers and bundlers.

import { module } from "./advise.js";

export * from "../error.js";
export * from "./advice-types.js";
export { advise } from "./advise.js";

/** @type {import("../module.js").Init} */
export function init(source) {
  return module.loadOnce(() => source);
}
