// A document does not grow by being opened, and the server never writes two events with one ID.

import assert from "node:assert/strict";
import { cp, rm, stat } from "node:fs/promises";
import { join } from "node:path";
import { after, test } from "node:test";

import { Doc, init } from "quorate";

import { scratch, serve } from "../hosts.js";
import { Postgres } from "../postgres.js";
import { sync } from "../replicas.js";
import { storagesOn } from "../storages.js";

const { keepOwnId, reuseOwnId } = await import(new URL("own-ids.js", import.meta.resolve("quorate/server")));

await init();
const database = await Postgres.create();
after(() => database.remove());

const IS_FULL = Number(process.env.QUORATE_EFFORT) >= 100;

/** Opens, edits and releases a document. Returns the ID that wrote, and a copy such as a client would have. */
async function cycle(server, edit) {
  const { doc, release } = await server.open("a");
  edit(doc);
  const result = { id: doc.replica, copy: Doc.load(doc.encode()) };
  await release();
  return result;
}

const add = (element) => (doc) => doc.set("s").add(element);

async function costOf({ dir, postgres }) {
  if (dir) return { bytes: (await stat(join(dir, "a/journal"))).size, rows: 0 };
  const client = await database.connect();
  const text = `SELECT sum(length(bytes))::int AS bytes, count(*)::int AS rows FROM ${postgres.schema}.updates`;
  return (await client.query(text).finally(() => client.end())).rows[0];
}

/** Takes a backup, and returns the function that restores it. */
async function backUp(t, { dir, postgres }) {
  if (postgres) {
    const dump = await database.dump(postgres.schema);
    return () => database.restore(`DROP SCHEMA ${postgres.schema} CASCADE; ${dump}`);
  }
  const backup = await scratch(t);
  await cp(dir, backup, { recursive: true });
  return () => rm(dir, { recursive: true }).then(() => cp(backup, dir, { recursive: true }));
}

/** Each writes "lost" under the server's ID, leaves the storage without it, and returns a replica that has it. */
const LOSSES = {
  async "a restore"(t, server, { options }) {
    const restore = await backUp(t, options);
    const { copy } = await cycle(server, add("lost"));
    await restore();
    return copy;
  },
  async "a deletion and the upload of an old copy"(t, server) {
    const old = await cycle(server, () => {});
    const { copy } = await cycle(server, add("lost"));
    await server.delete("a");
    await cycle(server, (doc) => doc.apply(old.copy.encode()));
    return copy;
  },
  async "an edit through a handle that outlived its server"(t, server) {
    const { doc } = await server.open("a");
    await server.close();
    add("lost")(doc);
    return doc;
  },
  async "a failed save"(t, server, { fail }) {
    const { doc } = await server.open("a");
    const repair = await fail();
    add("lost")(doc);
    await assert.rejects(server.close());
    await repair();
    return doc;
  },
};

for (const [kind, create] of Object.entries(storagesOn(database))) {
  test(`${kind}: opening, editing and releasing adds no IDs, rows or bytes`, async (t) => {
    const { options } = await create(t);
    const servers = [await serve(t, options), await serve(t, options)];
    const first = await cycle(servers[0], (doc) => {
      for (let element = 0; element < 32; element++) add(`tag ${element}`)(doc);
    });
    const young = await costOf(options);
    for (let round = 0; round < (IS_FULL ? 750 : 200); round++) {
      const { id } = await cycle(servers[round % 2], (doc) => {
        assert.ok(doc.tombstoneCount < 128);
        doc.set("s").delete(`tag ${round}`);
        doc.set("s").add(`tag ${round + 32}`);
      });
      assert.equal(id, first.id);
      if (round % 25 !== 24) continue;
      const { bytes, rows } = await costOf(options);
      assert.ok(bytes < young.bytes + 3_000 && rows <= 16, `${bytes} bytes in ${rows} rows, from ${young.bytes}`);
    }
    // A replica that missed the pruned tombstones brings nothing back.
    await cycle(servers[0], (doc) => assert.equal(sync(first.copy, doc).s.length, 32));
  });

  for (const [loss, lose] of Object.entries(LOSSES)) {
    // PostgreSQL's writes are retried for five seconds.
    const skip = kind === "postgres" && loss === "a failed save" && !IS_FULL;
    test(`${kind}: no event ID is used again after ${loss}`, { skip }, async (t) => {
      const storage = await create(t);
      const server = await serve(t, storage.options);
      await cycle(server, add("first"));
      const witness = await lose(t, server, storage);
      const { copy } = await cycle(await serve(t, storage.options), add("next"));
      assert.deepEqual(sync(copy, witness).s.sort(), ["first", "lost", "next"]);
    });
  }
}

test("servers that have a document open at once keep one ID each", async (t) => {
  const postgres = database.newSchema();
  const servers = [await serve(t, { postgres }), await serve(t, { postgres })];
  const ids = new Set();
  for (let round = 0; round < 20; round++) {
    const handles = await Promise.all(servers.map((server) => server.open("a")));
    assert.notEqual(handles[0].doc.replica, handles[1].doc.replica);
    for (const { doc } of handles) {
      doc.counter("edits").add(1);
      ids.add(doc.replica);
    }
    await Promise.all(handles.map(({ release }) => release()));
  }
  assert.equal(ids.size, 2);
  await cycle(servers[0], (doc) => assert.deepEqual(doc.toJSON(), { edits: 40 }));
});

test("the IDs of many documents are kept, but only the latest of one name", () => {
  const keep = (name, last) => keepOwnId(name, { handOver: () => last });
  const offersFor = (name) => {
    const offers = [];
    reuseOwnId(name, { takeOver: (last) => void offers.push(last) });
    return offers;
  };
  for (let number = 0; number < (IS_FULL ? 1_000_000 : 1_000); number++) keep(`many-${number}`, `n1·${number}`);
  assert.deepEqual(offersFor("many-0"), ["n1·0"]);
  for (let number = 0; number < 100; number++) keep("one", `n2·${number}`);
  assert.deepEqual([offersFor("one").length, offersFor("one")[0]], [32, "n2·99"]);
});
