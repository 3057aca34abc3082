// `quorate/crdt`, and how its classes work with those of the main entry point.

import assert from "node:assert/strict";
import { test } from "node:test";

import * as main from "quorate";
import * as crdt from "quorate/crdt";

const { GCounter, LwwRegister, OrSet, PnCounter } = crdt;

/** For each class: an edit by a number, and the value after the edits 1 and 2, of which 2 is later. */
const CLASSES = {
  OrSet: [(set, n) => set.add(`${n}`, n), ["1", "2"]],
  GCounter: [(counter, n) => counter.increment(n, n), 3],
  PnCounter: [(counter, n) => counter.decrement(n, n), -3],
  LwwRegister: [(register, n) => register.set(`${n}`, n), "2"],
};

/** Every pair of a class and the same class from either entry point. */
const PAIRS = Object.keys(CLASSES).flatMap((name) => {
  const variants = [crdt[name], main[name]].filter(Boolean);
  return variants.flatMap((One) => variants.map((Other) => [name, One, Other]));
});

test("the entry point has its own module, and four classes", async () => {
  await main.init();
  for (const name of Object.keys(CLASSES)) {
    assert.throws(() => new crdt[name]({ node: 1 }), { code: "not-initialized", message: new RegExp(name) });
    assert.throws(() => crdt[name].decode(new Uint8Array()), { code: "not-initialized" });
  }
  await crdt.init();
  assert.deepEqual(Object.keys(crdt).sort(), [...Object.keys(CLASSES), "QuorateError", "init"].sort());
  assert.equal(crdt.QuorateError, main.QuorateError);
  assert.equal(PAIRS.length, 10);
});

test("`merge` takes the same class from either entry point, and changes only the receiver", () => {
  for (const [name, One, Other] of PAIRS) {
    const [edit, merged] = CLASSES[name];
    const [one, other] = [new One({ node: 1 }), new Other({ node: 2 })];
    edit(one, 1);
    edit(other, 2);
    const before = other.encode();
    assert.equal(one.merge(other).newEvents, 1);
    assert.deepEqual([one.toJSON(), other.encode()], [merged, before], name);
    assert.deepEqual([one.merge(other).newEvents, one.merge(one).newEvents], [0, 0]);
  }
});

test("saved states and updates pass between the entry points, also after pruning", () => {
  for (const [name, One, Other] of PAIRS) {
    const [edit, merged] = CLASSES[name];
    const [one, twin, behind] = [One, Other, Other].map((Class, at) => new Class({ node: at >> 1, incarnation: 0 }));
    for (const n of [1, 2]) for (const replica of [one, twin]) edit(replica, n);
    assert.deepEqual(one.encode(), twin.encode(), name);
    assert.deepEqual(one.deltaSince(), twin.deltaSince());

    one.prune({ maxTombstones: 0 });
    behind.apply(one.deltaSince(behind.version()).bytes);
    // `decode` also works when it is detached from its class, as in `promise.then(OrSet.decode)`.
    const { decode } = Other;
    const loaded = decode(one.encode());
    assert.ok(loaded instanceof Other);
    assert.notEqual(loaded.replica, one.replica);
    assert.deepEqual([behind.toJSON(), loaded.toJSON(), loaded.merge(twin).newEvents], [merged, merged, 0]);
  }
});

test("`merge` rejects everything else, and changes nothing", () => {
  const all = [OrSet, GCounter, PnCounter, LwwRegister, main.OrSet, main.GCounter];
  for (const Class of all) {
    const replica = new Class({ node: 1 });
    const name = replica[Symbol.toStringTag];
    const otherClasses = all.map((Other) => new Other({ node: 2 })).filter((it) => it[Symbol.toStringTag] !== name);
    const lookalike = { [Symbol.toStringTag]: name, answer: (request) => replica.answer(request) };
    const doc = new main.Doc();
    const values = [undefined, null, 1, "a", [], new Set(), Class, Class.prototype, replica.deltaSince(), doc.set("a")];
    for (const other of [...otherClasses, lookalike, doc, ...values]) {
      const message = new RegExp(`^other must be another ${name}, not `);
      assert.throws(() => replica.merge(other), { name: "QuorateError", code: "bad-argument", message });
    }
    assert.throws(() => replica.merge(replica.encode()), { code: "bad-argument", message: /\.decode`/ });
    assert.deepEqual(replica.version(), {});

    const freed = new Class({ node: 3 });
    freed.free();
    assert.throws(() => replica.merge(freed), { code: "freed" });
    assert.throws(() => freed.merge(replica), { code: "freed" });
  }
});

test("`merge` detects a reused replica ID, and `reconcile` recovers", () => {
  for (const [name, [edit, merged]] of Object.entries(CLASSES)) {
    const [one, other] = [1, 2].map(() => new crdt[name]({ node: 1, incarnation: 0 }));
    edit(one, 1);
    edit(other, 2);
    assert.throws(() => one.merge(other), { code: "replica-reused" }, name);
    one.reconcile(other.deltaSince().bytes);
    other.merge(one);
    assert.deepEqual([one.toJSON(), other.toJSON()], [merged, merged], name);
  }
});

test("the bytes of another class are rejected", () => {
  for (const [name, [edit]] of Object.entries(CLASSES)) {
    const source = new crdt[name]({ node: 1 });
    edit(source, 1);
    for (const Other of [OrSet, GCounter, PnCounter, LwwRegister].filter((Other) => Other !== crdt[name])) {
      const other = new Other({ node: 2 });
      const error = { code: "bad-bytes", message: new RegExp(`another class than ${other[Symbol.toStringTag]}: `) };
      assert.throws(() => Other.decode(source.encode()), error);
      assert.throws(() => other.apply(source.deltaSince().bytes), error);
      assert.throws(() => other.apply(source.answer(other.greeting()).bytes), error);
    }
  }
});

test("bytes that are passed to the wrong method name the right one", () => {
  for (const [name, Class] of PAIRS) {
    const replica = new Class({ node: 1 });
    CLASSES[name][0](replica, 1);
    const request = new Class({ node: 2 }).greeting();
    const methods = { decode: Class.decode, answer: (it) => replica.answer(it), apply: (it) => replica.apply(it) };
    for (const [right, bytes, advice] of [
      ["decode", replica.encode(), `are a saved state, not .*\`${name}.decode\`.*\`merge\``],
      ["answer", request, "are a sync request, not .*`answer`"],
      ["apply", replica.answer(request).bytes, "are an update, not .*`apply`"],
      ["apply", replica.deltaSince().bytes, "are an update, not .*`apply`"],
    ]) {
      for (const wrong of Object.keys(methods).filter((method) => method !== right)) {
        assert.throws(() => methods[wrong](bytes), { code: "bad-bytes", message: new RegExp(advice) });
      }
      assert.throws(() => methods[right](bytes.subarray(0, -1)), { code: "bad-bytes", message: /^(?!these bytes)/ });
    }
    assert.throws(() => replica.apply(replica.deltaSince()), { code: "bad-argument", message: /`update.bytes`/ });
  }
});

test("a set is iterable, and returns every string unchanged", () => {
  const odd = ["", "\0", "\n\t\u001f", '"', "\\", "\u007f", "é", "\u2028", "\ufeff", "\ufffd", "🥚", "\0".repeat(40_000)];
  const elements = [...odd, ...Array.from({ length: 3_000 }, (_, index) => `element "${index}"`)];
  const sorted = elements.toSorted((one, other) => Buffer.from(one).compare(Buffer.from(other)));
  for (const Class of [OrSet, main.OrSet]) {
    const [set, copy] = [1, 2].map((node) => new Class({ node }));
    const dots = elements.map((element) => set.add(element));
    const report = copy.merge(set);
    assert.deepEqual([[...set], Array.from(copy), report.added], [sorted, sorted, sorted]);
    assert.deepEqual(report.inserted.toSorted(), dots.toSorted());

    for (const element of set) set.remove(element);
    assert.deepEqual([copy.merge(set).removed, [...copy]], [sorted, []]);
    assert.throws(() => set.add("\ufffd\ud800"), { code: "bad-argument", message: /lone surrogates/ });
  }
});

test("`merge` passes its time to automatic pruning", () => {
  const source = new OrSet({ node: 1 });
  const elements = Array.from({ length: 9 }, (_, index) => `${index}`);
  for (const method of ["add", "remove"]) for (const element of elements) source[method](element, 1e6);
  const tombstonesAfter = (now) => {
    const set = new OrSet({ node: 2, autoPrune: { maxTombstones: 8, retention: 5e6 } });
    set.merge(source, now);
    return set.tombstoneCount;
  };
  assert.deepEqual([tombstonesAfter(2e6), tombstonesAfter(7e6)], [7, 0]);
});

test("a PN-counter goes below zero, and beyond what a number holds", () => {
  const counter = new PnCounter({ node: 1 });
  counter.increment();
  counter.decrement(3);
  assert.deepEqual([counter.value, counter.decrement(0), JSON.stringify(counter)], [-2n, undefined, "-2"]);
  assert.throws(() => counter.increment(-1), { code: "bad-argument" });
  assert.throws(() => counter.increment(-counter.value), { message: /not 2n: convert it with `Number\(\)`$/ });
  assert.throws(() => counter.apply(counter.deltaSince().bytes.buffer), { message: /in `new Uint8Array\(\)`$/ });
  counter.decrement(Number.MAX_SAFE_INTEGER);
  assert.equal(counter.value, -(2n ** 53n) - 1n);
  assert.throws(() => JSON.stringify(counter), { code: "number-too-large" });
  assert.equal(counter.prune({ maxTombstones: 0 }).tagsRemoved, 2);
});

test("a register prefers a write that has seen the other, and a write over a concurrent `clear`", () => {
  const [fast, slow] = [1, 2].map((node) => new LwwRegister({ node }));
  assert.deepEqual([fast.value, fast.clear(), JSON.stringify(fast)], [undefined, undefined, "null"]);
  fast.set("from a fast clock", 9_000_000);
  slow.merge(fast);
  slow.set("", 1);
  fast.merge(slow);
  assert.equal(fast.value, "");

  slow.set("kept", 2);
  fast.clear(9_000_001);
  assert.equal(fast.value, undefined);
  fast.merge(slow);
  assert.equal(fast.value, "kept");
  assert.throws(() => fast.set(7), { code: "bad-argument", message: "value must be a string, not 7" });
  assert.throws(() => structuredClone(fast), /could not be cloned/);
});
