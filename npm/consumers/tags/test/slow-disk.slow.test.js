// A sync blocks the whole process of a node, including its keepalives.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";

import { until } from "../processes.js";
import { PROGRAM, cluster, ok, restart, scratch, settle } from "../support.js";

const skip = process.platform !== "linux" && "it needs LD_PRELOAD";

/** Restarts a node so that its syncs wait while the returned file exists. */
async function holdable(node) {
  const [library, program, hold] = ["slow-sync.so", "node", "hold"].map((name) => join(scratch(), name));
  execFileSync("cc", ["-shared", "-fPIC", "-o", library, fileURLToPath(new URL("../slow-sync.c", import.meta.url))]);
  writeFileSync(program, `#!/bin/sh\nLD_PRELOAD='${library}' exec '${PROGRAM}' "$@"`, { mode: 0o755 });
  node.program = program;
  await restart(node, { HOLD: hold });
  return hold;
}

test("a cluster recovers by itself from a sync of ten seconds", { skip }, async (t) => {
  const nodes = await cluster(t, 3);
  const [slow, healthy] = nodes;
  const hold = await holdable(slow);
  const write = (node, path, options) => ok(node, `PATCH /objects/${path}`, { addLabels: ["x"] }, options);
  // One of these connections stays open for the first write that is abandoned. The second needs a new one.
  await Promise.all([write(slow, "before"), write(slow, "before")]);
  await settle(nodes);

  writeFileSync(hold, "");
  const [held, pause] = [write(slow, "held?copies=3&timeout=100"), sleep(10_000)];
  await sleep(1_000);
  // If it were applied later, it could undo what its client has done since on another node.
  const abandon = () => assert.rejects(write(slow, "abandoned", { signal: AbortSignal.timeout(500) }), /aborted/);
  await abandon();
  await until(async () => (await ok(healthy, "GET /status")).peers.some(({ connected }) => !connected));
  await abandon();
  const queued = write(slow, "queued");
  await write(healthy, "meanwhile?copies=2&timeout=100");
  await pause;
  rmSync(hold);

  await Promise.all([held, queued]);
  await settle(nodes);
  for (const node of nodes) {
    await ok(node, "GET /ready");
    assert.deepEqual((await ok(node, "POST /query", {})).keys, ["before", "held", "meanwhile", "queued"]);
  }
});
