// A group of the last release, which is not part of the repository, is upgraded and rolled back under load.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { appendFileSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { pathToFileURL } from "node:url";

import * as current from "quorate/replica";

import { PACKAGE, SEEDS, UPGRADE, directory, seeded } from "../support.js";

const IDS = [1, 2, 3];
const STEP_MICROS = 50_000;
/** Long tags fill the files, so that both releases replace them. */
const PADDING = "-".repeat(300);

/** Three members with files, on a network that loses and reorders messages, and on a simulated clock. */
class Group {
  /** Each tag is added once, so the group must end with those that were added and not removed. */
  expected = new Set();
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

  /** Restarts a member from its file. */
  start(id, release) {
    const saved = existsSync(this.file(id)) ? { saved: readFileSync(this.file(id)) } : {};
    const options = { ...this.options, ...saved, group: "mail", node: id, members: IDS };
    const replica = new release.TagReplica(options, this.#now);
    this.#members.get(id)?.free();
    this.#members.set(id, replica);
    this.#step(id, { do: "tick" });
  }

  /** Returns a member's tags, each as `OBJECT/TAG`. */
  tagsOf(id) {
    const replica = this.#members.get(id);
    return new Set(replica.objects().flatMap((object) => replica.of(object).map((tag) => `${object}/${tag}`)));
  }

  edit(id, method, name) {
    this.#members.get(id)[method](...name.split("/"));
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
        const tags = this.#members.get(id).of(object);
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
    for (const [id, replica] of this.#members) {
      assert.deepEqual(this.tagsOf(id), this.expected);
      assert.equal(replica.stability().tombstones, 0);
    }
  }

  #advance(lossPercent) {
    this.#now += STEP_MICROS;
    for (const id of IDS) this.#step(id, { do: "tick" });
    const messages = this.#network.splice(0);
    while (messages.length > 0) {
      const [{ from, to, bytes }] = messages.splice(this.random(messages.length), 1);
      if (this.random(100) >= lossPercent) this.#step(to, { do: "receive", from, bytes });
    }
  }

  #step(id, input) {
    const { send, persist, alarm } = this.#members.get(id).step(input, this.#now);
    assert.ok(!alarm, alarm);
    this.#network.push(...send.map(({ to, bytes }) => ({ from: id, to, bytes })));
    if (!persist) return;
    (persist.replaces ? writeFileSync : appendFileSync)(this.file(id), persist.bytes);
    this.#step(id, { do: "persisted", io: persist.io });
  }
}

/** Returns 0.9.0, and a group that has run it for a while. */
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
  test(`an upgrade and a rollback keep every edit, with ${JSON.stringify(options)}`, UPGRADE, async (t) => {
    for (const seed of SEEDS) {
      const { old, group } = await startReleased(t, seed, options);
      for (const release of [current, old]) {
        for (const id of IDS) {
          group.start(id, release);
          group.work(30);
          // A mixed group must converge too, without waiting for the last member's turn.
          group.settle();
          group.assertConverged();
          group.work(5);
        }
      }
    }
  });
}
