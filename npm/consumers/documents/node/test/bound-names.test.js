// A `Doc` has one name on each server, in the browser's database, among tabs, and on disk.

import assert from "node:assert/strict";
import { symlink } from "node:fs/promises";
import { join } from "node:path";
import { before, test } from "node:test";

import "fake-indexeddb/auto";
import { Doc, OrSet, init } from "quorate";
import { storeInDirectory } from "quorate/directory";
import { storeInBrowser } from "quorate/indexeddb";
import { connectTabs } from "quorate/tabs";

import { contentsOf, defer, enter, namesOf, save, scratch, serve, visit } from "../hosts.js";

before(() => init());

const SECOND_NAME = { code: "bad-argument", message: /cannot also be .*Doc\.load/ };

test("a Doc connects to one path of a server, in any spelling, and a copy to another", async (t) => {
  const [server, mirror] = [await serve(t), await serve(t)];
  const first = await enter(t, server, "/caf%C3%A9");
  await save(first, "secret");
  first.connection.close();
  const { doc } = first;
  assert.throws(() => visit(t, server, "/other", { doc }), SECOND_NAME);
  await enter(t, server, "/cafe\u0301?again", { doc });
  assert.deepEqual(await namesOf(server), ["café"]);

  await enter(t, mirror, "/mirrored", { doc });
  await enter(t, server, "/copy", { doc: Doc.load(doc.encode()) });
  assert.deepEqual(
    [await contentsOf(mirror, "mirrored"), await contentsOf(server, "copy")],
    [doc.toJSON(), doc.toJSON()],
  );
});

test("a Doc has one name in the browser's database, and one among tabs", async (t) => {
  const doc = new Doc();
  doc.map("m").set("secret", true);
  for (let round = 0; round < 2; round++) {
    await (await storeInBrowser(doc, "own")).close();
    connectTabs(doc, "own tabs").close();
  }
  await assert.rejects(storeInBrowser(doc, "other"), SECOND_NAME);
  assert.throws(() => defer(t, connectTabs(doc, "other").close), SECOND_NAME);
  const other = new Doc();
  await (await storeInBrowser(other, "other")).close();
  assert.deepEqual(other.toJSON(), {});
});

test("connectTabs refuses a missing name, under which all documents would merge", (t) => {
  for (const name of [undefined, null, { id: 1 }, NaN]) {
    assert.throws(() => defer(t, connectTabs(new Doc(), name).close), { code: "bad-argument", message: /name/ });
  }
});

test("a call that fails leaves the Doc without a name", async (t) => {
  const [server, doc] = [await serve(t), new Doc()];
  assert.throws(() => visit(t, server, "/wrong", { doc, sharedSocket: "no URL" }), { message: /sharedSocket/ });
  await enter(t, server, "/right", { doc });
  t.mock.method(indexedDB, "open", () => assert.fail("no database"), { times: 1 });
  await assert.rejects(storeInBrowser(doc, "wrong"), /no database/);
  await (await storeInBrowser(doc, "right")).close();
});

test("something that is no Doc is refused before a channel or a socket opens", (t) => {
  const [set, Opened] = [new OrSet({ node: 1 }), t.mock.fn(class {})];
  const { BroadcastChannel } = globalThis;
  globalThis.BroadcastChannel = Opened;
  defer(t, () => (globalThis.BroadcastChannel = BroadcastChannel));
  assert.throws(() => connectTabs(set, "tags"), { code: "bad-argument" });
  assert.throws(() => visit(t, { port: 1 }, "/tags", { doc: set, WebSocket: Opened }), { code: "bad-argument" });
  assert.equal(Opened.mock.callCount(), 0);
});

test("a Doc is stored in one directory, under any path, and leaves a second one empty and unlocked", async (t) => {
  const folder = await scratch(t);
  const [own, link, other] = ["own", "link", "other"].map((name) => join(folder, name));
  const doc = new Doc();
  doc.map("m").set("secret", true);
  await (await storeInDirectory(doc, own)).close();
  await symlink(own, link);
  await (await storeInDirectory(doc, link)).close();
  await assert.rejects(storeInDirectory(doc, other), SECOND_NAME);

  const fresh = new Doc();
  await (await storeInDirectory(fresh, other)).close();
  assert.deepEqual(fresh.toJSON(), {});
});
