// What the tests share: seeded choices, polling, directories, and the oracle of random edits.

import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

export const LIMIT = { timeout: 120_000 };
/** The last release, which is not part of the repository. */
export const PACKAGE = join(process.env.QUORATE_ROOT ?? "../../../..", "../shared/compat/peers/quorate-40450d59.tgz");
/** The options of a test that needs that release. */
export const UPGRADE = { ...LIMIT, skip: !existsSync(PACKAGE) && "../shared/compat/peers is missing" };
export const SECRET = "the secret of these tests";
/** The seeds of a random test. The full tier runs more. */
export const SEEDS = Number(process.env.QUORATE_EFFORT) >= 100 ? [1, 2, 3, 4, 5] : [1];

/** Returns a function that draws a whole number below its argument. */
export function seeded(seed) {
  let state = seed;
  return (below) => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return Math.floor((state / 2 ** 32) * below);
  };
}

/** Polls until a condition holds, or the test ends. */
export async function until(t, condition) {
  while (!(await condition())) await sleep(10, undefined, { signal: t.signal });
}

export async function directory() {
  const path = await mkdtemp(join(tmpdir(), "quorate-tags-"));
  return { path, remove: () => rm(path, { recursive: true, force: true }) };
}

/** What was reported of the edits of tags that are each added once. */
export class Ledger {
  /** The tags whose addition was reported as durable, and that nobody has tried to remove. */
  kept = new Set();
  /** The tags whose removal was reported as durable. */
  removed = new Set();
  #doomed = new Set();

  added(tag) {
    if (!this.#doomed.has(tag)) this.kept.add(tag);
  }

  removing(tag) {
    this.#doomed.add(tag);
    this.kept.delete(tag);
  }

  check(tags) {
    assert.deepEqual([...this.kept.difference(new Set(tags))], [], "durable tags are lost");
    assert.deepEqual([...this.removed.intersection(new Set(tags))], [], "removed tags are back");
  }
}
