// A scaling rule of your own, and what it gets.

import type { Micros } from "../shared/types.js";

/** Returns the number of nodes that it proposes: a whole number from 0 to 100,000,000. The guards then limit it. */
export type Rule = (input: RuleInput) => number;

/**
 * What a rule knows about the fleet. Metrics are in thousandths. A metric that is missing, old or negative is
 * `undefined`, and a call that reads it removes no node. Test an optional metric with `in` first.
 */
export interface RuleInput {
  /** The time of the decision. */
  now: Micros;
  /** The requested size, including the nodes that are starting. Return it to change nothing. */
  current: number;
  ready: number;
  starting: number;
  unready: number;
  draining: number;
  /** The average CPU usage of the ready nodes that report it. 850 is 85%. */
  cpu?: number;
  /** The same average of the memory usage. */
  memory?: number;
  /** The same average of the queues. 3000 is three requests at each node. */
  queue?: number;
  /** The metrics of the whole fleet, by name. */
  metrics: Record<string, number | undefined>;
  min_nodes: number;
  max_nodes: number;
  /** The time between two decisions. */
  interval_micros: Micros;
  /** The last resize that was carried out. */
  last_change?: { from: number; to: number; at_micros: Micros };
  /** The nodes, in the order of their IDs. */
  nodes: RuleNode[];
  /** JSON data that the rule keeps between its calls. It starts empty in each run, and `save` stores it. */
  state: Record<string, any>;
}

/** One node, or `count` equal ones, as a rule sees them. */
export interface RuleNode {
  node: number;
  count: number;
  state: "starting" | "ready" | "unready" | "draining" | "gone";
  /** When the node was requested, if your observation says so. A simulation and a replay do not. */
  started_at_micros?: Micros;
  /** When the node entered its state, if your observation says so. A simulation and a replay do not. */
  state_since_micros?: Micros;
  cpu?: number;
  memory?: number;
  queue?: number;
  custom: Record<string, number | undefined>;
}
