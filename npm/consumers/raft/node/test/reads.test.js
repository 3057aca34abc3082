// A read of a managed machine returns a copy.

import assert from "node:assert/strict";
import { test } from "node:test";

import { LIMIT, counter, internal } from "../nodes.js";
import { startHost } from "../ports.js";
import { generate, observe } from "../states.js";

const { copyOf } = await internal("../host/copy.js");

test("a caller can neither change the state through a result, nor see it change", LIMIT, async (t) => {
  const host = await startHost(t, "create");
  const list = () => host.machine.state.list;
  for (const word of ["a", "b"]) await host.propose(word);
  const results = [];
  for (const read of [host.read, host.readLocal, host.waitFor]) results.push(await read.call(host, list));
  for (const read of [host.read, host.readLocal]) results.push(await read.call(host, async () => list()));
  for (const result of results) result.reverse();
  await host.propose("c");
  assert.deepEqual(results, Array(5).fill(["b", "a"]));
  assert.deepEqual(list(), ["a", "b", "c"]);
});

test("an iterator yields copies of what the state held at the read", LIMIT, async (t) => {
  const state = { map: new Map(), set: new Set(), list: [] };
  function apply(key) {
    const row = { count: 1 };
    state.map.set(key, row);
    state.set.add(row);
    state.list.push(row);
  }
  const host = await startHost(t, "create", { machine: { state, apply } });
  function* rows() {
    yield* state.list;
  }
  await host.propose("a");
  const views = [() => state.map.values(), () => state.set.keys(), () => state.list.values(), rows];
  const results = await Promise.all([...views, () => rows().filter(Boolean)].map((view) => host.read(view)));
  results.push((await host.read(() => ({ inner: state.map.values() }))).inner);
  await host.propose("b");
  for (const result of results) assert.deepEqual(result.map((row) => row.count++).toArray(), [1]);
  assert.deepEqual(state.list, [{ count: 1 }, { count: 1 }]);

  function* reusing(row = {}) {
    for (row.key of state.map.keys()) yield row;
  }
  assert.deepEqual([...(await host.read(() => reusing()))], [{ key: "a" }, { key: "b" }]);
});

test("a result is copied as soon as its view or condition returns", LIMIT, async (t) => {
  const host = await startHost(t, "create");
  for (const read of [host.read, host.readLocal, host.waitFor]) {
    const jobs = ["a"];
    const view = () => {
      // The earliest moment at which a later command could change the result.
      queueMicrotask(() => jobs.pop());
      return jobs;
    };
    assert.deepEqual(await read.call(host, view), ["a"], read.name);
  }
});

test("a machine with its own format returns what the view does", LIMIT, async (t) => {
  const [host, value] = [await startHost(t, "create", { machine: counter() }), {}];
  for (const read of [host.read, host.readLocal, host.waitFor]) assert.equal(await read.call(host, () => value), value);
});

test("the copy of a generated state is equal, and shares no object with it", () => {
  for (let seed = 1; seed <= 1000; seed++) {
    const state = generate(seed);
    const [copy, own, copied] = [copyOf(state), new Map(), new Map()];
    assert.deepEqual(observe(copy, copied), observe(state, own), `seed ${seed}`);
    const buffers = new Set([...own.keys()].map((it) => it.buffer).filter(Boolean));
    assert.ok(![...copied.keys()].some((it) => own.has(it) || buffers.has(it.buffer)), `seed ${seed}`);
  }
});

test("what a state cannot hold is passed through, and the rest of the result is still copied", () => {
  class Report {}
  const [others, list] = [[new Report(), () => {}, /a/, new Error("e"), Symbol("s"), new URL("ws://127.0.0.1")], [1]];
  const key = Symbol("key");
  const copy = copyOf({ others, [key]: list, match: /(?<all>a)/.exec("a"), get now() { return list.length; } });
  others.forEach((other, at) => assert.equal(copy.others[at], other));
  list.push(2);
  assert.deepEqual([copy[key], copy.match.groups.all, copy.now], [[1], "a", 2]);
});

test("a very deep, long or sparse value is copied", () => {
  let deep = {};
  for (let level = 0; level < 100_000; level++) deep = { deep };
  const long = Array.from({ length: 20_000 }, () => ({}));
  const sparse = Object.assign([], { 1e9: 1, length: 2 ** 32 - 1 });
  const copy = copyOf({ deep, long, sparse });
  let levels = 0;
  for (let [own, copied] = [deep, copy.deep]; own.deep && own !== copied; levels++) {
    [own, copied] = [own.deep, copied.deep];
  }
  assert.equal(levels, 100_000);
  assert.ok(long.every((item, at) => typeof copy.long[at] === "object" && copy.long[at] !== item));
  assert.deepEqual([copy.sparse.length, Object.entries(copy.sparse)], [2 ** 32 - 1, [["1000000000", 1]]]);
});
