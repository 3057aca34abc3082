// Advice on the settings of an autoscaler.

import load, * as generated from "../quorate_advise.js";
import { Module } from "../module.js";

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
