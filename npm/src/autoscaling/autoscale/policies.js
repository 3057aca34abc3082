// The policies: the generated class, behind the guards that generated code does not have.

import load, * as generated from "../../quorate_autoscale.js";
import { refuseFreed } from "../../shared/freed.js";
import { Module } from "../../shared/module.js";
import { RuleRun, refuseReentry } from "../rule.js";

/** @typedef {import("./autoscale-types.js").Policy | import("./autoscale-types.js").StrategyName} PolicyOrName */
/** @typedef {import("./autoscale-types.js").RulePolicy | import("./autoscale-types.js").Rule} OwnPolicy */

export const module = new Module(load);

/** @type {WeakMap<object, RuleRun | undefined>} */
const runs = new WeakMap();

/**
 * Decides how many nodes a fleet needs, and explains why. You collect the metrics and resize the fleet, or let a
 * `Controller` run that loop.
 *
 * Metrics are whole thousandths: 91% CPU is `cpu: 910`, and 25 waiting jobs are `queue: 25_000`.
 *
 * @example
 * import { Autoscaler, init } from "quorate/autoscale";
 *
 * await init();
 * const autoscaler = new Autoscaler("threshold");
 * const decision = autoscaler.decide({ nodes: [{ count: 4, cpu: 910, memory: 500, queue: 0 }], ordered: 4 });
 * console.log(autoscaler.explain(decision)[0]); // CPU is at 91%, above the 80% limit: adding 2 nodes (4 to 6).
 *
 * // Resize the fleet, and then report that. It starts the cooldown.
 * autoscaler.executed({ from: 4, to: decision.target });
 */
export class Autoscaler extends generated.Autoscaler {
  /**
   * Creates an autoscaler, optionally with the state that `save` returned.
   *
   * @param {PolicyOrName | OwnPolicy} policy A policy, a rule of your own, or the name of a strategy, which selects its
   *   default settings.
   * @param {string | object} [saved] The result of `save`, as text or parsed.
   */
  constructor(policy, saved) {
    module.require("new Autoscaler");
    const [checked, run] = RuleRun.in(policy);
    super(checked, saved);
    run?.load(saved);
    runs.set(this, run);
  }

  /**
   * Returns the autoscaler's state as JSON text, with the `state` of its rule. Every version of this package can load
   * it, and so can `quorate decide --state`. Unknown fields are preserved.
   *
   * @returns {string}
   */
  save() {
    const text = super.save();
    return runs.get(this)?.save(text) ?? text;
  }
}

refuseReentry(generated.Autoscaler);
refuseFreed(generated.Autoscaler, (autoscaler) => JSON.parse(autoscaler.save()));
