// Strategies and guards with all their settings, from the schema of scenarios.
//
// Shares are thousandths unless a name says percent; quantities are thousandths of their unit.

import type { FreezeSchedule, Strategy as AnyStrategy } from "../../scenario-types.js";

export type {
  ApplicationScalingStrategy,
  ChangeLimit,
  Guards,
  HpaDirection,
  HpaMetric,
  HpaStrategy,
  KedaStrategy,
  KpaStrategy,
  NomadCheck,
  NomadLimits,
  NomadStrategy,
  QuorateStrategy,
  Signal,
  StepScalingStrategy,
  ThresholdStrategy,
  WpaStrategy,
} from "../../scenario-types.js";

/** A built-in strategy with its settings. */
export type Strategy = Exclude<AnyStrategy, { kind: "custom" }>;

export type StrategyName = Strategy["kind"];

export type TimeSpan = Extract<FreezeSchedule, { once: unknown }>["once"];
