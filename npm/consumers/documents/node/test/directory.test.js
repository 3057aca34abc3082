// A document in a directory: torn writes, damage, a full disk, and the lock.

import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { constants, rmSync, truncateSync } from "node:fs";
import { appendFile, cp, mkdir, readFile, readdir, rm, stat, symlink, utimes, writeFile } from "node:fs/promises";
import { Server } from "node:net";
import { join } from "node:path";
import { before, test } from "node:test";

import { Doc, init } from "quorate";
import { recoverDirectory, storeInDirectory } from "quorate/directory";

import { Recorder, defer, fileHandlePrototype, fillDisk, scratch } from "../hosts.js";

before(() => init());

async function read(dir) {
  const doc = new Doc();
  await (await storeInDirectory(doc, dir)).close();
  return doc.toJSON();
}

/** Stores each key in a record of its own, and returns the size of the log after each. */
async function write(dir, keys) {
  const [doc, sizes] = [new Doc(), []];
  const log = await storeInDirectory(doc, dir);
  for (const key of keys) {
    doc.map("m").set(key, 1);
    await log.saved;
    sizes.push((await readFile(join(dir, "journal"))).length);
  }
  await log.close();
  return sizes;
}

test("the edits of one turn share one write, and close() writes the last ones", async (t) => {
  const [dir, doc] = [await scratch(t), new Doc()];
  const log = await storeInDirectory(doc, dir);
  doc.map("m").set("first", 1);
  await log.saved;
  const { mock } = t.mock.method(await fileHandlePrototype(), "write");
  for (let key = 0; key < 50; key++) doc.map("m").set(`${key}`, key);
  await log.saved;
  assert.equal(mock.callCount(), 1);
  doc.map("m").set("last", 1);
  await Promise.all([log.close(), log.close(), log.saved]);
  assert.deepEqual(await read(dir), doc.toJSON());
});

test("every append is synced, also after the journal was replaced", async (t) => {
  const [dir, doc, prototype] = [await scratch(t), new Doc(), await fileHandlePrototype()];
  const log = await storeInDirectory(doc, dir);
  defer(t, () => log.close());
  const [writes, syncs] = ["write", "datasync"].map((name) => t.mock.method(prototype, name).mock);
  for (let edit = 0, files = new Set(); files.size < 2; edit++) {
    [writes, syncs].forEach((mock) => mock.resetCalls());
    doc.map("m").set("key", `${edit}`.padEnd(20_000));
    await log.saved;
    const file = writes.calls[0]?.this;
    if (file) files.add(file);
    if (!file || syncs.callCount() > 0) continue;
    const [, flags] = (await readFile(`/proc/self/fdinfo/${file.fd}`, "utf8")).match(/flags:\s*(\d+)/);
    assert.ok(parseInt(flags, 8) & constants.O_DSYNC);
  }
});

test("a torn write is cut off and kept, unless it is all zeros", async (t) => {
  const dir = await scratch(t);
  const file = join(dir, "journal");
  const [first] = await write(dir, ["a", "b"]);
  const bytes = await readFile(file);
  await appendFile(file, Buffer.alloc(40));
  assert.deepEqual(await read(dir), { m: { a: 1, b: 1 } });
  assert.ok(!(await readdir(dir)).includes("journal.torn"));
  await writeFile(file, bytes.subarray(0, -3));
  assert.deepEqual(await read(dir), { m: { a: 1 } });
  assert.deepEqual(await readFile(`${file}.torn`), bytes.subarray(first, -3));
});

test("zeros over the saved edits of a closed log are damage, and no torn write", async (t) => {
  const dir = await scratch(t);
  const file = join(dir, "journal");
  const [first] = await write(dir, ["a", "b", "c"]);
  await writeFile(file, (await readFile(file)).fill(0, first));
  await assert.rejects(read(dir), { code: "bad-bytes", byte: first });
  await recoverDirectory(dir);
  assert.deepEqual(await read(dir), { m: { a: 1 } });
});

test("damage names the file and the byte, and recoverDirectory keeps the rest", async (t) => {
  const dir = await scratch(t);
  const file = join(dir, "journal");
  const [first, second] = await write(dir, ["a", "b", "c"]);
  const damaged = await readFile(file);
  damaged[second - 5] ^= 1;
  await writeFile(file, damaged);
  const message = new RegExp(`${file}: .*damaged at byte ${first}.*recoverDirectory`);
  await assert.rejects(read(dir), { code: "bad-bytes", byte: first, message });
  assert.deepEqual(await readFile(file), damaged);

  await assert.rejects(recoverDirectory(dir), { code: "bad-argument", message: /options.reapply is required/ });
  assert.deepEqual(await readFile(file), damaged);
  const { backup, ...counts } = await recoverDirectory(dir, { reapply: true });
  assert.deepEqual(counts, { records: 2, dependent: 1, unreadableBytes: second - first });
  assert.deepEqual(await readFile(backup), damaged);
  assert.ok(!(await readdir(dir)).includes("ids"));
  assert.deepEqual(await read(dir), { m: { a: 1, c: 1 } });
  assert.equal((await recoverDirectory(dir)).dependent, 0);
  await assert.rejects(recoverDirectory(join(dir, "missing")), { code: "bad-argument" });
});

test("a failed write is reported and retried", async (t) => {
  const [dir, doc, errors] = [await scratch(t), new Doc(), new Recorder()];
  const log = await storeInDirectory(doc, dir, { onError: errors.add });
  const freeDisk = await fillDisk(t);
  doc.map("m").set("during", 1);
  await assert.rejects(log.saved, { code: "storage-failed", message: /journal.*ENOSPC/ });
  assert.equal((await errors.find()).code, "ENOSPC");
  freeDisk();
  doc.map("m").set("after", 1);
  await log.saved;
  await log.close();
  assert.deepEqual(await read(dir), { m: { after: 1, during: 1 } });
});

test("a lack of file descriptors is not blamed on free space", async (t) => {
  const [dir, doc] = [await scratch(t), new Doc()];
  const log = await storeInDirectory(doc, dir, { onError() {} });
  const prototype = await fileHandlePrototype();
  const fail = () => Promise.reject(new Error("EMFILE: too many open files"));
  const mocks = ["write", "writeFile"].map((name) => t.mock.method(prototype, name, fail));
  doc.map("m").set("during", 1);
  await assert.rejects(log.saved, { message: /EMFILE.*ulimit -n/ });
  for (const { mock } of mocks) mock.restore();
  await log.close();
});

test("close() on a full disk rejects, and leaves neither a lock nor a temporary file", async (t) => {
  const [dir, doc] = [await scratch(t), new Doc()];
  await write(dir, ["before"]);
  const log = await storeInDirectory(doc, dir, { onError() {} });
  const freeDisk = await fillDisk(t);
  doc.map("m").set("during", 1);
  await assert.rejects(log.close(), { code: "storage-failed" });
  await assert.rejects(log.saved, { code: "storage-failed" });
  assert.deepEqual((await readdir(dir)).sort(), ["journal"]);
  freeDisk();
  assert.deepEqual(await read(dir), { m: { before: 1 } });
});

test("a restored backup does not lend a replica ID a second time", async (t) => {
  const [dir, backup, doc] = [await scratch(t), await scratch(t), new Doc()];
  const first = await storeInDirectory(doc, dir);
  doc.map("m").set("a", 1);
  await first.close();
  await cp(dir, backup, { recursive: true });
  const lent = [];
  for (let start = 0; start < 2; start++) {
    const log = await storeInDirectory(new Doc(), dir, { lendsIds: true });
    lent.push(typeof (await log.ids.take()));
    await log.close();
    await cp(backup, dir, { recursive: true });
  }
  assert.deepEqual(lent, ["string", "undefined"]);
});

test("a log is replaced on opening unless it was closed", async (t) => {
  const [dir, doc] = [await scratch(t), new Doc()];
  doc.map("m").set("a", 1);
  await (await storeInDirectory(doc, dir)).close();
  const inode = async () => (await stat(join(dir, "journal"))).ino;
  for (const wasClosed of [true, false]) {
    if (!wasClosed) await rm(join(dir, "closed"));
    const before = await inode();
    const log = await storeInDirectory(new Doc(), dir);
    await log.saved;
    assert.equal((await inode()) === before, wasClosed);
    await log.close();
  }
});

test("long and relative paths are locked like others", async (t) => {
  const [top, cwd] = [await scratch(t), process.cwd()];
  process.chdir(top);
  defer(t, () => process.chdir(cwd));
  for (const dir of ["1", join(top, "x".repeat(200))]) {
    const log = await storeInDirectory(new Doc(), dir);
    await symlink(dir, "alias");
    for (const path of [dir, "alias"]) await assert.rejects(read(path), { code: "directory-in-use" });
    await assert.rejects(recoverDirectory(dir), { code: "directory-in-use" });
    await log.close();
    assert.deepEqual(await readdir(dir), ["closed", "journal"]);
    await rm("alias");
  }
});

test("the lock of another machine holds until it is no longer renewed", async (t) => {
  const dir = await scratch(t);
  const log = await storeInDirectory(new Doc(), dir);
  const [, , host, kernel] = (await readdir(dir)).find((name) => name.startsWith("lock-")).split("-");
  await log.close();
  const other = createHash("sha256").update(host).digest("hex").slice(0, 8);
  // A plain file refuses connections, as the socket of another machine does.
  for (const stale of ["lock-0", `lock-0-${other}-${kernel}`, `lock-0-${host}-${other}`]) {
    await writeFile(join(dir, stale), "");
    await read(dir);
  }
  const foreign = join(dir, `lock-0-${other}-${other}`);
  await writeFile(foreign, "");
  await assert.rejects(read(dir), { code: "directory-in-use", message: /another machine/ });
  await utimes(foreign, new Date(0), new Date(0));
  await read(dir);
  assert.deepEqual(await readdir(dir), ["closed", "journal"]);
});

test("the owner renews its lock", async (t) => {
  t.mock.timers.enable({ apis: ["setInterval"] });
  const dir = await scratch(t);
  const log = await storeInDirectory(new Doc(), dir);
  defer(t, () => log.close());
  const [lock] = (await readdir(dir)).filter((name) => name.startsWith("lock-")).map((name) => join(dir, name));
  await utimes(lock, new Date(0), new Date(0));
  t.mock.timers.tick(10_000);
  while ((await stat(lock)).mtimeMs === 0);
});

test("a lock that cannot be checked counts as held", async (t) => {
  const dir = await scratch(t);
  await symlink("lock-0", join(dir, "lock-0"));
  await assert.rejects(read(dir), { code: "directory-in-use", message: /ELOOP.*delete/ });
  assert.deepEqual(await readdir(dir), ["lock-0"]);
});

test("a process whose lock was removed before it listened does not get the directory", async (t) => {
  const dir = await scratch(t);
  const { listen } = Server.prototype;
  // A rival has taken the new socket for a stale one, and has ended before this process looks for other locks.
  const { mock } = t.mock.method(Server.prototype, "listen", function (options) {
    listen.call(this, options);
    rmSync(options.path);
    return this;
  });
  await assert.rejects(read(dir), { code: "directory-in-use" });
  assert.deepEqual(await readdir(dir), []);
  mock.restore();
  assert.deepEqual(await read(dir), {});
});

test("a failure while opening releases the lock", async (t) => {
  const dir = await scratch(t);
  await mkdir(join(dir, "new-0"));
  await assert.rejects(read(dir), { code: "ERR_FS_EISDIR" });
  assert.deepEqual(await readdir(dir), ["new-0"]);
});

test("an unchanged document opens again and again on a full disk", async (t) => {
  const dir = await scratch(t);
  await write(dir, ["a"]);
  await fillDisk(t);
  // The second mark is what a disk that was full at `close()` leaves.
  for (const mark of [await readFile(join(dir, "closed"), "utf8"), ""]) {
    truncateSync(join(dir, "closed"), mark.length);
    for (let reader = 0; reader < 2; reader++) {
      const log = await storeInDirectory(new Doc(), dir);
      assert.equal(await readFile(join(dir, "closed"), "utf8"), mark);
      await log.close();
    }
  }
  await utimes(join(dir, "closed"), 0, 0);
  await assert.rejects(read(dir), { code: "storage-failed" });
});
