// Documents in IndexedDB while a tab stands still, and after the site's data is cleared.
/* global doc, ended, halt, openDocument, store */

import assert from "node:assert/strict";
import { test } from "node:test";

import { profile } from "../devtools.js";
import { LIMIT } from "../support.js";

/** Runs in a tab. It defines `openDocument`, whose promise `ended` resolves when the document is deleted. */
async function loadPackage() {
  const paths = ["index.js", "documents/sync/indexeddb.js", "documents/sync/tabs.js"];
  const modules = await Promise.all(paths.map((path) => import(`/node_modules/quorate/dist/${path}`)));
  const { Doc, connectTabs, init, storeInBrowser } = Object.assign({}, ...modules);
  await init();
  globalThis.openDocument = async () => {
    const [doc, { promise: ended, resolve }] = [new Doc(), Promise.withResolvers()];
    const store = await storeInBrowser(doc, "trip", { onError: ({ code }) => code === "deleted" && resolve() });
    connectTabs(doc, "trip");
    Object.assign(globalThis, { doc, ended, store });
    return doc.toJSON();
  };
}

async function openTab(open) {
  const tab = await open();
  await tab.evaluate(loadPackage);
  await tab.evaluate(() => openDocument());
  return tab;
}

const add = (tab, item) => tab.evaluate((it) => (doc.list("todos").push(it), store.saved), item);

/** Runs in a tab. It halts the tab when the next request of this kind has succeeded. */
function haltAfter(method) {
  const original = IDBObjectStore.prototype[method];
  IDBObjectStore.prototype[method] = function (...values) {
    IDBObjectStore.prototype[method] = original;
    const request = original.apply(this, values);
    request.addEventListener("success", () => halt());
    return request;
  };
}

test("a tab that stands still while it merges, loads or deletes blocks no other", LIMIT, async (t) => {
  const open = await profile(t);
  const [stuck, front] = [await openTab(open), await openTab(open)];
  await add(stuck, "first");
  const expected = ["first"];
  for (const [method, work] of [
    ["getAll", () => (doc.prune(), store.saved)],
    ["getAll", () => store.load()],
    ["count", () => store.delete()],
  ]) {
    await stuck.evaluate(haltAfter, method);
    const resume = await stuck.haltIn(work);
    expected.push(`item ${expected.length}`);
    await add(front, expected.at(-1));
    assert.deepEqual((await front.evaluate(() => openDocument())).todos.toSorted(), expected);
    await resume();
  }
  await front.evaluate(() => ended);
  assert.deepEqual(await front.evaluate(() => openDocument()), {});
});

test("after a logout, neither an open nor a frozen tab brings the document back", LIMIT, async (t) => {
  const open = await profile(t);
  const [frozen, front] = [await openTab(open), await openTab(open)];
  await add(frozen, "secret");
  await frozen.become("frozen");
  await front.evaluate(() => fetch("/logout").then(() => ended));
  await front.evaluate(() => openDocument());
  await add(front, "next user");
  await frozen.become("active");
  await frozen.evaluate(() => ended);
  await add(front, "later");
  assert.deepEqual(await front.evaluate(() => openDocument()), { todos: ["next user", "later"] });
  assert.deepEqual(await frozen.evaluate(() => doc.toJSON()), { todos: ["secret"] });
});
