// The data of simulations: plain objects, which can be cloned into a worker.
//
// What is also a file format keeps the names it has there, and has its types from the schema of scenarios.

import type { Scenario as WrittenScenario, ThresholdStrategy } from "../scenario-types.js";
import type { TraceFile as RecordedLoad } from "../autoscaling/advise/advice-types.js";
import type { Decision } from "../autoscaling/decision-types.js";
import type { Rule, RuleInput, RuleNode } from "../autoscaling/rule-types.js";
import type { Duration, Micros, Version } from "../shared/types.js";

export type { Action, DiskSettings, LinkSettings, Load, Region, ThresholdStrategy } from "../scenario-types.js";
export type * from "../autoscaling/decision-types.js";
export type { Micros, Rule, RuleInput, RuleNode, Version };

/** The description of a run. The laboratory and the CLI use the same format. */
export interface Scenario extends Omit<WrittenScenario, "autoscale"> {
  autoscale: Policy;
}

/** An autoscaling policy. `quorate/autoscale` has types for all its fields. */
export interface Policy {
  strategy: ThresholdStrategy | OtherStrategy;
  guards?: Guards;
  evaluation_interval_micros?: Duration;
}

export interface OtherStrategy {
  kind: "quorate" | "hpa" | "kpa" | "nomad" | "wpa" | "step_scaling" | "keda" | "application_scaling" | "custom";
  [setting: string]: unknown;
}

export interface Guards {
  bounds?: { min_nodes?: number; max_nodes?: number };
  [guard: string]: unknown;
}

/** A recorded load, as in `quorate/autoscale`, with playback options. */
export interface TraceFile extends RecordedLoad {
  /** The time at which playback starts, such as `1998-07-07` or `1998-07-07 18:30:00`. By default, the first row. */
  from?: string;
  /** How many seconds of the recording pass in one simulated second. 1 by default. */
  speed?: number;
}

/** A built-in scenario. */
export interface Preset {
  /** Its name for `new Simulation` and on the command line. */
  slug: string;
  title: string;
  about: string;
  scenario: Scenario;
}

/** A question: how soon replicas agree, what an absent node costs, how long a failover or an overload lasts. */
export type Subject = "merges" | "tombstones" | "elections" | "scaling";

/** The name of a measure. Each subject has two or three. */
export type MeasureName =
  | "agreement_s"
  | "sync_bytes_per_s"
  | "tombstones"
  | "memory_bytes"
  | "return_bytes"
  | "failover_s"
  | "needless_elections_per_h"
  | "commit_latency_s"
  | "overload_s"
  | "node_minutes";

/** Options of `Simulation.measure`. */
export interface MeasureOptions {
  /** What to measure. It is required, unless the scenario is the name of a built-in question such as `"failover"`. */
  subject?: Subject;
  /** The number of seeds, from 1 to 100,000. 200 by default. */
  seeds?: number;
  /** The first seed. 1 by default. */
  firstSeed?: number;
  /** Settings to change, by JSON pointer, such as `{ "/raft/election_timeout": "400ms" }`. */
  set?: Record<string, unknown>;
  /** Your cluster, in place of a built-in question's own, such as `"paris:2,oslo:1/ping:30/fault:kill"`. */
  cluster?: string;
  /** A scaling rule of your own, in place of the strategy. Its `state` starts empty for each seed. */
  rule?: Rule;
  /** Replaces the scenario's load. The subject `"scaling"` refuses it: use `replay` of `quorate/advise`. */
  trace?: TraceFile;
}

/** The result of `Simulation.measure`. A run that never recovered has the value `Infinity`. */
export interface Measurements {
  subject: Subject;
  /** The scenario that was measured. With a run's seed, `new Simulation` repeats that run. */
  scenario: Scenario;
  /** A sentence for each fact that the result depends on, and that you did not set. */
  assumptions: string[];
  /** The statistics of the subject's measures. */
  measures: Partial<Record<MeasureName, Distribution>>;
  /** One for each seed, in order. */
  runs: MeasuredRun[];
}

/** The statistics of one measure. A percentile is missing if there are too few seeds for it. */
export interface Distribution {
  /** The median, or the mean for needless elections. */
  typical: number;
  /** The confidence interval of `typical`. It is missing if there are too few seeds. */
  interval?: [low: number, high: number];
  median: number;
  /** It needs 10 seeds. */
  p90?: number;
  /** It needs 20 seeds. */
  p95?: number;
  /** It needs 100 seeds. */
  p99?: number;
  worst: number;
  worst_seed: number;
}

/** The measurements of one seed. */
export interface MeasuredRun {
  seed: number;
  values: Partial<Record<MeasureName, number>>;
  /** The invariant that stopped the run. */
  invariant: string | null;
  /** A moment just before the measured fault, in microseconds. */
  watch_from: Micros;
  /** When the cluster had recovered, or else the end of the run. */
  watch_until: Micros;
}

/** The result of `run`. */
export interface Progress {
  /**
   * Why the run stopped:
   *
   * - `reached`: the simulation is at the requested time.
   * - `paused`: it has processed `maxEvents` events. Call `run` again to continue.
   * - `violated`: the last event violated an invariant.
   * - `finished`: the scenario has ended.
   */
  status: "reached" | "paused" | "violated" | "finished";
  now: Micros;
  events: number;
  /** Set if the run needs a rule's recorded answers, and they have ended or are from a different run. */
  warning?: string;
}

/** Options of `snapshot`. */
export interface Focus {
  /** The log index to describe in `log.selected`. */
  selectedIndex?: number;
  /** How many indices of the log to show. 19 by default. */
  logColumns?: number;
}

/** The state of the cluster at one moment. */
export interface Snapshot {
  now: Micros;
  events: number;
  digest: string;
  /** A sentence that describes the latest notable event. */
  status: string;
  /** The node that leads the highest term and has not crashed. */
  leader: number | null;
  /** Every node that exists now: the voters first, then the workers. */
  nodes: NodeView[];
  /** The messages in flight. */
  flights: FlightView[];
  /** The impaired links: cut (both ways, from `a` to `b`, or from `b` to `a`), lossy, or reconfigured. */
  links: LinkView[];
  /** The groups into which the running voters are partitioned. There are fewer than two without a partition. */
  sides: number[][];
  log: LogView;
  sets: SetsView;
  scaling: ScalingView;
  invariants: InvariantView[];
}

export type Role = "follower" | "pre_candidate" | "candidate" | "leader";

export interface NodeView {
  id: number;
  process:
    | { kind: "running" | "draining" | "paused" | "crashed" }
    | { kind: "starting"; until: Micros };
  /** Its Raft state, or `null` for a worker, which does not run Raft. */
  raft: RaftView | null;
  cpu_permille: number;
  memory_permille: number;
  /** The number of waiting requests. */
  queue: number;
  /** The number of elements in its set. */
  live: number;
  /** The number of tombstones in its set. */
  tombstones: number;
}

export interface RaftView {
  role: Role;
  term: number;
  commit_index: number;
  last_index: number;
  /** The last log index that is on its disk. */
  stable_index: number;
  /** The remaining share of its election timeout, in thousandths. */
  timer_permille: number | null;
  /** Votes or pre-votes granted so far, while it campaigns. */
  votes: number | null;
  /** The last few entries, oldest first. */
  tail: CellView[];
}

/** One entry on one node. */
export interface CellView {
  index: number;
  term: number;
  kind: "no_op" | "command" | "membership";
  safety: "volatile" | "durable" | "committed";
  /** It contradicts an entry that is committed elsewhere, and will be overwritten. */
  conflicting: boolean;
}

/** A message in flight. */
export interface FlightView {
  id: number;
  from: number;
  to: number;
  sent: Micros;
  arrives: Micros;
  kind:
    | { kind: "append"; entries: number }
    | {
        kind:
          | "heartbeat"
          | "reply"
          | "vote"
          | "pre_vote"
          | "proposal"
          | "set_delta"
          | "set_ack"
          | "control";
      };
  term: number;
  lost: boolean;
  label: string;
}

/** An impaired link. */
export interface LinkView {
  a: number;
  b: number;
  state: { kind: "cut" | "cut_forth" | "cut_back" | "changed" } | { kind: "lossy"; permille: number };
}

/** The log grid: rows are members, columns indices. */
export interface LogView {
  from: number;
  to: number;
  rows: {
    node: number;
    role: Role | null;
    term: number;
    commit_index: number;
    match_index: number | null;
    cells: CellView[];
  }[];
  /** The replication progress of each of the leader's peers. */
  progress: {
    peer: number;
    state: "probe" | "replicate" | "snapshot";
    match_index: number;
    next_index: number;
    in_flight: number;
    last_heard: Micros;
    lag: number;
  }[];
  voters: number[];
  learners: number[];
  /** The index that `Focus` selects. */
  selected: {
    index: number;
    term: number;
    command: string;
    prefix_hash: string;
    durable_on: number[];
  } | null;
}

/** The replicated sets of all replicas. */
export interface SetsView {
  replicas: ReplicaView[];
  /** The version that every active replica is known to have stored. */
  frontier: Version;
  /** The replica that is furthest behind, and by how many events. */
  held_back_by: [replica: string, events: number] | null;
  epoch: number;
  stability_threshold: Micros;
  max_tombstones: number;
}

export interface ReplicaView {
  node: number;
  since_merge: Micros | null;
  elements: { name: string; dots: string[]; fresh: boolean }[];
  /** Its tombstones, newest first. */
  tombstones: { name: string; dot: string; age: Micros; stable: boolean }[];
  counter: number;
  context: Version;
  durable: Version;
  /** Its memory in bytes: for elements, for its version vector and for tombstones. */
  bytes: { live: number; context: number; journal: number };
}

/** Load, capacity and decisions. */
export interface ScalingView {
  source: string;
  /** The recent past, oldest first. */
  points: LoadPoint[];
  rate_milli: number;
  ready: number;
  starting: number;
  draining: number;
  bounds: [min_nodes: number, max_nodes: number];
  cpu_thresholds: [up: number, down: number] | null;
  queue_thresholds: [up: number, down: number] | null;
  decisions: {
    at: Micros;
    by: number;
    term: number;
    /** The log index of the order, if one was proposed. */
    index: number | null;
    decision: Decision;
  }[];
}

export interface LoadPoint {
  at: Micros;
  rate_milli: number;
  cpu_permille: number;
  queue_per_node: number;
  ready: number;
  starting: number;
  draining: number;
}

export interface InvariantView {
  name: string;
  statement: string;
  /** The part of the system that the invariant concerns. */
  group: "Consensus" | "Clients" | "Sets" | "Scaling";
  /** How often it was checked. */
  checks: number;
  last_checked: Micros;
  /** The number of the event that first violated it. */
  event: number | null;
  /** A description of the violation, if there is one. */
  witness: string | null;
}

/** What `checkMachine` tests, and under which faults. */
export interface CheckMachineOptions<Command = any> {
  /** Returns a new state machine in its initial state, as `RaftNode.open` takes it. */
  machine: () => CheckedMachine<Command>;
  /** Returns the next command for `machine`. Draw keys from a small range, so that commands affect each other. */
  commands: (random: SeededRandom, machine?: any) => Command;
  /** The number of voters, from 1 to 9. The default is 3. */
  nodes?: number;
  /** How many seeds to run from 0, or a range that excludes its end. The default is 100. */
  seeds?: number | readonly [from: number, to: number];
  /** The faults to inject. Each is on unless you set it to `false`. */
  faults?: MachineFaults;
}

/** A `ManagedStateMachine`, a `StateMachine` or a `StreamingStateMachine` of `quorate/raft/node`. */
export type CheckedMachine<Command = any> = {
  apply(command: Command, context?: any): unknown;
  usesContext?: boolean;
} & (
  | ({ state: any; restore?(state: Uint8Array): void } & ThisType<any>)
  | { snapshot(): Uint8Array | Promise<Uint8Array>; restore(state: Uint8Array): void }
  | {
      snapshotStream(): Iterable<Uint8Array | string> | AsyncIterable<Uint8Array | string>;
      /** The stream is a Node `Readable`. */
      restoreStream(stream: any): Promise<unknown>;
    }
);

/** Random numbers that depend only on the seed. It is valid only during the call of `commands`. */
export interface SeededRandom {
  /** Returns a whole number that is at least 0 and less than `end`. */
  below(end: number): number;
  /** Returns a number that is at least 0 and less than 1, like `Math.random`. */
  fraction(): number;
}

export interface MachineFaults {
  /** Processes are killed and restarted. */
  crashes?: boolean;
  /** Machines lose power, and with it their unsynced writes. */
  powerFailures?: boolean;
  /** Links are reset, stalled or cut. */
  partitions?: boolean;
  /** Processes, disks or state machines stand still for a while. */
  pauses?: boolean;
  /** Disks fill up, and syncs fail. */
  diskErrors?: boolean;
  /** A node restarts with an empty disk, and is then replaced. */
  lostDisks?: boolean;
  /** Members are replaced, and leadership is transferred. */
  membershipChanges?: boolean;
}
