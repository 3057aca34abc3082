// What the tabs with one name say to each other, and the names of their channel and locks.
//
// The tab that holds the lock, the *leader*, runs the replica. Every tab sends it numbered calls, and repeats the
// unanswered ones to the next leader. The replica stores each tab's last number, so an edit takes effect once.
// A leader has a new ID for each term, because the same tab may lead again.

/**
 * @typedef {import("../types.js").TagChange} TagChange
 * @typedef {{ method: "add" | "remove", object: string, tag: string }
 *   | { method: "of", object: string }
 *   | { method: "objects", prefix: string }} Request
 * @typedef {{ number: number, request: Request }} Call
 * @typedef {{ number: number, value?: string[], error?: { code: any, message: string } }} Result
 * @typedef {{ kind: "hello" }
 *   | { kind: "leader", leader: number }
 *   | { kind: "calls", from: number, to: number, calls: Call[] }
 *   | { kind: "results", to: number, results: Result[], changes: TagChange[] }} Message
 */

/** Returns a random whole number of 53 bits. */
export function randomId() {
  return Number(new DataView(crypto.getRandomValues(new Uint8Array(8)).buffer).getBigUint64(0) >> 11n);
}

/** @param {string} name */
export function namesOf(name) {
  const prefix = `quorate-tags:${JSON.stringify(name)}`;
  return {
    channel: prefix,
    storage: `tabs:${name}`,
    leaderLock: `${prefix}:leader`,
    /** The tabs queue for this lock, and steal it from a leader that does not answer. */
    turnLock: `${prefix}:turn`,
    /** Each open tab, and each leader, holds the lock that has its ID after this. */
    tabLock: `${prefix}:tab:`,
  };
}
