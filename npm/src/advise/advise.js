// Advice on the settings of an autoscaler, and the replay of recorded load.

import load, * as generated from "../quorate_advise.js";
import { Module } from "../module.js";

/** @typedef {import("../autoscale/autoscale-types.js").Policy} Policy */
/** @typedef {import("../autoscale/autoscale-types.js").StrategyName} StrategyName */

export const module = new Module(load);

/**
 * Replays a recording under the autoscaler in `manifest`, and says which settings to change.
 * Two weeks take seconds, so call it in a worker if your thread has other work.
 *
 * @param {import("./advice-types.js").Recording} trace
 * @param {string} manifest
 * @param {import("./advice-types.js").AdviseOptions} [options]
 * @returns {import("./advice-types.js").Findings}
 */
export function advise(trace, manifest, options = {}) {
  module.require("advise");
  return generated.advise(trace, manifest, options);
}

/**
 * Replays a recorded load against each policy on a simulated fleet. Reports the cost and the time spent
 * under-provisioned, as `quorate scale --json` does.
 *
 * @param {import("./advice-types.js").TraceFile} trace
 * @param {(Policy | StrategyName)[]} policies
 * @param {import("./advice-types.js").Fleet} [fleet]
 * @returns {import("./advice-types.js").Report[]}
 */
export function replay(trace, policies, fleet) {
  module.require("replay");
  return generated.replay(trace, policies, fleet);
}
