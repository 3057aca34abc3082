// The simulator: the generated class, behind the guards that generated code does not have.

import load, * as generated from "../quorate_simulation.js";
import { QuorateError } from "../shared/error.js";
import { refuseFreed } from "../shared/freed.js";
import { Module } from "../shared/module.js";
import { RuleRun, refuseReentry } from "../autoscaling/rule.js";

export const module = new Module(load);

/** The warning that each simulation has printed last. @type {WeakMap<object, string>} */
const warnings = new WeakMap();

/**
 * A deterministic simulation of a cluster that runs the kernel's sets, Raft and autoscaler under faults, and checks
 * its invariants. The same scenario always gives the same run.
 */
export class Simulation extends generated.Simulation {
  /**
   * Creates a simulation from a scenario object, its JSON, or the name of a preset.
   *
   * @param {import("./simulation-types.js").Scenario | string} scenario The scenario to run.
   * @param {import("./simulation-types.js").TraceFile} [trace] Replaces the scenario's load. A scenario that was
   *   recorded with a trace requires that same trace.
   */
  constructor(scenario, trace) {
    module.require("new Simulation");
    super(scenario, trace);
  }

  /**
   * Runs until the simulated time `until`, in microseconds. If a rule's recorded answers do not apply, the result has a
   * `warning`, which is also printed once.
   *
   * @param {number} until
   * @param {number} [maxEvents] Returns after this many events, to keep a page responsive.
   * @returns {import("./simulation-types.js").Progress}
   */
  run(until, maxEvents) {
    const progress = super.run(until, maxEvents);
    if (progress.warning !== undefined && progress.warning !== warnings.get(this)) {
      warnings.set(this, progress.warning);
      console.warn(`quorate/simulation: ${progress.warning}`);
    }
    return progress;
  }

  /**
   * Scales the fleet with a rule of your own, within the scenario's guards. Call it before the first evaluation. The
   * scenario records the rule's answers, so it repeats the run without the function.
   *
   * @param {import("../autoscaling/rule-types.js").Rule} rule
   */
  scaleWith(rule) {
    super.scaleWith(new RuleRun(rule).ask);
  }

  /**
   * Returns the built-in scenarios.
   *
   * @returns {import("./simulation-types.js").Preset[]}
   */
  static presets() {
    module.require("Simulation.presets");
    return super.presets();
  }

  /**
   * Runs a scenario with many seeds, and measures a failover, a spike, an absence or the time to agree. It returns when
   * all runs have finished, so call it in a worker to keep a page responsive.
   *
   * @param {import("./simulation-types.js").Scenario | string} scenario A scenario, its JSON, or the name of a preset.
   * @param {import("./simulation-types.js").MeasureOptions} [options]
   * @returns {import("./simulation-types.js").Measurements}
   */
  static measure(scenario, options) {
    module.require("Simulation.measure");
    if (options?.rule === undefined) return super.measure(scenario, options);
    const { rule } = options;
    if (typeof rule !== "function") throw new QuorateError("bad-argument", "options.rule must be a function");
    /** The binding asks for a new run of the rule for each seed. @type {any} */
    const forSeed = (/** @type {number} */ seed) => new RuleRun(rule, `the rule, with seed ${seed},`).ask;
    return super.measure(scenario, { ...options, rule: forSeed });
  }
}

refuseReentry(generated.Simulation);
refuseFreed(generated.Simulation, (simulation) => simulation.scenario());
