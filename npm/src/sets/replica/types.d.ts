// The plain data of `quorate/replica`.

import type { Bytes, Micros } from "../../shared/types.js";

export interface TagReplicaOptions {
  /** The name of the group. Members with different names do not sync. A file without a name adopts it. */
  group: string;
  /** The ID of this member, a whole number. */
  node: number;
  /** The IDs of all members, including this one. Give every member the same list. */
  members: readonly number[];
  /** The contents of this member's file. Without it, the replica gets all tags from its peers. */
  saved?: Uint8Array | undefined;
  /** The average time between two sync rounds: 200,000 (0.2 seconds) by default. */
  syncInterval?: Micros;
  /**
   * Above this number, the oldest tombstones are pruned even if a member lacks them: 10,000 by default. That member
   * then gets a larger message when it returns. No tag is lost, and none comes back.
   */
  maxTombstones?: number;
}

export type TagInput =
  /** Time has passed, or you have edited. */
  | { do: "tick" }
  /** A message has arrived. It may be late or repeated. */
  | { do: "receive"; from: number; bytes: Uint8Array }
  /** The write with this `io` is durable. */
  | { do: "persisted"; io: number };

export interface TagEffects {
  /**
   * The messages to send now. You may lose or reorder them. One with `isState` takes as long to build as the replica is
   * large, so if the connection has closed meanwhile, send it on the next one.
   */
  send: { to: number; bytes: Bytes; isState: boolean }[];
  /** The next write to this member's file. There is no further one until you report it with `persisted`. */
  persist?: TagWrite;
  /** The tags that merges have added or removed, in order. Your own edits are not listed. */
  changed: TagChange[];
  /** A problem that needs an operator, such as a wrong clock. Log it. */
  alarm?: string;
}

export interface TagWrite {
  io: number;
  /** Whether `bytes` must atomically replace the file. Otherwise, append them. */
  replaces: boolean;
  bytes: Bytes;
}

export interface TagChange {
  object: string;
  tag: string;
  /** Whether the object has the tag now. */
  isPresent: boolean;
}

export interface Stability {
  /** The number of tombstones. Removing a tag leaves one, and so does adding it again. */
  tombstones: number;
  /** How many of them every member has stored. The replica prunes those within about five sync rounds. */
  stable: number;
  /** The members that have not reported all tombstones as stored, or have not been heard since this one started. */
  waitingFor: number[];
  /** The size of the tags and their metadata in memory. */
  bytes: number;
}
