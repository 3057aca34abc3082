// Scenarios of a fixed size, for tests and measurements.

/** A scenario of so many nodes: those without a vote are started by the autoscaler's lower bound. */
export function scenario(voters, nodes, more = {}) {
  const bounds = { min_nodes: nodes, max_nodes: nodes };
  return JSON.stringify({
    version: 6,
    name: `${nodes} nodes`,
    seed: 7,
    until: 600e6,
    voters,
    load: { kind: "constant", requests_per_second: 50 },
    autoscale: { strategy: { kind: "threshold" }, guards: { bounds }, evaluation_interval_micros: 1e6 },
    ...more,
  });
}
