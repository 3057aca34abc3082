// `IndexedDbStorage` when the browser closes its connection, and snapshots on a page without HTTPS.
/* global connections, quorate, startHost */

import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { test } from "node:test";

import { LIMIT, profile } from "../browser.js";

test("a host continues when the browser closes its connection, between writes or during one", LIMIT, async (t) => {
  const page = await (await profile(t))();
  const list = await page.evaluate(async () => {
    let host = await startHost({});
    await host.propose("first");
    connections.at(-1).close();
    await host.propose("between");
    const { commit } = IDBTransaction.prototype;
    IDBTransaction.prototype.commit = function () {
      IDBTransaction.prototype.commit = commit;
      this.db.close();
      this.abort();
    };
    await host.propose("during");
    await host.close();
    host = await startHost({});
    return host.read(() => host.state.list);
  });
  assert.deepEqual(list, ["first", "between", "during"]);
});

test("a storage stays closed if its files have changed or are gone, or after `close`", LIMIT, async (t) => {
  const page = await (await profile(t))();
  const found = await page.evaluate(async () => {
    const done = (request) => new Promise((resolve) => (request.onsuccess = () => resolve(request.result)));
    async function change(name, edit) {
      connections.at(-1).close();
      const database = await done(indexedDB.open(`quorate-storage:${name}`));
      await done(edit(database.transaction("files", "readwrite").objectStore("files")));
      database.close();
    }
    const events = {
      shortened: (name) => change(name, (files) => files.put({ id: 1, chunks: 0 }, "journal")),
      replaced: (name) => change(name, (files) => files.put({ id: 2, chunks: 1 }, "journal")),
      added: (name) => change(name, (files) => files.put({ id: 2, chunks: 0 }, "other")),
      evicted: (name) => (connections.at(-1).close(), done(indexedDB.deleteDatabase(`quorate-storage:${name}`))),
      closed: (_, storage) => storage.close(),
    };
    const codes = [];
    for (const [name, happen] of Object.entries(events)) {
      const storage = await quorate.IndexedDbStorage.open(name);
      const run = (action) => storage.run([{ do: action, file: "journal", bytes: Uint8Array.of(1) }]);
      await run("write");
      await happen(name, storage);
      for (const action of ["write", "append"]) codes.push(await run(action).catch(({ code }) => code));
    }
    return { codes, isRecreated: (await indexedDB.databases()).some(({ name }) => name.endsWith("evicted")) };
  });
  assert.deepEqual(found, { codes: Array(10).fill("storage-failed"), isRecreated: false });
});

test("a host stops when the site's storage is cleared, although it writes nothing", LIMIT, async (t) => {
  for (const how of ["by the browser", "by a script"]) {
    const page = await (await profile(t))();
    await page.evaluate(async () => (globalThis.host = await startHost({})).propose("private"));
    if (how === "by a script") await page.evaluate(() => void indexedDB.deleteDatabase("quorate-storage:member"));
    else {
      const session = await page.context().newCDPSession(page);
      const { origin } = new URL(page.url());
      await session.send("Storage.clearDataForOrigin", { origin, storageTypes: "indexeddb" });
    }
    const [reason, read] = await page.evaluate(async () => [
      await globalThis.host.closed.catch(({ code, message }) => `${code}: ${message}`),
      await globalThis.host.readLocal(() => "private").catch(({ code }) => code),
    ]);
    assert.match(reason, /^storage-failed: .*the database was deleted/, how);
    assert.equal(read, "closed");
  }
});

test("a storage takes only bytes, and keeps the file otherwise", LIMIT, async (t) => {
  const page = await (await profile(t))();
  const found = await page.evaluate(async () => {
    const storage = await quorate.IndexedDbStorage.open("files");
    const run = (action, bytes) => storage.run([{ do: action, file: "a", bytes }]).catch(({ code }) => code);
    await run("write", Uint8Array.of(1));
    await run("append", Uint8Array.of(2).buffer);
    const codes = [];
    for (const bytes of ["text", 3, undefined, Uint16Array.of(256), new DataView(new ArrayBuffer(1))]) {
      codes.push(await run("write", bytes), await run("append", bytes));
    }
    return { codes, file: [...(await storage.read("a"))] };
  });
  assert.deepEqual(found, { codes: Array(10).fill("bad-argument"), file: [1, 2] });
});

test("a host on plain HTTP takes and restores snapshots, in the format that Node uses", LIMIT, async (t) => {
  const page = await (await profile(t, "plain.test"))();
  const word = "é".repeat(100_000);
  const found = await page.evaluate(async (word) => {
    const files = new Map();
    function perform({ do: action, file, bytes, to }) {
      if (action === "write") files.set(file, bytes.slice());
      if (action === "append") files.set(file, new Uint8Array([...files.get(file), ...bytes]));
      if (action === "rename") files.set(to, files.get(file));
      if (action === "rename" || action === "remove") files.delete(file);
    }
    const storage = {
      names: async () => [...files.keys()],
      read: async (file) => files.get(file),
      run: async (operations) => operations.forEach(perform),
      async close() {},
    };
    const options = { storage, ports: [new BroadcastChannel("group")] };
    let host = await startHost(options);
    await host.propose(word);
    await host.checkpoint();
    await host.close();
    host = await startHost(options);
    const file = files.get(`snapshot-${host.status().snapshotIndex}`);
    return { isSecureContext, list: await host.read(() => host.state.list), file: file.join() };
  }, word);
  assert.deepEqual([found.isSecureContext, found.list], [false, [word]]);
  const file = Buffer.from(found.file.split(","));
  assert.deepEqual(file.subarray(0, 32), createHash("sha256").update(file.subarray(32)).digest());
  assert.ok(file.toString().endsWith(`quorate-state/1\n[{"list":1},[2],"${word}"]`));
});
