// `RaftHost` on IndexedDB, in Chromium.

import assert from "node:assert/strict";
import { resolve } from "node:path";
import { after, test } from "node:test";

import { chromium } from "playwright-core";
import { build } from "vite";

import { serve } from "../browser.js";

const outDir = resolve("built/hosts");
await build({ root: "hosts", logLevel: "warn", build: { outDir } });
const browser = await chromium.launch({ executablePath: process.env.CHROME });
after(() => browser.close());

/** Returns a function that opens a tab of a new profile. */
async function profile(t) {
  const [url, context] = await Promise.all([serve(t, outDir), browser.newContext()]);
  t.after(() => context.close());
  return async () => {
    const page = await context.newPage();
    await page.goto(url);
    return page;
  };
}

test("workers that are terminated at random moments lose no acknowledged command", async (t) => {
  const page = await (await profile(t))();
  const { acknowledged, reports, errors } = await page.evaluate(async () => {
    const [workers, acknowledged, reports, errors] = [new Map(), [], [], []];
    let [state, starts] = [1, 0];
    const random = (below) => ((state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0) >>> 8) % below;
    const pause = (millis) => new Promise((resolve) => setTimeout(resolve, millis));
    const until = async (isDone) => {
      while (!isDone() && errors.length === 0) await pause(1);
    };
    function restart(id, proposes) {
      workers.get(id)?.terminate();
      workers.delete(id);
      const worker = globalThis.newWorker();
      worker.onerror = ({ message }) => errors.push(message);
      worker.onmessage = ({ data }) => (data.list ? reports : acknowledged).push(data);
      for (const [peer, other] of workers) {
        const { port1, port2 } = new MessageChannel();
        worker.postMessage({ port: port1, peer }, [port1]);
        other.postMessage({ port: port2, peer: id }, [port2]);
      }
      worker.postMessage({ id, name: ++starts, proposes });
      workers.set(id, worker);
    }
    for (const id of [1, 2, 3]) restart(id, true);
    for (let round = 0; round < 20; round++) {
      // One, two or all three at once, and in the first round while they found the group.
      await pause(random(150));
      for (let count = random(3); count >= 0; count--) restart(1 + random(3), true);
      const goal = acknowledged.length + random(30);
      await until(() => acknowledged.length >= goal);
    }
    for (const id of [1, 2, 3]) restart(id, false);
    await until(() => reports.length === 3);
    return { acknowledged, reports, errors };
  });
  assert.deepEqual(errors, []);
  assert.ok(acknowledged.length > 100);
  for (const { list, snapshotIndex } of reports) {
    assert.deepEqual(acknowledged.filter(({ word, position }) => list[position] !== word), []);
    assert.equal(new Set(list).size, list.length);
    assert.ok(snapshotIndex > 0);
  }
});

test("a second tab cannot open a storage until the first has closed it", async (t) => {
  const openTab = await profile(t);
  const [first, second] = [await openTab(), await openTab()];
  const open = () => globalThis.quorate.IndexedDbStorage.open("one").then(() => "open", ({ code }) => code);
  assert.deepEqual([await first.evaluate(open), await second.evaluate(open)], ["open", "directory-in-use"]);
  await first.close();
  assert.equal(await second.evaluate(open), "open");
});

test("a call is atomic, and resolves only after its strict transaction has completed", async (t) => {
  const page = await (await profile(t))();
  const found = await page.evaluate(async () => {
    const { IndexedDbStorage } = globalThis.quorate;
    const [events, { transaction }] = [[], IDBDatabase.prototype];
    IDBDatabase.prototype.transaction = function (...all) {
      const made = transaction.apply(this, all);
      if (made.mode === "readwrite") made.addEventListener("complete", () => events.push(made.durability));
      return made;
    };
    const put = (action, file, byte) => ({ do: action, file, bytes: Uint8Array.of(0, byte).subarray(1) });
    let storage = await IndexedDbStorage.open("files");
    const run = (...all) => storage.run(all).then(() => events.push("resolved"), ({ code }) => events.push(code));
    await run(put("write", "a", 1), put("append", "a", 2), put("write", "b", 3), put("append", "b", 4));
    await run(put("append", "a", 5), put("append", "missing", 6));
    await run({ do: "rename", file: "a", to: "b" }, put("write", "c", 7), put("append", "b", 8));
    await storage.close();
    storage = await IndexedDbStorage.open("files");
    const files = {};
    for (const name of await storage.names()) files[name] = [...(await storage.read(name))];
    await new Promise((resolve) => (indexedDB.deleteDatabase("quorate-storage:files").onsuccess = resolve));
    await run(put("append", "b", 9));
    return { events, files };
  });
  assert.deepEqual(found, {
    events: ["strict", "resolved", "storage-failed", "strict", "resolved", "storage-failed"],
    files: { b: [1, 2, 8], c: [7] },
  });
});

test("version 1 of the database opens", async (t) => {
  const page = await (await profile(t))();
  const journal = await page.evaluate(async () => {
    const request = indexedDB.open("quorate-storage:stored", 1);
    request.onupgradeneeded = () => {
      request.result.createObjectStore("files").put({ id: 4, chunks: 2 }, "journal");
      const chunks = request.result.createObjectStore("chunks");
      chunks.put(Uint8Array.of(1, 2), [4, 0]);
      chunks.put(Uint8Array.of(3), [4, 1]);
    };
    await new Promise((resolve) => (request.onsuccess = resolve));
    request.result.close();
    const storage = await globalThis.quorate.IndexedDbStorage.open("stored");
    return [...(await storage.read("journal"))];
  });
  assert.deepEqual(journal, [1, 2, 3]);
});
