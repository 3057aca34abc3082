// The data that goes in and comes out: plain objects, which can be cloned into a worker.

/** The type of a global class, where there is one: Node has no `Request` without the types of the DOM. */
type Instance<Name extends string> = typeof globalThis extends Record<Name, { prototype: infer T }>
  ? T
  : never;

type CompiledModule = typeof globalThis extends { WebAssembly: { Module: { prototype: infer T } } }
  ? T
  : never;

/** The source of a WebAssembly module: a URL, a request, a response, bytes or a compiled module. */
export type ModuleSource =
  | string
  | Instance<"URL">
  | Instance<"Request">
  | Instance<"Response">
  | ArrayBuffer
  | ArrayBufferView
  | CompiledModule;

/** A `Uint8Array` with its own `ArrayBuffer`, as browser APIs require. */
export type Bytes = ReturnType<typeof Uint8Array.of>;

/** A duration or a time, as a whole number of microseconds. */
export type Micros = number;

/** A duration of scaling: whole microseconds, or text with a unit, such as `"500ms"`, `"30m"` or `"1h30m"`. */
export type Duration = Micros | string;

/** Settings as a result has them, with every duration in microseconds. */
export type InMicros<T> = { [K in keyof T]: K extends `${string}_micros` ? Exclude<T[K], string> : InMicros<T[K]> };

/** A version vector: the number of events seen from each replica, such as `{ "n1": 4 }`. */
export type Version = Record<string, number>;

/** The identity of a new set, counter or register. Replicas that run at the same time need different identities. */
export interface ReplicaOptions {
  /**
   * A whole number from 0 to 2^53 − 1 for this device or server. Tabs may share it. Without a natural ID, draw one:
   * `crypto.getRandomValues(new Uint32Array(1))[0]`.
   */
  node: number;
  /**
   * Distinguishes the sessions of one node. It is random by default, so that a session that lost events cannot reuse
   * their IDs. If you set it, keep it below 2^47. Its tombstones are then kept to detect a reuse, unless you set
   * `autoPrune`.
   */
  incarnation?: number;
}

/** A limit for automatic pruning, which replaces the default and applies to all replica IDs. */
export interface AutoPruneOptions {
  /** An edit or a merge that leaves more tombstones prunes down to seven eighths of this. 10,000 if you omit it. */
  maxTombstones?: number;
  /** It then also prunes all tombstones of at least this age. 24 hours if you omit it. */
  retention?: Micros;
}

/** Options for loading a saved set, counter or register. */
export interface DecodeOptions {
  /**
   * Changes the limit on tombstones, or turns automatic pruning off with `false`. It is not part of the saved state.
   * By default, a set keeps 10,000, and a counter or a register 256 plus four for each replica ID.
   * Only with `false` do the states and updates of a set name its removed elements.
   */
  autoPrune?: boolean | AutoPruneOptions;
}

/** Options for a new set, counter or register. */
export interface StandaloneOptions extends ReplicaOptions, DecodeOptions {}

/** An update for another replica. */
export interface Update {
  /** A `delta` depends on events that its receiver has, and a `full` state does not. Pass both kinds to `apply`. */
  kind: "delta" | "full";
  /** The number of events that the receiver lacks or has conflicting versions of. If it is zero, send nothing. */
  events: number;
  /** Send these, and pass them to the receiver's `apply`. */
  bytes: Bytes;
}

/** The effect of a merge on a set. */
export interface MergeReport {
  /** Elements that were not here before. */
  added: string[];
  /** Elements that are not here any more. */
  removed: string[];
  /** The IDs of the additions that the merge brought in. */
  inserted: string[];
  /** The IDs of the additions that the merge removed or superseded. */
  killed: string[];
  /** Events that were not known before. */
  newEvents: number;
  /** Tombstones that were pruned here automatically, or because the sender had pruned them. */
  recordsPruned: number;
}

/** The effect of a merge on a counter or a register. */
export interface CounterMergeReport {
  /** Events that were not known before. */
  newEvents: number;
  /** Tombstones that were pruned here automatically, or because the sender had pruned them. */
  recordsPruned: number;
}

/** Selects the tombstones to prune. A replica that has not seen a pruned tombstone receives a full state. */
export interface PruneOptions {
  /** Prunes tombstones of at least this age. Five minutes by default. */
  stabilityThreshold?: Micros;
  /** Prunes the oldest tombstones above this number. 10,000 by default. */
  maxTombstones?: number;
  /** Prunes the tombstones covered by this version, which all replicas must have reached. */
  frontier?: Version;
  /** Prunes only what `frontier` covers, and keeps all other tombstones at any age and number. */
  only?: "stable";
  /** The time in microseconds, by default `Date.now() * 1000`. */
  now?: Micros;
}

/** The result of `prune`. */
export interface PruneReport {
  /** The number of pruned tombstones. */
  tagsRemoved: number;
  /** Exact bytes held in memory before. */
  bytesBefore: number;
  /** Exact bytes held in memory after. */
  bytesAfter: number;
  prunedAt: Micros;
}
