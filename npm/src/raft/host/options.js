// The options that a node has on every platform.

import { isWhole, refuse, requireKnown } from "../../shared/hosting/checks.js";
import { requireListener } from "../../shared/hosting/events.js";
import { requireMachine } from "./commands.js";

/**
 * @typedef {import("./commands.js").WholeStateMachine<any, any>
 *   | import("./commands.js").ChunkedStateMachine<any, any, any>} AnyMachine
 * @typedef {import("../../shared/hosting/events.js").Listeners} Listeners
 * @typedef {typeof DEFAULTS & { id: number, machine: AnyMachine } & Listeners} Options
 */

const DEFAULTS = {
  join: false,
  version: 0,
  timeout: 10_000_000,
  electionTimeout: 500_000,
  snapshotBytes: 16 << 20,
  divergence: "stop-on-results",
};
/** A shorter timeout can only have been meant as milliseconds. */
const SHORTEST_TIMEOUT = 10_000;

/**
 * Returns the options with defaults for what is left out. It checks those that all platforms share.
 *
 * @template {{ id: number, machine: AnyMachine }} Given
 * @template {object} Defaults
 * @param {Given} options
 * @param {string[]} required The names of the options that have no default.
 * @param {Defaults} defaults The platform's own.
 */
export function withDefaults(options, required, defaults) {
  requireKnown(options, [...required, "onEvent", ...Object.keys({ ...DEFAULTS, ...defaults })]);
  // An unset variable must not replace a default: with `host: undefined`, a server listens on all interfaces.
  const set = Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined));
  const all = /** @type {Filled<Given, typeof DEFAULTS & Defaults>} */ ({ ...DEFAULTS, ...defaults, ...set });
  const shared = /** @type {Options} */ (/** @type {unknown} */ (all));
  requireListener(shared);
  requireVersion(shared.version, "options.version");
  requireMachine(shared.machine, "options.machine");
  for (const key of /** @type {const} */ (["id", "timeout", "electionTimeout", "snapshotBytes"])) {
    if (key === "timeout" && shared.timeout === Infinity) continue;
    refuse(!isWhole(shared[key]), `options.${key} must be a whole number, not ${shared[key]}`);
  }
  for (const key of /** @type {const} */ (["timeout", "electionTimeout"])) {
    const given = shared[key];
    const advice = given * 1000 >= SHORTEST_TIMEOUT ? `: for ${given} ms, pass ${given * 1000}` : "";
    const message = `options.${key} is in microseconds, and must be at least ${SHORTEST_TIMEOUT}${advice}`;
    refuse(given < SHORTEST_TIMEOUT, message);
  }
  const isKnown = ["stop-on-results", "stop", "warn", "ignore"].includes(shared.divergence);
  refuse(!isKnown, "options.divergence must be stop-on-results, stop, warn or ignore");
  return all;
}

/**
 * `Given`, in which each option is present if it has a default.
 *
 * @template Given, Defaults
 * @typedef {Given & { [Key in keyof Defaults]: Defaults[Key] | NonNullable<Given[Key & keyof Given]> }} Filled
 */

/** Returns the settings of a restart. @param {Options} options */
export function settings({ id, join, electionTimeout, snapshotBytes, divergence, version }) {
  const seed = new DataView(crypto.getRandomValues(new Uint8Array(8)).buffer).getBigUint64(0);
  const restart = { founders: [], joins: Boolean(join), restores: false, resetTime: false };
  return { id, seed, electionTimeout, snapshotBytes, divergence, version, ...restart };
}

/** @param {number} version @param {string} name */
export function requireVersion(version, name) {
  refuse(!isWhole(version) || version >= 2 ** 32, `${name} must be a whole number below 2^32, not ${version}`);
}
