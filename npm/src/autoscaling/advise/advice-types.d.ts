// The arguments and the results of `replay` and `advise`.

import type { Policy, StrategyName } from "../autoscale/autoscale-types.js";
import type { Duration, InMicros } from "../../shared/types.js";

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

/** A system through which metrics reach an autoscaler. No real one is `perfect`. */
export type SensorsPreset = "metrics-server" | "prometheus" | "cloudwatch" | "perfect";

/** The metrics that a policy gets in a replay, and their faults. Each field changes the `preset`. */
export interface Sensors {
  /** `metrics-server` by default. */
  preset?: SensorsPreset;
  /** The time between two samples. */
  scrape_interval_micros?: Duration;
  /** The time over which a sample is averaged. */
  window_micros?: Duration;
  /** The time until a sample reaches the autoscaler. */
  delay_micros?: Duration;
  /** The share of the nodes' samples that get lost, in thousandths. */
  missing?: number;
  /** The CPU that a new node burns besides its work, in thousandths. */
  start_up_cpu?: number;
  /** The time for which it does so. One minute by default. */
  warm_up_micros?: Duration;
  /** Whether the fleet reports the metric `served`. */
  served?: boolean;
  /** Whether the fleet reports the metric `backlog`. */
  backlog?: boolean;
}

/** The fleet of a replay. */
export interface Fleet {
  /** The number of fully used nodes that the peak load needs. 40 by default. */
  peak_nodes?: number;
  /** The highest use of a node that meets the service level, in thousandths. 800 by default. */
  slo_utilization?: number;
  /** The time from the order of a node to its first request. Two minutes by default. */
  start_up_micros?: Duration;
  /** Limits every policy, and the demand that the scores count. By default, it limits neither. */
  bounds?: { min_nodes?: number; max_nodes?: number };
  /**
   * Whether a decision takes effect at the start of the row that it observed (`prompt`) or at its end.
   * With `exact`, the default, a node also serves as soon as it is ready, instead of from the next row.
   */
  timing?: "prompt" | "strict" | "exact";
  /** Two opposite changes within this time count as a flip. 15 minutes by default. */
  flip_window_micros?: Duration;
  /** The metrics that the policies get. As through metrics-server by default. */
  sensors?: SensorsPreset | Sensors;
}

/** The result of replaying one policy. */
export interface Report<Name = StrategyName> {
  /** The sensors that the replay assumed. */
  sensors: InMicros<Required<Omit<Sensors, "preset">>>;
  /** The strategy; with a number if it is not the first policy with that strategy. */
  name: string;
  strategy: Name;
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

/** A recording of CPU usage or requests. */
export interface Recording extends TraceFile {
  /** The unit of the load, if its name does not give it. */
  unit?: "requests" | "cores" | "millicores" | "cores-per-replica" | "millicores-per-replica" | "percent" | "fraction";
}

/** Facts about the service that the manifest lacks. */
export interface AdviseOptions {
  /** The autoscaler, if the manifest has several. */
  name?: string;
  /** The file name in diffs. */
  file?: string;
  /** The requests per second that fully use a replica. A CPU recording needs none. */
  capacity?: number;
  /** Cores, or a quantity such as `"250m"`. */
  cpu_request?: number | string;
  /** The most CPU that a pod can use, as a load test shows. Without it, a saving needs recorded usage. */
  cpu_limit?: number | string;
  /** The utilization above which replicas count as overloaded. */
  slo_percent?: number;
  start_up_micros?: Duration;
  request_duration_micros?: Duration;
  /** The overload that a saving may add to each day of the recording. One minute by default. */
  overload_budget_micros?: Duration;
  /** The source of each custom metric, such as `{ memory: "40" }`. */
  metrics?: Record<string, string>;
  /** The metrics that the autoscaler gets. As through metrics-server by default. */
  sensors?: SensorsPreset | Sensors;
}

/** The cost and the overload of a replay. */
export interface Outcome {
  billed_node_hours: number;
  under_provisioned_min: number;
  above_capacity_percent: number;
  largest_fleet: number;
  flips: number;
}

/** A proposal, or the reason why there is none. */
export interface Offer {
  text: string;
  proposal: {
    summary: string;
    /** Whether the replay cannot vouch for the overload. This is true of every proposal in `cheapest`. */
    is_untested?: boolean;
    changes: { setting: string; from: string; to: string }[];
    tested: Outcome;
    whole: Outcome;
    diff: string | null;
    manifest: string | null;
    policy: InMicros<Policy>;
  } | null;
}

/** The fields have the same meaning as in `quorate advise --json`. */
export interface Findings {
  headline: string[];
  assumptions: { topic: string; basis: "given" | "derived" | "assumed"; mapping: string | null; text: string }[];
  warnings: { kind: string; policy: string | null; text: string }[];
  /** The comparison with the recorded replicas, if there are any. */
  fit: {
    recorded_replica_hours: number;
    replayed_replica_hours: number;
    error_percent: number;
    periods: [recorded: number, replayed: number][];
    text: string;
  } | null;
  advice: {
    chosen_on: { start: string; hours: number };
    tested_on: { start: string; hours: number };
    today: Outcome;
    cheapest: Offer;
    safest: Offer;
    trade_off: Offer | null;
    /** The overload that `cheapest` may add on the recording. */
    budget_min_per_day: number;
    /** The added overload above which later advice takes a step back. It is no promise. */
    expected_min_per_day: number;
    /** The reason why there is no proposal. */
    reason: string | null;
    /** Whether the advice is to keep today's settings. */
    is_kept: boolean;
    /** Whether the pods may be saturated. Every replayed figure would then understate the demand. */
    is_demand_unknown?: boolean;
    /** The busiest pod's usual usage as a multiple of the mean, if the recording has `busiest_cores`. */
    busiest_ratio?: number | null;
    /** A larger saving that needs further steps. It has no diff. */
    possibility?: {
      summary: string;
      changes: { setting: string; from: string; to: string }[];
      outcome: Outcome;
    } | null;
    /** The usage that a load test must confirm before a withheld step, in percent of the CPU request. */
    load_test_percent?: number | null;
    /** The texts of the warnings to show beside a diff. */
    caveats?: string[];
  };
}
