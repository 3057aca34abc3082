// Machines whose `state` the node saves and restores.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { EventEmitter } from "node:events";
import { readFile } from "node:fs/promises";
import { test } from "node:test";
import { fileURLToPath } from "node:url";

import { LIMIT, Nodes, counter, internal, until } from "../nodes.js";
import { startHost, storageOf } from "../ports.js";
import { generate, observe } from "../states.js";

const { restoreWhole, snapshotWhole } = await internal("../host/state.js");
const bytesOf = (state) => Buffer.from(snapshotWhole({ state }));

async function restored(bytes, state = {}) {
  const machine = { state };
  await restoreWhole(machine, bytes);
  return machine.state;
}

test("generated states come back in place and unchanged, and equal ones give equal bytes", async () => {
  for (let seed = 1; seed <= 1000; seed++) {
    const [state, other] = [generate(seed), generate(-seed)];
    const bytes = bytesOf(state);
    assert.deepEqual(bytesOf(generate(seed)), bytes, `seed ${seed}`);
    const back = await restored(bytes, other);
    assert.deepEqual(observe(back), observe(state), `seed ${seed}`);
    assert.deepEqual(bytesOf(back), bytes, `seed ${seed}`);
    const kind = (it) => Object.prototype.toString.call(it);
    assert.equal(back === other, kind(state) === kind(other), `seed ${seed}`);
  }
});

test("a restored state takes about the memory that the original did", LIMIT, () => {
  const script = fileURLToPath(new URL("../restore-within.js", import.meta.url));
  const output = execFileSync(process.execPath, ["--expose-gc", "--max-old-space-size=200", script]);
  const results = `${output}`.trim().split("\n").map((line) => JSON.parse(line));
  assert.equal(results.length, 6);
  for (const { name, before, after, isEqual } of results) {
    // A collection can free what the previous case left, but no state takes less than nothing.
    const limit = 3 * Math.max(before, 0) + 1e6;
    assert.ok(isEqual && after < limit, `${name}: ${before} bytes before, and ${after} after`);
  }
});

test("the format stays the same, because nodes of different versions compare it", async () => {
  const shared = { ["__proto__"]: 1 };
  const bytes = [Buffer.from("a"), Uint16Array.of(2)];
  const state = { map: new Map([[1n, shared]]), set: new Set([NaN, -0.5]), at: new Date(0), bytes, shared, no: -0 };
  const text =
    'quorate-state/1\n[{"map":1,"set":5,"at":7,"bytes":8,"shared":3,"no":-6},["Map",2,3],["BigInt","1"],' +
    '{"__proto___":4},1,["Set",-3,6],-0.5,["Date","1970-01-01T00:00:00.000Z"],[9,12],["Buffer",10],' +
    '["Uint8Array",11],["ArrayBuffer","YQ=="],["Uint16Array",13],["ArrayBuffer","AgA="]]';
  assert.equal(bytesOf(state).toString(), text);
  assert.deepEqual(await restored(Buffer.from(text), Object.freeze({ old: 1 })), state);
  const licence = await readFile(new URL("LICENSE-DEVALUE", import.meta.resolve("quorate/raft.wasm")), "utf8");
  assert.match(licence, /Permission is hereby granted/);
});

test("what a snapshot would change is refused with its path", async () => {
  class Account {}
  const pool = new Uint8Array(4);
  const chain = (levels) => (levels === 1 ? {} : { next: chain(levels - 1) });
  for (const [state, message] of [
    [{ accounts: new Map([["ann", [new Account()]]]) }, /`state.accounts.get\("ann"\)\[0\]` is an instance of Account/],
    [new Map([[new Account(), 1]]), /`state.keys\(\)\[0\]` is an instance/],
    [{ "a b": new Set([1, () => {}]) }, /`state\["a b"\].values\(\)\[1\]` is a function/],
    [{ cache: new (class Cache extends Map {})() }, /`state.cache` is an instance of Cache/],
    [{ child: Object.create({ inherited: 1 }) }, /`state.child` is an instance/],
    [{ weak: new WeakMap() }, /instance of WeakMap/],
    [{ pattern: /a/g }, /instance of RegExp/],
    [{ id: Symbol("id") }, /`state.id` is a symbol/],
    [{ [Symbol("key")]: 1 }, /`Symbol\(key\)`/],
    [Object.defineProperty({}, "total", { get: () => 1, enumerable: true }), /has a getter.*`total`/],
    [Object.defineProperty({}, "hidden", { value: 1 }), /`hidden`/],
    [{ match: /a/.exec("a") }, /`state.match` has the extra property `index`/],
    [Object.assign(new Map(), { limit: 1 }), /extra property `limit`/],
    ...[new Uint8Array(8), new Float64Array(5000), Buffer.alloc(5000), new ArrayBuffer(1), Array(20_000).fill(0)]
      .concat(new DataView(new ArrayBuffer(1)))
      .map((list) => [{ ring: Object.assign(list, { used: 0 }) }, /`state.ring` has the extra property `used`/]),
    [{ long: [...Array(20_000).keys(), () => {}] }, /`state.long\[20000\]` is a function/],
    [{ long: Object.assign(Array(20_000).fill(0, 1), { used: 0 }) }, /`state.long` has the extra property/],
    [{ all: pool, part: pool.subarray(3) }, /`state.part` shares its bytes/],
    [{ shared: new Uint8Array(new SharedArrayBuffer(1)) }, /`state.shared` is in a shared or resizable buffer/],
    [chain(501), /`state.next.next.*…` is nested 500 levels deep/],
    [5, /must be an object/],
  ]) {
    assert.throws(() => bytesOf(state), { code: "bad-argument", message });
  }
  for (const state of [chain(500), [pool.subarray(0, 2), pool.subarray(2)]]) {
    assert.deepEqual(await restored(bytesOf(state)), state);
  }
});

/** A machine that sets a key of a `Map`. The value "promise" puts one there. */
function store() {
  const state = { values: new Map() };
  const apply = ([key, value]) => void state.values.set(key, value === "promise" ? Promise.resolve() : value);
  return { state, apply };
}

test("a state reaches a new member and survives a restart, with equal snapshots", LIMIT, async (t) => {
  const nodes = await Nodes.start(t, 1, { machine: store(), snapshotBytes: 0, divergence: "stop" });
  const [leader] = nodes.all;
  await leader.propose(["b", 1]);
  await leader.propose(["a", JSON.parse('{ "__proto__": 2 }')]);
  await leader.checkpoint();
  const expected = [["b", 1], ["a", { ["__proto__"]: 2 }]];
  for (const join of [true, false]) {
    const { state, apply } = store();
    const node = await nodes.open(2, { machine: { state, apply }, join });
    await leader.changeMembers({ learner: 2 });
    assert.deepEqual(await node.read(() => [...state.values]), expected);
    await node.checkpoint();
    await node.close();
  }
  assert.deepEqual(leader.divergences(), []);
});

test("a state that cannot be saved keeps the log, and is refused at a start", LIMIT, async (t) => {
  const nodes = await Nodes.start(t, 1, { machine: store() });
  await nodes.all[0].propose(["kept", 1]);
  await nodes.all[0].propose(["later", "promise"]);
  await assert.rejects(nodes.all[0].checkpoint(), { code: "snapshot-failed", message: /state.values.get\("later"\)/ });
  await nodes.all[0].close();
  const initial = { state: { url: new URL("ws://127.0.0.1") }, apply() {} };
  await assert.rejects(nodes.open(1, { machine: initial }), { code: "bad-argument", message: /`state.url`/ });
  const machine = store();
  const node = await nodes.open(1, { machine });
  assert.deepEqual(await node.read(() => [...machine.state.values.keys()]), ["kept", "later"]);
  await node.propose(["later", 2]);
  await until(node, () => node.status().snapshotIndex > 0);
});

test("a new field of the initial state survives an older snapshot, and a deleted one stays deleted", LIMIT, async (t) => {
  const apply = (state) => (key) => (key === "spent" ? delete state.spent : (state[key] = (state[key] ?? 0) + 1));
  const machineWith = (state) => ({ state, apply: apply(state) });
  const old = await startHost(t, "create", { machine: machineWith({ first: 0, spent: 5, last: 0 }) });
  for (const key of ["last", "spent", "other"]) await old.propose(key);
  await old.checkpoint();
  await old.close();
  for (const added of [11, 12]) {
    const state = { first: 0, added: 10, spent: 5, last: 0 };
    const host = await startHost(t, "open", { machine: machineWith(state), storage: old.storage });
    await host.propose("added");
    assert.deepEqual(Object.entries(state), Object.entries({ first: 0, added, last: 1, other: 1 }));
    await host.checkpoint();
    await host.close();
  }
});

test("a new machine around a used state does not take that for its initial one", LIMIT, async (t) => {
  const state = {};
  const machine = () => ({ state, apply: (key) => (state[key] = (state[key] ?? 0) + 1) });
  const first = await startHost(t, "create", { machine: machine() });
  await first.propose("early");
  await first.checkpoint();
  await first.propose("late");
  await first.close();
  const second = await startHost(t, "open", { machine: machine(), storage: first.storage });
  assert.deepEqual(await second.read(() => state), { early: 1, late: 1 });
});

test("a machine with data beside `state` is refused at the start, with the name of the field", LIMIT, async (t) => {
  class Ledger {}
  class Emitting extends EventEmitter {
    state = {};
    apply() {}
  }
  const beside = (fields) => ({ state: {}, apply() {}, ...fields });
  for (const [machine, name] of [
    [beside({ ledger: new Ledger() }), "ledger"],
    [beside({ limit: 5 }), "limit"],
    [beside({ later: undefined }), "later"],
    [beside({ listeners: [() => {}] }), "listeners"],
    [beside({ [Symbol("own")]: 1 }), "Symbol(own)"],
    [new Emitting(), "_events"],
  ]) {
    const message = new RegExp(RegExp.escape(`the field \`${name}\` beside`));
    await assert.rejects(startHost(t, "create", { machine }), { code: "bad-argument", message });
  }
  const machine = Object.defineProperty(beside({ usesContext: true, size: () => 0 }), "total", { get: () => 1 });
  await (await startHost(t, "create", { machine })).checkpoint();
});

test("a field that `apply` adds beside `state` keeps the log", LIMIT, async (t) => {
  const machine = () => ({
    state: {},
    apply(name) {
      return (this.names ??= new Set()).add(name).size;
    },
  });
  const first = await startHost(t, "create", { machine: machine() });
  await first.propose("ann");
  await assert.rejects(first.checkpoint(), { code: "snapshot-failed", message: /the field `names`/ });
  await first.close();
  assert.equal(await (await startHost(t, "open", { machine: machine(), storage: first.storage })).propose("bob"), 2);
});

test("a write to an object that a restore has replaced keeps the log", LIMIT, async (t) => {
  const direct = () => ({
    state: { count: 0, inner: { count: 0 } },
    apply() {
      return ++this.state.count + ++this.state.inner.count;
    },
  });
  // A restore refills a state in place unless that is sealed, and always replaces the objects inside it.
  for (const prepare of [(state) => state, Object.seal]) {
    function throughVariables() {
      const inner = { count: 0 };
      const state = prepare({ count: 0, inner });
      return { state, apply: () => ++state.count + ++(prepare === Object.seal ? state.inner : inner).count };
    }
    const first = await startHost(t, "create", { machine: throughVariables() });
    await first.propose(1);
    await first.checkpoint();
    await first.close();
    const second = await startHost(t, "open", { machine: throughVariables(), storage: first.storage });
    await second.propose(1);
    await assert.rejects(second.checkpoint(), { code: "snapshot-failed", message: /through `machine.state`/ });
    await second.close();
    const fixed = await startHost(t, "open", { machine: direct(), storage: first.storage });
    assert.equal(await fixed.propose(1), 6);
    await fixed.checkpoint();
  }
});

test("a write to a replaced object is noticed in every kind of state", LIMIT, async (t) => {
  for (const around of [(inner) => [inner], (inner) => new Map([["inner", inner]]), (inner) => new Set([inner])]) {
    function machine() {
      const inner = { count: 0 };
      return { state: around(inner), apply: () => ++inner.count };
    }
    const first = await startHost(t, "create", { machine: machine() });
    await first.propose(1);
    await first.checkpoint();
    await first.close();
    const second = await startHost(t, "open", { machine: machine(), storage: first.storage });
    await second.propose(1);
    await assert.rejects(second.checkpoint(), { code: "snapshot-failed", message: /through `machine.state`/ });
    await second.close();
  }
});

test("an initial state that contains itself is saved again after a restore", LIMIT, async (t) => {
  function machine() {
    const state = { count: 0 };
    state.child = { parent: state };
    return { state, apply: () => ++state.child.parent.count };
  }
  const storage = storageOf();
  for (const count of [1, 2, 3]) {
    const host = await startHost(t, count === 1 ? "create" : "open", { machine: machine(), storage });
    assert.equal(await host.propose(1), count);
    await host.checkpoint();
    await host.close();
  }
});

test("a change before `apply` throws is kept, by a replay and by a snapshot", LIMIT, async (t) => {
  const state = () => ({ attempts: 0 });
  function apply() {
    throw new Error(`attempt ${++this.state.attempts}`);
  }
  let host = await startHost(t, "create", { machine: { state: state(), apply } });
  for (const attempt of [1, 2, 3]) {
    await assert.rejects(host.propose(1), { code: "command-refused", message: new RegExp(`attempt ${attempt}`) });
    if (attempt === 2) await host.checkpoint();
    await host.close();
    host = await startHost(t, "open", { machine: { state: state(), apply }, storage: host.storage });
  }
});

test("a machine that gives up its own format reads its old snapshot with `restore`", LIMIT, async (t) => {
  let host = await startHost(t, "create", { machine: counter() });
  await host.propose(5);
  const { storage } = host;
  async function restart(restore) {
    const state = { count: 0 };
    const machine = { state, apply: (by) => (state.count += by), restore: restore?.bind(undefined, state) };
    host = await startHost(t, "open", { machine, storage });
  }
  await host.checkpoint();
  await host.close();
  await assert.rejects(restart(), { message: /keep its `restore`/ });
  for (const expected of [6, 7]) {
    await restart((state, bytes) => (state.count = Number(Buffer.from(bytes))));
    assert.equal(await host.propose(1), expected);
    await host.checkpoint();
    await host.close();
  }
});

test("a machine with `state` and its own `snapshot` keeps its format", LIMIT, async (t) => {
  const first = await startHost(t, "create", { machine: { ...counter(), state: new WeakMap() } });
  await first.propose(5);
  await first.checkpoint();
  await first.close();
  assert.equal(await (await startHost(t, "open", { machine: counter(), storage: first.storage })).propose(1), 6);
});
