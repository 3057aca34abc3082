// `TagTabs` while tabs close, and `TagHost` on IndexedDB.
/* global heard, held, hold, quorate, release, report, tags */

import assert from "node:assert/strict";
import { test } from "node:test";

import { profile } from "../browser.js";
import { downloads } from "../server.js";
import { LIMIT, Ledger, SEEDS, seeded, until } from "../support.js";

test("all tabs have the same tags, and hear of each change, down to the last tab", LIMIT, async (t) => {
  const open = await profile(t);
  const [first, second] = [await open(), await open()];
  await second.evaluate(() => Promise.all([tags.add("mail-1", "urgent"), tags.add("mail-1", "urgent")]));
  await first.evaluate(() => tags.remove("mail-1", "absent").then(() => tags.add("note", "old")));
  const changes = [["mail-1", "urgent"], ["note", "old"]].map(([object, tag]) => [{ object, tag, isPresent: true }]);
  for (const tab of [first, second]) {
    assert.deepEqual(await tab.evaluate(() => tags.objects("mail")), ["mail-1"]);
    assert.deepEqual(await tab.evaluate(() => heard), changes);
  }
  await first.close();
  await second.evaluate(() => tags.remove("note", "old"));
  assert.equal(await second.evaluate(() => heard[2]), "another tab");
  await second.close();
  assert.deepEqual(await (await open()).evaluate(() => tags.objects()), ["mail-1"]);

  const foreign = [...downloads].filter((path) => /\/dist\/(?!sets\/replica\/|shared\/|quorate_replica)/.test(path));
  assert.deepEqual(foreign, [], "nothing of Raft or documents is loaded");
});

test("a call whose answer was lost resolves, and does not bring back a removed tag", LIMIT, async (t) => {
  const open = await profile(t);
  const [leader, remover, caller] = [await open(), await open(), await open()];
  await leader.evaluate(() => hold());
  await caller.evaluate(async () => {
    globalThis.adding = tags.add("mail", "urgent");
    await undefined;
    hold();
  });
  await leader.waitForFunction(() => held.length > 0);
  await leader.close();
  assert.deepEqual(await remover.evaluate(() => tags.of("mail")), ["urgent"]);
  await remover.evaluate(() => tags.remove("mail", "urgent"));
  await caller.evaluate(() => (release(), globalThis.adding));
  assert.deepEqual(await caller.evaluate(() => tags.of("mail")), []);
});

test("a failed write stops its tab, and the next tab completes the calls of the others", LIMIT, async (t) => {
  const open = await profile(t);
  const [leader, other] = [await open(), await open()];
  await leader.evaluate(async () => {
    await tags.add("mail", "before");
    IDBObjectStore.prototype.put = () => {
      throw new DOMException("The disk is full.", "QuotaExceededError");
    };
  });
  await other.evaluate(() => tags.add("mail", "after"));
  assert.deepEqual(await other.evaluate(() => tags.of("mail")), ["after", "before"]);
  const errors = await leader.evaluate(() => {
    return Promise.all([tags.closed, tags.of("mail")].map((it) => it.catch((error) => `${error.code} ${error}`)));
  });
  for (const error of errors) assert.match(error, /^storage-failed .*disk is full.*delete other data of this site/);
});

test("a mistake fails only its own call, and `close` finishes the earlier ones", LIMIT, async (t) => {
  const open = await profile(t);
  for (const tab of [await open(), await open()].reverse()) {
    const codes = await tab.evaluate(() => {
      const calls = [tags.add("\0", "a"), tags.add("a", () => {}), tags.add("a", "b"), tags.close(), tags.of("a")];
      return Promise.all([...calls, tags.closed].map((call) => call.then(() => "done", ({ code }) => code)));
    });
    assert.deepEqual(codes, ["bad-argument", "bad-argument", "done", "done", "closed", "done"]);
  }
  assert.deepEqual(await (await open()).evaluate(() => tags.of("a")), ["b"]);
});

test("an option is refused with its name", LIMIT, async (t) => {
  const page = await (await profile(t))();
  const opening = page.evaluate(() => quorate.TagTabs.open("mail", { peers: {}, secret: "s" }));
  await assert.rejects(opening, /has no option `peers`.*TagHost/);
});

test("once the storage is cleared, no tab reads the old tags, and all listeners hear of it", LIMIT, async (t) => {
  for (const clear of [
    async () => void (await fetch("/logout")),
    () => new Promise((resolve) => (indexedDB.deleteDatabase("quorate-storage:tabs:mail").onsuccess = () => resolve())),
  ]) {
    const open = await profile(t);
    const tabs = [await open(), await open()];
    await tabs[1].evaluate(() => tags.add("mail", "private"));
    await tabs[1].evaluate(clear);
    for (const tab of tabs) await tab.waitForFunction(() => heard.includes("another tab"));
    for (const tab of [...tabs, await open()]) assert.deepEqual(await tab.evaluate(() => tags.objects()), []);
    assert.deepEqual(await tabs[0].evaluate(() => tags.add("mail", "new").then(() => tags.of("mail"))), ["new"]);
  }
});

/** The clearing must meet a write in flight, which it does in about half of the rounds. */
const ROUNDS = 6;

test("tabs go on when the storage is cleared during a write", LIMIT, async (t) => {
  const page = await (await profile(t))();
  for (let round = 0; round < ROUNDS; round++) {
    const found = await page.evaluate(async () => {
      await tags.add("mail", "private");
      let isCleared = false;
      const clearing = fetch("/logout").then(() => (isCleared = true));
      for (let count = 0; !isCleared; count++) await tags.add("busy", `${count}`);
      await clearing;
      return tags.of("mail");
    });
    assert.deepEqual(found, []);
  }
});

test("a host stops when the storage is cleared during a write", LIMIT, async (t) => {
  const page = await (await profile(t))();
  for (let round = 0; round < ROUNDS; round++) {
    const code = await page.evaluate(async (name) => {
      const [storage, transport] = [await quorate.IndexedDbStorage.open(name), new quorate.PortTransport()];
      const host = await quorate.TagHost.open({ group: "mail", id: 1, members: [1], storage, transport, warn() {} });
      const clearing = fetch("/logout");
      try {
        for (let count = 0; ; count++) await host.add("busy", `${count}`);
      } catch {
        await clearing;
        return host.closed.catch((error) => error.code);
      }
    }, `member-${round}`);
    assert.equal(code, "storage-failed");
  }
});

test("hosts on IndexedDB sync over a channel, and start again from their storage", LIMIT, async (t) => {
  const page = await (await profile(t))();
  const found = await page.evaluate(async () => {
    async function start(id) {
      const storage = await quorate.IndexedDbStorage.open(`member-${id}`);
      const transport = new quorate.PortTransport(new BroadcastChannel("all"));
      return quorate.TagHost.open({ group: "mail", id, members: [1, 2], storage, transport });
    }
    const [one, two] = [await start(1), await start(2)];
    one.add("mail", "urgent");
    await one.whenReplicated();
    await Promise.all([one.close(), two.close()]);
    return (await start(2)).of("mail");
  });
  assert.deepEqual(found, ["urgent"]);
});

test("a host stops when the storage is cleared, although it writes nothing", LIMIT, async (t) => {
  const page = await (await profile(t))();
  const reason = await page.evaluate(async () => {
    const [storage, transport] = [await quorate.IndexedDbStorage.open("member"), new quorate.PortTransport()];
    const host = await quorate.TagHost.open({ group: "mail", id: 1, members: [1], storage, transport, warn() {} });
    await host.add("mail", "private");
    await fetch("/logout");
    return host.closed.catch(({ code, message }) => `${code}: ${message}`);
  });
  assert.match(reason, /^storage-failed: .*the database was deleted/);
});

/** Runs in a tab. It keeps adding tags, and removes some that it reads, which may have been added by an open call. */
async function editForEver(name) {
  for (let edit = 0; ; edit++) {
    const tag = `${name}-${edit}-${edit % 2 === 0 ? "kept" : "brief"}`;
    await tags.add("mail", tag);
    report("added", tag);
    const brief = (await tags.of("mail")).findLast((it) => it.endsWith("brief"));
    if (brief) await tags.remove("mail", brief).then(() => report("removed", brief));
  }
}

for (const seed of SEEDS) {
  test(`tabs that close at random lose no durable edit, and no removed tag returns: seed ${seed}`, LIMIT, async (t) => {
    const [open, random, ledger] = [await profile(t), seeded(seed), new Ledger()];
    const tabs = [];
    let reports = 0;
    function note(what, tag) {
      reports += 1;
      if (what === "removed") ledger.removed.add(tag);
      else if (tag.endsWith("kept")) ledger.added(tag);
    }
    for (let round = 0; round < 12; round++) {
      const tab = await open();
      await tab.exposeFunction("report", note);
      // It ends only when its tab closes.
      const ended = tab.evaluate(editForEver, `${round}`).catch((error) => assert.match(error.message, /closed/));
      if (tabs.push({ tab, ended }) < 3) continue;
      const goal = reports + 1 + random(30);
      await until(t, () => reports >= goal);
      // The oldest tab has the lock.
      const [closing] = tabs.splice(random(4) === 0 ? 1 : 0, 1);
      await Promise.all([closing.tab.close(), closing.ended]);
    }
    await Promise.all(tabs.flatMap(({ tab, ended }) => [tab.close(), ended]));
    ledger.check(await (await open()).evaluate(() => tags.of("mail")));
    assert.ok(ledger.kept.size > 0 && ledger.removed.size > 0);
  });
}
