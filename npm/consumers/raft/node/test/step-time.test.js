// The class `Raft` and time: early elections, the default clock during a sleep, and units.

import assert from "node:assert/strict";
import { test } from "node:test";

import { Raft, init } from "quorate/raft";

import { Member, groupOfThree, settle } from "../memory.js";

await init();

/**
 * Starts a group with leases on the default clock, which node 1 leads. The test moves `clock`.
 *
 * @param {import("node:test").TestContext} t
 */
function leasedGroup(t) {
  const clock = { monotonic: 1_000, system: 1.7e12 };
  t.mock.method(performance, "now", () => clock.monotonic);
  t.mock.method(Date, "now", () => Math.floor(clock.system));
  const members = new Map([1, 2, 3].map((id) => [id, new Member({ id, leaseDrift: 0 })]));
  const leader = members.get(1);
  leader.step({ do: "campaign" });
  settle(members);
  const pass = (milliseconds) => {
    clock.monotonic += milliseconds;
    clock.system += milliseconds;
    leader.step({ do: "tick" });
    settle(members);
  };
  pass(50);
  let id = 0;
  const hasLease = () => {
    leader.step({ do: "read", id: ++id });
    return leader.reads.includes(id);
  };
  return { clock, members, leader, pass, hasLease };
}

test("followers that report a closed connection elect a leader without waiting", () => {
  const members = groupOfThree();
  members.delete(1);
  for (const member of members.values()) member.step({ do: "disconnected", peer: 1 }, 1_000);
  settle(members, 1_000);
  const { leader, term } = members.get(2).raft.status();
  assert.deepEqual({ leader, term }, { leader: 3, term: 2 });
});

test("a lease ends when the system clock shows that it has run out", (t) => {
  const { clock, hasLease } = leasedGroup(t);
  clock.system += 149;
  assert.equal(hasLease(), true);
  clock.system += 1;
  assert.equal(hasLease(), false);
});

test("a system clock that was set back hides no later sleep", (t) => {
  const { clock, pass, hasLease } = leasedGroup(t);
  clock.system -= 3_600_000;
  pass(50);
  assert.equal(hasLease(), true);
  clock.system += 150;
  assert.equal(hasLease(), false);
});

test("after a sleep, nextDeadline is still on the clock of performance.now", (t) => {
  const { clock, leader, pass, hasLease } = leasedGroup(t);
  clock.system += 100;
  pass(0);
  assert.equal(leader.raft.nextDeadline, (clock.monotonic + 50) * 1000);
  assert.equal(hasLease(), true);
});

test("the coarse steps of the system clock do not add up to a sleep", (t) => {
  const { pass, leader } = leasedGroup(t);
  const deadline = leader.raft.nextDeadline;
  for (let step = 0; step < 100; step++) pass(0.25);
  assert.equal(leader.raft.nextDeadline, deadline);
});

test("a follower keeps its promise when its system clock is set forward", (t) => {
  const { clock, members } = leasedGroup(t);
  clock.system += 3_600_000;
  members.get(2).step({ do: "tick" });
  assert.equal(members.get(2).raft.leader, 1);
});

test("milliseconds are refused, with the value to pass", () => {
  const refusal = (message) => ({ code: "bad-argument", message });
  const timing = { electionTimeout: 300, heartbeatInterval: 100 };
  assert.throws(() => new Raft({ id: 1, ...timing }), refusal(/electionTimeout .* pass 300000/));
  assert.throws(() => new Raft({ id: 1, heartbeatInterval: 999 }), refusal(/heartbeatInterval .* pass 999000/));
  assert.throws(() => new Raft({ id: 1 }, undefined, Date.now()), refusal(/now is in microseconds/));
  assert.throws(() => new Raft({ id: 1 }).step({ do: "tick" }, Date.now()), refusal(/now is in microseconds/));
  // A monotonic clock passes the value of `Date.now()` after three weeks.
  const raft = new Raft({ id: 1, voters: [1, 2], electionTimeout: 10_000, heartbeatInterval: 1_000 }, undefined, 0);
  assert.equal(raft.step({ do: "tick" }, Date.now()).role, "pre_candidate");
});
