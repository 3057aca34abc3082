// Random histories shared with the last release, whose package is not part of the repository.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { pathToFileURL } from "node:url";

import { Doc, init } from "quorate";
import { Exchange } from "quorate/exchange";

import { scratch } from "../hosts.js";
import { Network, generator, send } from "../replicas.js";

await init();
const peers = join(process.env.QUORATE_ROOT ?? "../../../..", "../shared/compat/peers");
const packages = ["quorate-40450d59.tgz"].filter((file) => existsSync(join(peers, file)));
if (packages.length === 0) test("released packages", { skip: "../shared/compat/peers is missing" });
const seeds = 10 * Number(process.env.QUORATE_EFFORT ?? 5);

async function unpack(t, file) {
  const dir = await scratch(t);
  execFileSync("tar", ["xzf", join(peers, file), "-C", dir, "--strip-components=1"]);
  let entry = JSON.parse(readFileSync(join(dir, "package.json"))).exports["."];
  while (typeof entry !== "string") entry = entry.node ?? entry.import ?? entry.default;
  const release = await import(pathToFileURL(join(dir, entry)));
  await release.init();
  const { Exchange } = await import(pathToFileURL(join(dir, "dist/sync/exchange.js")));
  return { ...release, Exchange };
}

const shown = (doc) => [doc.list("cards").toJSON(), doc.map("days").toJSON(), doc.counter("votes").value];

function act({ doc, history }, random) {
  const cards = doc.list("cards");
  const day = `day ${random(2)}`;
  const map = () => (cards.length > 0 && random(2) ? cards.map(random(cards.length)) : doc.map("days").map(day));
  const counter = () => (random(2) ? doc.counter("votes") : map().counter("votes"));
  const edits = [
    () => cards.pushMap({ title: random(100) }),
    () => cards.length > 0 && cards.delete(random(cards.length)),
    () => doc.map("days").delete(day),
    () => map().set(`field ${random(2)}`, random(100)),
    () => counter().add(1 + random(9)),
    () => counter().add(1 + random(9)),
    () => counter().clear(),
    () => history.undo(),
    () => history.undo(),
    () => history.redo(),
    () => doc.prune(),
  ];
  edits[random(edits.length)]();
}

for (const file of packages) {
  test(`${file} shows the same contents once everything has arrived`, async (t) => {
    const release = await unpack(t, file);
    for (let seed = 1; seed <= seeds; seed++) {
      const random = generator(seed);
      const docs = [new release.Doc(), new Doc(), new Doc()];
      const users = docs.map((doc) => ({ doc, history: doc.keepHistory() }));
      for (let step = 0; step < 80; step++) {
        if (random(4) === 0) send(docs[random(3)], docs[random(3)]);
        else act(users[random(3)], random);
      }
      for (let round = 0; round < 4; round++) for (const from of docs) for (const to of docs) send(from, to);
      for (const doc of docs) {
        assert.ok(!doc.deltaSince(docs[0].version()), `seed ${seed}: the updates never end`);
        assert.deepEqual(shown(doc), shown(docs[1]), `seed ${seed}`);
      }
      for (const doc of docs) doc.free();
    }
  });

  test(`${file} hides no edit if it undoes a container together with this release`, async (t) => {
    const release = await unpack(t, file);
    const [older, current, editor] = [new release.Doc(), new Doc(), new Doc()];
    for (const doc of [older, current]) {
      const history = doc.keepHistory();
      doc.map("days").map("monday").set("draft", 1);
      if (doc === current) send(current, editor);
      history.undo();
    }
    editor.map("days").map("monday").set("kept", 2);
    send(current, older);
    send(older, editor);
    send(editor, older);
    for (const doc of [older, editor]) assert.deepEqual(doc.map("days").toJSON(), { monday: { kept: 2 } });
  });

  test(`${file} shows the additions that were concurrent with recreating a counter`, async (t) => {
    const release = await unpack(t, file);
    for (const Adder of [Doc, release.Doc]) {
      const docs = [new Adder(), new Doc(), new release.Doc()];
      const [adder, deleter] = docs;
      const votes = (doc) => doc.map("card").counter("votes");
      for (const amount of [3, 4]) votes(adder).add(amount);
      send(adder, deleter);
      deleter.map("card").delete("votes");
      deleter.prune();
      votes(deleter).add(100);
      for (const amount of [1, 1]) votes(adder).add(amount);
      for (let round = 0; round < 3; round++) for (const from of docs) for (const to of docs) send(from, to);
      for (const doc of docs) assert.equal(votes(doc).value, 102);
    }
  });

  test(`${file} saves counters that this release opens, restores and hands back`, async (t) => {
    const release = await unpack(t, file);
    for (let seed = 1; seed <= seeds; seed++) {
      const random = generator(seed);
      const docs = [new release.Doc(), new release.Doc()];
      const [users, versions] = [docs.map((doc) => ({ doc, history: doc.keepHistory() })), []];
      for (let step = 1; step <= 80; step++) {
        if (random(4) === 0) send(docs[random(2)], docs[random(2)]);
        else act(users[random(2)], random);
        if (step % 20 === 0) versions.unshift([docs[0].encode(), shown(docs[0])]);
      }
      const doc = Doc.load(versions[0][0]);
      for (const [saved, expected] of versions) {
        assert.deepEqual(shown(Doc.load(saved)), expected, `seed ${seed}`);
        doc.counter("votes").add(1_000);
        doc.restore(saved);
        send(doc, docs[0]);
        for (const each of [doc, docs[0]]) assert.deepEqual(shown(each), expected, `seed ${seed}`);
      }
    }
  });

  test(`${file} agrees while two deletions of a counter are undone in turn`, async (t) => {
    const release = await unpack(t, file);
    const docs = [new Doc(), new Doc(), new Doc(), new release.Doc()];
    const [adder, early, late] = docs;
    const histories = [early, late].map((doc) => doc.keepHistory());
    const votes = (doc) => doc.map("card").counter("votes");
    for (const [index, deleter] of [early, late].entries()) {
      votes(adder).add(10 ** index);
      send(adder, deleter);
      deleter.map("card").delete("votes");
    }
    votes(adder).add(100);
    for (const expected of [101, 111]) {
      histories.shift().undo();
      for (let round = 0; round < 3; round++) for (const from of docs) for (const to of docs) send(from, to);
      const settled = adder.version();
      for (const from of docs) for (const to of docs) send(from, to);
      assert.deepEqual(adder.version(), settled);
      for (const doc of docs) assert.equal(votes(doc).value, expected);
    }
  });

  test(`${file} reads the update since the sender's own version, after pruning`, async (t) => {
    const release = await unpack(t, file);
    const [sender, receiver] = [new Doc(), new release.Doc()];
    sender.map("cells").assign({ large: "x".repeat(2_000), small: 0 });
    send(sender, receiver);
    const sent = sender.version();
    sender.map("cells").set("small", 1);
    sender.prune();
    receiver.apply(sender.deltaSince(sent));
    assert.deepEqual(receiver.toJSON(), sender.toJSON());
  });

  test(`${file} passes an ID with additions to this release, and takes it back`, async (t) => {
    const release = await unpack(t, file);
    const docs = [new release.Doc(), new Doc(), new release.Doc()];
    docs[0].counter("votes").add(1);
    const { replica } = docs[0];
    for (const index of [1, 2]) {
      const [previous, next] = docs.slice(index - 1);
      send(previous, next);
      assert.equal(next.takeOver(previous.handOver()), true);
      assert.equal(next.replica, replica);
      next.counter("votes").add(10 ** index);
    }
    assert.equal(docs[2].counter("votes").value, 111);
  });

  test(`${file} converges over an exchange that loses, repeats and reorders messages`, async (t) => {
    const release = await unpack(t, file);
    t.mock.timers.enable({ apis: ["setInterval"] });
    for (let seed = 1; seed <= seeds; seed++) {
      const [docs, network, random] = [[new release.Doc(), new Doc()], new Network(), generator(seed)];
      const users = docs.map((doc) => ({ doc, history: doc.keepHistory() }));
      const options = { shared: seed % 5 === 0 };
      const sides = network.join(
        (send) => new release.Exchange(docs[0], send, options),
        (send) => new Exchange(docs[1], send, options),
      );
      // A shared channel repeats nothing by itself, so it has to be reliable.
      if (seed % 2 === 0 && !options.shared) network.copies = () => [0, 1, 1, 1, 2][random(5)];
      sides[random(2)].start();
      for (let step = 0; step < 60; step++) {
        act(users[random(2)], random);
        if (random(3) === 0) network.deliver(seed % 2 === 0 && !options.shared ? random : undefined);
      }
      network.copies = () => 1;
      network.wait(t.mock.timers, 90);
      assert.deepEqual(shown(docs[0]), shown(docs[1]), `seed ${seed}`);
      network.sent = [];
      network.wait(t.mock.timers, 90);
      assert.deepEqual(network.sent, [], `seed ${seed}: the messages never end`);
      for (const side of sides) side.close();
    }
  });

  test(`${file} relays formatted text, and keeps the formatting when it edits, sweeps and prunes`, async (t) => {
    const release = await unpack(t, file);
    for (const open of [(doc) => doc.text("body"), (doc) => doc.map("card").text("body")]) {
      const [author, older, reader] = [new Doc(), new release.Doc(), new Doc()];
      open(author).applyDelta([{ insert: "ac", attributes: { bold: true } }, { insert: "de" }]);
      send(author, older);
      open(older).insert(1, "b");
      open(older).delete(4, 1);
      older.sweep();
      older.prune();
      assert.equal(older.toJSON().body ?? older.toJSON().card.body, "abcd");
      send(release.Doc.load(older.encodePacked()), reader);
      assert.deepEqual(open(reader).toDelta(), [{ insert: "abc", attributes: { bold: true } }, { insert: "d" }]);
    }
  });
}
