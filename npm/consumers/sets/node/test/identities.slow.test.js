// One saved state that goes on in several places.

import assert from "node:assert/strict";
import { test } from "node:test";

import { GCounter, OrSet, init } from "quorate";

await init();

/** Tells `to` what it lacks, as programs did before there were greetings. */
function send(from, to) {
  const update = from.deltaSince(to.version());
  if (update.events > 0) to.apply(update.bytes);
}

/** Tells `to` what it lacks. */
function tell(from, to) {
  const update = from.answer(to.greeting());
  if (update.events > 0) to.apply(update.bytes);
}

/** The code of a refused call. */
function code(call) {
  try {
    call();
  } catch (error) {
    return error.code;
  }
  return undefined;
}

/** A set with a tent, saved, and a server that has it too. */
function tent() {
  const first = new OrSet({ node: 1 });
  first.add("tent");
  const server = new OrSet({ node: 9 });
  send(first, server);
  return { saved: first.encode(), server, replica: first.replica };
}

for (const [name, sync] of Object.entries({ send, tell })) {
  test(`two tabs that load one state lose nothing (${name})`, () => {
    const { saved, server, replica } = tent();
    const [left, right] = [0, 1].map(() => OrSet.decode(saved));
    assert.equal(new Set([left.replica, right.replica, replica]).size, 3);
    left.add("stove");
    right.add("rope");
    for (const tab of [left, right, left]) {
      sync(tab, server);
      sync(server, tab);
    }
    for (const set of [left, right, server]) assert.deepEqual(set.values(), ["rope", "stove", "tent"]);
  });

  test(`and two that count (${name})`, () => {
    const first = new GCounter({ node: 1 });
    first.increment(10);
    const server = new GCounter({ node: 9 });
    const [left, right] = [0, 1].map(() => GCounter.decode(first.encode()));
    left.increment(5);
    right.increment(3);
    for (const tab of [left, right, left]) {
      sync(tab, server);
      sync(server, tab);
    }
    assert.deepEqual([left.value, right.value, server.value], [18n, 18n, 18n]);
  });
}

test("loading and reading leave the bytes as they are, until something changes", () => {
  const { saved, server } = tent();
  let bytes = saved;
  for (let session = 0; session < 1_000; session += 1) {
    const set = OrSet.decode(bytes);
    assert.ok(set.has("tent") && !set.has("rope"));
    assert.equal(set.remove("rope"), undefined);
    set.apply(server.deltaSince(set.version()).bytes);
    set.prune();
    bytes = set.encode();
  }
  assert.deepEqual(bytes, saved);
  const set = OrSet.decode(bytes);
  assert.equal(Object.keys(set.version()).length, 1);
  assert.equal(set.add("rope"), `${set.replica}·1`);
  assert.equal(Object.keys(set.version()).length, 2);
});

test("what was sent and never saved is no danger", () => {
  const { saved, server } = tent();
  const yesterday = OrSet.decode(saved);
  yesterday.add("stove");
  send(yesterday, server);
  const today = OrSet.decode(saved);
  today.add("rope");
  send(server, today);
  send(today, server);
  assert.deepEqual([today.values(), server.values()], Array(2).fill(["rope", "stove", "tent"]));
});

test("a reused incarnation is noticed, and nothing is lost", () => {
  const { server } = tent();
  const replica = "n2~5";
  const [left, right, third] = ["stove", "rope", "lamp"].map((element) => {
    const set = new OrSet({ node: 2, incarnation: 5 });
    assert.equal(set.replica, replica);
    tell(server, set);
    set.add(element);
    return set;
  });
  tell(left, server);
  for (const tab of [right, third]) {
    const before = [tab, server].map((set) => set.values());
    assert.equal(code(() => tell(server, tab)), "replica-reused");
    assert.deepEqual([tab, server].map((set) => set.values()), before);
    assert.equal(code(() => tab.reconcile(server.answer(tab.greeting()).bytes.slice(1))), "bad-bytes");
    tab.reconcile(server.deltaSince().bytes);
    assert.notEqual(tab.replica, replica);
    tell(tab, server);
  }
  for (const tab of [left, right]) tell(server, tab);
  for (const set of [left, right, third, server]) {
    assert.deepEqual(set.values(), ["lamp", "rope", "stove", "tent"]);
  }
});

test("a counter tells what it counted from what was counted under its id", () => {
  const server = new GCounter({ node: 9 });
  const [left, right] = [0, 1].map(() => new GCounter({ node: 1, incarnation: 5 }));
  for (const twin of [left, right]) {
    twin.increment(10, 0);
    tell(twin, server);
    tell(server, twin);
  }
  left.increment(5);
  for (let i = 0; i < 3; i += 1) right.increment();
  tell(left, server);
  assert.equal(code(() => tell(right, server)), "replica-reused");
  right.reconcile(server.deltaSince().bytes);
  tell(right, server);
  assert.deepEqual([right.value, server.value], [18n, 18n]);
});

test("only everything can be reconciled with", () => {
  const { server } = tent();
  const version = server.version();
  server.add("rope");
  const set = new OrSet({ node: 3 });
  assert.equal(code(() => set.reconcile(server.deltaSince(version).bytes)), "gap");
  set.reconcile(server.deltaSince().bytes);
  assert.deepEqual(set.values(), ["rope", "tent"]);
});

test("two thousand sessions cost at most nine bytes each", () => {
  const server = new OrSet({ node: 1 });
  for (let session = 0; session < 2_000; session += 1) {
    const set = new OrSet({ node: 1 });
    set.add(`element ${session}`, 0);
    send(set, server);
    set.free();
  }
  server.clear(0);
  server.add("stays", 0);
  server.prune({ maxTombstones: 0 });
  assert.ok(Object.keys(server.version()).length > 1_990);
  const sizes = [server.encode().length, server.greeting().length];
  assert.ok(sizes.every((size) => size <= 9 * 2_000), `${sizes}`);
});

test("a drawn incarnation has 47 random bits", () => {
  const { saved } = tent();
  const loaded = Array.from({ length: 64 }, () => BigInt(OrSet.decode(saved).replica.split("~")[1]));
  const [anySet, allSet] = [loaded.reduce((a, b) => a | b), loaded.reduce((a, b) => a & b)];
  assert.deepEqual([anySet, allSet], [2n ** 48n - 1n, 2n ** 47n]);
});

test("whatever the ids are, what was saved can be read again", () => {
  // Saved by the crate: node 2^64 - 1, incarnation 2^64 - 1, and an element of node 2^53 + 1.
  const saved = Buffer.from(LARGE_IDS, "base64");
  const set = OrSet.decode(saved);
  assert.match(set.replica, /^n18446744073709551615~/);
  set.add("rope");
  const again = OrSet.decode(set.encode());
  assert.deepEqual(again.values(), ["rope", "tent"]);
  assert.equal(again.version()["n9007199254740993~9007199254740995"], 1);
  const other = new OrSet({ node: 1 });
  send(again, other);
  assert.equal(again.deltaSince(other.version()).events, 0);
  assert.deepEqual(other.values(), ["rope", "tent"]);
});

const LARGE_IDS = "UVICA////////////wH///////////8BAAAAAYGAgICAgIAQg4CAgICAgBABAQV0ZW50AAACAAAAFhiwEQ==";
