// Three processes edit tags, and are killed at random moments.

import assert from "node:assert/strict";
import { test } from "node:test";

import { Group, IDS } from "../group.js";
import { LIMIT, Ledger, SEEDS, directory, seeded, until } from "../support.js";

/** Long tags fill the file, so that some kills interrupt its replacement. */
const PADDING = "-".repeat(2_000);

for (const seed of SEEDS) {
  test(`killed processes lose no durable edit, and no removed tag returns: seed ${seed}`, LIMIT, async (t) => {
    const [{ path, remove }, random, ledger] = [await directory(), seeded(seed), new Ledger()];
    const group = new Group(path);
    t.after(() => Promise.all([...group.processes.values()].map((member) => member.kill())).finally(remove));
    await Promise.all(IDS.map((id) => group.start(id)));
    /** The member that has made each reported edit. */
    const [adders, removers] = [new Map(), new Map()];

    async function edit(id, name) {
      const member = group.processes.get(id);
      await member.call("add", "mail", name + PADDING);
      ledger.added(name);
      adders.set(name, id);
      // A removal takes away only what its member has seen.
      const seen = await namesAt(member);
      const victim = seen[random(2 * seen.length)];
      if (victim === undefined) return;
      ledger.removing(victim);
      await member.call("remove", "mail", victim + PADDING);
      ledger.removed.add(victim);
      removers.set(victim, id);
    }

    for (let round = 0; round < 10; round++) {
      await group.all("setPeers", group.peers);
      // In every other round, the members are connected when one is killed.
      if (round % 2 === 1) await group.all("whenReplicated");
      const edits = [];
      for (let at = 0; at < 18; at++) edits.push(edit(IDS[at % 3], `${round}.${at}`).catch(() => {}));
      await edits[random(edits.length)];
      const id = IDS[random(3)];
      await group.processes.get(id).kill();
      await Promise.all(edits);
      const stored = new Set(await namesAt(await group.start(id)));
      const lost = [...ledger.kept].filter((name) => adders.get(name) === id && !stored.has(name));
      assert.deepEqual([lost, [...stored].filter((name) => removers.get(name) === id)], [[], []]);
    }
    await group.all("setPeers", group.peers);
    await group.all("whenReplicated");
    const [first, ...others] = await Promise.all([...group.processes.values()].map(namesAt));
    assert.deepEqual(others, [first, first]);
    ledger.check(first);
    assert.ok(ledger.kept.size > 0 && ledger.removed.size > 0);
    await until(t, async () => (await group.all("stability")).every(({ tombstones }) => tombstones === 0));
  });
}

async function namesAt(member) {
  return (await member.call("of", "mail")).map((tag) => tag.slice(0, -PADDING.length));
}
