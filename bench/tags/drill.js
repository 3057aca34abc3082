// Kills and restores nodes under load, and compares the result with a ledger of accepted writes.

import assert from "node:assert/strict";
import { copyFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";

import { converge, until } from "./node.js";

/** @import { Node } from "./node.js" */

const CLIENTS_PER_NODE = 8;

/**
 * @param {Node[]} nodes
 * @returns {Promise<number>} The number of accepted writes. Throws if a node has lost one.
 */
export async function drill(nodes) {
  /** @type {Map<string, boolean>} Whether each key must have its tag. A write without a reply leaves that open. */
  const ledger = new Map();
  /** @type {Node | undefined} */
  let paused;
  let [keys, accepted, isOver] = [0, 0, false];

  /** @param {Node} node */
  async function client(node) {
    while (!isOver) {
      const number = keys++;
      const key = `drill/${number}`;
      if (node === paused || (await node.ask(`tag ${key} drill:tag ${number}`)) !== "ok") {
        await sleep(10);
        continue;
      }
      accepted++;
      if (number % 3 > 0 || node === paused) {
        ledger.set(key, true);
      } else if ((await node.ask(`untag ${key} drill:tag`)) === "ok") {
        accepted++;
        ledger.set(key, false);
      }
    }
  }

  const clients = nodes.flatMap((node) => Array.from({ length: CLIENTS_PER_NODE }, () => client(node)));
  const progress = (goal = accepted + 3_000) => until(async () => accepted >= goal);
  try {
    for (const node of nodes) {
      const others = nodes.filter((other) => other !== node);
      await progress();
      copyFileSync(node.log, `${node.log}.backup`);
      await node.kill();
      await progress();
      await node.start();
      await progress();

      // A restore destroys the writes that only this node has, so wait until a peer has its last one.
      paused = node;
      await node.ask(`tag marker/${node.port} drill:marker 1`);
      await until(async () => (await others[0].count(`show marker/${node.port}`)) === 1);
      await Promise.all(nodes.map((each) => each.kill()));
      copyFileSync(`${node.log}.backup`, node.log);
      paused = undefined;
      // It takes writes before any peer can tell it what it has lost.
      await node.start();
      await progress();
      await Promise.all(others.map((other) => other.start()));
    }
  } finally {
    isOver = true;
    await Promise.all(clients);
  }
  await converge(nodes);
  for (const node of nodes) {
    const found = new Set((await node.ask("query drill:tag"))?.split(/[:,] /));
    assert.deepEqual([...ledger].filter(([key, isTagged]) => found.has(key) !== isTagged).slice(0, 10), []);
  }
  return accepted;
}
