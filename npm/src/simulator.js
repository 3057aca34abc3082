// The simulator: the generated class, behind the guards that generated code does not have.

import load, * as generated from "./quorate_simulation.js";
import { refuseFreed } from "./freed.js";
import { Module } from "./module.js";

export const module = new Module(load);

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
    return super.measure(scenario, options);
  }
}

refuseFreed(generated.Simulation, (simulation) => simulation.scenario());
