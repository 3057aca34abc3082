// `Exchange` on reliable, lossy and shared transports.

import assert from "node:assert/strict";
import { before, test } from "node:test";

import { Doc, init } from "quorate";
import { Exchange } from "quorate/exchange";

import { Network, editAtRandom, generator, replicas, updatesOf } from "../replicas.js";

before(() => init());

const [HELLO, UPDATE, PRESENCE] = [1, 3, 6];

const exchangeOf = (doc, options) => (send) => new Exchange(doc, send, options);

/** Lets the documents append to one list in turn, and checks that each ends with all items. */
function appendInTurn(network, docs) {
  const items = Array.from({ length: 4 * docs.length }, (_, item) => item);
  for (const item of items) {
    docs[item % docs.length].list("turns").push(item);
    network.deliver();
  }
  for (const doc of docs) assert.deepEqual(doc.list("turns").toJSON(), items);
}

test("after the handshake, an edit is one message of less than half its update", () => {
  const [[ada, bob], network] = [replicas(2), new Network()];
  network.join(exchangeOf(ada), exchangeOf(bob))[0].start();
  network.deliver();
  const updates = updatesOf(ada);
  for (const edit of [(value) => ada.map("m").set("k", value), (value) => ada.list("l").push(value)]) {
    for (const value of [1, 2, 3]) {
      network.sent = [];
      edit(value);
      network.deliver();
    }
    assert.equal(network.sent.length, 1);
    assert(network.sent[0].length < updates.at(-1).length / 2, `${network.sent[0].length} bytes`);
  }
  assert.deepEqual(bob.toJSON(), { l: [1, 2, 3], m: { k: 3 } });
});

test("heard is called when the other side's edits are there, with the exchange as their origin", () => {
  const [[ada, bob], network] = [replicas(2), new Network()];
  bob.list("l").push("offline");
  const heard = [];
  const [exchange] = network.join(exchangeOf(ada, { heard: () => heard.push(ada.toJSON()) }), exchangeOf(bob));
  ada.on("change", (_, origin) => heard.push(origin === exchange));
  exchange.start();
  network.deliver();
  assert.deepEqual(heard, [true, { l: ["offline"] }]);
});

test("members of a shared bus get each other's edits", () => {
  for (const shared of [true, false]) {
    const [docs, network] = [replicas(3), new Network()];
    for (const member of network.join(...docs.map((doc) => exchangeOf(doc, { shared })))) member.start();
    network.deliver();
    appendInTurn(network, docs);
  }
});

test("peers converge after lost, repeated and reordered messages, and then fall silent", (t) => {
  t.mock.timers.enable({ apis: ["setInterval"] });
  for (let seed = 0; seed < 3; seed++) {
    const [docs, network, random] = [replicas(2), new Network(), generator(seed)];
    const sides = network.join(...docs.map((doc) => exchangeOf(doc)));
    network.copies = () => [0, 1, 1, 1, 2][random(5)];
    sides[0].start();
    for (let step = 0; step < 30; step++) {
      editAtRandom(docs[random(2)], random);
      docs[random(2)].counter("steps").add();
      if (random(3) === 0) network.deliver(random);
    }
    network.copies = () => 1;
    network.wait(t.mock.timers, 90);
    assert.deepEqual(docs[0].toJSON(), docs[1].toJSON(), `seed ${seed}`);
    assert.equal(docs[0].counter("steps").value, 30);
    network.sent = [];
    network.wait(t.mock.timers, 90);
    assert.deepEqual(network.sent, []);
  }
});

test("a lost last update is sent again without another edit", (t) => {
  t.mock.timers.enable({ apis: ["setInterval"] });
  const [[ada, bob], network] = [replicas(2), new Network()];
  network.join(exchangeOf(ada), exchangeOf(bob))[0].start();
  network.wait(t.mock.timers, 30);
  ada.map("m").set("k", "last");
  network.queue = [];
  network.wait(t.mock.timers, 30);
  assert.deepEqual(bob.toJSON(), { m: { k: "last" } });
});

test("two sessions that wrote under one replica ID keep the edits of both", () => {
  for (const leads of [false, true]) {
    const first = new Doc();
    first.map("m").set("first", true);
    const last = first.handOver();
    const docs = ["ada", "bob"].map((name, index) => {
      const doc = Doc.load(first.encode());
      assert(doc.takeOver(last));
      doc.map("m").set(name, true);
      doc.counter("sum").add(10 ** index);
      return doc;
    });
    const [network, { replica }] = [new Network(), docs[0]];
    for (const side of network.join(exchangeOf(docs[0], { leads }), exchangeOf(docs[1]))) side.start();
    network.deliver();
    for (const doc of docs) assert.deepEqual(doc.toJSON(), { m: { ada: true, bob: true, first: true }, sum: 11 });
    if (leads) assert.deepEqual(docs[0].replica, replica);
  }
});

test("an invalid message throws and changes nothing", () => {
  const [docs, network] = [replicas(2), new Network()];
  const [exchange] = network.join(...docs.map((doc) => exchangeOf(doc)));
  exchange.start();
  network.deliver();
  for (const bytes of [[], [200], [HELLO], [UPDATE, 1, 2], [PRESENCE, 123]]) {
    assert.throws(() => exchange.receive(Uint8Array.from(bytes)), { code: "bad-bytes" }, `[${bytes}]`);
  }
  assert.deepEqual(docs[0].toJSON(), {});
  appendInTurn(network, docs);
});
