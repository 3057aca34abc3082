// A node that has lost data must not take part in its group.

import assert from "node:assert/strict";
import { cp, readFile, truncate, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { test } from "node:test";

import { LIMIT, Nodes } from "../nodes.js";

const address = (node) => ({ [node.status().id]: `ws://127.0.0.1:${node.port}` });

test("an empty directory under the leader's ID is excluded", LIMIT, async (t) => {
  const nodes = await Nodes.start(t, 3);
  for (const node of nodes.all) await node.propose(1);
  const leader = await nodes.leader();
  const wiped = await nodes.create(leader.status().id, { dir: nodes.path("empty"), port: 0 });
  await assert.rejects(wiped.closed, { code: "excluded", message: /has lost its disk/ });
  assert.equal(await leader.propose(1), 4);
});

test("a node excludes a wiped peer that it knows only through others, also after a restart", LIMIT, async (t) => {
  const nodes = await Nodes.start(t, 1);
  const hub = await nodes.leader();
  const [second, third] = [await nodes.open(2), await nodes.open(3)];
  for (const learner of [2, 3]) await hub.changeMembers({ learner });
  for (const node of [third, second]) await node.propose(1);
  for (const node of [hub, second, third]) await node.close();
  const wiped = await nodes.open(3, { dir: nodes.path("empty"), peers: address(await nodes.open(2)) });
  await assert.rejects(wiped.closed, { code: "excluded", message: /node 3 has lost its disk/ });
});

test("a node that lacks acknowledged entries stops, and only its current directory returns", LIMIT, async (t) => {
  const nodes = await Nodes.start(t, 1);
  const leader = await nodes.leader();
  const run = async (options) => {
    const node = await nodes.open(2, options);
    await leader.changeMembers({ learner: 2 });
    for (const by of [1, 1]) await node.propose(by);
    await node.close();
  };
  await run();
  const dir = nodes.path("backup");
  await cp(nodes.path(2), dir, { recursive: true });
  await run();
  const excluded = { code: "excluded", message: /a part of its log/ };
  await assert.rejects((await nodes.open(2, { dir })).closed, excluded);
  await assert.rejects((await nodes.open(2, { dir, peers: {} })).closed, excluded);
  await run();
});

test("damage to the last write or to node.json is reported, and so is an emptied journal", LIMIT, async (t) => {
  const nodes = await Nodes.start(t, 1);
  await nodes.all[0].propose(123456);
  await nodes.all[0].close();
  const { disk } = JSON.parse(await readFile(join(nodes.path(1), "node.json")));
  for (const [name, text] of [["journal", "123456"], ["node.json", disk]]) {
    const file = join(nodes.path(1), name);
    const intact = await readFile(file);
    const damaged = Buffer.from(intact);
    damaged[intact.indexOf(text)] ^= 1;
    await writeFile(file, damaged);
    await assert.rejects(nodes.open(1), { code: "bad-bytes", message: /is damaged/ });
    assert.deepEqual(await readFile(file), damaged);
    await writeFile(file, intact);
  }
  await truncate(join(nodes.path(1), "journal"));
  await assert.rejects(nodes.open(1), { code: "bad-bytes", message: /the journal is empty/ });
});
