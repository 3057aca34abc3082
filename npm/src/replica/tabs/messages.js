// What the tabs with one name say to each other, and the names of their channel and locks.
//
// The tab that holds the lock, the *leader*, runs the replica. Every tab sends it numbered calls, and repeats the
// unanswered ones to the next leader. The replica stores each tab's last number, so an edit takes effect once.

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

/** @param {string} name */
export function namesOf(name) {
  const prefix = `quorate-tags:${JSON.stringify(name)}`;
  return {
    channel: prefix,
    storage: `tabs:${name}`,
    leaderLock: `${prefix}:leader`,
    /** Each open tab holds the lock that has its ID after this. */
    tabLock: `${prefix}:tab:`,
  };
}
