// A store in IndexedDB among other tabs, and in a tab that closes.

import assert from "node:assert/strict";
import { test } from "node:test";

import "fake-indexeddb/auto";
import { Doc, init } from "quorate";
import { storeInBrowser } from "quorate/indexeddb";

import { contentsOf, defer, enter, fakePage, serve, until, visit } from "../hosts.js";

await init();

async function openTab(t, name) {
  const doc = new Doc();
  const store = await storeInBrowser(doc, name, { onError() {} });
  // The stores do not keep Node running while their messages travel.
  const timer = setInterval(() => {}, 1_000);
  defer(t, () => clearInterval(timer));
  defer(t, () => store.close());
  return { doc, store };
}

/** Returns a function that tells whether the browser would ask before it closes the page. */
function watchUnload(t) {
  const fire = fakePage(t);
  return () => {
    let asks = false;
    fire("beforeunload", { preventDefault: () => (asks = true) });
    return asks;
  };
}

test("an open tab uploads the edits of a tab that closed while offline", async (t) => {
  const server = await serve(t);
  const [open, closed] = [await openTab(t, "upload"), await openTab(t, "upload")];
  const history = open.doc.keepHistory();
  closed.doc.text("note").insert(0, "Written offline");
  await closed.store.close();
  await until(open.doc, () => open.doc.text("note").length > 0);
  await visit(t, server, "/upload", { doc: open.doc }).connection.saved;
  assert.deepEqual(await contentsOf(server, "upload"), { note: "Written offline" });
  assert.equal(history.canUndo, false);
});

test("three tabs converge through merges and pruning, and then stop writing", async (t) => {
  const tabs = [await openTab(t, "busy"), await openTab(t, "busy"), await openTab(t, "busy")];
  const expected = {};
  for (let step = 0; step < 300; step++) {
    const { doc, store } = tabs[step % 3];
    doc.map("m").set(`${step % 30}`, (expected[step % 30] = step));
    if (step % 70 === 0) doc.prune();
    if (step % 4 > 0) await store.saved;
  }
  const isComplete = (doc) => Object.entries(expected).every(([key, value]) => doc.map("m").get(key) === value);
  for (const { doc } of tabs) await until(doc, () => isComplete(doc));
  for (const { store } of tabs) await store.saved;
  const { mock } = t.mock.method(IDBObjectStore.prototype, "add");
  for (const { store } of tabs) await store.close();
  assert.equal(mock.callCount(), 0);
  assert.deepEqual((await openTab(t, "busy")).doc.toJSON(), { m: expected });
});

test("the browser asks before it closes a page with edits that are not stored, and only then", async (t) => {
  const asks = watchUnload(t);
  const { doc, store } = await openTab(t, "unload");
  assert.equal(asks(), false);
  doc.list("l").push("tent");
  assert.equal(asks(), true);
  await store.saved;
  assert.equal(asks(), false);

  const { mock } = t.mock.method(IDBObjectStore.prototype, "add", () => {
    throw new DOMException("full", "QuotaExceededError");
  });
  doc.list("l").push("stove");
  await assert.rejects(store.saved, { code: "storage-failed" });
  assert.equal(asks(), true);
  mock.restore();
  await store.saved;
  assert.equal(asks(), false);

  doc.list("l").push("deleted");
  await store.delete();
  assert.equal(asks(), false);
});

test("an update from a server causes no question", async (t) => {
  const [asks, server] = [watchUnload(t), await serve(t)];
  const [{ doc }, other] = [await openTab(t, "remote"), await enter(t, server, "/remote")];
  await visit(t, server, "/remote", { doc }).connection.synced;
  const asked = new Promise((resolve) => doc.on("change", () => resolve(asks())));
  other.doc.list("l").push("tent");
  assert.equal(await asked, false);
});
