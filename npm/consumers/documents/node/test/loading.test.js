// Documents with long texts and packed lists, which can be read before they are fully loaded.

import assert from "node:assert/strict";
import { test } from "node:test";

import { Doc, init } from "quorate";

await init();
const original = new Doc();
original.text("text").insert(0, '\ufeff"😀"\n'.repeat(2_000));
original.list("list").push(...Array.from({ length: 200 }, (_, index) => (index % 3 ? `item ${index}` : index)));
original.map("map").set("bytes", Uint8Array.of(0, 1)).text("note").insert(0, "nested");
original.counter("votes").add(2);
original.set("tags").add("a");

const reads = [
  (doc) => doc.toJSON(),
  (doc) => doc.text("text").toString(),
  (doc) => doc.text("text").length,
  (doc) => doc.text("missing").toString(),
  (doc) => doc.map("map").text("note").toJSON(),
  (doc) => doc.map("map").list("missing").toJSON(),
  (doc) => doc.map("list").toJSON(),
  (doc) => [...doc.list("list").entries()],
  (doc) => [doc.counter("votes").value, doc.set("tags").toJSON()],
  (doc) => doc.version(),
];

for (const encode of ["encode", "encodeCompact", "encodePacked"]) {
  test(`after ${encode}, a document reads, edits and syncs like the original`, () => {
    const bytes = Buffer.from(original[encode]());
    for (const read of reads) assert.deepEqual(read(Doc.load(bytes)), read(original), `${read}`);

    const [doc, other] = [Doc.load(bytes), Doc.load(bytes)];
    bytes.fill(0);
    const text = doc.text("text");
    assert.equal(text.toString().length, 12_000);
    text.delete(1, 11_999);
    other.apply(doc.deltaSince(original.version()));
    for (const each of [doc, other]) assert.deepEqual(each.toJSON(), { ...original.toJSON(), text: "\ufeff" });
  });

  test(`after ${encode}, damage is reported at once, and a freed document says so`, () => {
    const bytes = original[encode]();
    const doc = Doc.load(bytes);
    doc.free();
    assert.throws(() => doc.toJSON(), { code: "freed" });
    bytes[bytes.length - 1] ^= 1;
    assert.throws(() => Doc.load(bytes), { code: "bad-bytes" });
  });
}

test("a list of moved items reads, edits and syncs like the original after every encoding", () => {
  const saved = new Doc();
  const items = Array.from({ length: 300 }, (_, index) => (index % 3 ? `item ${index}` : index));
  saved.list("list").push(...items);
  for (let from = 0; from < 300; from += 2) {
    const to = (from * 7) % 300;
    items.splice(to, 0, ...items.splice(from, 1));
    saved.list("list").move(from, to);
  }
  for (const encode of ["encode", "encodeCompact", "encodePacked"]) {
    const [doc, other] = [Doc.load(saved[encode]()), Doc.load(saved[encode]())];
    assert.deepEqual(doc.toJSON(), { list: items });
    assert.deepEqual(doc.list("list").ids(), saved.list("list").ids());
    doc.list("list").delete(0);
    other.apply(doc.deltaSince(saved.version()));
    assert.deepEqual(other.list("list").toJSON(), items.slice(1));
  }
});
