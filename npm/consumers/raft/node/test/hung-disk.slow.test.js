// A node whose syncs never return.

import assert from "node:assert/strict";
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { test } from "node:test";

// The package takes this function when it is loaded.
const { fdatasync } = fs;
let hung;
fs.fdatasync = (descriptor, done) => (hung ? hung.push(done) : fdatasync(descriptor, done));
syncBuiltinESMExports();
const { LIMIT, Nodes } = await import("../nodes.js");

test("a node reports a disk that hangs, refuses commands, and can be closed", LIMIT, async (t) => {
  const nodes = await Nodes.start(t, 1);
  const [node] = nodes.all;
  await node.propose(1);
  hung = [];
  t.after(() => hung.forEach((done) => done()));
  await assert.rejects(node.propose(1, { timeout: 1_000_000 }));
  await nodes.warning(/hangs/);
  assert.ok(node.status().diskStall >= 3_000_000);
  await assert.rejects(node.propose(1, { timeout: 1_000 }), { code: "busy", message: /disk hangs/ });
  await node.close();
  await assert.rejects(node.closed, { code: "storage-failed" });
});
