// `TagHost` on a channel, with a storage in memory that can fail and lose power.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { test } from "node:test";
import { setImmediate as nextTurn } from "node:timers/promises";

import { PortTransport, TagHost } from "quorate/replica/browser";

import { LIMIT, until } from "../support.js";

/** Files of which only synced contents under synced names survive `afterPowerCut`. */
class Disk {
  #files = new Map();
  #syncedNames = new Map();
  /** The number of operations until one fails. */
  lifetime = Infinity;
  isClosed = false;

  names = async () => [...this.#files.keys()];
  read = async (name) => this.#files.get(name)?.bytes;
  close = async () => void (this.isClosed = true);

  async run(operations) {
    for (const { do: kind, file: name, bytes, to } of operations) {
      await nextTurn();
      if (this.lifetime-- <= 0) throw new Error("no space left");
      const file = this.#files.get(name);
      if (kind === "write") this.#files.set(name, { bytes, synced: Buffer.of() });
      if (kind === "append") file.bytes = Buffer.concat([file.bytes, bytes]);
      if (kind === "sync") file.synced = file.bytes;
      if (kind === "rename") this.#files.set(to, file).delete(name);
      if (kind === "syncDirectory") this.#syncedNames = new Map(this.#files);
    }
  }

  afterPowerCut() {
    const disk = new Disk();
    for (const [name, { synced }] of this.#syncedNames) disk.#files.set(name, { bytes: synced, synced });
    return disk;
  }
}

/** Returns a function that opens a member on a channel of this test. */
function opener(t) {
  const name = randomUUID();
  return async (id, options) => {
    const [channel, warnings] = [new BroadcastChannel(name), []];
    t.after(() => channel.close());
    const parts = { storage: new Disk(), transport: new PortTransport(channel), warn: (text) => warnings.push(text) };
    const all = { group: "mail", id, members: [1, 2], ...parts, ...options };
    const host = await TagHost.open(all);
    t.after(() => host.close());
    return Object.assign(host, { warnings, storage: all.storage, transport: all.transport });
  };
}

test("a listener hears of its own member's changes and of merges, until it unsubscribes", LIMIT, async (t) => {
  const open = opener(t);
  const [one, two, heard] = [await open(1), await open(2), []];
  const unsubscribe = one.subscribe((changes) => heard.push(changes.map((it) => `${it.isPresent} ${it.tag}`)));
  await Promise.all([one.add("mail", "a"), one.add("mail", "a"), one.add("mail", "b"), one.remove("mail", "c")]);
  await one.whenReplicated();
  two.remove("mail", "a");
  await two.whenReplicated();
  unsubscribe();
  await one.add("mail", "c");
  assert.deepEqual(heard, [["true a", "true b"], ["false a"]]);
});

test("whichever operation fails, the host stops, and a power cut then loses no durable edit", LIMIT, async (t) => {
  const open = opener(t);
  for (let lifetime = 0; lifetime < 14; lifetime++) {
    const [storage, durable] = [Object.assign(new Disk(), { lifetime }), []];
    const host = await open(1, { storage, members: [1] });
    const failure = { code: "storage-failed", message: /no space left/ };
    // Two of these edits fill the file, so that it is replaced.
    const edit = (tag) => host.add(tag, tag.padEnd(40_000)).then(() => durable.push(tag));
    await assert.rejects(async () => {
      for (let round = 0; ; round++) await Promise.all([edit(`${round}a`), nextTurn().then(() => edit(`${round}b`))]);
    }, failure);
    await assert.rejects(host.closed, failure);
    await assert.rejects(host.add("mail", "late"), failure);
    assert.deepEqual([storage.isClosed, host.warnings.length], [true, 1]);
    const restarted = await open(1, { storage: storage.afterPowerCut(), members: [1] });
    assert.deepEqual(durable.filter((tag) => !restarted.objects().includes(tag)), []);
    assert.equal(durable.length > 0, lifetime >= 4);
    await restarted.close();
  }
});

test("`close` stores the edits so far, and ends the wait for other members", LIMIT, async (t) => {
  const open = opener(t);
  const one = await open(1);
  const calls = [one.add("mail", "urgent"), one.whenReplicated(), one.close(), one.add("mail", "late"), one.closed];
  const codes = await Promise.all(calls.map((call) => call.then(() => "done", ({ code }) => code)));
  assert.deepEqual(codes, ["done", "closed", "done", "closed", "done"]);
  assert.throws(() => one.of("mail"), { code: "closed" });
  const again = await open(1, { storage: one.storage.afterPowerCut() });
  assert.deepEqual([again.of("mail"), again.lacking(), again.stability().waitingFor], [["urgent"], [2], [2]]);
});

test("the member with the last copy of another's edit waits until that author has it again", LIMIT, async (t) => {
  const open = opener(t);
  const [old, two] = [await open(1), await open(2)];
  old.add("mail", "urgent");
  await old.whenReplicated();
  await until(t, () => two.lacking().length === 0);
  await old.close();

  const replicated = two.whenReplicated();
  assert.deepEqual(two.lacking(), [1]);
  const storage = new Disk();
  const starting = open(1, { storage });
  await replicated;
  const stored = storage.afterPowerCut();
  assert.deepEqual(two.lacking(), []);
  await Promise.all([two.close(), (await starting).close()]);
  assert.deepEqual((await open(1, { storage: stored })).of("mail"), ["urgent"]);
});

test("a torn end is kept before it is overwritten, also if the disk was full at the start", LIMIT, async (t) => {
  const open = opener(t);
  const one = await open(1, { members: [1] });
  await one.add("mail", "urgent");
  await one.close();
  const [storage, torn] = [one.storage.afterPowerCut(), Uint8Array.of(81, 82)];
  await storage.run([{ do: "append", file: "tags", bytes: torn }]);
  assert.equal(await TagHost.recover(storage), 0);
  // A start syncs the file and its name.
  storage.lifetime = 2;
  const again = await open(1, { storage, members: [1] });
  assert.deepEqual([again.of("mail"), await storage.read("tags.dropped")], [["urgent"], undefined]);
  await assert.rejects(TagHost.recover(storage), /running host/);
  storage.lifetime = Infinity;
  await again.add("mail", "later");
  assert.deepEqual([...(await storage.afterPowerCut().read("tags.dropped"))], [...torn]);
});

test("a second host on one storage or transport is refused, and the first continues", LIMIT, async (t) => {
  const open = opener(t);
  const one = await open(1);
  await assert.rejects(open(2, { storage: one.storage }), /storage belongs to another host/);
  await assert.rejects(open(2, { transport: one.transport }), /transport belongs to another host/);
  await assert.rejects(open(1), /another host runs as member 1/);
  const storage = new Disk();
  await assert.rejects(open(2, { storage, group: undefined }), /options.group is required/);
  await assert.rejects(one.add("mail", 7), { code: "bad-argument" });
  await one.add("mail", "urgent");
  assert.deepEqual([storage.isClosed, one.storage.isClosed], [true, false]);
});

test("two groups on one channel keep their own tags", LIMIT, async (t) => {
  const open = opener(t);
  const groups = ["staff", "guests"];
  const hosts = await Promise.all(groups.flatMap((group) => [open(1, { group }), open(2, { group })]));
  for (const [at, host] of hosts.entries()) host.add("mail", `${at}`);
  await Promise.all(hosts.map((host) => host.whenReplicated()));
  assert.deepEqual(hosts.map((host) => host.of("mail").join("")), ["01", "01", "23", "23"]);
  assert.deepEqual(hosts.flatMap(({ warnings }) => warnings), []);
});

test("a member is ignored until it is in the list", LIMIT, async (t) => {
  const open = opener(t);
  const [one, two] = [await open(1, { members: [1] }), await open(2)];
  await two.add("mail", "urgent");
  await until(t, () => one.warnings.length > 0);
  assert.match(one.warnings[0], /node 2 is not among the members/);
  assert.deepEqual([one.objects(), two.lacking()], [[], [1]]);
  one.setMembers([1, 2]);
  await two.whenReplicated();
  assert.deepEqual(one.of("mail"), ["urgent"]);
});

test("after a change of members, an added one is reported as silent, and a removed one is not", LIMIT, async (t) => {
  const one = await opener(t)(1, { syncInterval: 20_000 });
  one.setMembers([1, 3]);
  await until(t, () => one.warnings.length > 0);
  assert.deepEqual(one.warnings.map((text) => text.split(" for ")[0]), ["n1 has lost contact with n3"]);
});

test("bad bytes from a peer are reported once, and change nothing", LIMIT, async (t) => {
  let receiver;
  const link = { isOpen: true, send() {} };
  const transport = { open: (own, accept) => void (receiver = accept({ ...own, id: 2 }, link)), close() {} };
  const one = await opener(t)(1, { transport });
  await one.add("mail", "urgent");
  for (let length = 0; length < 50; length++) receiver.frame(0, new Uint8Array(length).fill(length));
  assert.equal(one.warnings.length, 1);
  assert.match(one.warnings[0], /from node 2: the bytes are not a message/);
  await one.add("mail", "later");
  assert.deepEqual(one.of("mail"), ["later", "urgent"]);
});
