import * as autoscale from "quorate/autoscale";
import * as legacy from "quorate/legacy";
import * as manifests from "quorate/manifests";
import * as raft from "quorate/raft";
import * as replica from "quorate/replica";
import * as simulation from "quorate/simulation";

/** Loads the WebAssembly modules that `merge.js` does not load. */
export async function initOthers() {
  for (const entry of [autoscale, legacy, manifests, raft, replica, simulation]) await entry.init();
}
