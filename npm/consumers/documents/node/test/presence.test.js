// Presence over exchanges and between tabs. Timers and the channel between tabs are mocks.

import assert from "node:assert/strict";
import { before, beforeEach, mock, test } from "node:test";

import { init } from "quorate";
import { Exchange } from "quorate/exchange";
import { connectTabs } from "quorate/tabs";

import { Network, replicas } from "../replicas.js";

let network;

before(() => init());

beforeEach(() => {
  mock.timers.reset();
  mock.timers.enable({ apis: ["setInterval"] });
  network = new Network();
  const channels = new Set();
  globalThis.BroadcastChannel = class {
    constructor() {
      channels.add(this);
    }
    postMessage(message) {
      for (const to of channels) if (to !== this) network.queue.push({ to, message });
    }
    receive(data) {
      if (channels.has(this)) this.onmessage({ data });
    }
    close() {
      channels.delete(this);
    }
  };
});

const names = (doc) => [...doc.presence.all.values()].sort();

/** Connects a client to a hub. Returns the exchanges of both, the hub's first. */
function connect(hub, client) {
  const sides = network.join(
    (send) => new Exchange(hub, send, { leads: true }),
    (send) => new Exchange(client, send),
  );
  sides[1].start();
  network.deliver();
  return sides;
}

/** Calls `connectTabs` in a page of its own. The result can also send that page an event. */
function openTab(doc) {
  const page = new EventTarget();
  globalThis.addEventListener = page.addEventListener.bind(page);
  const tab = connectTabs(doc, "board");
  network.deliver();
  const dispatch = (type, fields) => {
    page.dispatchEvent(Object.assign(new Event(type), fields));
    network.deliver();
  };
  return { ...tab, dispatch };
}

test("a state reaches others through a hub, also those who join later, and is not stored", () => {
  const [hub, ada, bob] = replicas(3);
  const empty = hub.encode();
  connect(hub, ada);
  ada.presence.set({ cursor: 1 });
  network.deliver();
  connect(hub, bob);
  assert.deepEqual(bob.presence.all, new Map([[ada.presence.id, { cursor: 1 }]]));
  assert.deepEqual(hub.encode(), empty);
  ada.presence.set(null);
  network.deliver();
  assert.deepEqual(names(bob), []);
});

test("a closed connection removes its participant at once, and a new one brings it back", () => {
  const [hub, ada, bob] = replicas(3);
  ada.presence.set("Ada");
  bob.presence.set("Bob");
  connect(hub, bob);
  for (const side of connect(hub, ada)) side.close();
  network.deliver();
  assert.deepEqual([names(ada), names(bob)], [["Ada"], ["Bob"]]);
  connect(hub, ada);
  for (const doc of [ada, bob]) assert.deepEqual(names(doc), ["Ada", "Bob"]);
});

test("an idle participant stays without events, and an unreachable one expires", () => {
  const [hub, ada] = replicas(2);
  const heard = [];
  hub.presence.on(() => heard.push(names(hub)));
  ada.presence.set("Ada");
  connect(hub, ada);
  network.wait(mock.timers, 120);
  network.copies = () => 0;
  network.wait(mock.timers, 15);
  assert.deepEqual(heard, [["Ada"]]);
  network.wait(mock.timers, 25);
  assert.deepEqual(heard, [["Ada"], []]);
  network.copies = () => 1;
  network.wait(mock.timers, 15);
  assert.deepEqual(names(hub), ["Ada"]);
});

test("a late message does not bring back an earlier state", () => {
  const [hub, ada] = replicas(2);
  connect(hub, ada);
  for (const cursor of [1, 2, 3]) ada.presence.set(cursor);
  network.deliver((count) => count - 1);
  assert.deepEqual(names(hub), [3]);
});

test("a reloaded tab leaves at once, although a remote user knew it through another tab", () => {
  const [hub, remote, staying, reloaded] = replicas(4);
  connect(hub, remote);
  connect(hub, staying);
  openTab(staying);
  const tab = openTab(reloaded);
  reloaded.presence.set("Ada");
  network.deliver();
  const sides = connect(hub, reloaded);
  assert.deepEqual(names(remote), ["Ada"]);
  tab.dispatch("pagehide");
  for (const side of sides) side.close();
  network.deliver();
  assert.deepEqual([names(remote), names(staying)], [[], []]);
});

test("a tab that returns from the back/forward cache is present again and catches up", () => {
  const [staying, cached] = replicas(2);
  cached.presence.set("Ada");
  openTab(staying);
  const tab = openTab(cached);
  tab.dispatch("pagehide");
  assert.deepEqual(names(staying), []);
  staying.list("l").push("missed");
  network.queue = [];
  tab.dispatch("pageshow", { persisted: true });
  assert.deepEqual(names(staying), ["Ada"]);
  assert.deepEqual(cached.toJSON(), { l: ["missed"] });
});

test("closing a tab's connection removes only that tab", () => {
  const docs = replicas(3);
  const tabs = docs.map((doc, index) => {
    doc.presence.set(index);
    return openTab(doc);
  });
  tabs[0].close();
  network.deliver();
  assert.deepEqual(docs.map(names), [[0], [1, 2], [1, 2]]);
});
