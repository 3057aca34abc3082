// A group of the last release, which is not part of the repository, is upgraded while all of its members edit.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { appendFileSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { pathToFileURL } from "node:url";

import * as current from "quorate/replica";

import { SEEDS, directory, seeded } from "../support.js";

const PACKAGE = join(process.env.QUORATE_ROOT ?? "../../../..", "../shared/compat/peers/quorate-3706e79a.tgz");
const LIMIT = { timeout: 120_000, skip: !existsSync(PACKAGE) && "../shared/compat/peers is missing" };
const IDS = [1, 2, 3];
const STEP_MICROS = 50_000;
/** Long tags fill the files, so that both releases replace them. */
const PADDING = "-".repeat(300);

/** Three members with files, on a network that loses and reorders messages, and on a simulated clock. */
class Group {
  /** Each tag is added once, so the group must end with those that were added and not removed. */
  expected = new Set();
  /** The messages that a member of the other release has refused. */
  refused = 0;
  #members = new Map();
  #network = [];
  #now = 1_800_000_000_000_000;
  #added = 0;

  constructor(path, seed, options) {
    Object.assign(this, { path, random: seeded(seed), options });
  }

  file(id) {
    return join(this.path, `${id}.tags`);
  }

  /** Restarts a member from its file. The changelog's step is to pass `group`. */
  start(id, release) {
    const saved = existsSync(this.file(id)) ? { saved: readFileSync(this.file(id)) } : {};
    const name = release === current ? { group: "mail" } : {};
    const options = { ...this.options, ...saved, ...name, node: id, members: IDS };
    const replica = new release.TagReplica(options, this.#now);
    this.#members.get(id)?.replica.free();
    this.#members.set(id, { replica, release });
    this.#step(id, { do: "tick" });
  }

  /** Returns a member's tags, each as `OBJECT/TAG`. */
  tagsOf(id) {
    const { replica } = this.#members.get(id);
    return new Set(replica.objects().flatMap((object) => replica.of(object).map((tag) => `${object}/${tag}`)));
  }

  edit(id, method, name) {
    this.#members.get(id).replica[method](...name.split("/"));
    this.#step(id, { do: "tick" });
  }

  /** In each step, every member adds a tag, and may remove one of any author. */
  work(steps) {
    for (let step = 0; step < steps; step++) {
      for (const id of IDS) {
        const added = `mail-${this.random(20)}/${++this.#added}${PADDING}`;
        this.edit(id, "add", added);
        this.expected.add(added);
        const object = `mail-${this.random(20)}`;
        const tags = this.#members.get(id).replica.of(object);
        const tag = tags[this.random(2 * tags.length)];
        if (!tag) continue;
        this.edit(id, "remove", `${object}/${tag}`);
        this.expected.delete(`${object}/${tag}`);
      }
      this.#advance(10);
    }
  }

  settle() {
    for (let step = 0; step < 200; step++) this.#advance(0);
  }

  assertConverged() {
    for (const [id, { replica }] of this.#members) {
      assert.deepEqual(this.tagsOf(id), this.expected);
      assert.equal(replica.stability().tombstones, 0);
    }
  }

  #advance(lossPercent) {
    this.#now += STEP_MICROS;
    for (const id of IDS) this.#step(id, { do: "tick" });
    const messages = this.#network.splice(0);
    while (messages.length > 0) {
      const [message] = messages.splice(this.random(messages.length), 1);
      if (this.random(100) >= lossPercent) this.#deliver(message);
    }
  }

  #deliver({ from, to, bytes, release }) {
    const receive = () => this.#step(to, { do: "receive", from, bytes });
    if (release === this.#members.get(to).release) return receive();
    assert.throws(receive, { code: "bad-bytes" });
    this.refused++;
  }

  #step(id, input) {
    const { replica, release } = this.#members.get(id);
    const { send, persist, alarm } = replica.step(input, this.#now);
    assert.ok(!alarm, alarm);
    this.#network.push(...send.map(({ to, bytes }) => ({ from: id, to, bytes, release })));
    if (!persist) return;
    (persist.replaces ? writeFileSync : appendFileSync)(this.file(id), persist.bytes);
    this.#step(id, { do: "persisted", io: persist.io });
  }
}

/** Returns 0.8.0, and a group that has run it for a while. */
async function startReleased(t, seed, options) {
  const { path, remove } = await directory();
  t.after(remove);
  execFileSync("tar", ["xzf", PACKAGE, "-C", path]);
  const old = await import(pathToFileURL(join(path, "package/dist/replica/node.js")));
  await Promise.all([old.init(), current.init()]);
  const group = new Group(path, seed, options);
  for (const id of IDS) group.start(id, old);
  group.work(60);
  return { old, group };
}

// With the low limit, each release prunes tombstones that the members of the other have not seen.
for (const options of [{}, { maxTombstones: 8 }]) {
  test(`an upgrade of one member at a time keeps every edit, with ${JSON.stringify(options)}`, LIMIT, async (t) => {
    for (const seed of SEEDS) {
      const { group } = await startReleased(t, seed, options);
      for (const name of ["both/kept", "both/removed"]) group.edit(1, "add", name);
      group.settle();
      group.work(5);
      for (const id of IDS) {
        group.start(id, current);
        if (id === 1) {
          // An addition of the old release wins over a concurrent removal of the new one.
          for (const name of ["both/kept", "both/removed"]) group.edit(1, "remove", name);
          group.edit(3, "add", "both/kept");
          group.expected.add("both/kept");
        }
        group.work(60);
      }
      group.settle();
      group.assertConverged();
      assert.ok(group.refused > 0);

      for (const id of IDS) group.start(id, current);
      for (const id of IDS) assert.deepEqual(group.tagsOf(id), group.expected);
    }
  });
}

test("the last release refuses an upgraded file, and takes its tags as new additions", LIMIT, async (t) => {
  const { old, group } = await startReleased(t, 1, {});
  for (const id of IDS) group.start(id, current);
  // The first step has named the file, also without an edit.
  assert.throws(() => group.start(1, old), { code: "bad-bytes" });
  group.work(60);
  group.settle();
  for (const id of IDS) assert.throws(() => group.start(id, old), { code: "bad-bytes" });

  const tags = group.tagsOf(1);
  for (const id of IDS) {
    writeFileSync(group.file(id), "");
    group.start(id, old);
  }
  for (const name of tags) group.edit(1, "add", name);
  group.work(20);
  group.settle();
  group.assertConverged();
});

test("a member goes back to its file from before the upgrade, and loses only its own later edits", LIMIT, async (t) => {
  const { old, group } = await startReleased(t, 1, {});
  const backup = readFileSync(group.file(1));
  group.start(1, current);
  group.edit(1, "add", "later/lost");
  group.edit(2, "add", "later/kept");
  group.expected.add("later/kept");
  group.settle();

  writeFileSync(group.file(1), backup);
  group.start(1, old);
  group.work(20);
  group.settle();
  group.assertConverged();
});
