// A group of the last release, which is not part of the repository, is upgraded under load and rolled back.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { fileURLToPath, pathToFileURL } from "node:url";

import * as current from "quorate/raft/browser";
import { RaftNode } from "quorate/raft/node";

import { Group } from "../group.js";
import { Load } from "../load.js";
import { counter } from "../nodes.js";
import { Bus, startHost } from "../ports.js";

const PACKAGE = join(process.env.QUORATE_ROOT ?? "../../../..", "../shared/compat/peers/quorate-40450d59.tgz");
const LIMIT = { timeout: 120_000, skip: !existsSync(PACKAGE) && "../shared/compat/peers is missing" };
const OPTIONS = { electionTimeout: 300_000, snapshotBytes: 20_000 };
/** How many writes are answered between two steps. */
const WRITES = 60;
/** A member runs this release unless it has the option `release`. */
const CURRENT = {};

/** Returns the option with which a member runs 0.9.0. */
function unpack(t) {
  // The release must be able to import `ws`.
  const dir = mkdtempSync(join(fileURLToPath(new URL("..", import.meta.url)), "release-"));
  t.after(() => rmSync(dir, { recursive: true }));
  execFileSync("tar", ["xzf", PACKAGE, "-C", dir, "--strip-components=1"]);
  return { release: pathToFileURL(join(dir, "dist/raft/node/index.js")) };
}

/** Moves one node at a time to each release, and checks every answer. The second node crashes instead of closing. */
async function roll(t, group, releases) {
  const load = new Load(group);
  for (const release of releases) {
    for (const id of group.ids) {
      await load.progress(WRITES);
      if (id !== 2) await group.ask(id, "close");
      await group.kill(id);
      await load.progress(WRITES);
      await group.spawn(id, release);
      await group.ask(id, "all");
    }
  }
  await load.progress(WRITES);
  t.diagnostic(`${await load.judge()} writes`);
}

test("a group of three founders is upgraded and rolled back without a lost write", LIMIT, async (t) => {
  const old = unpack(t);
  const group = await Group.start(3, OPTIONS, { ...old, founds: true });
  t.after(() => group.stop());
  await roll(t, group, [CURRENT, old]);
});

test("a group that grew from one founder with a version is upgraded, and keeps that version", LIMIT, async (t) => {
  const old = unpack(t);
  const group = await Group.start(1, { ...OPTIONS, version: 2 }, { ...old, founds: true });
  t.after(() => group.stop());
  await group.add(old);
  await group.add(old);
  await roll(t, group, [CURRENT]);

  for (const id of group.ids) {
    while ((await group.ask(id, "status")).version < 2) await group.ask(id, "all");
  }
  const machine = { apply() {}, snapshot() {}, restore() {} };
  for (const id of group.ids) {
    await group.ask(id, "close");
    const dir = join(group.directory, `${id}`);
    const older = RaftNode.open({ id, peers: {}, port: 0, dir, secret: "another secret here", machine, version: 1 });
    await assert.rejects(
      older.then((node) => node.close()),
      { code: "outdated" },
    );
  }
});

test("hosts of both releases share a channel, and agree on a result that JSON cannot hold", LIMIT, async (t) => {
  const old = await import(new URL("../browser/index-node.js", unpack(t).release));
  await old.init();
  for (const releases of [[old, current, current], [current, old, old], [old, current, old]]) {
    const [bus, members] = [new Bus(), [1, 2, 3]];
    function start(how, id, storage) {
      const [own, release] = [counter(), releases[id - 1]];
      const machine = { ...own, apply: (by) => (by === "set" ? new Set([1]) : own.apply(by)) };
      const options = { id, members, machine, transport: new release.PortTransport(bus.port()), divergence: "stop" };
      return startHost(t, how, { ...options, ...(storage && { storage }) }, release);
    }
    const hosts = await Promise.all(members.map((id) => start("create", id)));
    for (const at of releases.keys()) {
      await assert.rejects(hosts[at].propose("set"), { code: "bad-result" });
      await hosts[at].checkpoint();
      await hosts[at].close();
      hosts[at] = await start("open", at + 1, hosts[at].storage);
      assert.equal(await hosts[at].propose(1), at + 1);
    }
    assert.deepEqual(hosts.flatMap((host) => host.divergences()), []);
  }
});
