// Updates: their size, their order, and how conflicts between them are resolved.

import assert from "node:assert/strict";
import { before, test } from "node:test";

import { Doc, init } from "quorate";

import { editAtRandom, generator, mockClock, replicas, send, sync, updatesOf } from "../replicas.js";

before(() => init());

const HOUR = 3_600_000;

test("the size of an update does not depend on the number of replicas", () => {
  const [alone, crowded] = replicas(2);
  replicas(40).forEach((visitor, index) => {
    visitor.map("visits").set(`${index}`, true);
    send(visitor, crowded);
  });
  const [small, large] = [alone, crowded].map((doc) => {
    const updates = updatesOf(doc);
    for (const value of [1, 2]) doc.map("m").set("k", value);
    return updates[1].length;
  });
  // Replica IDs are random, and their encodings differ by a few bytes.
  assert(large <= small + 8, `${small} bytes with one replica, ${large} with 41`);
});

test("updates in reverse order wait, and are applied with their own origins when the first arrives", () => {
  const [writer, reader] = replicas(2);
  const updates = updatesOf(writer);
  for (let item = 0; item < 100; item++) writer.list("l").push(item);
  const origins = [];
  reader.on("change", (_, origin) => origins.push(origin));
  for (let index = 99; index > 0; index--) assert.equal(reader.apply(updates[index], index), false);
  assert.deepEqual(reader.toJSON(), {});
  assert.equal(reader.apply(updates[0], 0), true);
  assert.deepEqual(reader.toJSON(), writer.toJSON());
  assert.deepEqual(origins, [...updates.keys()]);
});

test("more than 4 MiB of updates can wait", () => {
  const [writer, reader] = replicas(2);
  const updates = updatesOf(writer);
  writer.map("files").set("index", 0);
  for (const name of ["a", "b", "c"]) writer.map("files").set(name, new Uint8Array(1_500_000));
  for (const update of updates.reverse()) reader.apply(update);
  assert.deepEqual([...reader.map("files").keys()], ["a", "b", "c", "index"]);
});

test("shuffled and repeated updates of several replicas give the same contents", () => {
  for (let seed = 0; seed < 3; seed++) {
    const [docs, random] = [replicas(3), generator(seed)];
    const streams = docs.map(updatesOf);
    for (let step = 0; step < 40; step++) {
      editAtRandom(docs[random(3)], random);
      if (random(3) === 0) send(docs[random(3)], docs[random(3)]);
    }
    const [contents, reader] = [sync(...docs), new Doc()];
    const updates = [...streams.flat(), ...streams[0]];
    while (updates.length > 0) reader.apply(updates.splice(random(updates.length), 1)[0]);
    assert.deepEqual(reader.toJSON(), contents, `seed ${seed}`);
  }
});

test("a counter that is cleared while another replica adds keeps only the addition", () => {
  const [ada, bob] = replicas(2);
  ada.counter("score").add(100);
  bob.counter("score").add(20);
  sync(ada, bob);
  const history = ada.keepHistory();
  ada.counter("score").clear();
  bob.counter("score").add(1);
  bob.counter("score").add(2);
  assert.deepEqual(sync(ada, bob), { score: 3 });
  history.undo();
  assert.deepEqual(sync(ada, bob), { score: 123 });
});

test("a write from the future does not decide later conflicts", (t) => {
  const clock = mockClock(t);
  for (const key of ["other", "color"]) {
    const [wrong, ada, bob] = replicas(3);
    clock.now += 50_000 * HOUR;
    wrong.map("m").set(key, "future");
    clock.now -= 50_000 * HOUR;
    sync(wrong, ada, bob);
    for (const color of ["red", "orange", "yellow"]) ada.map("m").set("color", color);
    clock.now += HOUR;
    bob.map("m").set("color", "green");
    assert.equal(sync(wrong, ada, bob).m.color, "green", `after a write to ${key}`);
  }
});
