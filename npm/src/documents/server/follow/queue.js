// The interface between a follower and the storage, which knows the documents that it has yet to handle.

import { QuorateError } from "../../../shared/error.js";

/** @typedef {Required<import("../options.js").FollowOptions>} Settings */

/**
 * @typedef {object} Sql
 * @property {(text: string, values?: unknown[]) => Promise<{ rows: any[], rowCount: number | null }>} query Resolves
 *   with the result of `pg`. After the handler's call, it rejects with `closed`.
 */

/**
 * @typedef {object} FollowerStatus
 * @property {boolean} backfilling Whether the follower is still going through the documents that existed before it.
 * @property {number} pending How many documents are queued, including the failing ones.
 * @property {{ name: string, attempts: number, error: string }[]} failing At most 100 documents whose last call failed.
 */

/**
 * @typedef {object} Queues
 * @property {(follower: string, settings: Settings) => Promise<Queue>} open Registers the follower if it is new.
 * @property {(follower: string) => Promise<boolean>} remove This server must not have the queue open.
 */

/**
 * @typedef {object} Queue
 * @property {() => Promise<Job | "empty" | "removed">} take Reserves the document that has been due the longest.
 * @property {() => Promise<void>} maintain Continues the backfill and other background work. Calls do not overlap.
 * @property {() => Promise<number>} position Identifies the changes that are stored so far.
 * @property {(position: number) => Promise<boolean>} hasHandled Whether those changes and the backfill are handled.
 * @property {() => Promise<FollowerStatus & { failingCount: number }>} status Also works after `close`.
 * @property {() => Promise<void>} close Unfinished jobs stay in the queue.
 */

/**
 * @typedef {object} Job
 * @property {string} name
 * @property {number} attempts How many calls in a row have failed.
 * @property {boolean} hasMore Whether another document may be due.
 * @property {AbortSignal} [lost] Aborts if the reservation ends early, so that another call may start.
 * @property {(doc: import("../../doc/doc.js").Doc<any>) => Promise<boolean>} load Resolves with whether it exists.
 * @property {(call: (sql?: Sql) => unknown, signal: AbortSignal) => Promise<void>} run Rejects if the call fails.
 * @property {() => Promise<void>} finish If it rejects, call `retry`.
 * @property {(error: string, afterMs: number) => Promise<void>} retry
 */

export const MOST_LISTED_FAILURES = 100;

/**
 * @param {string} follower
 * @param {string} stored
 * @param {string} given
 */
export function requireSamePrefix(follower, stored, given) {
  if (stored === given) return;
  const what = `the follower "${follower}" has the prefix ${JSON.stringify(stored)}`;
  throw new QuorateError("bad-argument", `${what}. To change it, call unfollow first.`);
}
