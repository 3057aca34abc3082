// `TagTabs` while a tab is frozen, or stands still for another reason.
/* global halt, heard, tags */

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { basename, join } from "node:path";
import { test } from "node:test";
import { fileURLToPath } from "node:url";

import { profile } from "../devtools.js";
import { LIMIT } from "../support.js";

const PACKAGE = join(process.env.QUORATE_ROOT ?? "../../../..", "../shared/compat/peers/quorate-40450d59.tgz");
const MIXED = { ...LIMIT, skip: !existsSync(PACKAGE) && "../shared/compat/peers is missing" };

const add = (tab, tag) => tab.evaluate((it) => tags.add("mail", it), tag);
const read = (tab) => tab.evaluate(() => tags.of("mail"));

/** Returns the directory of the package of 0.9.0, whose tabs do not check for a theft of their lock. */
function lastRelease(t) {
  const dir = mkdtempSync(join(fileURLToPath(new URL("..", import.meta.url)), "release-"));
  t.after(() => rmSync(dir, { recursive: true }));
  execFileSync("tar", ["xzf", PACKAGE, "-C", dir, "--strip-components=1"]);
  return basename(dir);
}

test("frozen tabs block no other, and catch up when they resume", LIMIT, async (t) => {
  const open = await profile(t);
  const [leader, next, front] = [await open(), await open(), await open()];
  await add(leader, "a");
  for (const tab of [next, leader]) await tab.become("frozen");
  await add(front, "b");
  await add(await open(), "c");
  for (const tab of [next, leader]) await tab.become("active");
  await add(leader, "d");
  for (const tab of [leader, next, front]) assert.deepEqual(await read(tab), ["a", "b", "c", "d"]);
  assert.ok(await leader.evaluate(() => heard.includes("another tab")));
});

test("a leader that stands still is replaced, and then neither reads nor writes its old tags", LIMIT, async (t) => {
  for (const [work, expected] of [
    [() => (halt(), tags.of("mail")), ["new"]],
    [() => (halt(), tags.add("mail", "late").then(() => tags.of("mail"))), ["late", "new"]],
  ]) {
    const open = await profile(t);
    const [leader, other] = [await open(), await open()];
    await add(leader, "old");
    const resume = await leader.haltIn(work);
    await other.evaluate(() => Promise.all([tags.remove("mail", "old"), tags.add("mail", "new")]));
    assert.deepEqual(await resume(), expected);
    await Promise.all([leader.close(), other.close()]);
    assert.deepEqual(await read(await open()), expected);
  }
});

test("a leader that stops inside a transaction blocks no other tab, and its edit counts once", LIMIT, async (t) => {
  const open = await profile(t);
  const [leader, other] = [await open(), await open()];
  const resume = await leader.haltIn(() => {
    const { commit } = IDBTransaction.prototype;
    IDBTransaction.prototype.commit = function () {
      commit.call(this);
      // The tab stops before it has seen any result of the transaction.
      queueMicrotask(halt);
    };
    return tags.add("mail", "pending");
  });
  assert.deepEqual(await read(other), ["pending"]);
  await other.evaluate(() => tags.remove("mail", "pending"));
  await resume();
  assert.deepEqual(await read(leader), []);
});

test("a long import finishes while other tabs keep asking", LIMIT, async (t) => {
  const open = await profile(t);
  const [leader, importer, reader] = [await open(), await open(), await open()];
  for (const tab of [leader, reader]) {
    await tab.evaluate(() => void setInterval(() => tags.of("mail"), 50));
  }
  await importer.evaluate(async () => {
    await Promise.all(Array.from({ length: 40_000 }, (_, at) => tags.add(`photo-${at}`, "imported")));
  });
  assert.equal(await reader.evaluate(async () => (await tags.objects("photo")).length), 40_000);
});

test("tabs that are slow to load the tags do not interrupt each other for ever", LIMIT, async (t) => {
  const open = await profile(t);
  const [leader, ...others] = [await open(), await open(), await open()];
  for (const tab of others) {
    await tab.evaluate(() => {
      const { query } = LockManager.prototype;
      LockManager.prototype.query = function () {
        return new Promise((resolve) => setTimeout(resolve, 3_500)).then(() => query.call(this));
      };
    });
  }
  await leader.close();
  await Promise.all(others.map((tab, at) => add(tab, `${at}`)));
  assert.deepEqual(await read(others[0]), ["0", "1"]);
});

test("a tab of 0.9.0 follows, and takes over from a frozen leader", MIXED, async (t) => {
  const [open, old] = [await profile(t), lastRelease(t)];
  const [leader, older, front] = [await open(), await open(old), await open()];
  await add(older, "a");
  await leader.become("frozen");
  await Promise.all([add(older, "b"), add(front, "c")]);
  await leader.become("active");
  await add(leader, "d");
  await older.close();
  assert.deepEqual(await read(front), ["a", "b", "c", "d"]);
});

test("the lock of a tab of 0.9.0 is not stolen", MIXED, async (t) => {
  const [open, old] = [await profile(t), lastRelease(t)];
  const [older, ...others] = [await open(old), await open(), await open()];
  await older.become("frozen");
  const adding = others.map((tab) => add(tab, "new"));
  // The second has tried once it holds the lock for which the new tabs queue.
  await others[1].evaluate(async () => {
    const own = await navigator.locks.request("own", async () => (await navigator.locks.query()).held);
    const { clientId } = own.find(({ name }) => name === "own");
    const isTurn = (lock) => lock.name.endsWith(":turn") && lock.clientId === clientId;
    while (!(await navigator.locks.query()).held.some(isTurn)) await new Promise((wake) => setTimeout(wake, 50));
  });
  await older.become("active");
  await Promise.all([add(older, "old"), ...adding]);
  for (const tab of [older, ...others]) assert.deepEqual(await read(tab), ["new", "old"]);
  assert.equal(await older.evaluate(() => heard.includes("another tab")), false);
});
