// Three processes under load, of which one after the other is killed and started again.

import assert from "node:assert/strict";
import { test } from "node:test";

import { Group } from "../group.js";
import { contradiction } from "../history.js";
import { Load } from "../load.js";

/** For a longer run: `QUORATE_KILLS=1000`. */
const KILLS = Number(process.env.QUORATE_KILLS ?? 10);
const OPTIONS = { electionTimeout: 300_000, snapshotBytes: 50_000 };
/** How many writes are answered between a start and the next kill. */
const WRITES = 40;
/** What waits for something that never comes has failed. */
const LIMIT = { timeout: 60_000 + KILLS * 10_000 };

test("a history that no order explains is noticed", () => {
  const write = { kind: "write", version: 1, value: "a", begin: 1, end: 2 };
  const read = { kind: "read", version: 1, value: "a", begin: 3, end: 4 };
  const second = { kind: "write", version: 2, value: "b", begin: 5, end: 6 };
  const late = { ...read, begin: 7, end: 8 };
  assert.equal(contradiction([write, read, second]), undefined);
  assert.equal(contradiction([write, { ...read, begin: 1.5 }, { ...second, begin: 1.6 }]), undefined);
  assert.match(contradiction([write, second, late]), /read has version 1, and version 2 was there/);
  assert.match(contradiction([write, { ...read, version: 0, value: undefined }]), /read has version 0/);
  assert.match(contradiction([write, { ...read, value: "b" }]), /read as b, and written as a/);
  assert.match(contradiction([write, { ...second, version: 1 }]), /two writes made version 1/);
  assert.match(contradiction([{ ...write, version: 2 }, { ...second, version: 1 }]), /write has version 1/);
});

test(`a group survives ${KILLS} kills without a lost, doubled or stale answer`, LIMIT, async (t) => {
  const group = await Group.start(3, OPTIONS);
  t.after(() => group.stop());
  const load = new Load(group);
  for (let kill = 0; kill < KILLS; kill += 1) {
    await load.progress(WRITES);
    const some = group.ids[kill % group.ids.length];
    const victim = kill % 2 === 0 ? ((await group.leader(some)) ?? some) : some;
    await group.kill(victim);
    await load.progress(WRITES / 4);
    await group.spawn(victim);
  }
  await load.progress(WRITES);
  t.diagnostic(`${await load.judge()} writes`);
});

test("all members are replaced, one by one, while the group serves", LIMIT, async (t) => {
  const group = await Group.start(3, OPTIONS);
  t.after(() => group.stop());
  const load = new Load(group);
  for (const id of group.ids) {
    await load.progress(WRITES);
    await group.add();
    await group.remove(id);
  }
  await load.progress(WRITES);
  await load.judge();
  assert.deepEqual(group.ids, [4, 5, 6]);
});
