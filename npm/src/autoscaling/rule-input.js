// Builds the argument of a user's scaling rule, and notes which metrics the rule reads.
//
// The kernel judges a metric that only some nodes lack. It cannot see that a rule needs one which no node reports.

/** @typedef {import("./rule-types.js").RuleInput} RuleInput */

const RESOURCES = /** @type {const} */ (["cpu", "memory", "queue"]);

/** The language reads these of any object that it serializes or awaits. */
const PROTOCOL = ["toJSON", "then"];

/**
 * Returns the rule's argument. A missing metric has no field in it, so a test with `in` does not count as reading it.
 *
 * @param {Omit<RuleInput, "state">} input
 * @param {RuleInput["state"]} state
 * @param {Set<string>} missing Receives the name of each missing metric that the rule reads.
 * @param {Set<string>} reads Receives the name of each metric of the nodes that the rule reads.
 * @returns {RuleInput}
 */
export function watchedInput(input, state, missing, reads) {
  const reported = reportedMetrics(input);
  /** @type {(name: string) => unknown} */
  const read = (name) => reported.has(name) || missing.add(name);
  /** @type {(onAbsent: (key: string) => unknown, onRead?: (key: string) => unknown) => (fields: object) => any} */
  const watcher = (onAbsent, onRead) => {
    /** @type {ProxyHandler<object>} */
    const handler = {
      get(target, key) {
        if (typeof key === "string" && !PROTOCOL.includes(key)) {
          onRead?.(key);
          if (!(key in target)) onAbsent(key);
        }
        return Reflect.get(target, key);
      },
      // Reads from a copy cannot be seen. Without any metric, whichever one the rule reads there is missing.
      ownKeys(target) {
        if (reported.size === 0) RESOURCES.forEach(read);
        return Reflect.ownKeys(target);
      },
    };
    return (fields) => new Proxy(Object.fromEntries(presentEntries(fields)), handler);
  };
  const withResources = watcher(
    (key) => isResource(key) && read(key),
    (key) => isResource(key) && reads.add(key),
  );
  const custom = watcher(
    (key) => read(`custom.${key}`),
    (key) => reads.add(key),
  );
  const metrics = watcher((key) => read(`metrics.${key}`))(input.metrics);
  const nodes = input.nodes.map((node) => withResources({ ...node, custom: custom(node.custom) }));
  return withResources({ ...input, nodes, metrics, state });
}

/**
 * Returns the names of the metrics that the fleet or any ready node reports.
 *
 * @param {Omit<RuleInput, "state">} input
 */
function reportedMetrics(input) {
  /** @type {Set<string>} */
  const names = new Set(RESOURCES.filter((name) => input[name] !== undefined));
  for (const [name] of presentEntries(input.metrics)) names.add(`metrics.${name}`);
  for (const node of input.nodes.filter(({ state }) => state === "ready")) {
    for (const [name] of presentEntries(node.custom)) names.add(`custom.${name}`);
  }
  return names;
}

/** @param {string} key */
function isResource(key) {
  return RESOURCES.some((name) => name === key);
}

/** @param {object} fields */
function presentEntries(fields) {
  return Object.entries(fields).filter(([, value]) => value !== undefined);
}
