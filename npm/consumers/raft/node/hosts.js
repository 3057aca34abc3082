// The hosts of two nodes, without their I/O. The test controls the clock, the frames and the syncs.

import { internal } from "./nodes.js";

const [{ Host }, { loadHost }] = await Promise.all(["../../quorate_host.js", "module.js"].map(internal));
await loadHost();

/** The type of a frame with one Raft message. */
export const MESSAGE = 0;

class Member {
  /** The ID of its link to the other member. */
  link = 100;
  sent = [];
  jobs = [];
  resolved = [];
  #driver = {
    ready() {},
    report() {},
    store: (job) => this.jobs.push(job),
    send: (_, type, view) => this.sent.push({ type, contents: view.slice() }),
    writeSnapshot: () => this.host.snapshotWritten(0, "the first state"),
    execute: (view) => ({ answers: Buffer.from(view).toString().slice(1, -1) }),
    answer: (ids) => this.resolved.push(...ids),
    resolve: (id) => this.resolved.push(id),
  };

  constructor(id) {
    const settings = { id, founders: [1, 2], seed: BigInt(id), electionTimeout: 500_000, snapshotBytes: 1 << 20 };
    this.id = id;
    this.host = new Host({ ...settings, divergence: "ignore", version: 0, restores: false }, { names: [] });
  }

  /** Returns when the next turn is due, in milliseconds. */
  turn() {
    return this.host.turn(this.#driver) / 1000;
  }

  propose(id) {
    this.host.propose(id, Infinity, Buffer.from(`${id}`));
  }

  /** Completes the writes in flight. */
  sync() {
    for (const job of this.jobs.splice(0)) this.host.stored(job);
  }

  deliverTo(other) {
    for (const { type, contents } of this.sent.splice(0)) other.host.receive(other.link, type, contents);
  }
}

export class Hosts {
  /** The value of `performance.now()`. */
  now = 0;

  /** Starts a group of two, and waits until it has its ID and is idle. */
  static pair(t) {
    const hosts = new Hosts();
    t.mock.method(performance, "now", () => hosts.now);
    const [a, b] = (hosts.members = [new Member(1), new Member(2)]);
    hosts.settle();
    for (const [own, other] of [[a, b], [b, a]]) own.host.connected(own.link, other.id, other.host.disk);
    for (; a.host.group === undefined || b.host.group === undefined; hosts.settle()) hosts.now += 10;
    const [leader, follower] = a.host.status().role === "leader" ? [a, b] : [b, a];
    return { hosts, leader, follower };
  }

  /** Delivers frames and completes writes until none is in flight. */
  settle() {
    const [a, b] = this.members;
    do {
      a.deliverTo(b);
      b.deliverTo(a);
      for (const member of this.members) member.sync();
      for (const member of this.members) member.turn();
    } while (this.members.some(({ sent, jobs }) => sent.length + jobs.length > 0));
  }
}
