// Members in tabs and workers, which end without a word.
/* global newWorker, startHost */

import assert from "node:assert/strict";
import { test } from "node:test";

import { LIMIT, profile } from "../browser.js";

/** Only member 1 has a timeout that can pass during a test. So it leads first, and only its end starts an election. */
function optionsOf(id, members) {
  return { id, members, name: `member-${id}`, electionTimeout: id === 1 ? 1_500_000 : 3600e6 };
}

test("a terminated leader is replaced without an election timeout", LIMIT, async (t) => {
  const page = await (await profile(t))();
  const all = [1, 2, 3].map((id) => optionsOf(id, [1, 2, 3]));
  const found = await page.evaluate(async (all) => {
    const workers = all.map(() => newWorker());
    await Promise.all(workers.map((worker, at) => worker.call("start", all[at])));
    for (const worker of workers) await worker.call("propose", "before");
    const { leader } = await workers[1].call("status");
    workers[0].terminate();
    return [leader, await workers[1].call("propose", "after")];
  }, all);
  assert.deepEqual(found, [1, 4]);
});

test("a leader in a tab that is closed is replaced without an election timeout", LIMIT, async (t) => {
  const openTab = await profile(t);
  const tabs = [await openTab(), await openTab(), await openTab()];
  for (const [at, tab] of tabs.entries()) {
    const start = async (options) => {
      self.host = await startHost({ ...options, ports: [new BroadcastChannel("group")] });
    };
    await tab.evaluate(start, optionsOf(at + 1, [1, 2, 3]));
  }
  for (const tab of tabs) await tab.evaluate(() => self.host.propose("before"));
  await tabs[0].close();
  assert.equal(await tabs[2].evaluate(() => self.host.propose("after")), 4);
});

test("a peer with the locks of another origin stays connected, and `close` frees all locks", LIMIT, async (t) => {
  const page = await (await profile(t))();
  const found = await page.evaluate(async () => {
    const { port1, port2 } = new MessageChannel();
    const { postMessage } = port1;
    port1.postMessage = (message) => postMessage.call(port1, { ...message, lock: message.lock && "held elsewhere" });
    const start = (port, at) => startHost({ id: at + 1, members: [1, 2], name: `member-${at}`, ports: [port] });
    const hosts = await Promise.all([port1, port2].map(start));
    const results = [await hosts[0].propose("a"), await hosts[1].propose("b")];
    for (const host of hosts) await host.close();
    for (let locks; !locks || locks.held.length + locks.pending.length > 0; ) locks = await navigator.locks.query();
    return results;
  });
  assert.deepEqual(found, [1, 2]);
});

test("another worker cannot take a member's place on a channel, even in a new group", LIMIT, async (t) => {
  const page = await (await profile(t))();
  const found = await page.evaluate(async () => {
    const [one, two, second, named] = [newWorker(), newWorker(), newWorker(), newWorker()];
    const members = [1, 2];
    await one.call("start", { id: 1, members, name: "one" });
    const refusal = await second.call("start", { id: 1, members, name: "second" });
    await named.call("start", { name: "named", group: "other" });
    await two.call("start", { id: 2, members, name: "two" });
    return { refusal, results: [await one.call("propose", "a"), await named.call("propose", "b")] };
  });
  assert.match(found.refusal, /^bad-argument: another host runs as member 1 on this channel.*group: "jobs"/);
  assert.deepEqual(found.results, [1, 1]);
});
