// `quorate/legacy` in Cloudflare's workerd, which runs WebAssembly only if it is imported.

// @ts-expect-error: TypeScript does not know that this import is a `WebAssembly.Module`.
import compiled from "../../quorate_legacy_bg.wasm";
import { init as initFrom } from "./index.js";

export * from "./index.js";

/** @type {import("../../shared/module.js").Init} */
export function init(source) {
  return initFrom(source ?? compiled);
}
