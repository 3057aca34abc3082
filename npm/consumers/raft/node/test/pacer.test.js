// Group commit delays commands only while something is in flight, and never indefinitely.

import assert from "node:assert/strict";
import { test } from "node:test";

import { Hosts } from "../hosts.js";

/** Returns a group whose members have opened their sessions. */
function start(t) {
  const group = Hosts.pair(t);
  for (const member of group.hosts.members) member.propose(1);
  group.hosts.settle();
  return group;
}

test("a leader waits until its round is committed or overdue", (t) => {
  const { hosts, leader } = start(t);
  const sends = () => (leader.turn(), leader.sent.length > 0);
  for (const id of [10, 20]) {
    leader.propose(id);
    assert.ok(sends());
    const { lastIndex } = leader.host.status();
    leader.deliverTo(hosts.members.find((member) => member !== leader));
    leader.host.openSession(id + 1, Infinity);
    assert.ok(!sends());
    assert.equal(leader.turn(), hosts.now + 10);
    if (id === 20) hosts.now += 10;
    assert.equal(sends(), id === 20);
    hosts.settle();
    assert.equal(leader.host.status().commitIndex, lastIndex + 1);
  }
});

test("a follower waits for at most one sync", (t) => {
  const { hosts, leader, follower } = start(t);
  const append = (id) => {
    leader.host.openSession(id, Infinity);
    hosts.now += 10;
    leader.turn();
    leader.deliverTo(follower);
  };
  const hasSent = (id) => {
    follower.turn();
    return follower.sent.some(({ contents }) => Buffer.from(contents).includes(`[${id}]`));
  };
  follower.propose(10);
  assert.ok(hasSent(10));
  hosts.settle();

  append(11);
  follower.propose(12);
  assert.ok(!hasSent(12));
  append(13);
  follower.sync();
  assert.ok(hasSent(12));
  assert.equal(follower.jobs.length, 1, "the next write is already in flight");
});
