// The data of autoscaling: plain objects, with the names of the files and of the command line.

import type { Decision, Micros } from "../simulation-types.js";
import type { Guards, Strategy, StrategyName } from "./policy-types.js";

export type { Decision, Micros };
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
  evaluation_interval_micros?: Micros;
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
  | { stale: { value: number; age: Micros } };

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
  window_micros?: Micros;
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

/**
 * A recorded load: a table with a time column and a numeric column.
 *
 * An ambiguous file is rejected, and the message lists the fields that resolve the ambiguity.
 */
export interface TraceFile {
  name: string;
  bytes: Uint8Array;
  /** The column with the load: its name, or its number from 1 on. */
  column?: string;
  /**
   * The meaning of the numbers: requests per row, requests per second, or a cumulative counter. With `events`, each row
   * is one request.
   */
  numbers?: "counts" | "rates" | "increases" | "events";
  /** Labels that a series must have: `{ instance: "web-1" }`. */
  series?: Record<string, string>;
  /** Whether several series or columns are added. */
  sum?: boolean;
  /** How dates such as `05/06/2025` are written. */
  dates?: "day-first" | "month-first" | "year-first";
  /** The decimal separator. */
  decimal?: "point" | "comma";
  /** The unit of times that are plain numbers, such as 0, 1, 2. */
  times?: "microseconds" | "milliseconds" | "seconds" | "minutes" | "hours" | "days";
}

/** The fleet of a replay. */
export interface Fleet {
  /** The number of fully used nodes that the peak load needs. 40 by default. */
  peak_nodes?: number;
  /** The highest use of a node that meets the service level, in thousandths. 800 by default. */
  slo_utilization?: number;
  /** The time from the order of a node to its first request. Two minutes by default. */
  start_up_micros?: Micros;
  /** From 1 to 100 nodes by default. */
  bounds?: { min_nodes?: number; max_nodes?: number };
  /**
   * Whether a decision takes effect at the start of the row that it observed (`prompt`) or at its end.
   * With `exact`, the default, a node also serves as soon as it is ready, instead of from the next row.
   */
  timing?: "prompt" | "strict" | "exact";
  /** Two opposite changes within this time count as a flip. 15 minutes by default. */
  flip_window_micros?: Micros;
}

/** The result of replaying one policy. */
export interface Report {
  /** The strategy; with a number if it is not the first policy with that strategy. */
  name: string;
  strategy: StrategyName;
  /** Minutes in which fewer nodes were ready than needed. */
  under_provisioned_min: number;
  node_hours: number;
  /** Node-hours including nodes that are starting. */
  billed_node_hours: number;
  flips: number;
  actions: number;
  largest_fleet: number;
  theta_under_percent: number;
  theta_over_percent: number;
  tau_under_percent: number;
  tau_over_percent: number;
  instability_percent: number;
  deviation_percent: number;
  /** The cost above that of an oracle that knows the future load. */
  regret_percent: number;
}
