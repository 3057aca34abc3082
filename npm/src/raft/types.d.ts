// What a member of a Raft group is told, and what its host has to do.

import type { Bytes, Micros } from "../shared/types.js";

/** The configuration of a member. Only `id` is required. */
export interface RaftConfig {
  /** The node ID, from 0 to 2^53 − 1. Never reuse it with another disk. */
  id: number;
  /**
   * The initial voters, at most nine. Omit them for a member that will be added later. Once the journal exists, this
   * option is ignored.
   */
  voters?: number[];
  /** Voters that store the log, but have no state machine and never lead. */
  witnesses?: number[];
  /** Members that get the log and do not vote. */
  learners?: number[];
  /** The last index applied by a state machine that has its own storage. By default, the index of the last snapshot. */
  applied?: number;
  /** A follower starts an election after one to two times this long without a leader. 150,000 by default. */
  electionTimeout?: Micros;
  /** The time between heartbeats. It must be below `electionTimeout`. 50,000 by default. */
  heartbeatInterval?: Micros;
  maxAppendEntries?: number;
  maxAppendBytes?: number;
  maxInflightAppends?: number;
  maxInflightBytes?: number;
  /** The limit on a leader's uncommitted commands, in bytes. 64 MiB by default. */
  maxUncommittedBytes?: number;
  /** Ask whether an election would succeed before calling it. True by default. */
  preVote?: boolean;
  /** A leader that hears no majority steps down. True by default. */
  checkQuorum?: boolean;
  /**
   * Enables lease reads, with this maximum clock drift in parts per million. By default a quorum confirms each read.
   * If you pass your own `now`, that clock must keep running while the computer sleeps.
   */
  leaseDrift?: number;
  /** Whether a follower forwards proposals to the leader. `true` by default. */
  forward?: boolean;
  /** A leader that was removed leads until another is elected. False by default. */
  keepLeading?: boolean;
  /** The seed that randomizes election timeouts. `id` by default. */
  seed?: number;
}

/** An input to `Raft.step`. */
export type RaftInput =
  /** Time has passed: due at `nextDeadline`. */
  | { do: "tick" }
  /** A message has arrived. If it carries a snapshot, store the snapshot's state first. */
  | { do: "receive"; bytes: Uint8Array }
  /** Proposes a command. A follower forwards it once, and it may be lost. */
  | { do: "propose"; payload: Uint8Array }
  | { do: "propose_batch"; payloads: Uint8Array[] }
  /** Changes the membership. Without any nodes, it leaves the joint configuration. */
  | ({ do: "change_members"; transition?: "auto" | "implicit" | "explicit" } & RaftMemberChange)
  /** Requests a linearizable read. The `id` is returned in `reads`, and must be unique across restarts. */
  | { do: "read"; id: number }
  /** Transfers leadership to another voter. */
  | { do: "transfer"; to: number }
  | { do: "campaign" | "forget_leader" | "quiesce" }
  /** The write `io` and all before it are durable. */
  | { do: "persisted"; io: number }
  /** Everything up to `index` is applied. */
  | { do: "applied"; index: number }
  /** The state as of `index` is durable, and can be sent to others. */
  | { do: "snapshot_taken"; index: number }
  /** Compacts the log up to `index`, which the last snapshot must cover. */
  | { do: "compact"; index: number }
  /** The sending of a snapshot has ended. */
  | { do: "snapshot_sent"; to: number; arrived: boolean }
  /** Messages to `peer` get lost. */
  | { do: "unreachable"; peer: number }
  /**
   * Your last connection to `peer` has closed. Report this for every peer, unless you closed the connection yourself.
   * If `peer` is the leader, an election starts without waiting for the timeout.
   */
  | { do: "disconnected"; peer: number };

/** The nodes to add in each role, and the nodes to remove. */
export interface RaftMemberChange {
  voters?: number[];
  witnesses?: number[];
  learners?: number[];
  remove?: number[];
}

export type RaftRole = "follower" | "pre_candidate" | "candidate" | "leader";

/**
 * The effects that you must perform after a step. Put the inputs that report them into a queue: a nested `step` can
 * commit later entries before you have applied these.
 */
export interface RaftEffects {
  /** The messages to send. If `snapshot` is set, send the state of the snapshot at that index too. */
  send: { to: number; bytes: Bytes; snapshot?: number }[];
  /**
   * Append `record` to the journal, and report `persisted` once it is durable. If `snapshot` is set, restore the state
   * machine from the snapshot at that index before you report.
   */
  persist?: { io: number; record: Bytes; snapshot?: number };
  /**
   * Apply these in order, and report `applied` with the last index. Skip entries without a `payload`: they are
   * internal.
   */
  committed: { index: number; payload?: Bytes }[];
  /** Reads that may be served now. */
  reads: number[];
  /** Reads that will never be confirmed, because the leader has changed. Ask again. */
  abandonedReads: number[];
  /** The new role, if it has changed. */
  role?: RaftRole;
}

/** The status of a member. */
export interface RaftStatus {
  id: number;
  role: RaftRole;
  /** Its place in the applied membership. */
  standing: "voter" | "witness" | "learner" | "outsider";
  term: number;
  leader?: number;
  commitIndex: number;
  appliedIndex: number;
  lastIndex: number;
  snapshotIndex: number;
  quiesced: boolean;
  /** The applied membership. `outgoing` lists the old voters during joint consensus. */
  membership: { voters: number[]; outgoing: number[]; witnesses: number[]; learners: number[] };
  /**
   * How much of the log the others have on disk, if this member leads. `active` is false for a member that has been
   * silent for an election timeout.
   */
  progress: { node: number; matchIndex: number; active: boolean }[];
}

/** The limits of a session table. All members must use the same limits. */
export interface SessionLimits {
  /** 65,536 by default. Above it, the least recently used session is evicted. */
  maxSessions?: number;
  /** Replies that a session keeps until they are acknowledged. 64 by default. */
  maxReplies?: number;
  /** 65,536 by default. */
  maxReplyBytes?: number;
}

/** A command in a session. */
export interface SessionCall {
  /** The index at which the session was opened. */
  session: number;
  /** The number of the command, counted from one. */
  sequence: number;
  /** The client has the replies up to this number. */
  acknowledged?: number;
  command: Uint8Array;
}

/** The result of applying a payload, which is the same on every member. */
export type SessionOutcome =
  | { outcome: "opened"; session: number }
  /** `repeated`: it was executed before, and this was the reply. */
  | { outcome: "executed" | "repeated"; reply: Bytes }
  /** `acknowledged`: it was executed before, and the client said that it has the reply. */
  | { outcome: "acknowledged" | "closed" }
  /** It has no effect. */
  | { outcome: "expired" | "out_of_order" | "never_replied" | "too_many_replies"; message: string };
