// Stands between a user's scaling rule and the kernel: it keeps the rule's state, and checks every answer.

import { QuorateError } from "../shared/error.js";
import { watchedInput } from "./rule-input.js";
import { copyState, isPlainObject } from "./rule-state.js";

/** @typedef {import("./rule-types.js").Rule} Rule */
/** @typedef {import("./rule-types.js").RuleInput} RuleInput */

const MAX_NODES = 100_000_000;

/**
 * The missing metrics that each rule was warned of. A measurement has a run for each seed, and should warn only once.
 *
 * @type {WeakMap<Rule, Set<string>>}
 */
const warned = new WeakMap();

/** One run of a rule, which starts with an empty state. */
export class RuleRun {
  #rule;
  #name;
  #state = {};
  /** Whether each call gets a copy of the state, so that a failed call changes nothing. */
  copiesState = true;

  /** @param {Rule} rule @param {string} name What errors call the rule. */
  constructor(rule, name = "the rule") {
    if (typeof rule !== "function") throw new QuorateError("bad-argument", "rule must be a function");
    this.#rule = rule;
    this.#name = name;
  }

  /**
   * Returns `policy` with `ask` in place of its rule, and the run of that rule. A policy without a rule has no run.
   *
   * @param {any} policy
   * @param {string} [name]
   * @returns {[any, RuleRun?]}
   */
  static in(policy, name) {
    if (typeof policy === "function") return RuleRun.in({ strategy: policy }, name);
    if (typeof policy?.strategy !== "function") return [policy];
    const run = new RuleRun(policy.strategy, name);
    return [{ ...policy, strategy: run.ask }, run];
  }

  /** Calls the rule, and throws `bad-rule` unless it gives a size. @param {Omit<RuleInput, "state">} input */
  ask = (input) => {
    const rule = this.#rule;
    let state = this.#state;
    /** @type {Set<string>} */
    const missing = new Set();
    /** @type {Set<string>} */
    const reads = new Set();
    /** @type {any} */
    let answer;
    try {
      if (this.copiesState) state = JSON.parse(JSON.stringify(state));
      const given = watchedInput(input, state, missing, reads);
      answer = rule(given);
      if (!isPlainObject(given.state)) throw new TypeError("`state` must stay a plain object");
      state = this.copiesState ? copyState(given.state) : given.state;
    } catch (cause) {
      throw this.#error(input, `failed: ${cause instanceof Error ? cause.message : shown(cause)}`, { cause });
    }
    if (typeof answer?.then === "function") {
      // This error reports it. A rejection that nobody handles would end a Node process.
      answer.then(undefined, () => {});
      throw this.#error(input, "returned a promise. Fetch what it needs beforehand, and return a number");
    }
    // A fleet without ready nodes has no metrics. An error would keep the guards from restoring its minimum.
    if (Number.isNaN(answer) && missing.size > 0 && input.ready < input.min_nodes) answer = input.current;
    if (!Number.isInteger(answer) || answer < 0 || answer > MAX_NODES) {
      const remedy = `Return a whole number from 0 to ${MAX_NODES}, or \`current\` to keep the size`;
      throw this.#error(input, `returned ${shown(answer)}. ${remedy}`);
    }
    // Every comparison with a missing metric is false, so a busy fleet can look idle.
    if (missing.size > 0 && Math.max(answer, input.min_nodes) < input.current) {
      this.#warnOfMissing(answer, missing);
      answer = input.current;
    }
    this.#state = state;
    // The kernel takes only a node that lacks one of these for silent.
    Object.assign(input, { reads: [...reads] });
    return answer;
  };

  /** Takes the rule's state from a valid result of `save`. @param {any} saved */
  load(saved) {
    const text = typeof saved === "string" ? saved : JSON.stringify(saved ?? {});
    this.#state = JSON.parse(text).rule ?? {};
  }

  /** Adds the rule's state to that of the kernel. @param {string} text */
  save(text) {
    return JSON.stringify({ ...JSON.parse(text), rule: this.#state });
  }

  /** @param {number} answer @param {Set<string>} missing */
  #warnOfMissing(answer, missing) {
    const known = warned.get(this.#rule) ?? new Set();
    const names = [...missing].filter((name) => !known.has(name));
    if (names.length === 0) return;
    warned.set(this.#rule, new Set([...known, ...names]));
    const cause = `it read the missing metric \`${names.join("`, `")}\``;
    const remedy = "Report it, or test an optional metric with `in` before you read it";
    console.warn(`quorate: ${this.#name} returned ${answer}, but no node is removed, because ${cause}. ${remedy}.`);
  }

  /** @param {Omit<RuleInput, "state">} input @param {string} what @param {ErrorOptions} [options] */
  #error(input, what, options) {
    const summary = JSON.stringify(input, (key, value) => (key === "nodes" ? undefined : (value ?? "undefined")));
    const text = summary.replaceAll('"undefined"', "undefined");
    const message = `at ${input.now / 1e6} s, ${this.#name} ${what}. The fleet is unchanged. The input was ${text}`;
    return Object.assign(new QuorateError("bad-rule", message, undefined, undefined, options), { input });
  }
}

/**
 * Makes a generated class refuse a call from within its own rule, while the kernel is in the middle of a step.
 *
 * @param {{ prototype: any }} generated
 */
export function refuseReentry({ prototype }) {
  const busy = new WeakSet();
  for (const [name, property] of Object.entries(Object.getOwnPropertyDescriptors(prototype))) {
    if (["constructor", "__destroy_into_raw"].includes(name)) continue;
    const kind = property.get ? "get" : "value";
    const original = property[kind];
    /** @this {object} @param {unknown[]} parameters */
    property[kind] = function (...parameters) {
      if (busy.has(this)) throw new QuorateError("bad-rule", `a rule cannot use \`${name}\` of its own caller`);
      busy.add(this);
      try {
        return original.apply(this, parameters);
      } finally {
        busy.delete(this);
      }
    };
    Object.defineProperty(prototype, name, property);
  }
}

/** @param {unknown} value */
function shown(value) {
  if (typeof value === "string") return JSON.stringify(value);
  if (typeof value === "bigint") return `${value}n`;
  return Object(value) === value ? "an object" : String(value);
}
