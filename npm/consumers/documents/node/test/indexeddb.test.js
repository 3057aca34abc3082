// A document in IndexedDB: closing pages, a full quota, a closed database, deletions, and compaction.

import assert from "node:assert/strict";
import { once } from "node:events";
import { before, test } from "node:test";

import { forceCloseDatabase } from "fake-indexeddb";
import "fake-indexeddb/auto";
import { Doc, init } from "quorate";
import { storeInBrowser } from "quorate/indexeddb";
import { connectTabs } from "quorate/tabs";

import { Recorder, defer, fakePage, until } from "../hosts.js";

before(() => init());

async function read(name) {
  const doc = new Doc();
  await (await storeInBrowser(doc, name)).close();
  return doc.toJSON();
}

function resultOf(request) {
  return new Promise((resolve) => (request.onsuccess = () => resolve(request.result)));
}

/** Makes one request on the object store, as another tab would. */
async function inOtherTab(request) {
  const database = await resultOf(indexedDB.open("quorate"));
  const result = await resultOf(request(database.transaction("updates", "readwrite").objectStore("updates")));
  database.close();
  return result;
}

const recordsOf = (name) => inOtherTab((store) => store.getAll(IDBKeyRange.bound([name], [name, []])));

async function writeRecords(doc, store, count) {
  for (let key = 0; key < count; key++) {
    doc.map("m").set(`${key}`, key);
    await store.saved;
  }
}

test("writes start at once, without waiting for earlier ones, and on pagehide", async (t) => {
  const [fire, doc] = [fakePage(t), new Doc()];
  const store = await storeInBrowser(doc, "burst");
  const { mock } = t.mock.method(IDBDatabase.prototype, "transaction");
  for (let key = 0; key < 50; key++) doc.map("m").set(`${key}`, key);
  await undefined;
  assert.equal(mock.callCount(), 1);
  assert.deepEqual(mock.calls[0].arguments[2], { durability: "strict" });
  doc.map("m").set("last", 1);
  fire("pagehide");
  assert.equal(mock.callCount(), 2);
  await store.close();
  await store.saved;
  assert.deepEqual(await read("burst"), doc.toJSON());
});

test("a transaction that aborts after its request succeeded is an error, and is made up for", async (t) => {
  const [doc, errors] = [new Doc(), new Recorder()];
  const store = await storeInBrowser(doc, "quota", { onError: errors.add });
  const { add } = IDBObjectStore.prototype;
  const mocks = [
    t.mock.method(IDBTransaction.prototype, "commit", () => {}),
    t.mock.method(IDBObjectStore.prototype, "add", function (...values) {
      const request = add.apply(this, values);
      request.onsuccess = () => this.transaction.abort();
      return request;
    }),
  ];
  doc.map("m").set("lost", 1);
  await assert.rejects(store.saved, { code: "storage-failed" });
  assert.equal((await errors.find()).name, "AbortError");
  for (const { mock } of mocks) mock.restore();
  doc.map("m").set("later", 1);
  await store.saved;
  assert.deepEqual(await read("quota"), { m: { later: 1, lost: 1 } });
  await store.close();
});

const LOSSES = {
  "closed by the browser": async (database) => {
    const closed = once(database, "close");
    forceCloseDatabase(database);
    await closed;
  },
  "closed without an event": (database) => database.close(),
};

for (const [name, lose] of Object.entries(LOSSES)) {
  test(`a database that is ${name} is opened again and gets the whole document`, async (t) => {
    const doc = new Doc();
    const { mock } = t.mock.method(IDBDatabase.prototype, "transaction");
    const store = await storeInBrowser(doc, name);
    await writeRecords(doc, store, 1);
    await inOtherTab((records) => records.delete(IDBKeyRange.bound([name], [name, []])));
    await lose(mock.calls[0].this);
    doc.map("m").set("after", 1);
    await store.saved;
    assert.deepEqual(await read(name), { m: { 0: 0, after: 1 } });
    await store.close();
  });
}

/** A document with a store, which has saved one edit. */
async function openTab(t, name) {
  const [doc, errors] = [new Doc(), new Recorder()];
  const store = await storeInBrowser(doc, name, { onError: errors.add });
  defer(t, () => store.close());
  doc.list("l").push("secret");
  await store.saved;
  return { doc, store, errors };
}

const DELETIONS = {
  "delete()": (store) => store.delete(),
  deleteDatabase: () => resultOf(indexedDB.deleteDatabase("quorate")),
};

for (const [name, remove] of Object.entries(DELETIONS)) {
  test(`${name} ends every store of the name, and a new one starts empty`, async (t) => {
    const fire = fakePage(t);
    const [first, second] = [await openTab(t, name), await openTab(t, name)];
    // The stores do not keep Node running while the message travels.
    const timer = setInterval(() => {}, 1_000);
    defer(t, () => clearInterval(timer));
    await remove(first.store);
    assert.equal((await second.errors.find()).code, "deleted");
    second.doc.list("l").push("late");
    fire("pagehide");
    for (const { store } of [first, second]) await assert.rejects(store.saved, { code: "deleted" });
    await assert.rejects(second.store.load(), { code: "deleted" });
    await second.store.close();
    assert.deepEqual([await read(name), second.errors.all.length], [{}, 1]);
    await openTab(t, name);
    assert.deepEqual(await read(name), { l: ["secret"] });
  });
}

for (const [name, lose] of Object.entries(LOSSES)) {
  test(`a store whose database is cleared and ${name} ends, even if the name is in use again`, async (t) => {
    const { mock } = t.mock.method(IDBDatabase.prototype, "transaction");
    const old = await openTab(t, `cleared and ${name}`);
    const database = mock.calls[0].this;
    await inOtherTab((records) => records.clear());
    t.mock.method(BroadcastChannel.prototype, "postMessage", () => {});
    await openTab(t, `cleared and ${name}`);
    await lose(database);
    old.doc.list("l").push("late");
    await assert.rejects(old.store.saved, { code: "deleted" });
    assert.equal((await old.errors.find()).code, "deleted");
    assert.deepEqual(await read(`cleared and ${name}`), { l: ["secret"] });
  });
}

test("tabs sync again after a store has found its database intact", async (t) => {
  const { mock } = t.mock.method(IDBDatabase.prototype, "transaction");
  const [{ doc }, other] = [await openTab(t, "intact"), new Doc()];
  for (const each of [doc, other]) defer(t, connectTabs(each, "intact").close);
  await until(other, () => other.list("l").length === 1);
  const opening = indexedDB.open("quorate");
  await resultOf(opening);
  // The store's own request ends only when the test lets it.
  const held = { result: opening.result };
  t.mock.method(indexedDB, "open", () => held, { times: 1 });
  await LOSSES["closed by the browser"](mock.calls[0].this);
  const { mock: posts } = t.mock.method(BroadcastChannel.prototype, "postMessage");
  const channel = new BroadcastChannel("quorate:intact");
  defer(t, () => channel.close());
  doc.list("l").push("mine");
  await undefined;
  assert.equal(posts.callCount(), 0);
  other.list("l").push("theirs");
  await once(channel, "message");
  await new Promise(setImmediate);
  held.onsuccess();
  for (const each of [doc, other]) await until(each, () => each.list("l").length === 3);
});

test("a tab with an empty document syncs again after its connection was closed", async (t) => {
  const { mock } = t.mock.method(IDBDatabase.prototype, "transaction");
  const [doc, other] = [new Doc(), new Doc()];
  const store = await storeInBrowser(doc, "empty");
  defer(t, () => store.close());
  await LOSSES["closed by the browser"](mock.calls[0].this);
  other.list("l").push("theirs");
  for (const each of [doc, other]) defer(t, connectTabs(each, "empty").close);
  await until(doc, () => doc.list("l").length === 1);
  assert.deepEqual(doc.toJSON(), { l: ["theirs"] });
});

test("two tabs can delete a document at once", async (t) => {
  const tabs = [await openTab(t, "both"), await openTab(t, "both")];
  await Promise.all(tabs.map(({ store }) => store.delete()));
  assert.deepEqual(await recordsOf("both"), []);
});

test("a merge keeps the records that arrive meanwhile, and nothing that another tab erases meanwhile", async (t) => {
  t.mock.method(BroadcastChannel.prototype, "postMessage", () => {});
  const slow = await openTab(t, "overlap");
  const fast = await openTab(t, "overlap");
  const { getAll } = IDBObjectStore.prototype;
  const wasRead = Promise.withResolvers();
  const holdResult = function (range) {
    const [request, held] = [getAll.call(this, range), {}];
    request.onsuccess = () => wasRead.resolve(Object.assign(held, { result: request.result }));
    return held;
  };
  t.mock.method(IDBObjectStore.prototype, "getAll", holdResult, { times: 1 });
  slow.doc.prune();
  const held = await wasRead.promise;
  fast.doc.list("l").delete(0, 2);
  fast.doc.prune();
  await fast.store.saved;
  await writeRecords(fast.doc, fast.store, 1);
  held.onsuccess();
  await slow.store.close();
  assert.ok(!Buffer.concat(await recordsOf("overlap")).includes("secret"));
  assert.deepEqual((await read("overlap")).m, { 0: 0 });
});

test("a write that precedes the message of a deletion stores nothing, even if the name is in use again", async (t) => {
  t.mock.method(BroadcastChannel.prototype, "postMessage", () => {});
  const unrelated = await openTab(t, "race 2");
  for (const edit of [(doc) => doc.list("l").push("late"), (doc) => (doc.list("l").delete(0), doc.prune())]) {
    const [first, second] = [await openTab(t, "race"), await openTab(t, "race")];
    await first.store.delete();
    await openTab(t, "race");
    edit(second.doc);
    await assert.rejects(second.store.saved, { code: "deleted" });
    assert.deepEqual([await read("race"), (await recordsOf("race")).length], [{ l: ["secret"] }, 1]);
  }
  await writeRecords(unrelated.doc, unrelated.store, 1);
});

test("a store whose write has failed does not bring back a deleted database", async (t) => {
  const { doc, store } = await openTab(t, "failed");
  const abort = function () {
    this.abort();
  };
  t.mock.method(IDBTransaction.prototype, "commit", abort, { times: 1 });
  doc.list("l").push("lost");
  await assert.rejects(store.saved, { code: "storage-failed" });
  await DELETIONS.deleteDatabase();
  await assert.rejects(store.saved, { code: "deleted" });
  assert.deepEqual(await read("failed"), {});
});

test("a deleted copy leaves the other tabs, so that it cannot fill the next document", async (t) => {
  const [old, next, witness] = [await openTab(t, "tabs"), new Doc(), new Doc()];
  defer(t, connectTabs(old.doc, "tabs").close);
  await DELETIONS.deleteDatabase();
  witness.list("l").push("new");
  for (const doc of [next, witness]) defer(t, connectTabs(doc, "tabs").close);
  for (let length = 1; length < 4; length++) {
    await until(next, () => next.list("l").length >= length);
    witness.list("l").push("new");
  }
  assert.deepEqual([old.doc.toJSON(), next.toJSON().l.includes("secret")], [{ l: ["secret"] }, false]);
});

test("many records are merged, but never with one that is unreadable", async () => {
  const doc = new Doc();
  const store = await storeInBrowser(doc, "many");
  await writeRecords(doc, store, 205);
  assert.ok((await recordsOf("many")).length < 10);
  assert.deepEqual(await read("many"), doc.toJSON());

  const unreadable = Uint8Array.of(255, 255, 255);
  await inOtherTab((records) => records.add(unreadable, ["many", 0, 0]));
  await writeRecords(doc, store, 205);
  await store.close();
  assert.deepEqual((await recordsOf("many"))[0], unreadable);
  await assert.rejects(read("many"), { code: "bad-bytes", message: /"many"/ });
  await store.delete();
  assert.deepEqual(await recordsOf("many"), []);
});

test("the records that version 0.2.0 wrote open", async () => {
  const records = [
    [
      [1798676464352, 0.9091981240958629],
      "UVIDAgAAAAHBpB2gwoAaAAEBGHRvZG9zAAFNAAH/gAFb0HElS4CAAAFSAAgAACJ0ZW50IoK1yfvf+LEGAAAA/unZ",
    ],
    [[1798676464360, 0.05024012625876084], "UVIDQgAAAAHBpB2gwoAaAQUBCm5vdGVzAAH8VAAQBmNyw6htZQERANSN6fsUDAAAAOpBtDc="],
  ];
  assert.deepEqual(await read("released"), {});
  for (const [key, update] of records) {
    await inOtherTab((store) => store.add(Uint8Array.from(Buffer.from(update, "base64")), ["released", ...key]));
  }
  assert.deepEqual(await read("released"), { notes: "crème", todos: ["tent"] });
});

/** Returns a function that counts the transactions that the page has neither committed nor aborted. */
function watchOpenTransactions(t) {
  const begun = t.mock.method(IDBDatabase.prototype, "transaction").mock;
  const [commits, aborts] = ["commit", "abort"].map((name) => t.mock.method(IDBTransaction.prototype, name).mock);
  return () => begun.callCount() - commits.callCount() - aborts.callCount();
}

for (const order of ["edit prune hide", "prune await edit hide", "hide prune await edit", "hide edit prune"]) {
  test(`no edit waits for a read as the page closes: ${order}`, async (t) => {
    const [fire, doc] = [fakePage(t), new Doc()];
    const store = await storeInBrowser(doc, order);
    await writeRecords(doc, store, 2);
    const keysOf = () => inOtherTab((all) => all.getAllKeys(IDBKeyRange.bound([order], [order, []])));
    const before = new Set((await keysOf()).map(String));
    const [adds, countOpen] = [t.mock.method(IDBObjectStore.prototype, "add").mock, watchOpenTransactions(t)];
    for (const action of `${order} await`.split(" ")) {
      if (action === "edit") doc.map("m").set("0", "last");
      if (action === "prune") doc.prune();
      if (action === "hide") fire("pagehide");
      if (action === "await") await undefined;
    }
    const records = adds.calls.filter(({ arguments: [, [name]] }) => name === order);
    assert.deepEqual([records.length, countOpen()], [1, 0]);
    // The page comes back from the browser's cache.
    await store.close();
    await store.saved;
    assert.ok(before.isDisjointFrom(new Set((await keysOf()).map(String))));
    assert.deepEqual(await read(order), doc.toJSON());
  });
}
