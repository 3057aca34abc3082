// A fleet in memory with a controller on a manual clock.

import { Controller, ManualClock } from "quorate/autoscale";

export const SECOND = 1e6;

/** A promise that never settles. */
export const hang = () => new Promise(() => {});

/** Four nodes that share `load`, in thousandths of a node. Tests replace its methods to inject faults. */
class Fleet {
  nodes = new Map([1, 2, 3, 4].map((node) => [node, "ready"]));

  constructor(load) {
    this.load = load;
  }

  async observe() {
    const cpu = Math.round(this.load / [...this.nodes.values()].filter((state) => state === "ready").length);
    return { nodes: [...this.nodes].map(([node, state]) => ({ node, state, cpu, memory: 0, queue: 0 })) };
  }

  async scaleTo({ to, remove }) {
    for (const node of remove) this.nodes.delete(node);
    while (this.nodes.size < to) this.nodes.set(Math.max(...this.nodes.keys()) + 1, "ready");
  }

  async drain({ node }) {
    this.nodes.set(node, "draining");
    await this.untilIdle?.();
  }

  async cancelDrain({ nodes }) {
    for (const node of nodes) this.nodes.set(node, "ready");
  }
}

/** Creates a controller, and records its calls, events, errors and stored states. */
export function setUp({ load, fleet = new Fleet(load), clock = new ManualClock(), policy = "threshold", ...options }) {
  const [calls, events, errors, stored] = [[], [], [], []];
  const recorded = (name) => (request) => {
    calls.push({ name, second: clock.now() / SECOND, ...request });
    return fleet[name](request);
  };
  const controller = new Controller(policy, {
    clock,
    provider: fleet,
    executor: Object.fromEntries(["scaleTo", "drain", "cancelDrain"].map((name) => [name, recorded(name)])),
    persist: async (state) => stored.push(state),
    onEvent: (event) => events.push(event),
    onError: (error, source) => errors.push(`${source}: ${error?.code ?? error?.message}`),
    ...options,
  });
  return {
    ...{ fleet, clock, controller, calls, events, errors, stored },
    /** The executor's calls, such as `scaleTo 1 at 30`, with the order's number and the second. */
    log: () => calls.map(({ name, order, second }) => `${name} ${order.number} at ${second}`),
    failures: () => events.flatMap(({ failure }) => failure ?? []),
    /** Starts the controller if necessary, and lets time pass. */
    async run(seconds) {
      controller.start();
      await clock.advance(seconds * SECOND);
    },
  };
}
