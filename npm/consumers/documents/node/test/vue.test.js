// The package's objects inside Vue's state, which wraps ordinary objects in proxies.

import assert from "node:assert/strict";
import { before, test } from "node:test";

import "fake-indexeddb/auto";
import { Doc, GCounter, OrSet, init, shared } from "quorate";
import { storeInDirectory } from "quorate/directory";
import { storeInBrowser } from "quorate/indexeddb";
import { snapshot } from "quorate/snapshot";
import { reactive, ref } from "vue";

import { contentsOf, scratch, serve, visit } from "../hosts.js";

before(() => init());

const WRAPPERS = { ref: (object) => ref(object).value, reactive: (object) => reactive({ all: [object] }).all[0] };

for (const [name, wrap] of Object.entries(WRAPPERS)) {
  test(`documents, containers, histories and presence work in ${name}`, () => {
    const doc = wrap(new Doc());
    const [history, card] = [wrap(doc.keepHistory()), wrap(doc.map("card"))];
    card.set("title", wrap(shared.text("Tent")));
    wrap(card.text("title")).insert(4, "s");
    wrap(card.list("sizes")).push(wrap({ people: [2] }));
    wrap(card.setOf("tags")).add("gear");
    wrap(card.flag("done")).set(true);
    for (const amount of [1, 10]) wrap(card.counter("votes")).add(amount);
    history.undo();
    assert.deepEqual(card.toJSON(), { title: "Tents", sizes: [{ people: [2] }], tags: ["gear"], done: true, votes: 1 });
    assert.equal(wrap(snapshot(card)), snapshot(card));
    wrap(doc.presence).set(wrap({ name: "Ada" }));
  });

  test(`stores and connections work in ${name}`, async (t) => {
    const [doc, server] = [wrap(new Doc()), wrap(await serve(t))];
    const stores = [await storeInBrowser(doc, name), await storeInDirectory(doc, await scratch(t))].map(wrap);
    const connection = wrap(visit(t, server, "/trip", { doc }).connection);
    doc.list("todos").push("tent");
    await Promise.all([connection.synced, ...[connection, ...stores].map((it) => it.saved)]);
    assert.equal(connection.status, "open");
    assert.deepEqual(await contentsOf(server, "trip"), { todos: ["tent"] });
    for (const store of stores) await store.close();
  });

  test(`sets and counters work in ${name}`, () => {
    const [set, counter] = [wrap(new OrSet({ node: 1 })), wrap(new GCounter({ node: 1 }))];
    set.add("milk");
    counter.increment(2);
    assert.equal(JSON.stringify([set, counter]), '[["milk"],2]');
  });
}
