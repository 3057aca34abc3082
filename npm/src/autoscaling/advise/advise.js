// Advice on the settings of an autoscaler, and the replay of recorded load.

import load, * as generated from "../../quorate_advise.js";
import { Module } from "../../shared/module.js";
import { RuleRun } from "../rule.js";

/** @typedef {import("../autoscale/autoscale-types.js").Policy} Policy */
/** @typedef {import("../autoscale/autoscale-types.js").StrategyName} StrategyName */
/** @typedef {import("../autoscale/autoscale-types.js").RulePolicy | import("../rule-types.js").Rule} OwnPolicy */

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
 * @template {Policy | StrategyName | OwnPolicy} [P=Policy | StrategyName]
 * @param {import("./advice-types.js").TraceFile} trace
 * @param {P[]} policies Policies, names of strategies, and rules of your own.
 * @param {import("./advice-types.js").Fleet} [fleet]
 * @returns {import("./advice-types.js").Report<StrategyName | (P extends OwnPolicy ? "custom" : never)>[]}
 */
export function replay(trace, policies, fleet) {
  module.require("replay");
  return generated.replay(trace, Array.isArray(policies) ? policies.map(checked) : policies, fleet);
}

/** @param {unknown} policy @param {number} index */
function checked(policy, index) {
  const [result, run] = RuleRun.in(policy, `the rule in policies[${index}]`);
  // An error ends the replay, and copying a long history in every tick would take longer than the replay itself.
  if (run) run.copiesState = false;
  return result;
}
