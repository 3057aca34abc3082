// The worker pool of `npm/examples`, with real child processes.

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { once } from "node:events";
import { cp, rm } from "node:fs/promises";
import { after, test } from "node:test";
import { promisify } from "node:util";
import { Autoscaler, init } from "quorate/autoscale";

/** A pool that never scales must end the test. */
const HANGS = { timeout: 120_000 };
const JOB = { password: "a", salt: "b", rounds: 1000 };

/** In this folder, so that `quorate` is found as it is for every import here. */
const copy = new URL("../worker-pool-copy/", import.meta.url);
const filter = (path) => !path.endsWith("node_modules");
await cp(`${process.env.QUORATE_ROOT}/npm/examples/worker-pool`, copy, { recursive: true, filter });
after(() => rm(copy, { recursive: true }));
const { Pool } = await import(new URL("pool.js", copy));

test("the pool grows under load, and shrinks when the jobs are done", HANGS, async ({ signal }) => {
  const { stdout } = await promisify(execFile)(process.execPath, ["main.js"], { cwd: copy, signal });
  assert.match(stdout, /\(2 to 3\).*All jobs are done.*\(2 to 1\)/s);
});

test("a drain waits for the running job, and the job of a killed worker is repeated", HANGS, async (t) => {
  const pool = new Pool();
  t.after(() => pool.close());
  pool.scaleTo({ to: 1, remove: [] });
  const hash = await pool.run(JOB);
  const running = pool.run(JOB);
  const waiting = pool.run(JOB);
  const seen = pool.observe();
  await pool.drain({ node: 1 });
  assert.equal((await seen).nodes[0].queue, 1000);
  assert.equal(await Promise.race([running, "pending"]), hash);

  pool.workers.get(1).child.kill("SIGKILL");
  pool.cancelDrain({ nodes: [1] });
  pool.scaleTo({ to: 2, remove: [] });
  assert.equal(await waiting, hash);
});

test("a worker that dies is replaced, and the requested size stays", HANGS, async (t) => {
  const pool = new Pool();
  t.after(() => pool.close());
  pool.scaleTo({ to: 1, remove: [] });
  const hash = await pool.run(JOB);
  const { child } = pool.workers.get(1);
  child.kill("SIGKILL");
  await once(child, "close");
  assert.deepEqual(await pool.observe(), { nodes: [], ordered: 1 });
  assert.equal(await pool.run(JOB), hash);
});

test("a threshold policy with only a queue names the metrics that keep it from shrinking", async () => {
  await init();
  const autoscaler = new Autoscaler("threshold");
  const decide = (node) => autoscaler.decide({ nodes: [{ count: 4, ...node }], ordered: 4 }, 0);
  assert.match(autoscaler.explain(decide({ queue: 0 }))[0], /CPU is unknown; memory is unknown/);
  assert.equal(decide({ queue: 0, cpu: 0, memory: 0 }).target, 3);
});
