// The binding of `TagReplica`. Its behaviour under faults is tested in the kernel's simulation.

import assert from "node:assert/strict";
import { test } from "node:test";

import { TagReplica, init } from "quorate/replica";

await init();

/** Members whose network is a queue, and whose files are in memory. */
class Group {
  now = 1_800_000_000_000_000;
  away = new Set();
  bytesSent = 0;

  constructor(members) {
    this.members = members;
    this.nodes = new Map(members.map((node) => [node, { file: Buffer.of(), changed: [] }]));
    for (const node of members) this.start(node);
  }

  start(node) {
    const own = this.nodes.get(node);
    return (own.tags = new TagReplica({ group: "photos", node, members: this.members, saved: own.file }, this.now));
  }

  run(rounds) {
    for (let round = 0; round < rounds; round++) {
      this.now += 200_000;
      const queue = this.members.map((node) => [node, { do: "tick" }]);
      for (const [node, input] of queue) {
        const own = this.nodes.get(node);
        const { send, persist, changed } = own.tags.step(input, this.now);
        own.changed.push(...changed);
        if (persist) {
          own.file = Buffer.concat([persist.replaces ? Buffer.of() : own.file, persist.bytes]);
          queue.push([node, { do: "persisted", io: persist.io }]);
        }
        for (const { to, bytes } of send.filter(({ to }) => !this.away.has(to) && !this.away.has(node))) {
          this.bytesSent += bytes.length;
          queue.push([to, { do: "receive", from: node, bytes }]);
        }
      }
    }
  }
}

test("tags reach all members, which learn what changed and prune once the last has the removal", () => {
  const group = new Group([1, 2, 3]);
  const [one, two, three] = group.nodes.values();
  for (const [object, tag] of [["photo-7", "red"], ["photo-7", 'a"\0é'], ["video", "red"]]) one.tags.add(object, tag);
  group.run(2);
  assert.deepEqual(two.tags.of("photo-7"), ['a"\0é', "red"]);
  assert.deepEqual([two.tags.objects(), two.tags.objects("ph")], [["photo-7", "video"], ["photo-7"]]);
  assert.deepEqual([one.changed.length, two.changed.length], [0, 3]);

  group.away.add(3);
  assert.deepEqual([two.tags.remove("video", "red"), two.tags.remove("video", "red")], [true, false]);
  group.run(50);
  assert.deepEqual(one.changed, [{ object: "video", tag: "red", isPresent: false }]);
  const { bytes, ...held } = one.tags.stability();
  assert.deepEqual(held, { tombstones: 1, stable: 0, waitingFor: [3] });

  group.away.clear();
  group.run(20);
  assert.deepEqual(three.tags.of("video"), []);
  assert.equal(one.tags.stability().tombstones, 0);
  assert.ok(one.tags.stability().bytes < bytes);
  assert.deepEqual(group.start(3).objects(), ["photo-7"]);
});

test("with 10,000 idle objects, all five members together send under 1 kB in a round", () => {
  const group = new Group([1, 2, 3, 4, 5]);
  for (let object = 0; object < 10_000; object++) group.nodes.get(1 + (object % 5)).tags.add(`${object}`, "red");
  group.run(20);
  assert.equal(group.nodes.get(5).tags.objects().length, 10_000);
  group.bytesSent = 0;
  group.run(50);
  assert.ok(group.bytesSent > 0 && group.bytesSent / 50 < 1_000, `${group.bytesSent / 50} bytes`);
});

test("restarts do not add to the memory that an import takes", () => {
  const group = new Group([1]);
  for (let restart = 0; restart < 300; restart++) {
    group.nodes.get(1).tags.free();
    group.start(1).add("page", "visited");
    group.run(1);
  }
  const before = process.memoryUsage.rss();
  for (let tag = 0; tag < 20_000; tag++) group.nodes.get(1).tags.add(`photo-${tag}`, "red");
  const grown = process.memoryUsage.rss() - before;
  // A copy of the version vector would take 7 kB for each tag.
  assert.ok(grown < 20_000 * 2_500, `${grown} bytes`);
});

test("an edit is neither durable nor sent before its own write is reported", async () => {
  // The time stands still, because a sync round would send a message too.
  const now = 1e15;
  const tags = new TagReplica({ group: "photos", node: 1, members: [1, 2], syncInterval: 60e6 }, now);
  const step = (input) => tags.step(input, now);
  const durable = [];
  tags.add("a", "first");
  tags.whenDurable().then(() => durable.push("first"));
  assert.equal(tags.nextDeadline, 0);
  const first = step({ do: "tick" });
  tags.add("a", "second");
  tags.whenDurable().then(() => durable.push("second"));
  assert.deepEqual([first.send, step({ do: "tick" })], [[], { send: [], changed: [] }]);

  const second = step({ do: "persisted", io: first.persist.io });
  await new Promise(setImmediate);
  assert.deepEqual([durable, first.persist.replaces, second.persist.replaces], [["first"], true, false]);
  assert.throws(() => step({ do: "persisted", io: first.persist.io }), { code: "bad-argument" });
  assert.ok(step({ do: "persisted", io: second.persist.io }).send.length > 0);
  await tags.whenDurable();
  await new Promise(setImmediate);
  assert.deepEqual(durable, ["first", "second"]);
});

test("a mistake throws an error that names it, and changes nothing", () => {
  const options = { group: "photos", node: 1, members: [1, 2] };
  const tags = new TagReplica(options);
  const [foreign] = new TagReplica({ ...options, group: "videos", node: 2 }, 0).step({ do: "tick" }, 1e6).send;
  const mistakes = [
    [() => new TagReplica({ ...options, node: 3 }), "bad-argument", /node 3 is not among/],
    [() => new TagReplica({ ...options, members: [1, 1] }), "bad-argument", /1 twice/],
    [() => new TagReplica({ node: 1 }), "bad-argument", /options.members/],
    [() => new TagReplica({ node: 1, members: [1] }), "bad-argument", /options.group is required/],
    [() => new TagReplica({ ...options, group: "" }), "bad-argument", /1 to 256 bytes/],
    [() => tags.setMembers([2]), "bad-argument", /node 1 is not among/],
    [() => new TagReplica({ ...options, members: [...Array(5_000).keys()] }), "bad-argument", /at most 1000/],
    [() => new TagReplica({ ...options, syncInterval: 200 }), "bad-argument", /microseconds/],
    [() => new TagReplica({ ...options, saved: Buffer.from("not a log") }), "bad-bytes", /call `recover`/],
    [() => tags.add("a", 7), "bad-argument", /tag/],
    [() => tags.add("\0a", "b"), "bad-argument", /zero byte/],
    [() => tags.add("a", "b".repeat(70_000)), "bad-argument", /at most 65536/],
    [() => tags.step({ do: "prune" }), "bad-argument", /tick, receive or persisted/],
    [() => tags.step({ do: "receive", from: 2, bytes: Uint8Array.of(1) }), "bad-bytes", /not a message/],
    [() => tags.step({ do: "receive", from: 9, bytes: Uint8Array.of(1) }), "bad-argument", /node 9/],
    [() => tags.step({ do: "receive", from: 2, bytes: foreign.bytes }), "bad-bytes", /another group/],
  ];
  for (const [mistake, code, message] of mistakes) assert.throws(mistake, { code, message });
  assert.deepEqual([tags.objects(), tags.lastIo], [[], 0]);
  tags.free();
  assert.throws(() => tags.of("a"), { code: "freed" });
});

test("the tags of an object and of a change arrive whole, however many and however long they are", () => {
  const lists = [["a"], ["a", "é", "😀"], ["\0", "a\0b"], ["\ufeff", "\ufeffa"]];
  for (const length of [100, 127, 128]) lists.push(["a", "b"].map((letter) => letter.repeat(length)));
  for (const tags of lists) {
    const group = new Group([1, 2]);
    const [one, two] = group.nodes.values();
    for (const tag of tags) one.tags.add("photo", tag);
    group.run(2);
    assert.deepEqual(two.tags.of("photo"), tags);
    assert.deepEqual(two.changed, tags.map((tag) => ({ object: "photo", tag, isPresent: true })));
  }
});
