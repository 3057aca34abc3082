// `quorate/simulation` in browsers, workers and bundlers.

import { QuorateError } from "../shared/error.js";
import { module } from "./simulator.js";

export * from "../shared/error.js";
export * from "./simulation-types.js";
export { Simulation } from "./simulator.js";

/**
 * Loads the WebAssembly module of `quorate/simulation`. Await it before you use anything else from this entry point.
 * Calling it again has no effect. If it rejects with `load-failed`, a later call tries again.
 *
 * @param {import("../shared/types.js").ModuleSource | Promise<import("../shared/types.js").ModuleSource>} [source]
 *   By default, the package's own file.
 * @returns {Promise<void>}
 */
export function init(source) {
  return module.loadOnce(() => source);
}

/**
 * Tests a state machine for `RaftNode` under simulated faults, and resolves with the number of executed commands. If
 * replicas differ, it rejects with the code `check-failed` and a report. Like `RaftNode`, it runs only in Node.
 *
 * @type {<Command>(options: import("./simulation-types.js").CheckMachineOptions<Command>) => Promise<number>}
 */
export const checkMachine = async () => {
  throw new QuorateError("unsupported", "checkMachine needs Node: run this test there, without a browser environment");
};
