// A cluster of the last release is upgraded and rolled back, while clients write and a reader follows the feed.
// The suite `node-upgrade` builds both programs, and passes them in QUORATE_RELEASED_TAGS and QUORATE_CURRENT_TAGS.

import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";

import { TagClient } from "../../src/tags/index.js";
import { startNodes, until } from "./processes.js";

const { QUORATE_RELEASED_TAGS: RELEASED, QUORATE_CURRENT_TAGS: CURRENT } = process.env;

const connect = (nodes) =>
  new TagClient(
    nodes.map((node) => node.url),
    { copies: 2, timeoutMs: 60_000 },
  );

/** Each writer adds objects, and overwrites and deletes earlier ones. The ledger has what was acknowledged. */
function startWriters(nodes) {
  const state = { ledger: new Map(), writes: 0, isOver: false };
  const writer = async (_, at) => {
    const client = connect([...nodes.slice(at), ...nodes.slice(0, at)]);
    for (let turn = 0; !state.isOver; turn++, state.writes++) {
      const [added, earlier] = [turn, turn >> 1].map((it) => `${at}/${it}`);
      const [tags, isDeletion] = [{ "t:turn": turn }, turn % 3 === 2];
      await client.batch([{ key: added, tags }, isDeletion ? { key: earlier, delete: true } : { key: earlier, tags }]);
      for (const key of [added, earlier]) state.ledger.set(key, { key, tags, labels: [] });
      if (isDeletion) state.ledger.delete(earlier);
    }
  };
  const writers = Promise.all(nodes.map(writer));
  state.progress = (goal = state.writes + 600) => Promise.race([writers, until(() => state.writes >= goal)]);
  state.stop = () => ((state.isOver = true), writers);
  return state;
}

/** Reads to the end of the feed. The nodes take turns, so that the releases continue each other's cursors. */
async function catchUp(reader, nodes) {
  for (let more = true; more;) {
    const node = nodes[reader.pages++ % nodes.length];
    const { value: page } = await connect([node]).follow({ cursor: reader.cursor }).next();
    reader.resets += Number(page.reset);
    for (const object of page.objects) reader.copy.set(object.key, object);
    for (const key of page.removed) reader.copy.delete(key);
    reader.cursor = page.cursor;
    more = page.more;
  }
}

async function checkBatchId(nodes, writer) {
  const client = connect([writer]);
  const options = { id: `${writer.id}-${writer.program === CURRENT}`, idLifetime: 600 };
  await client.batch([], options);
  for (const node of nodes) {
    const other = Object.assign(connect([node]), { token: client.token });
    assert.equal((await other.batch([], options)).repeated, true);
  }
}

test("an upgrade and a rollback under load lose no write, and reset no reader", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-"));
  const nodes = await startNodes(RELEASED, folder, 3, { HISTORY: 100_000 });
  const writers = startWriters(nodes);
  t.after(async () => {
    await writers.stop().finally(() => Promise.all(nodes.map((node) => node.stop())));
    rmSync(folder, { recursive: true });
  });
  const reader = { copy: new Map(), pages: 0, resets: 0 };
  await writers.progress();
  await catchUp(reader, nodes);

  for (const program of [CURRENT, RELEASED]) {
    for (const node of nodes) {
      assert.equal(await node.stop("SIGTERM"), 0);
      await writers.progress();
      node.program = program;
      await node.start();
      await until(async () => (await node.run(["status"])).code === 0);
      await checkBatchId(nodes, node);
      await writers.progress();
      await catchUp(reader, nodes);
    }
  }

  await writers.stop();
  for (const node of nodes) await connect([node]).batch([], { copies: nodes.length });
  await catchUp(reader, nodes);
  assert.deepEqual([reader.resets, reader.copy], [1, writers.ledger]);
  for (const node of nodes) {
    const objects = (await node.run(["export"])).output
      .trim()
      .split("\n")
      .map((line) => JSON.parse(line));
    assert.deepEqual(new Map(objects.map((object) => [object.key, object])), writers.ledger);
  }
  t.diagnostic(`${writers.writes} batches were acknowledged, and the reader took ${reader.pages} pages`);
});
