// The options, callbacks and events of a `Controller`.

import type { Decision, Duration, Micros, Seen } from "./autoscale-types.js";

/** `AbortSignal`, in programs that have the types of Node or of the DOM. */
type Signal = typeof globalThis extends { AbortSignal: { prototype: infer T } } ? T : { readonly aborted: boolean };

/** The ID of a scaling order. Orders are ordered by `term`, then by `number`. */
export interface OrderId {
  term: number;
  number: number;
}

/** A source of observations. */
export interface MetricProvider {
  /** Returns the fleet's nodes and their metrics. If it fails or times out, the controller skips the evaluation. */
  observe(request: { now: Micros; signal: Signal }): Seen | PromiseLike<Seen>;
}

/** The infrastructure that adds and removes nodes. Any call may be repeated with the same order ID. */
export interface ScalingExecutor {
  /**
   * Resizes the fleet to `to` nodes. For a scale-in, `remove` has the IDs of the nodes to remove.
   *
   * Resolve once the platform has accepted the new size. Reject only if the order will not take effect.
   */
  scaleTo(request: { order: OrderId; from: number; to: number; remove: number[]; signal: Signal }): unknown;
  /** Stops sending work to a node, and resolves when it is idle. Without this method, nodes are removed at once. */
  drain?(request: { order: OrderId; node: number; signal: Signal }): unknown;
  /** Returns nodes to service, whether or not they have drained. Required if there is `drain`. */
  cancelDrain?(request: { order: OrderId; nodes: number[]; signal: Signal }): unknown;
}

/** The timeouts and the retry backoff of a controller. */
export interface ControllerSettings {
  /** How long nodes may take to drain before the scale-in is cancelled. 10 minutes by default. */
  drain_timeout_micros?: Duration;
  /** How long any call other than `drain` may take. `scaleTo` is then repeated. 30 seconds by default. */
  report_timeout_micros?: Duration;
  /** How long to wait for an observation to show a completed order, before the next order. 1 minute by default. */
  settle_timeout_micros?: Duration;
  /** The delay after a failed order, which doubles with each further failure. 10 seconds by default. */
  backoff_micros?: Duration;
  /** The longest delay. 10 minutes by default. */
  backoff_cap_micros?: Duration;
  /** The largest share by which a delay is randomly shortened, in thousandths. 500 by default. */
  jitter_permille?: number;
  /** The random seed for the jitter. 0 by default. */
  seed?: number;
}

/** The source of time for a controller. */
export interface Clock {
  /** Returns the time as a whole number of microseconds. */
  now(): Micros;
  /** Calls `callback` after `delay`, and returns a function that cancels the timer. */
  setTimer(callback: () => void, delay: Micros): () => void;
}

/** The options of `new Controller`. */
export interface ControllerOptions {
  provider: MetricProvider;
  executor: ScalingExecutor;
  /** The state that `persist` last received, or that `save` of a controller or an `Autoscaler` returned. */
  saved?: string | object | undefined;
  /** Stores the state durably. The controller awaits it before it calls the executor, and stops if it fails. */
  persist?(state: string, request: { signal: Signal }): unknown;
  /** Receives every evaluation, and the start and the result of every order. */
  onEvent?(event: ControllerEvent): unknown;
  /** Receives the errors and timeouts of your callbacks. By default, they go to `console.error`. */
  onError?(error: unknown, source: "observe" | "rule" | "scaleTo" | "drain" | "cancelDrain" | "onEvent"): unknown;
  settings?: ControllerSettings;
  /** With leader election, the term in which this process leads. 1 by default. */
  term?: number;
  /** The system clock by default. Pass a `ManualClock` in tests. */
  clock?: Clock;
}

/** The reason why an order failed. */
export type OrderFailure =
  /** `scaleTo` or `drain` rejected, or the controller was stopped during a drain. */
  | { failure: "executor"; error: string }
  /** `waiting` has up to eight of the nodes that were still draining. */
  | { failure: "drain_timed_out"; waiting: number[] }
  /** The scale-in was cancelled because more nodes are needed. It was draining, or its `scaleTo` was overdue. */
  | { failure: "overtaken" }
  /** The term `by` began before the result was reported, so the outcome is unknown. */
  | { failure: "fenced"; by: number };

/** An evaluation, or the start or the result of an order. `message` describes it in one line. */
export type ControllerEvent = { message: string } & (
  | { event: "evaluated"; decision: Decision; explanation: string[] }
  | { event: "scale_out_started" | "scale_in_started"; order: OrderId; decision: Decision }
  | { event: "scale_out_completed" | "scale_in_completed"; order: OrderId; from: number; to: number }
  | {
      event: "scale_out_failed" | "scale_in_failed";
      order: OrderId;
      from: number;
      to: number;
      failure: OrderFailure;
      /** The earliest time of the next order in this direction. */
      retry_at_micros: Micros;
    }
);

/** The output of one step of the kernel. Not part of the public API. */
export interface Step {
  events: ControllerEvent[];
  orders: (
    | { scale_to: { order: OrderId; from: number; to: number; remove: number[] } }
    | { drain: { order: OrderId; nodes: number[] } }
    | { cancel_drain: { order: OrderId; nodes: number[] } }
  )[];
  /** Whether the state must be stored before the orders are performed. */
  mustSave: boolean;
  /** The order in flight after this step. */
  open: OrderId | null;
  /** The nodes that this order still waits for. */
  draining: number[];
}
