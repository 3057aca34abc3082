// `quorate/raft` in Node.

import { readPackaged } from "../shared/packaged.js";
import { module } from "./member.js";

export * from "../shared/error.js";
export { Raft, Sessions } from "./member.js";
export * from "./types.js";

const file = () => new URL("../quorate_raft_bg.wasm", import.meta.url);
const script = () => import("../quorate_raft_bg.embedded.js");

/** @type {import("../shared/module.js").Init} */
export function init(source) {
  return module.loadOnce(() => source ?? readPackaged(file, script));
}
