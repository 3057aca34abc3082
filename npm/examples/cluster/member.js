// One of five workers. It holds a replica of the jobs, takes part in elections, and scales the pool while it leads.

import { Controller, init as initAutoscale } from "quorate/autoscale";
import { IndexedDbStorage, PortTransport, RaftHost, init as initRaft } from "quorate/raft/browser";
import { TagHost } from "quorate/replica/browser";

/** The first message from the page. @type {number} */
const id = await new Promise((resolve) => addEventListener("message", ({ data }) => resolve(data), { once: true }));
const members = [1, 2, 3, 4, 5];
const channel = new BroadcastChannel("cluster");
await Promise.all([initRaft(), initAutoscale()]);

// Tags. Every member accepts edits, with or without a leader.
const tags = await TagHost.open({
  group: "jobs",
  id,
  members,
  storage: await IndexedDbStorage.open(`tags-${id}`),
  transport: new PortTransport(channel),
});
tags.closed.catch(reportError);

self.onmessage = async ({ data: { job, isRunning } }) => {
  await (isRunning ? tags.add(job, "running") : tags.remove(job, "running"));
  postMessage({ saved: { job, isRunning } });
};

// Raft. The log holds the controller's state, and the size of the simulated pool.
const machine = {
  /** @type {{ term: number, size: number, controller?: string }} */
  state: { term: 0, size: 2 },
  /** @param {{ term: number, size?: number, controller?: string }} change */
  apply(change) {
    // A deposed leader may still propose, and its proposal would reach the log through the new leader.
    if (change.term < this.state.term) throw new Error(`the leader of term ${this.state.term} has taken over`);
    Object.assign(this.state, change);
  },
};
const storage = await IndexedDbStorage.open(`raft-${id}`);
const options = { id, members, machine, storage, transport: new PortTransport(channel), timeout: Infinity };
const raft = (await RaftHost.exists(storage)) ? await RaftHost.open(options) : await RaftHost.create(options);
raft.closed.catch(reportError);

// Scaling. Each job takes half of a node.
/** @type {import("quorate/autoscale").Policy} */
const policy = { strategy: { kind: "threshold", cooldown_micros: "15s" }, evaluation_interval_micros: "1s" };
const size = () => machine.state.size;
let decision = "";

/** @param {number} term */
async function lead(term) {
  // Once this is applied, the state has all that earlier leaders stored, and they can store nothing more.
  await raft.propose({ term });
  const cpu = () => Math.min(1000, Math.round((500 * tags.objects().length) / size()));
  const observe = () => ({ nodes: [{ count: size(), cpu: cpu(), memory: 0, queue: 0 }], ordered: size() });
  const controller = new Controller(policy, {
    term,
    saved: machine.state.controller,
    persist: (state) => raft.propose({ term, controller: state }),
    provider: { observe },
    executor: { scaleTo: ({ to }) => raft.propose({ term, size: to }) },
    onEvent: (event) => void (event.event === "evaluated" && (decision = event.explanation[0] ?? "")),
  });
  controller.start();
  const watch = setInterval(() => leadingTerm() !== term && controller.abort(), 100);
  await controller.stopped.finally(() => clearInterval(watch));
}

function leadingTerm() {
  const { role, term } = raft.status();
  return role === "leader" ? term : undefined;
}

setInterval(() => {
  const { role, term } = raft.status();
  postMessage({ status: { role, term, size: size(), decision, jobs: tags.objects(), ...tags.stability() } });
}, 100);

for (;;) {
  const term = leadingTerm();
  if (term !== undefined) await lead(term).catch((error) => console.info(`no longer scaling: ${error.message}`));
  decision = "";
  await new Promise((resolve) => setTimeout(resolve, 100));
}
