// Only `create` founds a group.

import assert from "node:assert/strict";
import { readdir, rm, writeFile } from "node:fs/promises";
import { Server } from "node:net";
import { join } from "node:path";
import { test } from "node:test";

import { LIMIT, Nodes } from "../nodes.js";

const NO_NODE = { code: "bad-argument", message: /holds no node.*RaftNode\.create.*lost its disk/ };

test("founders that have lost their directories found no second group", LIMIT, async (t) => {
  for (const size of [1, 3]) {
    const nodes = await Nodes.start(t, size);
    await nodes.all[0].propose(1);
    for (const [at, node] of nodes.all.entries()) {
      await node.close();
      await rm(nodes.path(at + 1), { recursive: true });
      // The first refusal must leave nothing that the second start takes for a node.
      await assert.rejects(nodes.open(at + 1), NO_NODE);
      await assert.rejects(nodes.open(at + 1), NO_NODE);
    }
  }
});

test("`create` refuses a used directory, a backup and `join`", LIMIT, async (t) => {
  const nodes = await Nodes.start(t, 1);
  await nodes.all[0].propose(5);
  await nodes.all[0].backup(nodes.path("backup"));
  await nodes.all[0].close();
  await assert.rejects(nodes.create(1), { code: "bad-argument", message: /already holds a node.*RaftNode\.open/ });
  await assert.rejects(nodes.create(1, { dir: nodes.path("backup") }), /holds a backup/);
  await assert.rejects(nodes.create(2, { join: true }), { code: "bad-argument", message: /to join/ });
  assert.equal(await (await nodes.open(1)).propose(1), 6);
});

test("founders that restart before the first election stay founders", LIMIT, async (t) => {
  const nodes = await Nodes.start(t, 2, { electionTimeout: 3600e6 });
  for (const node of nodes.all) await node.close();
  const options = { electionTimeout: 200_000 };
  const [first] = await Promise.all([nodes.open(1, options), nodes.open(2, options)]);
  assert.equal(await first.propose(1), 1);
});

test("`join` is refused on the directory of a founder, and of a node that was added", LIMIT, async (t) => {
  const nodes = await Nodes.start(t, 1);
  const added = await nodes.open(2);
  await (await nodes.leader()).changeMembers({ learner: 2 });
  await added.propose(5);
  for (const [at, node] of [nodes.all[0], added].entries()) {
    await node.close();
    const message = /already holds a node: set `join: true` only for the first start/;
    await assert.rejects(nodes.open(at + 1, { join: true }), { code: "bad-argument", message });
  }
  assert.equal(await (await nodes.open(1)).propose(1), 6);
});

test("founders answer nothing while one of them runs a group of its own", LIMIT, async (t) => {
  const nodes = await Nodes.start(t, 3, { electionTimeout: 3600e6 });
  for (const node of nodes.all) await node.close();
  await rm(nodes.path(1), { recursive: true });
  const options = { electionTimeout: 200_000 };
  const alone = await nodes.create(1, { ...options, peers: {} });
  const others = await Promise.all([2, 3].map((id) => nodes.open(id, options)));
  assert.equal(await alone.propose(100), 100);
  // They have a leader, so only the missing founder holds them back.
  while (others.some((node) => node.status().leader === undefined)) await new Promise((go) => setTimeout(go, 20));
  const missing = { code: "no-leader", message: /all founders must take part in its first start.*: 1$/ };
  await assert.rejects(others[0].propose(5, { timeout: 1e6 }), missing);
  await assert.rejects(others[1].read(() => {}, { timeout: 1e6 }), missing);
});

test("a node that waits to be added can restart without `join`", LIMIT, async (t) => {
  const nodes = await Nodes.start(t, 1);
  await (await nodes.open(2, { peers: {} })).close();
  const node = await nodes.open(2, { join: false });
  await (await nodes.leader()).changeMembers({ voter: 2 });
  assert.equal(await node.propose(1), 1);
});

test("a node removes only its own unfinished files", LIMIT, async (t) => {
  const nodes = await Nodes.start(t, 1);
  await nodes.all[0].close();
  for (const name of ["new-7", "new-incoming-8", "new-customers.csv"]) await writeFile(join(nodes.path(1), name), "x");
  await (await nodes.open(1)).close();
  const names = (await readdir(nodes.path(1))).toSorted();
  assert.deepEqual(names, ["journal", "new-customers.csv", "node.json", "snapshot-0"]);
});

test("an option that is undefined has its default, so the node listens only on loopback", LIMIT, async (t) => {
  const listen = t.mock.method(Server.prototype, "listen");
  const nodes = await Nodes.start(t, 1, { host: undefined });
  assert.equal(listen.mock.calls.at(-1).this.address().address, "127.0.0.1");
  await nodes.all[0].close();
  assert.equal(await (await nodes.open(1, { timeout: undefined, divergence: undefined })).propose(1), 1);
});
