// A group of `TagProcess` of the last release is upgraded and rolled back, while every running member edits tags.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { fileURLToPath, pathToFileURL } from "node:url";
import { isDeepStrictEqual } from "node:util";

import { Group, IDS } from "../group.js";
import { Ledger, PACKAGE, UPGRADE, directory, seeded, until } from "../support.js";

const LIMIT = { ...UPGRADE, timeout: 300_000 };
/** How many tags each running member adds between two steps. */
const ADDS = 20;
/** Long tags fill the files, so that both releases replace them. */
const PADDING = "-".repeat(300);
/** A member runs this release unless it has the option `release`. */
const CURRENT = {};

/** Returns the option with which a member runs 0.9.0. */
function unpack(t) {
  // The release must be able to import `ws`.
  const dir = mkdtempSync(join(fileURLToPath(new URL("..", import.meta.url)), "release-"));
  t.after(() => rmSync(dir, { recursive: true }));
  execFileSync("tar", ["xzf", PACKAGE, "-C", dir, "--strip-components=1"]);
  return { release: pathToFileURL(join(dir, "dist/replica/process/index.js")) };
}

async function namesAt(member) {
  return (await member.call("of", "mail")).map((tag) => tag.slice(0, -PADDING.length));
}

/** Each writer adds new tags at one member, and removes tags of any author there. */
class Load {
  ledger = new Ledger();
  /** The tags that each member has reported as durably added and removed. */
  #reported = new Map(IDS.map((id) => [id, { added: new Set(), removed: new Set() }]));
  #writers = new Map();
  #random = seeded(1);
  #names = 0;

  start(id, member) {
    const writer = { isStopped: false, isKilled: false };
    writer.done = (async () => {
      while (!writer.isStopped) await this.#edit(member, this.#reported.get(id));
    })().catch((error) => assert.ok(writer.isKilled, error));
    this.#writers.set(id, writer);
  }

  /** Resolves after the writer's last edit. If its member is killed, that edit may stay unanswered. */
  async stop(id, { isKilled = false } = {}) {
    const writer = Object.assign(this.#writers.get(id), { isStopped: true, isKilled });
    this.#writers.delete(id);
    await writer.done;
  }

  async progress(t) {
    for (const [id, writer] of this.#writers) {
      const { added } = this.#reported.get(id);
      const goal = added.size + ADDS;
      await Promise.race([writer.done, until(t, () => added.size >= goal)]);
    }
  }

  /** Checks that the tags of a member include the edits that it has reported itself. */
  checkOwn(id, names) {
    const { added, removed } = this.#reported.get(id);
    Object.assign(new Ledger(), { kept: added.intersection(this.ledger.kept), removed }).check(names);
  }

  /** Resolves once each of these members has the edits that were reported before the call. */
  async spread(t, members) {
    const [kept, removed] = [new Set(this.ledger.kept), new Set(this.ledger.removed)];
    const hasEdits = (names) => kept.intersection(this.ledger.kept).isSubsetOf(names) && removed.isDisjointFrom(names);
    for (const member of members) await until(t, async () => hasEdits(new Set(await namesAt(member))));
  }

  async #edit(member, { added, removed }) {
    const name = `${++this.#names}`;
    await member.call("add", "mail", name + PADDING);
    this.ledger.added(name);
    added.add(name);
    // A removal takes away only what its member has seen.
    const seen = await namesAt(member);
    const victim = seen[this.#random(2 * seen.length)];
    if (victim === undefined) return;
    this.ledger.removing(victim);
    await member.call("remove", "mail", victim + PADDING);
    this.ledger.removed.add(victim);
    removed.add(victim);
  }
}

async function close(load, id, member) {
  await load.stop(id);
  await member.call("close");
  await member.kill();
}

async function kill(load, id, member) {
  await Promise.all([load.stop(id, { isKilled: true }), member.kill()]);
}

/** Moves one member at a time to this release, and then back. */
async function upgradeAndRollBack(t, stop, options) {
  const [old, { path, remove }] = [unpack(t), await directory()];
  const [group, load] = [new Group(path), new Load()];
  const members = () => [...group.processes.values()];
  t.after(() => Promise.all(members().map((member) => member.kill())).finally(remove));
  for (const id of IDS) load.start(id, await group.start(id, { ...options, ...old }));
  await group.all("setPeers", group.peers);
  await load.progress(t);

  for (const release of [CURRENT, old]) {
    for (const id of IDS) {
      await stop(load, id, group.processes.get(id));
      await load.progress(t);
      const member = await group.start(id, { ...options, ...release });
      // Once it is connected, its peers would repair a loss.
      load.checkOwn(id, await namesAt(member));
      load.start(id, member);
      await group.all("setPeers", group.peers);
      await load.progress(t);
      // A mixed group must sync too, without waiting for the last member's turn.
      await group.all("whenReplicated");
      await load.spread(t, members());
    }
  }

  await Promise.all(IDS.map((id) => load.stop(id)));
  const read = () => Promise.all(members().map(namesAt));
  await until(t, async () => (await read()).every((names, _, [first]) => isDeepStrictEqual(names, first)));
  await until(t, async () => (await group.all("stability")).every(({ tombstones }) => tombstones === 0));
  const [first, ...others] = await read();
  assert.deepEqual(others, [first, first]);
  load.ledger.check(first);
  const { kept, removed } = load.ledger;
  assert.ok(kept.size > 0 && removed.size > 0);
  t.diagnostic(`${kept.size} tags were kept, and ${removed.size} removed`);
}

test("members that close are upgraded and rolled back without a lost edit", LIMIT, (t) =>
  upgradeAndRollBack(t, close, {}),
);

test("so are members that are killed", LIMIT, (t) => upgradeAndRollBack(t, kill, {}));

test("so are members whose peers prune tombstones while they are away", LIMIT, (t) =>
  upgradeAndRollBack(t, kill, { maxTombstones: 8 }),
);
