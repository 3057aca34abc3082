// `quorate/simulation` in Cloudflare's workerd, which runs WebAssembly only if it is imported.

// @ts-expect-error: TypeScript does not know that this import is a `WebAssembly.Module`.
import compiled from "./quorate_simulation_bg.wasm";
import { init as initFrom } from "./simulation.js";

export * from "./simulation.js";

/** @type {import("./module.js").Init} */
export function init(source) {
  return initFrom(source ?? compiled);
}
