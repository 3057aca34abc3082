// Delivers the events of a node. The kernel decides which occur, and what they say.

import { refuse } from "./checks.js";

/**
 * Something that a node reports to its operator.
 *
 * @typedef {object} NodeEvent
 * @property {"started" | "stopped" | "leader" | "members_changed" | "snapshot_taken" | "snapshot_installed"
 *   | "peer_down" | "peer_up" | "majority_lost" | "majority_regained" | "leader_unstable" | "leader_stable"
 *   | "disk_slow" | "disk_ok" | "tombstones_waiting" | "tombstones_released"} event
 * @property {"raft" | "tags"} source
 * @property {"info" | "warning"} severity The message of a warning also goes to `warn`.
 * @property {number} at_micros When the node reported it, in microseconds since 1970.
 * @property {number} node The ID of the node that reports it.
 * @property {string} message A description for a person.
 * @property {number} [term]
 * @property {number} [leader]
 * @property {number} [peer] The member that the event is about, or the previous leader.
 * @property {string} [reason]
 * @property {number} [duration_micros] How long it has lasted.
 * @property {number} [ago_micros] How long ago a trouble ended.
 * @property {number} [count] How many times a trouble occurred.
 * @property {number} [tombstones] The number of tombstones that wait for `peer`.
 * @property {number} [index] The log index of a snapshot.
 * @property {number[]} [members]
 */

/**
 * @typedef {object} Listeners
 * @property {((event: NodeEvent) => unknown) | undefined} [onEvent]
 * @property {(text: string) => void} warn
 */

/** @param {{ onEvent?: unknown }} options */
export function requireListener({ onEvent }) {
  refuse(onEvent !== undefined && typeof onEvent !== "function", "options.onEvent must be a function");
}

/**
 * Returns a function that delivers an event, given as JSON. The listeners run after the node's turn, and the node does
 * not wait for them, so none can stop it.
 *
 * @param {Listeners} listeners
 * @returns {(json: string) => void}
 */
export function deliverTo({ onEvent, warn }) {
  let hasFailed = false;
  /** @param {unknown} error */
  const reportFailure = (error) => {
    const cause = error instanceof Error ? error.message : "it threw something other than an Error";
    if (!hasFailed) later(() => warn(`onEvent has failed, which is reported only once: ${cause}`));
    hasFailed = true;
  };
  return (json) => {
    /** @type {NodeEvent} */
    const event = JSON.parse(json);
    const { severity, message } = event;
    if (severity === "warning") later(() => warn(message));
    if (onEvent) later(() => onEvent(event), reportFailure);
  };
}

/** @param {() => unknown} call @param {(error: unknown) => void} [onError] */
function later(call, onError = () => {}) {
  Promise.resolve().then(call).catch(onError);
}
