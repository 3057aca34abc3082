// The records of deletions in both kinds of storage, and in exports and imports.

import assert from "node:assert/strict";
import { readdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { after, test } from "node:test";

import { Doc, init } from "quorate";

import { run } from "../command.js";
import { Recorder, enter, fileHandlePrototype, namesOf, save, serve } from "../hosts.js";
import { Postgres } from "../postgres.js";
import { storageAt, storagesOn, write } from "../storages.js";

await init();
const database = await Postgres.create();
after(() => database.remove());

const STORAGES = storagesOn(database);
const put = (key) => (doc) => doc.map("m").set(key, true);
/** Whether a record is the version of `doc`, or a later one. */
const covers = (record, doc) => doc.deltaSince(record) === undefined;

function testEach(title, body) {
  for (const [kind, create] of Object.entries(STORAGES)) {
    test(`${kind}: ${title}`, async (t) => {
      const { options } = await create(t);
      await body(t, await storageAt(t, options), options);
    });
  }
}

testEach("records outlive restarts, new documents and further deletions", async (t, storage, options) => {
  for (const name of ["Trip", "旅".repeat(300)]) {
    assert.deepEqual(await storage.status(name), { exists: false, deletions: [] });
    const first = await write(storage, name, put("tent"));
    assert.equal(await storage.delete(name), true);
    assert.deepEqual(await namesOf(storage, ""), []);
    const second = await write(storage, name, put("map"));
    assert.deepEqual([second.doc.toJSON(), second.deletions.length], [{ m: { map: true } }, 1]);
    assert.deepEqual([await storage.delete(name), await storage.delete(name)], [true, false]);

    const { exists, deletions } = await (await storageAt(t, options)).status(name);
    assert.deepEqual([exists, deletions.length, deletions[0]], [false, 3, second.deletions[0]]);
    const covered = [first.doc, second.doc].flatMap((doc) => deletions.map((record) => covers(record, doc)));
    assert.deepEqual(covered, [true, false, false, false, true, false]);
  }
  assert.deepEqual(await namesOf({ list: storage.listDeleted.bind(storage) }, ""), ["Trip", "旅".repeat(300)]);
});

testEach("fill receives the records, and can supply the first update", async (t, storage) => {
  await storage.delete("trip");
  const [copy, seen] = [new Doc(), []];
  put("tent")(copy);
  const early = copy.version();
  put("map")(copy);
  const fillWith = (update) => ({ fill: async (doc, records) => (seen.push(records.length), put("no")(doc), update) });
  await assert.rejects(write(storage, "trip", undefined, fillWith(copy.deltaSince(early))), { code: "bad-bytes" });
  assert.equal((await storage.status("trip")).exists, false);
  const { doc } = await write(storage, "trip", undefined, fillWith(copy.deltaSince()));
  assert.deepEqual([doc.toJSON(), seen], [copy.toJSON(), [1, 1]]);
});

testEach("delete ends the connections and leaves a record, whatever else it is passed", async (t, storage, options) => {
  const server = await serve(t, options);
  for (const [number, rest] of [[], [{ permanent: true }], [{ permanent: false }], [0, []]].entries()) {
    const client = await enter(t, server, `/trip-${number}`);
    await save(client, "tent");
    assert.equal(await server.delete(`trip-${number}`, ...rest), true);
    assert.equal((await client.errors.find()).code, "refused");
    assert.ok(covers((await storage.status(`trip-${number}`)).deletions[0], client.doc));
  }
});

test("directory: a deletion that stops at any write leaves the document or its record", async (t) => {
  const { options } = await STORAGES.directory(t);
  const storage = await storageAt(t, options);
  const prototype = await fileHandlePrototype();
  const { sync } = prototype;
  const outcomes = new Set();
  for (let step = 0, isDone = false; !isDone; step++) {
    const name = `trip-${step}`;
    await write(storage, name, put("tent"));
    await writeFile(join(options.dir, name, "journal.torn"), "contents");
    let left = step;
    const { mock } = t.mock.method(prototype, "sync", async function () {
      if (left-- <= 0) throw new Error("the process stops here");
      return sync.call(this);
    });
    isDone = await storage.delete(name).catch(() => false);
    mock.restore();
    const { exists, deletions } = await storage.status(name);
    assert.equal(deletions.length, exists ? 0 : 1);
    const again = await write(storage, name);
    assert.deepEqual([again.doc.toJSON(), again.deletions], [exists ? { m: { tent: true } } : {}, deletions]);
    assert.equal((await readdir(join(options.dir, name))).includes("journal.torn"), exists);
    outcomes.add(exists);
  }
  assert.equal(outcomes.size, 2);
});

test("postgres: a record covers every edit that another server acknowledged", async (t) => {
  const { options } = await STORAGES.postgres(t);
  const [storage, server] = [await storageAt(t, options), await serve(t, options)];
  for (const name of "abcde") {
    const { doc, connection } = await enter(t, server, `/${name}`);
    const acknowledged = new Recorder();
    const writing = (async () => {
      for (;;) {
        doc.counter("c").add(1);
        await connection.saved;
        acknowledged.add(doc.encode());
      }
    })().catch(() => {});
    await acknowledged.find();
    await Promise.all([storage.delete(name), writing]);
    assert.ok(covers((await storage.status(name)).deletions[0], Doc.load(acknowledged.all.at(-1))));
  }
});

test("postgres: fill runs again if the name is deleted meanwhile", async (t) => {
  const storage = await storageAt(t, (await STORAGES.postgres(t)).options);
  async function fill(doc, deletions) {
    doc.list("seen").push(deletions.length);
    if (deletions.length === 0) await storage.delete("trip");
  }
  const { doc, deletions } = await write(storage, "trip", undefined, { fill });
  assert.deepEqual([doc.toJSON(), deletions.length], [{ seen: [1] }, 1]);
});

test("postgres: a damaged document is not deleted without its record", async (t) => {
  const { options } = await STORAGES.postgres(t);
  const storage = await storageAt(t, options);
  await write(storage, "trip", put("tent"));
  await database.sql(`UPDATE ${options.postgres.schema}.updates SET bytes = substr(bytes, 1, 9)`);
  await assert.rejects(storage.delete("trip"), { code: "bad-bytes" });
  assert.deepEqual(await storage.status("trip"), { exists: true, deletions: [] });
});

/** A directory and a database. `forth` imports the first into the second, and `back` exports the second. */
async function bothStorages(t) {
  const [dir, postgres] = [await STORAGES.directory(t), await STORAGES.postgres(t)];
  return {
    dir: await storageAt(t, dir.options),
    postgres: await storageAt(t, postgres.options),
    forth: () => run(["import", ...dir.flags, ...postgres.flags]),
    back: () => run(["export", ...postgres.flags, "--out", dir.options.dir, "--merge"]),
  };
}

for (const [from, to, copy, copyBack] of [
  ["dir", "postgres", "forth", "back"],
  ["postgres", "dir", "back", "forth"],
]) {
  test(`from ${from} to ${to}: an old copy does not return, and the records delete it`, async (t) => {
    const { [from]: live, [to]: backup, [copy]: backUp, [copyBack]: restore } = await bothStorages(t);
    for (const name of ["gone", "reused"]) await write(live, name, put("secret"));
    await backUp();
    for (const name of ["gone", "reused", "never", "never"]) await live.delete(name);
    await write(live, "reused", put("fresh"));

    const restored = await restore();
    assert.equal(restored.stderr.match(/was skipped, because it was deleted permanently/g).length, 2);
    assert.deepEqual([restored.status, await namesOf(live, "")], [0, ["reused"]]);

    for (const removed of [2, 0]) {
      const { status, stderr } = await backUp();
      assert.deepEqual([status, stderr.split("deleted from the target").length - 1], [0, removed]);
      assert.match(stderr, /ed 1 document and the deletion records of 3 names\n/);
    }
    for (const name of ["gone", "reused", "never"])
      assert.deepEqual(await backup.status(name), await live.status(name));
    for (const each of [live, backup])
      assert.deepEqual((await write(each, "reused")).doc.toJSON(), { m: { fresh: true } });
  });
}

test("a copy that an empty record cannot identify is reported, and neither imported nor deleted", async (t) => {
  const { dir, postgres, forth, back } = await bothStorages(t);
  await write(dir, "trip", put("secret"));
  await postgres.delete("trip");
  for (const command of [forth, back]) {
    const { status, stderr } = await command();
    assert.match(stderr, /"trip" was not .*may be from before that/);
    assert.deepEqual([status, await namesOf(postgres, ""), await namesOf(dir, "")], [1, [], ["trip"]]);
  }
  // The directory has the record now, so its document counts as a later one.
  assert.deepEqual([(await forth()).status, await namesOf(postgres, "")], [0, ["trip"]]);
});
