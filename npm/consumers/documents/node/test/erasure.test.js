// After `sweep()` and `prune()`, no store has deleted data, and no new client is sent any.

import assert from "node:assert/strict";
import { readFile, readdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { after, test } from "node:test";

import "fake-indexeddb/auto";
import { Doc, init, shared } from "quorate";
import { storeInBrowser } from "quorate/indexeddb";

import { defer, enter, save, serve, visit } from "../hosts.js";
import { Postgres } from "../postgres.js";
import { send } from "../replicas.js";
import { storagesOn } from "../storages.js";

await init();
const database = await Postgres.create();
after(() => database.remove());

/** Each starts with another letter, because neighbouring keys are stored without their common prefix. */
const MARKS = ["key", "value", "text", "element", "item", "counter", "flag", "hidden", "replaced", "undone"].map(
  (name) => `${name}~secret`,
);
const [KEY, VALUE, TEXT, ELEMENT, ITEM, COUNTER, FLAG, HIDDEN, REPLACED, UNDONE] = MARKS;

/** Writes every mark, and deletes it after `saved()` has resolved. */
async function writeAndDelete(doc, saved) {
  const [map, other] = [doc.map("m"), new Doc()];
  // This makes snapshots worth compressing.
  map.set("padding", "padding ".repeat(5_000));
  map.set(KEY, VALUE);
  map.counter(COUNTER).add(1);
  map.set(FLAG, shared.flag(true));
  for (const key of ["a", "b"]) map.set(key, shared.map());
  doc.text("t").insert(0, `(${TEXT})`);
  doc.set("s").add(ELEMENT);
  doc.list("l").push(ITEM, "stays");
  await saved();
  other.apply(doc.deltaSince());
  other.map("m").map("a").set("x", HIDDEN);
  other.map("m").map("b").text("x").insert(0, REPLACED);
  other.list("l").move(0, 1);
  for (const key of [KEY, COUNTER, FLAG, "a"]) map.delete(key);
  map.set("b", null);
  doc.text("t").delete(1, TEXT.length);
  doc.set("s").delete(ELEMENT);
  doc.list("l").delete(0);
  doc.apply(other.deltaSince(doc.version()));
  const history = doc.keepHistory();
  map.set(UNDONE, shared.map({ notes: shared.text("new") }));
  history.undo();
  await saved();
}

/** The marks in some updates, as they are and decompressed, or in other bytes. */
function marksIn(updates, others = []) {
  const all = new Doc();
  const decoded = updates.flatMap((update) =>
    [all, new Doc()].map((doc) => {
      doc.apply(update);
      return doc.deltaSince();
    }),
  );
  const bytes = Buffer.concat([...updates, ...decoded, ...others]);
  return MARKS.filter((mark) => bytes.includes(mark));
}

const SEARCHES = {
  async directory({ dir }) {
    const read = (name) => readFile(join(dir, "trip", name));
    const files = (await readdir(join(dir, "trip"))).filter((name) => !name.startsWith("lock-"));
    const updates = [];
    for (let rest = await read("journal"); rest.length > 0; rest = rest.subarray(4 + rest.readUInt32LE())) {
      if (rest.readUInt32LE() > 6) updates.push(rest.subarray(9, 3 + rest.readUInt32LE()));
    }
    return marksIn(updates, await Promise.all(files.map(read)));
  },
  async postgres({ postgres }) {
    const rows = await database.sql(`SELECT encode(bytes, 'hex') FROM ${postgres.schema}.updates ORDER BY number`);
    return marksIn(rows.split("\n").map((row) => Buffer.from(row, "hex")));
  },
};

async function erase(server) {
  const { doc, release } = await server.open("trip");
  doc.sweep();
  doc.prune();
  await release();
}

for (const [kind, create] of Object.entries(storagesOn(database))) {
  test(`${kind}: erased data is neither stored nor sent by any server`, async (t) => {
    const { options } = await create(t);
    const first = await serve(t, options);
    const second = options.postgres ? await serve(t, options) : first;
    const ada = await enter(t, second, "/trip");
    const found = new Set();
    await writeAndDelete(ada.doc, async () => {
      await ada.connection.saved;
      for (const mark of await SEARCHES[kind](options)) found.add(mark);
    });
    assert.deepEqual(found, new Set(MARKS));
    if (options.dir) await writeFile(join(options.dir, "trip", "journal.torn"), VALUE);
    const [contents, offline] = [ada.doc.toJSON(), Doc.load(ada.doc.deltaSince())];

    await erase(first);
    assert.deepEqual(await SEARCHES[kind](options), []);
    await save(await enter(t, second, "/trip", { doc: offline }), "b", null);
    assert.deepEqual(await SEARCHES[kind](options), []);
    for (const server of [first, second]) {
      const { doc } = await enter(t, server, "/trip");
      assert.deepEqual([doc.toJSON(), marksIn([doc.deltaSince()])], [contents, []]);
    }
  });

  test(`${kind}: an erasure that cannot be written is reported, and costs no reader`, async (t) => {
    const { options, fail } = await create(t);
    const server = await serve(t, options);
    const ada = await enter(t, server, "/trip");
    await save(ada, KEY);
    ada.doc.map("m").delete(KEY);
    await save(ada, "tent");
    const repair = await fail();
    await assert.rejects(erase(server), { code: "storage-failed" });
    assert.deepEqual((await enter(t, server, "/trip")).doc.toJSON(), { m: { tent: true } });
    assert.deepEqual([ada.errors.all, await SEARCHES[kind](options)], [[], [KEY]]);
    await repair();
    await erase(server);
    assert.deepEqual(await SEARCHES[kind](options), []);
  });
}

for (const name of ["here", "elsewhere"]) {
  test(`IndexedDB loses the data that was first erased ${name}`, async (t) => {
    const resultOf = (request) => new Promise((resolve) => (request.onsuccess = () => resolve(request.result)));
    const doc = new Doc();
    const store = await storeInBrowser(doc, name);
    defer(t, () => store.delete());
    const records = await resultOf(indexedDB.open("quorate"));
    const own = IDBKeyRange.bound([name], [name, []]);
    const search = async () =>
      marksIn(await resultOf(records.transaction("updates").objectStore("updates").getAll(own)));
    const author = name === "here" ? doc : new Doc();
    const saved = () => {
      doc.apply(author.deltaSince());
      return store.saved;
    };
    await writeAndDelete(author, saved);
    assert.deepEqual(await search(), MARKS);
    author.sweep();
    author.prune();
    await saved();
    if (author !== doc) assert.equal(doc.prune(), 0);
    await store.close();
    assert.deepEqual(await search(), []);
  });
}

test("redo restores an import whose keys were erased", () => {
  const doc = new Doc();
  const history = doc.keepHistory();
  doc.map("m").set(UNDONE, shared.map({ a: shared.text("new"), b: shared.list([1]), c: shared.counter(2) }));
  const contents = doc.toJSON();
  history.undo();
  doc.sweep();
  doc.prune();
  assert.deepEqual(marksIn([doc.deltaSince()]), []);
  history.redo();
  assert.deepEqual(doc.toJSON(), contents);
});

for (const [kind, storage] of Object.entries(storagesOn(database))) {
  test(`with ${kind}, a new client takes no hidden edit away from an undo`, async (t) => {
    const server = await serve(t, (await storage(t)).options);
    const deleter = await enter(t, server, "/roster");
    await save(deleter, KEY, shared.map());
    deleter.doc.map("m").map(KEY).set("note", "as deleted");
    const offline = Doc.load(deleter.doc.encode());
    offline.map("m").map(KEY).set("note", HIDDEN);
    const history = deleter.doc.keepHistory();
    deleter.doc.map("m").delete(KEY);
    await deleter.connection.saved;
    const early = await enter(t, server, "/roster");
    await visit(t, server, "/roster", { doc: offline }).connection.saved;

    for (const reader of [early, await enter(t, server, "/roster")]) await save(reader, "seen");
    await save(deleter, "seen");
    history.undo();
    assert.deepEqual(deleter.doc.toJSON().m[KEY], { note: HIDDEN });
  });
}

const COPIES = {
  encode: (doc) => doc.encode(),
  encodeCompact: (doc) => doc.encodeCompact(),
  encodePacked: (doc) => doc.encodePacked(),
  "deltaSince without a version": (doc) => doc.deltaSince(),
  "deltaSince for a new replica": (doc) => doc.deltaSince(new Doc().version()),
};

/** Returns three replicas. One has deleted a record while another edited it, and the third has received both. */
function withHiddenEdit() {
  const [deleter, editor, behind] = [new Doc(), new Doc(), new Doc()];
  deleter.map("m").map(KEY).set("note", "as deleted");
  send(deleter, editor);
  editor.map("m").map(KEY).set("note", HIDDEN);
  deleter.map("m").delete(KEY);
  for (const doc of [deleter, editor]) send(doc, behind);
  return [deleter, editor, behind];
}

for (const [way, copyOf] of Object.entries(COPIES)) {
  test(`${way} on a replica that is behind deletes no edit of a record that was created again`, () => {
    const [deleter, editor, behind] = withHiddenEdit();
    deleter.map("m").map(KEY).set("again", true);
    send(editor, deleter);
    send(deleter, editor);
    const copy = copyOf(behind);
    for (const doc of [deleter, editor]) {
      doc.apply(copy);
      send(behind, doc);
      assert.deepEqual(doc.toJSON(), { m: { [KEY]: { again: true, note: HIDDEN } } });
    }
  });

  test(`${way} has no hidden edit after a sweep`, () => {
    const doc = withHiddenEdit()[2];
    assert.equal(doc.sweep(), true);
    const plain = Buffer.from(Doc.load(copyOf(doc)).deltaSince());
    assert.deepEqual([plain.includes(KEY), plain.includes(HIDDEN)], [false, false]);
  });
}
