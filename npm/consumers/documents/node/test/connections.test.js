// Documents that are connected: tabs, the browser's database.

import assert from "node:assert/strict";
import { before, test } from "node:test";

import "fake-indexeddb/auto";
import { Doc, init } from "quorate";
import { Exchange } from "quorate/exchange";
import { storeInBrowser } from "quorate/indexeddb";
import { connectTabs } from "quorate/tabs";

before(() => init());

/** Waits until two documents are equal: they tell each other by messages, which take a moment. */
function equal(left, right) {
  const text = (doc) => JSON.stringify(doc);
  return new Promise((resolve) => {
    const ends = [];
    const check = () => {
      if (text(left) !== text(right) || text(left) === "{}") return;
      ends.forEach((end) => end());
      resolve(left.toJSON());
    };
    ends.push(left.on("update", check), right.on("update", check));
    check();
  });
}

test("tabs tell each other what is new, and who is here", async () => {
  const [left, right] = [new Doc(), new Doc()];
  left.list("l").push("before");
  const tabs = [connectTabs(left, "trip"), connectTabs(right, "trip")];
  assert.deepEqual(await equal(left, right), { l: ["before"] });
  right.list("l").push("after");
  assert.deepEqual(await equal(left, right), { l: ["before", "after"] });
  const seen = new Promise((resolve) => right.presence.on(() => resolve([...right.presence.all.values()])));
  left.presence.set({ name: "Ada" });
  assert.deepEqual(await seen, [{ name: "Ada" }]);
  tabs.forEach((tab) => tab.close());
  assert.equal(right.presence.all.size, 0);
});

test("a lost message is made up for", () => {
  const docs = [new Doc(), new Doc()];
  let isLossy = false;
  const sides = [];
  const queue = [];
  docs.forEach((doc, at) =>
    sides.push(new Exchange(doc, (message) => isLossy || queue.push([1 - at, message]))),
  );
  const deliver = () => {
    while (queue.length > 0) {
      const [to, message] = queue.shift();
      sides[to].receive(message);
    }
  };
  sides[0].start();
  deliver();
  isLossy = true;
  docs[0].list("l").push(1);
  docs[1].list("l").push("x");
  isLossy = false;
  docs[0].list("l").push(2);
  deliver();
  assert.deepEqual(docs[0].toJSON(), docs[1].toJSON());
  assert.equal(docs[0].list("l").length, 3);
});

test("the browser's database gets what a document had before", async () => {
  const doc = new Doc();
  doc.list("l").push("before");
  const store = await storeInBrowser(doc, "early");
  doc.list("l").push("after");
  await store.close();
  const [again, other] = [new Doc(), new Doc()];
  await (await storeInBrowser(again, "early")).close();
  assert.deepEqual(again.toJSON(), { l: ["before", "after"] });
  await (await storeInBrowser(other, "early")).delete();
});

test("the browser's database has everything that any tab has stored", async () => {
  const open = async () => {
    const doc = new Doc();
    return [doc, await storeInBrowser(doc, "trip")];
  };
  const [[left, leftStore], [right, rightStore]] = [await open(), await open()];
  // More than become one record, in turns.
  for (let i = 0; i < 150; i++) {
    left.map("m").set(`left${i}`, i);
    right.map("m").set(`right${i}`, i);
  }
  await Promise.all([leftStore.close(), rightStore.close()]);
  const [again, store] = await open();
  assert.equal(again.map("m").size, 300);
  const [other, otherStore] = [new Doc(), await storeInBrowser(new Doc(), "trip to another place")];
  assert.deepEqual(other.toJSON(), {});
  await otherStore.close();
  await store.delete();
  const [empty, last] = await open();
  assert.deepEqual(empty.toJSON(), {});
  await last.close();
});
