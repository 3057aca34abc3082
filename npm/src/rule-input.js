// Builds the argument of a user's scaling rule, and notes which missing metrics the rule reads.

/** @typedef {import("./rule-types.js").RuleInput} RuleInput */

const RESOURCES = ["cpu", "memory", "queue"];

/** The language reads these of any object that it serializes or awaits. */
const PROTOCOL = ["toJSON", "then"];

/**
 * Returns the rule's argument. A missing metric has no field in it, so neither `in` nor a copy counts as reading it.
 *
 * @param {Omit<RuleInput, "state">} input
 * @param {RuleInput["state"]} state
 * @param {Set<string>} missing Receives the name of each missing metric that the rule reads.
 * @returns {RuleInput}
 */
export function watchedInput(input, state, missing) {
  /** @type {(fields: any, onMissing: (name: string) => unknown) => any} */
  const watched = (fields, onMissing) =>
    new Proxy(Object.fromEntries(Object.entries(fields).filter(isPresent)), {
      get(target, name) {
        const value = Reflect.get(target, name);
        if (value === undefined && typeof name === "string" && !PROTOCOL.includes(name)) onMissing(name);
        return value;
      },
    });
  const ready = input.nodes.filter((node) => node.state === "ready");
  // One silent node is normal, and the averages leave it out too. A metric is missing if no ready node reports it.
  const resource = (/** @type {string} */ name) =>
    RESOURCES.includes(name) && Reflect.get(input, name) === undefined && missing.add(name);
  const custom = (/** @type {string} */ name) =>
    ready.every((node) => node.custom[name] === undefined) && missing.add(`custom.${name}`);
  const nodes = input.nodes.map((node) => watched({ ...node, custom: watched(node.custom, custom) }, resource));
  const metrics = watched(input.metrics, (name) => missing.add(`metrics.${name}`));
  return watched({ ...input, nodes, metrics, state }, resource);
}

/** @param {[string, unknown]} entry */
function isPresent([, value]) {
  return value !== undefined;
}
