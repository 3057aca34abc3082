// The arguments and the result of `advise`.

import type { Policy, TraceFile } from "../autoscale/autoscale-types.js";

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
  start_up_micros?: number;
  request_duration_micros?: number;
  /** The overload that a saving may add to each day of the recording. One minute by default. */
  overload_budget_micros?: number;
  /** The source of each custom metric, such as `{ memory: "40" }`. */
  metrics?: Record<string, string>;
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
    policy: Policy;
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
