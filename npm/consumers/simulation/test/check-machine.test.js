// `checkMachine` passes correct state machines, and explains what is wrong with others.

import assert from "node:assert/strict";
import { createInterface } from "node:readline";
import { test } from "node:test";

import { checkMachine } from "quorate/simulation";

class Store {
  entries = {};
  revision = 0;

  apply({ key, value }) {
    if (value === 0) throw new Error("zero is not allowed");
    this.entries[key] = value;
    return (this.revision += 1);
  }

  snapshot() {
    return Buffer.from(JSON.stringify(this));
  }

  restore(state) {
    Object.assign(this, JSON.parse(state.toString()));
  }
}

const commands = (random) => ({ key: `é${random.below(4)}`, value: random.below(10) });

/** Checks a store with other methods. */
function check(methods, options) {
  return checkMachine({ machine: () => Object.assign(new Store(), methods), commands, seeds: 5, ...options });
}

const streaming = {
  async *snapshotStream() {
    for (const field of ["entries", "revision"]) yield `${JSON.stringify({ [field]: this[field] })}\n`;
  },
  async restoreStream(input) {
    for await (const line of createInterface({ input })) Object.assign(this, JSON.parse(line));
  },
};

test("correct machines pass, and a seed always executes the same commands", async () => {
  const count = await check({});
  assert.ok(count > 100);
  assert.equal(await check(streaming), count);
  assert.equal((await check({}, { seeds: 2 })) + (await check({}, { seeds: [2, 5] })), count);
  assert.notEqual(await check({}, { faults: { crashes: false, partitions: false } }), count);
  assert.ok(await check({}, { nodes: 1, seeds: 1 }));
});

for (const [name, read] of Object.entries({
  "Math.random()": () => Math.random(),
  "performance.now()": () => performance.now(),
  "Date.now()": () => Date.now(),
  "today's date": () => new Date().toDateString(),
  "a comparison with the present": () => Date.now() > performance.timeOrigin + 3_600_000,
})) {
  test(`${name} in apply is found, and shrunk to one command`, async () => {
    const real = Date;
    function apply({ key }) {
      this.entries[key] = read();
    }
    const message = /^Seed 0: .*not deterministic.*\(1 of .*1\. apply {"key".*states differ.*seeds: \[0, 1\]/s;
    await assert.rejects(check({ apply }), { code: "check-failed", seed: 0, message });
    assert.equal(Date, real);
  });
}

test("a field that is missing from the snapshot is found", async () => {
  function snapshot() {
    return Buffer.from(JSON.stringify({ entries: this.entries }));
  }
  const message = /not restore the whole state.*restores a snapshot.*expected +{"value":2}\s+node \d+ +{"value":1}/s;
  await assert.rejects(check({ snapshot }), { code: "check-failed", message });
});

test("a restore that expects the chunks of the snapshot is found", async () => {
  async function restoreStream(input) {
    for await (const chunk of input) Object.assign(this, JSON.parse(chunk));
  }
  await assert.rejects(check({ ...streaming, restoreStream }), { message: /restoring a snapshot failed: .*JSON/ });
});

test("a machine with `state` passes, and so do asynchronous snapshots", async () => {
  const machine = () => ({
    state: { entries: new Map(), revision: 0n },
    get size() {
      return this.state.entries.size;
    },
    apply({ key, value }) {
      this.state.entries.set(key, new Set([Math.min(value, 9)]));
      return Number((this.state.revision += 1n));
    },
  });
  assert.ok((await check({}, { machine })) > 100);
  async function restore(bytes) {
    await new Promise(setImmediate);
    Store.prototype.restore.call(this, bytes);
  }
  async function snapshot() {
    return Store.prototype.snapshot.call(this);
  }
  assert.ok(await check({ snapshot, restore }, { seeds: 1 }));
});

test("data beside `state` is found", async () => {
  const variable = () => {
    let sum = 0;
    return { state: {}, apply: ({ value }) => (sum += value) };
  };
  const innerObject = () => {
    const entries = new Map();
    return { state: { entries }, apply: ({ key, value }) => void entries.set(key, value) };
  };
  const fieldForReads = () => ({
    state: {},
    apply({ key }) {
      (this.keys ??= new Set()).add(key);
    },
  });
  const instance = () => {
    const state = {};
    return { state, apply: () => void (state.store = new Store()) };
  };
  for (const [machine, message] of [
    [variable, /does not restore the whole state/],
    [innerObject, /does not restore the whole state.*entries: Map\(\d\) { 'é/s],
    [fieldForReads, /the field `keys` beside `state`.*move data into `state`/],
    [instance, /`state.store` is an instance of Store/],
  ]) {
    await assert.rejects(check({}, { machine }), { code: "check-failed", message });
  }
});

test("binary states are shown in hexadecimal", async () => {
  let count = 0;
  const snapshot = () => Uint8Array.of(0, (count += 1));
  await assert.rejects(check({ snapshot }), { message: /expected +00[0-9a-f]{2}\n/ });
});

test("what RaftNode would not accept is reported", async () => {
  for (const [methods, options, message] of [
    [{ apply: () => 1n }, {}, /the result of `apply` is not a JSON value/],
    [{ apply: () => ({ tags: new Set() }) }, {}, /not a JSON value: its field `tags` is of the type Set/],
    [{ apply: async () => 1 }, {}, /must not be asynchronous/],
    [{ snapshot: () => ({}) }, {}, /must consist of Uint8Arrays/],
    [{}, { commands: () => undefined }, /a command must be a JSON value/],
    [{}, { commands: () => ({ until: Infinity }) }, /`until` is Infinity/],
  ]) {
    await assert.rejects(check(methods, options), { code: "check-failed", message });
  }
});

test("options are checked, and so is a generator whose commands all fail", async () => {
  for (const [options, message] of [
    [{ machine: new Store() }, /options.machine must be a function/],
    [{ machine: () => ({ apply() {} }) }, /method `snapshot`/],
    [{ machine: () => Object.assign(new Store(), { usesContext: 0 }) }, /must be true or false/],
    [{ commands: [] }, /options.commands/],
    [{ nodes: 10 }, /from 1 to 9/],
    [{ seeds: [3, 3] }, /options.seeds/],
    [{ seed: 3 }, /no field `seed`/],
    [{ faults: { crash: false } }, /crashes/],
    [{ commands: () => ({ value: 0 }), seeds: 1 }, /threw for every command.*zero is not allowed/],
  ]) {
    await assert.rejects(check({}, options), { code: "bad-argument", message });
  }
});

test("the entry point for browsers says that it needs Node", async () => {
  const browser = await import(new URL("index.js", import.meta.resolve("quorate/simulation")));
  await assert.rejects(browser.checkMachine({}), { code: "unsupported", message: /needs Node/ });
});
