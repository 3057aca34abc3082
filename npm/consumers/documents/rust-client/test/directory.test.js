// Rust and Node share the format and the lock of a directory.

import assert from "node:assert/strict";
import { appendFile, mkdir, readFile, readdir, rm, stat, utimes, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { test } from "node:test";

import { Doc } from "quorate";
import { storeInDirectory } from "quorate/directory";

import { scratch, startNode, startRust } from "../programs.js";

/** Opens a directory in Rust, and stores an item. */
async function storeInRust(t, dir) {
  const rust = startRust(t);
  await rust("open", dir);
  await rust("push", "rust");
  await rust("stored");
  return rust;
}

/** Adds an item in this process, and returns the earlier ones. */
async function storeInNode(dir) {
  const doc = new Doc();
  const log = await storeInDirectory(doc, dir);
  const items = doc.list("items").toJSON();
  doc.list("items").push("node");
  await log.close();
  return items;
}

const locksIn = async (dir) => (await readdir(dir)).filter((name) => name.startsWith("lock-"));

for (const [length, name] of Object.entries({ short: "a/b", long: "x".repeat(150) })) {
  test(`each side keeps the other out of a ${length} path until it is killed`, async (t) => {
    const dir = join(scratch(), name);
    for (const start of [() => storeInRust(t, dir), () => startNode(t, "directory", { dir })]) {
      const owner = await start();
      await assert.rejects(storeInRust(t, dir), { kind: "DirectoryInUse" });
      await assert.rejects(storeInNode(dir), { code: "directory-in-use" });
      await owner.kill();
    }
    const [ofNode] = await locksIn(dir);
    const rust = await storeInRust(t, dir);
    const [ofRust] = await locksIn(dir);
    assert.deepEqual(ofRust.split("-").slice(2), ofNode.split("-").slice(2));
    await rust("close");
    assert.deepEqual(await locksIn(dir), []);
    assert.deepEqual(await storeInNode(dir), ["rust", "node", "rust"]);
  });
}

test("of three that open a directory together, at most one succeeds", async (t) => {
  const clients = [startRust(t), startRust(t)];
  const dir = scratch();
  for (let round = 0; round < 30; round++) {
    const opened = await Promise.allSettled([
      storeInDirectory(new Doc(), dir),
      ...clients.map((rust) => rust("open", dir).then(() => ({ close: () => rust("close") }))),
    ]);
    const owners = opened.filter(({ value }) => value);
    assert.ok(owners.length <= 1);
    await owners[0]?.value.close();
  }
});

test("the lock of another machine holds until it is old, and Rust renews its own", async (t) => {
  const dir = scratch();
  const foreign = join(dir, "lock-000000000000-00000000-00000000");
  await writeFile(foreign, "");
  await assert.rejects(storeInRust(t, dir), { kind: "DirectoryInUse", message: /another machine/ });
  await utimes(foreign, 0, 0);
  const rust = await storeInRust(t, dir);
  const own = join(dir, ...(await locksIn(dir)));
  await utimes(own, 0, 0);
  while ((await stat(own)).mtimeMs === 0) await rust("skip", "10");
});

test("each side appends to a log that the other has closed, and reopening adds no replica ID", async (t) => {
  const dir = scratch();
  const rust = startRust(t);
  await storeInNode(dir);
  for (let round = 0; round < 3; round++) {
    const before = await readFile(join(dir, "journal"));
    await Promise.all([rust("open", dir), rust("push", "rust"), rust("close")]);
    assert.deepEqual(await storeInNode(dir), await rust("items"));
    assert.deepEqual((await readFile(join(dir, "journal"))).subarray(0, before.length), before);
    assert.equal(await rust("replicas"), 2);
  }
  await rust("push", "late");
  await assert.rejects(rust("stored"), { kind: "Closed" });
});

test("a torn write is set aside until the next pruning, and a damaged log is left unchanged", async (t) => {
  const dir = scratch();
  const journal = join(dir, "journal");
  await storeInNode(dir);
  await appendFile(journal, "torn");
  await writeFile(join(dir, "new-000000000000"), "unfinished");
  const rust = await storeInRust(t, dir);
  assert.equal(await readFile(`${journal}.torn`, "utf8"), "torn");
  await rust("prune");
  await rust("close");
  assert.deepEqual((await readdir(dir)).sort(), ["closed", "journal"]);
  assert.deepEqual(await storeInNode(dir), ["node", "rust"]);

  const damaged = await readFile(journal);
  damaged[20] ^= 1;
  await writeFile(journal, damaged);
  await assert.rejects(rust("open", dir), { kind: "BadBytes" });
  assert.deepEqual(await readFile(journal), damaged);
  assert.deepEqual(await locksIn(dir), []);
});

test("a failed write is reported and retried", async (t) => {
  const dir = scratch();
  const rust = startRust(t);
  await rust("open", dir);
  await rm(dir, { recursive: true });
  await rust("push", "rust");
  await assert.rejects(rust("stored"), { kind: "StorageFailed" });
  await mkdir(dir);
  // One more failure may be in flight.
  await rust("stored").catch(() => rust("stored"));
  await rust.kill();
  assert.deepEqual(await storeInNode(dir), ["rust"]);
});
