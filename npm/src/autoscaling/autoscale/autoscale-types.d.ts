// The data of autoscaling: plain objects, with the names of the files and of the command line.

import type { Rule, RuleInput, RuleNode } from "../rule-types.js";
import type { Decision } from "../decision-types.js";
import type { Duration, Micros } from "../../shared/types.js";
import type { Guards, Strategy, StrategyName } from "./policy-types.js";

export type { Decision, Duration, Micros, Rule, RuleInput, RuleNode };
export type {
  Clock,
  ControllerEvent,
  ControllerOptions,
  ControllerSettings,
  MetricProvider,
  OrderFailure,
  OrderId,
  ScalingExecutor,
} from "./controller-types.js";
export type * from "./policy-types.js";

/** An autoscaling policy: a strategy that proposes a size, and guards that limit it. */
export interface Policy {
  strategy: Strategy;
  /** By default, the only limit is a size of 1 to 100 nodes. */
  guards?: Guards;
  /** How often you call `decide`. Each strategy has its own default. */
  evaluation_interval_micros?: Duration;
}

/** A policy whose proposals come from a rule of your own. Its default interval is 15 seconds. */
export interface RulePolicy extends Omit<Policy, "strategy"> {
  strategy: Rule;
}

/**
 * A reading in thousandths. For CPU and memory, 850 is 85% of one node. `null`, `NaN` and an omitted field mean that
 * there is no reading, which differs from zero.
 */
export type Metric =
  | number
  | null
  | "absent"
  | { fresh: number }
  | { stale: { value: number; age: Duration } };

/** One node, or several that are alike. `{ cpu: 850 }` is a ready node at 85 %. */
export interface NodeSample {
  /** The node's ID. By default, the one after the previous node's. */
  node?: number;
  /** The number of identical nodes, which get consecutive IDs. 1 by default. */
  count?: number;
  /** `ready` by default. */
  state?: "starting" | "ready" | "unready" | "draining" | "gone";
  started_at_micros?: Micros;
  state_since_micros?: Micros;
  /** When its metrics were read; the time of the decision by default. */
  sampled_at_micros?: Micros;
  /** The span over which the processor time is an average. */
  window_micros?: Duration;
  /** CPU usage in whole thousandths, such as `Math.round(usage * 1000)`. 850 is 85%. */
  cpu?: Metric;
  /** Memory usage in whole thousandths. 850 is 85%. */
  memory?: Metric;
  /** The requests waiting at this node, in thousandths: 3000 is three requests. */
  queue?: Metric;
  /** Custom metrics, by name. */
  custom?: Record<string, Metric>;
}

/** An observation of a fleet. */
export interface Seen {
  nodes: NodeSample[];
  /**
   * Metrics of the whole fleet, in thousandths. `served` is the average number of busy nodes since the last decision.
   * `backlog` is the number of nodes that the waiting work would keep busy for one interval.
   */
  metrics?: Record<string, Metric>;
  /** The requested size, such as `spec.replicas` in Kubernetes. Pass it whenever you know it. */
  ordered?: number | null;
  /** `false` if requests cannot reach the fleet. */
  reachable?: boolean;
}

/** A change of the fleet's size. */
export interface Executed {
  from: number;
  to: number;
  at_micros: Micros;
}
