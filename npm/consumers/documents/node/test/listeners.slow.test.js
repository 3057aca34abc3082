// Listeners without values, and those of one container, compared with the full events of the whole document.

import assert from "node:assert/strict";
import { before, test } from "node:test";

import { Doc, init, shared } from "quorate";
import { snapshot } from "quorate/snapshot";

import { editAtRandom, generator, replicas, send } from "../replicas.js";

before(() => init());

function briefly({ old, new: value, ...rest }) {
  if (rest.delta) return { kind: "text", ...rest };
  if ("from" in rest) return { kind: "move", ...rest };
  return { kind: old === undefined ? "add" : value === undefined ? "delete" : "update", ...rest };
}

function concerns(own, { path, from }) {
  const isOnTheWay = path.every((key, depth) => depth >= own.length || key.split(":")[0] === own[depth]);
  return isOnTheWay && (path.length > own.length || from === undefined);
}

/** Adds a listener to a random container, which need not exist. */
function listenAtRandom(doc, random) {
  const id = doc.list("cards").idOf(random(4));
  const [map, outer] = id ? [doc.list("cards").map(id), ["cards", id]] : [doc.map("board"), ["board"]];
  const [container, path] = [
    [{ on: (...rest) => doc.on("change", ...rest) }, []],
    [doc.list("cards"), ["cards"]],
    [map, outer],
    [map.list("notes"), [...outer, "notes"]],
    [map.map("style"), [...outer, "style"]],
    [map.counter("votes"), [...outer, "votes"]],
    [map.setOf("tags"), [...outer, "tags"]],
    [map.flag("done"), [...outer, "done"]],
  ][random(8)];
  const [values, heard] = [random(2) === 0, []];
  return { path, values, heard, stop: container.on((changes) => heard.push(changes), { values }) };
}

function edit(doc, random) {
  const choice = random(40);
  if (choice === 0) doc.map("cards").set("namesake", random(2) || undefined);
  else if (choice < 4) doc.map("board").map("style").text("font").insert(0, "é");
  else if (choice === 4) doc.map("board").set("title", new Uint8Array([random(9)]));
  else editAtRandom(doc, random);
}

test("every form of listener agrees with the full events", () => {
  const kinds = new Set();
  for (let seed = 0; seed < 20; seed++) {
    const [random, authors, observers] = [generator(seed), replicas(2), replicas(3)];
    const [oracle, steps] = [new Doc(), []];
    oracle.on("change", (changes) => steps.push(changes));
    authors[0].on("update", (update) => [oracle, ...observers].forEach((doc) => doc.apply(update)));
    const histories = authors.map((doc) => doc.keepHistory());
    const listeners = [];
    for (let step = 0; step < 100; step++) {
      if (random(3) === 0) listeners.push(listenAtRandom(observers[random(3)], random));
      if (listeners.length > 5) listeners.splice(random(6), 1)[0].stop();
      const one = random(2);
      if (random(8) === 0) histories[one].undo();
      else authors[one].transact(() => Array.from({ length: 1 + random(5) }, () => edit(authors[one], random)));
      if (random(3) === 0) send(authors[one], authors[1 - one]);
      for (const { path, values, heard } of listeners) {
        const own = steps.map((all) => all.filter((it) => concerns(path, it))).filter((it) => it.length > 0);
        for (const { kind } of heard.flat()) kinds.add(kind);
        assert.deepEqual(heard.splice(0), values ? own : own.map((it) => it.map(briefly)), `seed ${seed}, ${path}`);
      }
      steps.length = 0;
    }
  }
  assert.deepEqual(kinds, new Set([undefined, "add", "update", "delete", "move", "text"]));
});

test("only what a listener asks for leaves WebAssembly", (t) => {
  const doc = new Doc();
  const cards = doc.list("cards");
  const [first, second] = [0, 1].map(() => cards.pushMap({ body: shared.text("x".repeat(5_000)) }));
  const parse = t.mock.method(JSON, "parse");
  const bytesOf = (step) => {
    parse.mock.resetCalls();
    doc.transact(step);
    return parse.mock.calls.reduce((sum, call) => sum + call.arguments[0].length, 0);
  };
  first.on(() => {});
  first.text("body").on(() => {});
  snapshot(doc.map("settings"));
  assert.equal(bytesOf(() => second.set("done", true).text("body").insert(0, "a")), 0);
  assert.ok(bytesOf(() => [first.set("done", true), second.set("note", "x".repeat(5_000))]) < 100);
  snapshot(doc);
  assert.ok(bytesOf(() => cards.move(second.id, 0)) < 100);
  const stop = cards.on(([change]) => assert.notEqual(change.old, change.new));
  assert.ok(bytesOf(() => cards.move(second.id, 1)) > 20_000);
  stop();
  stop();
  const deleted = bytesOf(() => cards.delete(second.id));
  assert.ok(deleted > 0 && deleted < 100);
});

test("listeners are called in the order in which they were added, and the document calls each once", () => {
  const [doc, calls] = [new Doc(), []];
  const whole = () => calls.push("document");
  doc.map("a").map("b").on(() => calls.push("inner"), { values: false });
  doc.on("change", whole);
  doc.map("a").on(() => calls.push("outer"));
  doc.on("change", whole);
  doc.map("a").map("b").set("c", 1);
  assert.deepEqual(calls, ["inner", "document", "outer"]);
});

test("a listener hears no step that ended before it was added, with or without others", () => {
  for (const values of [undefined, false, true]) {
    const [doc, heard] = [new Doc(), []];
    if (values !== undefined) doc.on("change", () => {}, { values });
    doc.map("trigger").on(() => {
      doc.list("queue").push("before");
      doc.list("queue").on(([change]) => heard.push(change.new));
      doc.list("queue").push("after");
    });
    doc.map("trigger").set("a", 1);
    assert.deepEqual(heard, ["after"]);
  }
});

test("a listener that is added during a step hears only the later edits, and the others hear the step whole", () => {
  for (const hasOther of [false, true]) {
    const [doc, whole, copies] = [new Doc(), [], []];
    const [list, text] = [doc.list("list"), doc.text("text")];
    if (hasOther) doc.on("change", (changes) => whole.push(changes.length));
    const append = (letter) => {
      list.push(letter);
      text.insert(text.length, letter);
      const copy = { list: list.toJSON(), text: `${text}` };
      list.on((changes, origin) => origin === "me" && copy.list.push(...changes.map((change) => change.new)));
      text.on((delta) => (copy.text += delta.at(-1).insert));
      copies.push(copy);
    };
    for (const letters of ["abc", "de"]) doc.transact(() => [...letters].forEach(append), "me");
    assert.deepEqual(copies, Array(5).fill({ list: [..."abcde"], text: "abcde" }));
    assert.deepEqual(whole, hasOther ? [4, 3] : []);
  }
});

test("arguments and events of any length cross whole", () => {
  const [doc, other] = replicas(2);
  let last;
  doc.on("update", (update) => other.apply(update));
  other.on("change", (changes) => ([last] = changes));
  for (const length of [0, 80, 81, 330, 345, 2_720, 2_730, 5_450, 5_460, 16_384, 400_000]) {
    for (const letter of "a€\ufeff\0") {
      const string = `b${letter.repeat(length)}`;
      doc.map("map").set("text", shared.text(string));
      assert.deepEqual(last, { path: ["map", "text"], new: string });
      doc.map("map").set(string, shared.text(letter));
      assert.deepEqual(last, { path: ["map", string], new: letter });
      doc.map("map").set(string, letter + string);
      assert.equal(last.new, letter + string);
      doc.map("map").clear();
    }
  }
});
