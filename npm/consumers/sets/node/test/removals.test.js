// The response to a set that lacks pruned tombstones.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { pathToFileURL } from "node:url";

import * as main from "quorate";
import { OrSet, init } from "quorate/crdt";

import { generator } from "../random.js";

await Promise.all([init(), main.init()]);

const PACKAGE = join(process.env.QUORATE_ROOT ?? "../../../..", "../shared/compat/peers/quorate-40450d59.tgz");
const MIXED = { skip: !existsSync(PACKAGE) && "../shared/compat/peers is missing" };
const ELEMENTS = Array.from({ length: 2_000 }, (_, index) => `${Math.imul(index, 2_654_435_761) >>> 0}`);

/** Returns a client with all elements, and a server that has removed every second one since, and has pruned. */
function afterRemovals(Server, Client) {
  const [server, client] = [new Server({ node: 1 }), new Client({ node: 2 })];
  for (const element of ELEMENTS) server.add(element);
  client.apply(server.takeUpdate().bytes);
  const removed = ELEMENTS.filter((_, index) => index % 2 === 0);
  for (const element of removed) server.remove(element);
  server.prune({ maxTombstones: 0 });
  return { server, client, removed: removed.sort() };
}

test("a sync of pruned removals takes two bytes for each, and keeps the client's own edits", () => {
  for (const Client of [OrSet, main.OrSet]) {
    const { server, client, removed } = afterRemovals(OrSet, Client);
    client.add("unsent");
    const { kind, events, bytes } = server.answer(client.greeting());
    assert.deepEqual([kind, events], ["delta", removed.length]);
    assert.ok(bytes.length < 2 * removed.length + 200, `${bytes.length} bytes`);
    assert.deepEqual(client.apply(bytes).removed, removed);
    assert.equal(client.apply(bytes).newEvents, 0);
    assert.deepEqual(client.values(), [...server.values(), "unsent"]);
  }
});

test("a response that is broadcast merges at an equal replica, and is a `gap` for one that is behind", () => {
  const { server, client } = afterRemovals(OrSet, OrSet);
  const [equal, behind] = [OrSet.decode(client.encode()), new OrSet({ node: 3 })];
  const { bytes } = server.answer(client.greeting());
  equal.apply(bytes);
  assert.throws(() => behind.apply(bytes), { code: "gap" });
  assert.throws(() => behind.reconcile(bytes), { message: /expected a full state/ });
  assert.deepEqual(behind.version(), {});
  behind.apply(server.deltaSince().bytes);
  for (const set of [equal, behind]) assert.deepEqual(set.values(), server.values());
});

test("sets of 0.9.0 and of this version sync in every way, and have the same elements", MIXED, async (t) => {
  const dir = mkdtempSync(join(tmpdir(), "quorate-release-"));
  t.after(() => rmSync(dir, { recursive: true }));
  execFileSync("tar", ["xzf", PACKAGE, "-C", dir, "--strip-components=1"]);
  const release = await import(pathToFileURL(join(dir, "dist/crdt/node.js")));
  await release.init();

  for (const classes of [[OrSet, release.OrSet], [release.OrSet, OrSet]]) {
    const { server, client, removed } = afterRemovals(...classes);
    assert.deepEqual(client.merge(server).removed, removed);
  }
  for (let seed = 0; seed < 5; seed++) {
    const mixed = listings(seed, [OrSet, OrSet, release.OrSet]);
    assert.deepEqual(mixed, listings(seed, [release.OrSet, release.OrSet, release.OrSet]), `seed ${seed}`);
  }
});

/** Runs a history, and returns the elements of the receiver after each sync. */
function listings(seed, classes) {
  const random = generator(seed);
  const sets = classes.map((Class, node) => new Class({ node, autoPrune: { maxTombstones: 20 } }));
  return Array.from({ length: 60 }, () => {
    const [from, to, way] = [sets[random(3)], sets[random(3)], random(4)];
    for (let left = random(100); left > 0; left--) from[random(3) ? "add" : "remove"](ELEMENTS[random(300)]);
    if (way === 0) to.apply(from.deltaSince(to.version()).bytes);
    if (way === 1) {
      try {
        to.apply(from.takeUpdate().bytes);
      } catch (error) {
        assert.equal(error.code, "gap");
      }
    }
    if (way > 0) to.merge(from);
    return to.values();
  });
}
