// The legacy JSON formats, and their conversion to and from `OrSet`.

import assert from "node:assert/strict";
import { test } from "node:test";

import { Doc, OrSet, init } from "quorate";
import * as legacy from "quorate/legacy";

await init();
assert.throws(() => legacy.readSet("{}"), { code: "not-initialized" });
await legacy.init();

const base64 = (text) => Buffer.from(text).toString("base64");

test("the copies of a legacy set are merged and imported", () => {
  const stale = '{"addSet": {"milk": ["a:1"], "crème": ["a:2"]}, "unknown": 1}';
  const recent = Buffer.from('{"addSet": {"milk": ["a:1"]}, "removeSet": {"milk": ["a:1"]}}');
  const merged = legacy.mergeSets(stale, recent);
  assert.deepEqual(legacy.readSet(merged), { values: ["crème"], tombstoneCount: 1 });

  const saved = legacy.importSet(merged, { node: 7 });
  const set = OrSet.decode(saved);
  assert.deepEqual([set.values(), set.tombstoneCount], [["crème"], 0]);
  assert.deepEqual(Doc.load(saved, { name: "list" }).toJSON(), { list: ["crème"] });

  const other = OrSet.decode(legacy.importSet('{"addSet": {"tea": ["b:1"]}}', { node: 7 }));
  set.apply(other.answer(set.greeting()).bytes);
  assert.deepEqual(set.values(), ["crème", "tea"]);
});

test("exports carry removals with their times, and count what `clear` removed", () => {
  const set = new OrSet({ node: 1, autoPrune: false });
  for (const element of ["milk", "eggs", "tea"]) set.add(element);
  const before = legacy.exportSet(set.encode());
  set.remove("milk", Date.UTC(2025, 0, 15) * 1000);
  const after = legacy.exportSet(set.encodeCompact());
  assert.deepEqual(legacy.readSet(legacy.mergeSets(before.json, after.json)).values, ["eggs", "tea"]);
  assert.deepEqual(Object.values(JSON.parse(after.json).removeTimestamps), ["2025-01-15T00:00:00.0000000+00:00"]);
  set.clear();
  assert.deepEqual([after.unnamed, legacy.exportSet(set.encode()).unnamed], [0, 2]);
});

test("counters keep 64 bits, negative counts and any node name", () => {
  const json = '{"__proto__":-2,"a":9223372036854775807,"b":9223372036854775807}';
  const counter = legacy.readGCounter(json);
  assert.equal(counter.value, 2n ** 64n - 4n);
  assert.equal(legacy.writeGCounter(counter), json);
  assert.equal(legacy.mergeGCounters('{"a":1,"b":5}', '{"a":3}'), '{"a":3,"b":5}');

  const first = legacy.writePnCounter({ positive: { a: 2 }, negative: { a: 1n } });
  assert.deepEqual(JSON.parse(first), { p: base64('{"a":2}'), n: base64('{"a":1}') });
  const merged = legacy.mergePnCounters(first, JSON.stringify({ n: base64('{"b":4}') }));
  assert.deepEqual(legacy.readPnCounter(merged), { positive: { a: 2n }, negative: { a: 1n, b: 4n }, value: -3n });
});

test("registers and batches are written as they were read", () => {
  const timestamp = "2025-01-15T12:00:00.1234567+02:00";
  const register = JSON.stringify({ value: base64("on"), timestamp, nodeId: "a" });
  assert.deepEqual(legacy.readRegister(register), { value: Uint8Array.of(111, 110), timestamp, nodeId: "a" });

  const batch = JSON.stringify([{ key: "switch", value: base64(register), clock: { a: 3 }, lastModified: timestamp }]);
  const items = legacy.readBatch(batch);
  assert.deepEqual(items[0].clock, { a: 3n });
  assert.equal(legacy.writeRegister(legacy.readRegister(items[0].value)), register);
  assert.equal(legacy.writeBatch(items), batch);
});

test("errors say what is wrong and where", () => {
  const item = { key: "a", value: "", clock: {}, lastModified: new Date(0).toISOString() };
  for (const [call, expected] of [
    [() => legacy.readSet('{\n"addSet": 1}'), { code: "bad-bytes", line: 2 }],
    [() => legacy.mergeSets("{}", ""), { code: "bad-bytes", message: /`second`/ }],
    [() => legacy.readBatch('[{}, {"value": "?"}]'), { code: "bad-bytes", message: /item 1: `value` is not base64/ }],
    [() => legacy.readSet({ addSet: {} }), { code: "bad-argument", message: /a string or a Uint8Array/ }],
    [() => legacy.importSet("{}"), { code: "bad-argument", message: /options/ }],
    [() => legacy.exportSet(Uint8Array.of(1)), { code: "bad-bytes" }],
    [() => legacy.writeGCounter({ counts: { a: 2n ** 63n } }), { code: "bad-argument", message: /counts\.a/ }],
    [() => legacy.writeGCounter({ counts: { a: 0.5 } }), { code: "bad-argument", message: /counts\.a/ }],
    [() => legacy.writeBatch([item, { ...item, lastModified: "now" }]), { message: /items\[1\]: lastModified/ }],
  ]) {
    assert.throws(call, expected);
  }
});
