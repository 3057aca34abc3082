// The contents of legacy documents, as plain data.

import type { Bytes } from "../../shared/types.js";

/** A JSON document, as text or as UTF-8 bytes. */
export type LegacyJson = string | Uint8Array;

/** The contents of a classic OR-Set. */
export interface LegacySet {
  /** The elements, in the order of their UTF-8 bytes. */
  values: string[];
  /** The number of removed tags. */
  tombstoneCount: number;
}

/** An `OrSet` in the legacy format. */
export interface ExportedSet {
  json: string;
  /**
   * The number of removed additions that have no tombstone in the export. Only a replica with `autoPrune: false` keeps
   * the names of removed elements, and `clear` never does.
   */
  unnamed: number;
}

/** A grow-only counter. */
export interface LegacyGCounter<Count = bigint> {
  /** The count of each node. */
  counts: Record<string, Count>;
}

/** A counter with increments and decrements. */
export interface LegacyPnCounter<Count = bigint> {
  /** The increments of each node. */
  positive: Record<string, Count>;
  /** The decrements of each node. */
  negative: Record<string, Count>;
}

/** A last-writer-wins register. */
export interface LegacyRegister<Value = Bytes> {
  value: Value;
  /** The time of the write in ISO 8601, with a resolution of 100 ns. */
  timestamp: string;
  /** The node that wrote the value. */
  nodeId: string;
}

/** One key of a sync batch. */
export interface LegacyItem<Value = Bytes, Count = bigint> {
  key: string;
  /** The JSON of a set, a counter or a register. */
  value: Value;
  /** The vector clock of the write. */
  clock: Record<string, Count>;
  /** The time of the last change in ISO 8601. */
  lastModified: string;
}
