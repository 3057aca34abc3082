// Which links a client's message wakes.

import assert from "node:assert/strict";
import { test } from "node:test";

import { Doc, init } from "quorate";

const internal = (path) => import(new URL(path, import.meta.resolve("quorate/server")));
const [{ ServerLink }, { Link }, { Writer }] = await Promise.all(
  ["server-link.js", "../sync/link.js", "../sync/writer.js"].map(internal),
);

await init();

/** Connects a client to a document. `deliver` passes the messages between them. */
function connect(t, shared) {
  const [doc, inFlight, isReady] = [new Doc(), [], t.mock.fn(() => true)];
  const server = new ServerLink(shared, { isReady, send: (message) => inFlight.push([client, message]) });
  const client = new Link(doc, { role: "client", send: (message) => inFlight.push([server, message]) });
  function deliver() {
    for (let next; (next = inFlight.shift()); ) next[0].receive(next[1]);
  }
  for (const link of [server, client]) link.start();
  deliver();
  return { doc, deliver, isReady };
}

test("an edit wakes the other links of its document only when it is stored, and presence does at once", (t) => {
  const [shared, mirror] = [new Doc(), new Doc()];
  const writer = new Writer(shared, { layout: "log", onPending() {} });
  writer.loadLog(new Uint8Array());
  const store = () => writer.next() && writer.finish();
  store();
  const [ada, bob, watcher] = [shared, shared, mirror].map((doc) => connect(t, doc));
  // This listener runs before the links of `shared` are flushed, and `mirror` has no store to wait for.
  shared.on("update", () => mirror.counter("edits").add(1));

  ada.doc.presence.set("Ada");
  for (const client of [ada, bob]) client.deliver();
  assert.deepEqual([...bob.doc.presence.all.values()], ["Ada"]);

  bob.isReady.mock.resetCalls();
  ada.doc.map("m").set("tent", true);
  for (const client of [ada, bob, watcher]) client.deliver();
  assert.deepEqual([bob.isReady.mock.callCount(), bob.doc.toJSON(), watcher.doc.toJSON()], [0, {}, { edits: 1 }]);
  store();
  bob.deliver();
  assert.deepEqual(bob.doc.toJSON(), { m: { tent: true } });
});
