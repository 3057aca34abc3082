// Machines that were used before, and methods that are asynchronous.

import assert from "node:assert/strict";
import { test } from "node:test";

import { LIMIT, Nodes, counter, signal } from "../nodes.js";
import { listMachine, startHost } from "../ports.js";

const USED = { code: "bad-argument", message: /already executed commands.*create a new machine/ };

function streaming() {
  const { apply, snapshot, restore } = counter();
  const restoreStream = async (stream) => restore(Buffer.concat(await stream.toArray()));
  return { apply, snapshotStream: () => [snapshot()], restoreStream };
}

test("a used machine cannot found a group, and a restart replaces its state", LIMIT, async (t) => {
  const [same, wrapped] = [(it) => it, (it) => ({ ...it })];
  const managed = () => {
    const state = { count: 0 };
    return { state, apply: (by) => (state.count += by) };
  };
  for (const [create, reuse] of [[counter, same], [managed, wrapped], [streaming, same]]) {
    const machine = create();
    const nodes = await Nodes.start(t, 1, { machine });
    await nodes.all[0].propose(100);
    await nodes.all[0].close();
    await assert.rejects(nodes.create(1, { dir: nodes.path("other"), machine: reuse(machine) }), USED);
    assert.equal(await (await nodes.open(1, { machine: reuse(machine) })).propose(1), 101);
  }
});

test("a new machine around used variables executes no command twice", LIMIT, async (t) => {
  const machine = counter();
  const first = await startHost(t, "create", { machine });
  await first.propose(100);
  await first.close();
  const second = await startHost(t, "open", { machine: { ...machine }, storage: first.storage });
  assert.equal(await second.propose(1), 101);
});

test("a snapshot that blocks the node for longer than the election timeout is reported", LIMIT, async (t) => {
  const [{ apply, snapshot, restore }, warnings] = [counter(), []];
  const clock = performance.now.bind(performance);
  let [skipped, duration] = [0, 0];
  t.mock.method(performance, "now", () => clock() + skipped);
  const machine = { apply, restore, snapshot: () => ((skipped += duration), snapshot()) };
  const host = await startHost(t, "create", { machine, electionTimeout: 3600e6, warn: (text) => warnings.push(text) });
  const reported = () => warnings.filter((text) => /blocked this node.*`snapshotStream`/.test(text)).length;
  for (const [milliseconds, expected] of [[1800e3, 0], [3601e3, 1]]) {
    duration = milliseconds;
    await host.checkpoint({ timeout: Infinity });
    assert.equal(reported(), expected);
  }
});

test("a machine that has only restored a snapshot cannot found a group", LIMIT, async (t) => {
  const first = await startHost(t, "create");
  await first.propose("word");
  await first.checkpoint();
  await first.close();
  const second = await startHost(t, "open", { storage: first.storage });
  await second.close();
  await assert.rejects(startHost(t, "create", { machine: second.machine }), USED);
});

test("two nodes cannot run one machine or one `state`", LIMIT, async (t) => {
  const machine = listMachine();
  const host = await startHost(t, "create", { machine });
  for (const shared of [machine, { ...machine }]) {
    await assert.rejects(startHost(t, "create", { machine: shared }), { message: /a node that still runs/ });
  }
  assert.equal(await host.propose("word"), 1);
});

test("later commands wait for an asynchronous `snapshot` and `restore`", LIMIT, async (t) => {
  async function turns() {
    for (let turn = 0; turn < 50; turn++) await new Promise(setImmediate);
  }
  let saving = signal();
  function slow() {
    const { apply, snapshot, restore } = counter();
    return {
      apply,
      snapshot: () => (saving.resolve(), turns().then(snapshot)),
      restore: (bytes) => turns().then(() => restore(bytes)),
    };
  }
  const first = await startHost(t, "create", { machine: slow() });
  await first.propose(100);
  saving = signal();
  await Promise.all([first.checkpoint(), saving.then(() => first.propose(5))]);
  await first.close();
  const { storage } = first;
  const failing = { ...counter(), restore: () => Promise.reject(new Error("cannot decompress")) };
  await assert.rejects(startHost(t, "open", { machine: failing, storage }), /cannot decompress/);
  const second = await startHost(t, "open", { machine: slow(), storage });
  assert.equal(await second.propose(0), 105);
  await turns();
  assert.equal(await second.propose(0), 105);
});

test("`waitFor` refuses an asynchronous condition, and `readLocal` accepts such a view", LIMIT, async (t) => {
  const host = await startHost(t, "create");
  for (const condition of [async () => false, () => Promise.reject(new Error("late")), () => ({ then() {} })]) {
    await assert.rejects(host.waitFor(condition), { code: "bad-argument", message: /make it synchronous/ });
  }
  assert.equal(await host.readLocal(async () => 7), 7);
});

test("timeouts in milliseconds are refused with the right value", LIMIT, async (t) => {
  const nodes = await Nodes.start(t, 1, { timeout: 10_000, electionTimeout: 10_000 });
  for (const option of ["timeout", "electionTimeout"]) {
    const message = new RegExp(`options.${option} is in microseconds.*for 9999 ms, pass 9999000`);
    await assert.rejects(nodes.open(2, { [option]: 9999 }), { code: "bad-argument", message });
  }
});

test("two running nodes cannot share an object inside their states, unless it is frozen", LIMIT, async (t) => {
  const initial = { limits: Object.freeze({ most: 9 }), balances: new Map() };
  const machineWith = (state) => ({ state, apply: (name) => state.balances.set(name, 1).size });
  await startHost(t, "create", { machine: machineWith({ ...initial }) });
  const sharing = startHost(t, "create", { machine: machineWith({ ...initial }) });
  await assert.rejects(sharing, { code: "bad-argument", message: /shares an object.*structuredClone/ });
  const own = await startHost(t, "create", { machine: machineWith({ ...initial, balances: new Map() }) });
  assert.equal(await own.propose("ann"), 1);
});

test("a short timeout names its unit when it passes", LIMIT, async (t) => {
  const nodes = await Nodes.start(t, 2);
  await nodes.all[1].close();
  await assert.rejects(nodes.all[0].propose(1, { timeout: 5000 }), { message: /was 5 ms.*microseconds/ });
});
