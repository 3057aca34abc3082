// The members that `standalone.js` adds to the generated classes.

import type { CounterMergeReport, MergeReport, Micros } from "../shared/types.js";

interface Members<Class, Name, Report> {
  /**
   * Merges all edits of another replica into this one, and leaves the other unchanged. Merge both ways to make them
   * equal. For a replica in another program, use `greeting`, `answer` and `apply`.
   *
   * `other` must be of the same class, from `quorate` or `quorate/crdt`. Anything else throws `bad-argument`.
   */
  merge(other: Class): Report;
  /** The name of the class. It keeps TypeScript from accepting one kind of counter for the other. */
  readonly [Symbol.toStringTag]: Name;
}

export interface SetMembers<Class> extends Members<Class, "OrSet", MergeReport> {
  /**
   * Merges all edits of another set into this one, and leaves the other unchanged. Merge both ways to make them equal.
   * For a set in another program, use `greeting`, `answer` and `apply`.
   *
   * `other` must be an `OrSet`, from `quorate` or `quorate/crdt`. Anything else throws `bad-argument`. `now` is the
   * time for `autoPrune.retention`, and defaults to the system clock.
   */
  merge(other: Class, now?: Micros): MergeReport;
  /** Iterates over `values()`. Edits during the iteration do not affect it. */
  [Symbol.iterator](): Iterator<string>;
  /** Returns the elements, for `JSON.stringify`. */
  toJSON: () => string[];
}

export interface CounterMembers<Class, Name> extends Members<Class, Name, CounterMergeReport> {
  /** Returns the value, for `JSON.stringify`. Throws `number-too-large` if a `number` cannot hold it exactly. */
  toJSON: () => number;
}

export interface RegisterMembers<Class> extends Members<Class, "LwwRegister", CounterMergeReport> {
  /** Returns the value, or `null` if the register is empty, for `JSON.stringify`. */
  toJSON: () => string | null;
}
