// Loads the WebAssembly module that holds the logic of a node.

import { Module } from "../../module.js";
import { readPackaged } from "../../packaged.js";
import load from "../../quorate_host.js";

const module = new Module(load);
const file = () => new URL("../../quorate_host_bg.wasm", import.meta.url);
const script = () => import("../../quorate_host_bg.embedded.js");

export function loadHost() {
  return module.loadOnce(() => readPackaged(file, script));
}
