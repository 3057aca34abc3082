// `quorate/raft`: the consensus as a function of what happens to it.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { test } from "node:test";

import { QuorateError, Raft, Sessions, init } from "quorate/raft";

import { Member, groupOfThree, settle } from "../memory.js";

const bytes = (text) => new TextEncoder().encode(text);
const text = (bytes) => new TextDecoder().decode(bytes);

test("before init the classes say what to do", () => {
  for (const call of [() => new Raft({ id: 1 }), () => new Sessions(), () => Sessions.openPayload()]) {
    assert.throws(call, { name: "QuorateError", code: "not-initialized" });
  }
});

test("in a browser it works with the bytes of the module", async () => {
  const file = new URL(import.meta.resolve("quorate/raft.wasm"));
  const browser = await import(new URL("raft/index.js", file));
  await browser.init(await readFile(file));
  const raft = new browser.Raft({ id: 1, voters: [1] });
  assert.equal(raft.step({ do: "campaign" }).persist.io, 1);
  assert.equal(browser.QuorateError, QuorateError);
  await init();
});

test("as JSON a member is its status, and sessions say how they are stored", () => {
  const raft = new Raft({ id: 1, voters: [1] });
  assert.deepEqual(JSON.parse(JSON.stringify({ raft })), { raft: raft.status() });
  for (const sessions of [new Sessions(), Sessions.decode(new Sessions().encode())]) {
    assert.throws(() => JSON.stringify(sessions), { name: "QuorateError", message: /encode\(\)/ });
  }
  assert.throws(() => structuredClone(raft), /could not be cloned/);
});

test("three members elect, commit and read", () => {
  const members = groupOfThree();
  const [leader, follower] = [members.get(1), members.get(2)];
  assert.equal(leader.raft.status().role, "leader");
  assert.equal(follower.raft.leader, 1);
  leader.step({ do: "propose", payload: bytes("a") }, 2_000);
  follower.step({ do: "propose", payload: bytes("b") }, 2_000);
  leader.step({ do: "propose_batch", payloads: [bytes("c"), bytes("d")] }, 2_000);
  settle(members, 2_000);
  follower.step({ do: "read", id: 7 }, 3_000);
  settle(members, 3_000);
  assert.deepEqual(follower.reads, [7]);
  for (const { applied } of members.values()) assert.deepEqual(applied.toSorted(), ["a", "b", "c", "d"]);
  assert.deepEqual(members.get(3).applied, leader.applied);
  assert.ok(leader.raft.nextDeadline > 3_000);
});

test("a member goes on from its disk, and a new journal says the same as the old one", () => {
  const member = new Member({ id: 1, voters: [1] });
  member.step({ do: "campaign" }, 1_000);
  for (const letter of "abcdef") member.step({ do: "propose", payload: bytes(letter) }, 2_000);
  const before = member.raft.status();
  member.step({ do: "snapshot_taken", index: 4 }, 3_000);
  member.step({ do: "compact", index: 3 }, 3_000);
  const old = new Member({ id: 1 }, Buffer.concat(member.disk));
  const restarted = new Member({ id: 1 }, member.raft.journal());
  for (const { raft } of [old, restarted]) {
    const { term, lastIndex, membership } = raft.status();
    assert.deepEqual([term, lastIndex, membership], [before.term, before.lastIndex, before.membership]);
  }
  for (const member of [old, restarted]) member.step({ do: "campaign" }, 1_000);
  // The first entry is one of the kernel. The new journal begins behind the snapshot.
  assert.deepEqual([old.applied.join(""), restarted.applied.join("")], ["abcdef", "def"]);
  assert.equal(restarted.raft.status().snapshotIndex, 4);
});

test("the torn end of the last write is told, and damage is an error with its byte", () => {
  const members = groupOfThree();
  members.get(1).step({ do: "propose", payload: bytes("a command") }, 2_000);
  settle(members, 2_000);
  const { disk } = members.get(2);
  const [journal, before] = [Buffer.concat(disk), Buffer.concat(disk.slice(0, -1)).length];
  for (let length = before; length <= journal.length; length += 1) {
    const { journalBytes } = new Raft({ id: 2 }, journal.subarray(0, length));
    assert.ok(journalBytes >= before && journalBytes <= length, `${length} bytes`);
  }
  const damaged = Uint8Array.from(journal);
  damaged[disk[0].length + 8] ^= 1;
  assert.throws(() => new Raft({ id: 2 }, damaged), (error) => {
    assert.ok(error instanceof QuorateError);
    assert.deepEqual([error.code, error.byte], ["bad-bytes", disk[0].length]);
    assert.match(error.message, new RegExp(`the record at byte ${error.byte} of the journal is damaged`));
    return true;
  });
  assert.throws(() => new Raft({ id: 2 }, bytes("another file")), { code: "bad-bytes", byte: 0 });
});

test("a refused input has a code and changes nothing", () => {
  const members = groupOfThree();
  const [leader, follower] = [members.get(1).raft, members.get(2).raft];
  leader.step({ do: "propose", payload: bytes("a") }, 2_000);
  const { send } = leader.step({ do: "change_members", learners: [4] }, 2_000);
  const before = [leader.status(), follower.status()];
  const lone = new Raft({ id: 4, voters: [4, 5, 6], forward: false }, undefined, 0);
  for (const [code, raft, input] of [
    ["bad-argument", leader, { do: "tock" }],
    ["bad-argument", leader, { do: "tick", at: 3 }],
    ["bad-argument", leader, { do: "propose", payload: "text" }],
    ["bad-argument", leader, { do: "change_members", remove: 3 }],
    ["bad-argument", leader, { do: "persisted", io: 99 }],
    ["bad-argument", leader, { do: "applied", index: 99 }],
    ["bad-argument", leader, undefined],
    ["bad-bytes", leader, { do: "receive", bytes: bytes("hello") }],
    ["bad-message", follower, { do: "receive", bytes: send.find(({ to }) => to === 3).bytes }],
    ["busy", leader, { do: "change_members", remove: [3] }],
    ["action-refused", leader, { do: "transfer", to: 9 }],
    ["not-leader", follower, { do: "quiesce" }],
    ["no-leader", lone, { do: "propose", payload: bytes("a") }],
  ]) {
    assert.throws(() => raft.step(input, 2_000), { name: "QuorateError", code }, JSON.stringify(input));
  }
  assert.deepEqual([leader.status(), follower.status()], before);
  const twice = { id: 1, voters: [1, 1] };
  for (const config of [undefined, {}, { id: -1 }, twice, { id: 1, heartbeatInterval: 0 }, { id: 1, x: 1 }]) {
    assert.throws(() => new Raft(config), { name: "QuorateError", code: "bad-argument" }, JSON.stringify(config));
  }
  assert.throws(() => new Raft({ id: 1, electionTimeout: 300 }), /in microseconds/);
});

test("a command that is sent twice is executed once, also after a snapshot", () => {
  let sessions = new Sessions();
  const { session } = sessions.apply(1, Sessions.openPayload(), assert.fail);
  const payload = Sessions.callPayload({ session, sequence: 1, command: bytes("pay") });
  let paid = 0;
  const pay = (command) => {
    assert.equal(text(command), "pay");
    paid += 1;
    return bytes("done");
  };
  assert.equal(sessions.apply(2, payload, pay).outcome, "executed");
  sessions = Sessions.decode(sessions.encode());
  const again = sessions.apply(3, payload, pay);
  assert.deepEqual([again.outcome, text(again.reply), paid], ["repeated", "done", 1]);
  const next = (sequence) => Sessions.callPayload({ session, sequence, acknowledged: 1, command: bytes("pay") });
  assert.equal(sessions.apply(4, next(3), pay).outcome, "out_of_order");
  assert.throws(() => sessions.apply(4, next(2), pay), { code: "bad-argument" });
  const thrown = new Error("no");
  assert.throws(() => sessions.apply(5, next(2), () => { throw thrown; }), thrown);
  assert.equal(sessions.apply(6, Sessions.closePayload(session), pay).outcome, "closed");
  assert.equal(sessions.apply(7, next(3), pay).outcome, "expired");
  assert.equal(paid, 1);
});
