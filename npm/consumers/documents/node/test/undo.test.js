// Undo and redo: with one user, with several, and with each option of `keepHistory`.

import assert from "node:assert/strict";
import { before, test } from "node:test";

import { Doc, init } from "quorate";

import { editAtRandom, generator, mockClock, replicas, send, sync } from "../replicas.js";

before(() => init());

/** The contents after each undo, until nothing is left to undo. */
function undoAll(doc, history) {
  const states = [];
  while (history.undo()) states.push(doc.toJSON());
  return states;
}

test("with one user, undo and redo restore every earlier state", () => {
  for (let seed = 0; seed < 3; seed++) {
    const [doc, random] = [new Doc(), generator(seed)];
    const history = doc.keepHistory();
    const states = [JSON.stringify(doc)];
    while (states.length < 25) {
      editAtRandom(doc, random);
      if (JSON.stringify(doc) !== states.at(-1)) states.push(JSON.stringify(doc));
    }
    for (const state of states.slice(0, -1).reverse()) {
      history.undo();
      assert.equal(JSON.stringify(doc), state, `seed ${seed}`);
    }
    for (const state of states.slice(1)) {
      history.redo();
      assert.equal(JSON.stringify(doc), state, `seed ${seed}`);
    }
  }
});

test("an update that is applied within a transaction is not undone", () => {
  const [doc, stored] = replicas(2);
  stored.map("trip").set("city", "Oslo");
  const history = doc.keepHistory();
  doc.transact(() => send(stored, doc));
  assert.equal(history.canUndo, false);

  stored.map("trip").set("days", 3);
  doc.transact(() => {
    doc.map("trip").set("before", true);
    send(stored, doc);
    doc.map("trip").set("after", true);
  });
  assert.deepEqual(undoAll(doc, history), [{ trip: { city: "Oslo", days: 3 } }]);
});

const SHARED_CONTAINERS = {
  list: [(map, name) => map.list("x").push(name), ["bob"]],
  map: [(map, name) => map.map("x").set(name, 1), { bob: 1 }],
  set: [(map, name) => map.setOf("x").add(name), ["bob"]],
  counter: [(map, name) => map.counter("x").add(name === "bob" ? 2 : 5), 2],
  "list within a map": [(map, name) => map.map("x").list("y").push(name), { y: ["bob"] }],
};

for (const [kind, [write, left]] of Object.entries(SHARED_CONTAINERS)) {
  test(`undoing the first write to a ${kind} keeps what another replica wrote into it`, () => {
    for (const isConcurrent of [false, true]) {
      const [ada, bob] = replicas(2);
      const history = ada.keepHistory();
      write(ada.map("m"), "ada");
      sync(ada, bob);
      write(bob.map("m"), "bob");
      if (!isConcurrent) sync(ada, bob);
      history.undo();
      assert.deepEqual(sync(ada, bob), { m: { x: left } }, `concurrent: ${isConcurrent}`);
    }
  });
}

test("undoing an insertion keeps the item with the fields that another replica wrote", () => {
  const [ada, bob] = replicas(2);
  const history = ada.keepHistory();
  const { id } = ada.list("cards").pushMap({ title: "draft" });
  sync(ada, bob);
  bob.list("cards").map(id).set("owner", "bob");
  history.undo();
  assert.deepEqual(sync(ada, bob), { cards: [{ owner: "bob" }] });
  history.redo();
  assert.deepEqual(sync(ada, bob), { cards: [{ owner: "bob", title: "draft" }] });
});

test("undo keeps an element and a flag that another replica set too", () => {
  const [ada, bob] = replicas(2);
  const history = ada.keepHistory();
  for (const doc of [ada, bob]) {
    doc.set("tags").add("urgent");
    doc.flag("open").set(true);
  }
  sync(ada, bob);
  assert.equal(undoAll(ada, history).length, 2);
  assert.deepEqual(sync(ada, bob), { open: true, tags: ["urgent"] });
});

test("undo keeps a value that another replica wrote over it", () => {
  const [ada, bob] = replicas(2);
  ada.map("m").set("color", "red");
  const history = ada.keepHistory();
  ada.map("m").set("color", "green");
  sync(ada, bob);
  bob.map("m").set("color", "blue");
  sync(ada, bob);
  history.undo();
  assert.deepEqual(sync(ada, bob), { m: { color: "blue" } });
});

test("a counter that two replicas delete and restore counts once", () => {
  for (const isConcurrent of [false, true]) {
    const docs = replicas(2);
    docs.forEach((doc, index) => doc.map("poll").counter("yes").add(4 + index));
    sync(...docs);
    const histories = docs.map((doc) => doc.keepHistory());
    for (const doc of docs) doc.map("poll").delete("yes");
    for (const history of histories) {
      if (!isConcurrent) sync(...docs);
      history.undo();
    }
    assert.deepEqual(sync(...docs), { poll: { yes: 9 } }, `concurrent: ${isConcurrent}`);
  }
});

test("undoing the later of two moves leaves the earlier one, live and after a reload", (t) => {
  const clock = mockClock(t);
  const [ada, bob] = replicas(2);
  ada.list("l").push(1, 2, 3, 4);
  sync(ada, bob);
  const history = bob.keepHistory();
  clock.now += 1_000;
  ada.list("l").move(3, 2);
  clock.now += 1_000;
  bob.list("l").move(3, 0);
  assert.deepEqual(sync(ada, bob), { l: [4, 1, 2, 3] });
  history.undo();
  assert.deepEqual(sync(ada, bob), { l: [1, 2, 4, 3] });
  assert.deepEqual(Doc.load(ada.encode()).toJSON(), { l: [1, 2, 4, 3] });
});

test("groupWithin joins steps until a pause or endGroup", (t) => {
  const clock = mockClock(t);
  const doc = new Doc();
  const history = doc.keepHistory({ groupWithin: 500 });
  const type = (pause, text) => {
    clock.now += pause;
    doc.map("m").set("text", text);
  };
  type(0, "a");
  type(400, "ab");
  type(400, "abc");
  type(600, "abcd");
  history.endGroup();
  type(1, "abcde");
  assert.deepEqual(undoAll(doc, history), [{ m: { text: "abcd" } }, { m: { text: "abc" } }, {}]);
  history.redo();
  assert.deepEqual(doc.toJSON(), { m: { text: "abc" } });
});

test("depth drops the oldest steps, and is 200 by default", () => {
  for (const [options, depth] of [
    [{ depth: 2 }, 2],
    [undefined, 200],
  ]) {
    const doc = new Doc();
    const history = doc.keepHistory(options);
    for (let step = 0; step < depth + 3; step++) doc.map("m").set("step", step);
    while (history.undo());
    assert.equal(doc.map("m").get("step"), 2);
  }
});

test("scope records only the edits in its containers, also of a mixed step", () => {
  const doc = new Doc();
  const [notes, settings] = [doc.map("page").list("notes"), doc.map("settings")];
  const history = doc.keepHistory({ scope: [notes] });
  settings.set("zoom", 1);
  doc.map("page").set("title", "Trip");
  assert.equal(history.canUndo, false);
  doc.transact(() => {
    notes.pushMap({ text: "tent" });
    settings.set("zoom", 2);
  });
  assert.deepEqual(undoAll(doc, history), [{ page: { title: "Trip" }, settings: { zoom: 2 } }]);
});

test("origins and ignoreOrigins choose the steps that are recorded", () => {
  const editor = {};
  for (const [options, kept] of [
    [{ origins: [editor] }, ["import", "plain"]],
    [{ origins: [undefined, "import"] }, ["editor"]],
    [{ ignoreOrigins: ["import"] }, ["import"]],
    [{ origins: [editor, "import"], ignoreOrigins: [editor] }, ["editor", "plain"]],
  ]) {
    const doc = new Doc();
    const [history, names] = [doc.keepHistory(options), doc.set("names")];
    names.add("plain");
    doc.transact(() => names.add("editor"), editor);
    doc.transact(() => names.add("import"), "import");
    undoAll(doc, history);
    assert.deepEqual([...names], kept);
  }
});

test("histories with options are independent, and the one without is shared", () => {
  const doc = new Doc();
  assert.equal(doc.keepHistory(), doc.keepHistory());
  const [left, right] = ["left", "right"].map((name) => doc.keepHistory({ scope: [doc.list(name)] }));
  doc.list("left").push(1);
  doc.list("right").push(2);
  left.undo();
  assert.deepEqual(doc.toJSON(), { right: [2] });
  assert.deepEqual([left.canUndo, left.canRedo, right.canUndo, right.canRedo], [false, true, true, false]);
});

test("a history's listener is called when canUndo or canRedo changes", () => {
  const doc = new Doc();
  const [history, heard] = [doc.keepHistory(), []];
  doc.keepHistory({ depth: 1 });
  const stop = history.on(() => heard.push(`${history.canUndo} ${history.canRedo}`));
  doc.list("l").push(1);
  doc.list("l").push(2);
  history.undo();
  history.undo();
  doc.list("l").push(3);
  history.clear();
  stop();
  doc.list("l").push(4);
  assert.deepEqual(heard, ["true false", "true true", "false true", "true false", "false false"]);
});

test("a closed history records nothing, and keepHistory starts another", () => {
  const doc = new Doc();
  const closed = doc.keepHistory();
  doc.list("l").push(1);
  closed.close();
  const history = doc.keepHistory();
  doc.list("l").push(2);
  assert.equal(closed.undo(), false);
  assert.deepEqual(undoAll(doc, history), [{ l: [1] }]);
});

test("listeners get the history as the origin of undo and redo", () => {
  const doc = new Doc();
  const history = doc.keepHistory();
  doc.list("l").push(1);
  const heard = [];
  for (const event of ["update", "change"]) doc.on(event, (_, origin) => heard.push(origin === history));
  history.undo();
  history.redo();
  assert.deepEqual(heard, [true, true, true, true]);
});

test("invalid options are refused by name", () => {
  for (const [options, message] of [
    [{ depth: -1 }, /options\.depth/],
    [{ groupWithin: "500" }, /options\.groupWithin/],
    [{ origins: "editor" }, /options\.origins/],
    [{ captureTimeout: 500 }, /options\.captureTimeout/],
    [{ scope: ["todos"] }, /container/],
  ]) {
    assert.throws(() => new Doc().keepHistory(options), { code: "bad-argument", message });
  }
});

test("undoing everything removes a counter that was redone, or written under two IDs", () => {
  for (const between of [(_, history) => history.undo() && history.redo(), (doc) => doc.handOver()]) {
    const doc = new Doc();
    const [history, votes] = [doc.keepHistory(), doc.map("m").counter("votes")];
    votes.add(2);
    between(doc, history);
    votes.add(3);
    while (history.undo());
    assert.deepEqual(doc.toJSON(), {});
  }
});

test("redo brings back a value that had won a conflict", (t) => {
  const clock = mockClock(t);
  const [ada, bob] = replicas(2);
  ada.map("m").set("k", "first");
  sync(ada, bob);
  const history = ada.keepHistory();
  bob.map("m").set("k", "bob");
  clock.now += 1_000;
  ada.map("m").set("k", "ada");
  sync(ada, bob);
  history.undo();
  history.redo();
  assert.deepEqual(sync(ada, bob), { m: { k: "ada" } });
});

test("an addition can be undone after another replica cleared and restored the counter", () => {
  const docs = replicas(2);
  const [ada, bob] = docs.map((doc) => doc.keepHistory());
  docs[1].counter("c").add(7);
  sync(...docs);
  docs[0].counter("c").clear();
  ada.undo();
  sync(...docs);
  bob.undo();
  assert.equal(sync(...docs).c ?? 0, 0);
});

test("a step that only creates the container around a scope is not recorded", () => {
  const doc = new Doc();
  const page = doc.map("m").map("page");
  const history = doc.keepHistory({ scope: [page.list("notes")] });
  page.set("title", "Trip");
  assert.equal(history.canUndo, false);
});
