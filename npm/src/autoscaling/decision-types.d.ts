// A scaling decision and its explanation, as an autoscaler and a simulation report them.

import type { Strategy } from "../scenario-types.js";
import type { Micros } from "../shared/types.js";

/** A scaling decision, with each step of the calculation from the observed metrics to the target size. */
export interface Decision {
  at_micros: Micros;
  /** The size of the fleet that the decision started from. */
  current: number;
  /** The size that the fleet should have. */
  target: number;
  /** `out` adds nodes, and `in` removes nodes. */
  action: "out" | "in" | "none";
  /** The rule that determined the target. */
  binding: BindingRule;
  /** The steps of the calculation: the observed fleet, the proposal of the strategy, and the guards. */
  chain: {
    /** The faults in the input that were corrected first. Absent if there were none. */
    corrections?: { clock_step_micros: number | null; sample_ahead_micros: number | null; negative: string[] };
    fleet: {
      samples: { fresh: number; stale: number; absent: number };
      ready: number;
      unready: number;
      starting: number;
      draining: number;
      gone: number;
      cpu: Level;
      memory: Level;
      cpu_total: Level;
      queue_total: Level;
      queue_nodes: number;
    };
    strategy: ThresholdRecord | OtherRecord;
    guards: { verdicts: GuardVerdict[] };
  };
  /** A small change that would have led to another target, and that target. */
  counterfactual: { change: Change; target: number } | null;
}

/** The calculation of the threshold strategy. */
export interface ThresholdRecord {
  kind: "threshold";
  proposals: {
    resource: Resource;
    level: Level;
    up: number;
    down: number;
    verdict: "high" | "between" | "low" | "unproven";
    nodes: number;
  }[];
  winner: { nodes: number; rule: ThresholdRule };
  cooldown: { length_micros: Micros; since_last_action_micros: Micros | null };
  nodes: number;
  rule: ThresholdRule;
}

/** The calculation of any other strategy. */
export interface OtherRecord {
  /** `size` means that the target was adjusted because the fleet differs from its requested size. */
  kind: Exclude<Strategy["kind"], "threshold"> | "size";
  [number: string]: unknown;
}

/** The effect of one guard on the target. */
export interface GuardVerdict {
  reason: string;
  before: number;
  after: number;
  [number: string]: unknown;
}

export type Resource = "cpu" | "memory" | "queue";

/**
 * The usage of a resource, in thousandths. It is `complete` if every ready node reported a fresh value, `partial` if
 * only some did, and `unknown` if none did.
 */
export type Level = "unknown" | { partial: number } | { complete: number };

export type ThresholdRule =
  | { up_threshold: Resource }
  | "down_thresholds"
  | "within_range"
  | "missing_data"
  | "cooldown";

/** What determined the target: a rule of the strategy, under the strategy's name, or a guard that limited it. */
export type BindingRule =
  | { strategy: { threshold: ThresholdRule } | { [kind in OtherRecord["kind"]]?: unknown } }
  | { guard: string };

export type Change =
  | { cooldown_over: { remaining_micros: Micros } }
  | "high_ones_fall"
  | { rises: { resource: Resource; level: number } }
  | "all_low"
  | { load: { permille: number } }
  | { later: { after_micros: Micros } }
  | { max_nodes: number }
  | { min_nodes: number }
  | { without: string };
