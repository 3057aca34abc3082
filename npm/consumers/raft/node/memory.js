// Members in one process, with messages, disks and time that the test has in its hands.

import { Raft } from "quorate/raft";

export class Member {
  disk = [];
  applied = [];
  reads = [];
  sent = [];

  constructor(config, disk) {
    this.raft = new Raft({ voters: [1, 2, 3], ...config }, disk, 0);
    if (disk) this.disk = [disk.subarray(0, this.raft.journalBytes)];
  }

  /** Takes a step, and those that follow from its own disk and state machine. */
  step(input, now) {
    const { send, persist, committed, reads } = this.raft.step(input, now);
    this.sent.push(...send);
    this.reads.push(...reads);
    const payloads = committed.map(({ payload }) => payload).filter((payload) => payload);
    this.applied.push(...payloads.map((payload) => Buffer.from(payload).toString()));
    if (committed.length > 0) this.step({ do: "applied", index: committed.at(-1).index }, now);
    if (persist) {
      this.disk.push(persist.record);
      this.step({ do: "persisted", io: persist.io }, now);
    }
  }
}

/** Delivers messages until none is in flight. */
export function settle(members, now) {
  for (let sent = [true]; sent.length > 0; ) {
    sent = [...members.values()].flatMap((member) => member.sent.splice(0));
    for (const { to, bytes } of sent) members.get(to)?.step({ do: "receive", bytes }, now);
  }
}

/** A group of three that node 1 leads. */
export function groupOfThree() {
  const members = new Map([1, 2, 3].map((id) => [id, new Member({ id })]));
  for (const member of members.values()) member.step({ do: "tick" }, 0);
  members.get(1).step({ do: "campaign" }, 1_000);
  settle(members, 1_000);
  return members;
}
