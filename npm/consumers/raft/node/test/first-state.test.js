// The state to which a group applies its log, whatever a later start or a new member brings.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { test } from "node:test";
import { fileURLToPath, pathToFileURL } from "node:url";

import * as current from "quorate/raft/browser";

import { LIMIT, Nodes } from "../nodes.js";
import { Bus, startHost } from "../ports.js";

const PACKAGE = join(process.env.QUORATE_ROOT ?? "../../../..", "../shared/compat/peers/quorate-40450d59.tgz");
const MIXED = { ...LIMIT, skip: !existsSync(PACKAGE) && "../shared/compat/peers is missing" };

/** A machine that sells tickets, and answers with the list of buyers. */
function shop(tickets, more) {
  return {
    state: { tickets, buyers: [], ...more },
    apply(buyer) {
      if (this.state.tickets > this.state.buyers.length) this.state.buyers.push(buyer);
      return this.state.buyers.join();
    },
  };
}

function ownFormat(tickets) {
  const inner = shop(tickets);
  return {
    apply: (buyer) => inner.apply(buyer),
    snapshot: () => Buffer.from(JSON.stringify(inner.state)),
    restore: (bytes) => (inner.state = JSON.parse(Buffer.from(bytes))),
  };
}

function streamed(tickets) {
  const { apply, snapshot, restore } = ownFormat(tickets);
  const restoreStream = async (stream) => restore(Buffer.concat(await stream.toArray()));
  return { apply, snapshotStream: () => [snapshot()], restoreStream };
}

/** Starts a group of one that has sold its only ticket to Ann, and has refused Bob. */
async function soldOut(t, machine = shop) {
  const nodes = await Nodes.start(t, 1, { machine: machine(1) });
  for (const buyer of ["ann", "bob"]) await nodes.all[0].propose(buyer);
  return nodes;
}

/** Loads `quorate/raft/browser` of 0.9.0, which stores no first state. */
async function lastRelease(t) {
  const dir = mkdtempSync(join(fileURLToPath(new URL("..", import.meta.url)), "release-"));
  t.after(() => rmSync(dir, { recursive: true }));
  execFileSync("tar", ["xzf", PACKAGE, "-C", dir, "--strip-components=1"]);
  const release = await import(pathToFileURL(join(dir, "dist/raft/browser/index-node.js")));
  await release.init();
  return release;
}

test("a restart, a restore and a new member use the group's first state, and not their own", LIMIT, async (t) => {
  for (const machine of [shop, ownFormat, streamed]) {
    const nodes = await soldOut(t, machine);
    await nodes.all[0].backup(nodes.path("backup"));
    await nodes.all[0].close();
    for (const source of ["backup", 1]) {
      const options = { machine: machine(100), dir: nodes.path(`restored-${source}`) };
      const restored = await nodes.open(1, options, nodes.path(source));
      assert.equal(await restored.propose("eve"), "ann");
      await restored.close();
    }
    const restarted = await nodes.open(1, { machine: machine(0) });
    assert.equal(await restarted.propose("eve"), "ann");
    const joined = await nodes.open(2, { machine: machine(100) });
    await restarted.changeMembers({ learner: 2 });
    assert.equal(await joined.propose("eve"), "ann");
  }
});

test("a field that a later version adds to the first state gets its initial value", LIMIT, async (t) => {
  const nodes = await soldOut(t);
  await nodes.all[0].close();
  const machine = shop(100, { seats: 40 });
  const node = await nodes.open(1, { machine });
  assert.deepEqual(await node.read(() => machine.state), { tickets: 1, buyers: ["ann"], seats: 40 });
});

test("a directory without a first state adopts one once, and one that has lost it is refused", LIMIT, async (t) => {
  const nodes = await soldOut(t);
  await nodes.all[0].close();
  const [roster, first] = ["node.json", "snapshot-0"].map((name) => join(nodes.path(1), name));
  await rm(first);
  await assert.rejects(nodes.open(1, { machine: shop(1) }), { code: "bad-bytes", message: /snapshot-0 is missing/ });
  await writeFile(roster, JSON.stringify({ ...JSON.parse(await readFile(roster)), firstState: undefined }));
  for (const tickets of [2, 100]) {
    const node = await nodes.open(1, { machine: shop(tickets) });
    assert.equal(await node.propose("eve"), "ann,bob");
    await node.close();
  }
});

test("a group does not start until its founders have the same state", LIMIT, async (t) => {
  const nodes = await Nodes.start(t, 2);
  await Promise.all(nodes.all.map((node) => node.close()));
  const create = (id, tickets) => nodes.create(id, { dir: nodes.path(`shop-${id}`), machine: shop(tickets) });
  const [first, second] = [await create(1, 1), await create(2, 100)];
  await nodes.warning(/node \d has another initial state/);
  await assert.rejects(second.propose("ann", { timeout: 500_000 }), { code: "no-leader", message: /initial state/ });
  await second.close();
  const corrected = await create(2, 1);
  assert.deepEqual([await first.propose("bob"), await corrected.propose("eve")], ["bob", "bob"]);
});

test("a node whose first state cannot be saved does not start, and can be created again", LIMIT, async (t) => {
  const nodes = await Nodes.start(t, 1);
  await nodes.all[0].close();
  const [dir, snapshot] = [nodes.path("new"), () => Promise.reject(new Error("no format yet"))];
  const message = /initial state cannot be saved.*no format yet/;
  const machine = { ...ownFormat(1), snapshot };
  await assert.rejects(nodes.create(1, { dir, machine }), { code: "snapshot-failed", message });
  assert.equal(await (await nodes.create(1, { dir, machine: ownFormat(1) })).propose("ann"), "ann");
});

test("a storage of 0.9.0 adopts a state once, also after a rollback", MIXED, async (t) => {
  const old = await lastRelease(t);
  let host = await startHost(t, "create", { machine: shop(1), transport: new old.PortTransport() }, old);
  await host.propose("ann");
  for (const [release, tickets] of [[current, 1], [current, 100], [old, 1], [current, 1], [current, 0]]) {
    await host.close();
    const options = { machine: shop(tickets), storage: host.storage, transport: new release.PortTransport() };
    host = await startHost(t, "open", options, release);
    assert.equal(await host.propose("bob"), "ann");
  }
});

test("nodes of 0.9.0 found a group with this release, and get its first state when they join", MIXED, async (t) => {
  const [old, bus] = [await lastRelease(t), new Bus()];
  const start = (how, release, options) =>
    startHost(t, how, { transport: new release.PortTransport(bus.port()), ...options }, release);
  const members = [1, 2];
  const [leader, founder] = await Promise.all([
    start("create", current, { id: 1, members, machine: shop(1), electionTimeout: 1_000_000 }),
    start("create", old, { id: 2, members, machine: shop(1), electionTimeout: 3600e6 }),
  ]);
  assert.deepEqual([await founder.propose("ann"), await leader.propose("bob")], ["ann", "ann"]);
  const joined = await start("open", old, { id: 3, join: true, machine: shop(100), electionTimeout: 3600e6 });
  await leader.changeMembers({ learner: 3 });
  assert.equal(await joined.propose("eve"), "ann");
});

test("a node joins a leader of 0.9.0", MIXED, async (t) => {
  const [old, bus] = [await lastRelease(t), new Bus()];
  const leader = await startHost(t, "create", { machine: shop(1), transport: new old.PortTransport(bus.port()) }, old);
  await leader.propose("ann");
  const options = { id: 2, machine: shop(1), transport: new current.PortTransport(bus.port()) };
  const joined = await startHost(t, "open", { ...options, join: true });
  await leader.changeMembers({ learner: 2 });
  assert.equal(await joined.propose("bob"), "ann");
  await joined.close();
  const again = { machine: shop(100), storage: joined.storage, transport: new current.PortTransport(bus.port()) };
  assert.equal(await (await startHost(t, "open", { ...options, ...again })).propose("eve"), "ann");
});
