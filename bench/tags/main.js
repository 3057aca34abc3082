// Measures three processes of the example `tag_store`. `docs/benchmarks/tag-store.md` has the command and the method.

import assert from "node:assert/strict";
import { mkdtempSync, rmSync, statSync } from "node:fs";
import { dirname, join } from "node:path";

import { drill } from "./drill.js";
import { converge, startCluster, until } from "./node.js";

/** @import { Node } from "./node.js" */

const NAMES = ["scan:batch", "scan:tier", "scan:owner", "scan:region"];
const IN_FLIGHT = 1_000;

/** @type {(object: number) => string} */
const key = (object) => `obj/${String(object).padStart(10, "0")}`;

/** @type {(number: number) => string} Each value of the first name is on 20 objects. The others have 2 to 6 values. */
function tag(number) {
  const [object, name] = [Math.floor(number / NAMES.length), number % NAMES.length];
  return `tag ${key(object)} ${NAMES[name]} v${name === 0 ? Math.floor(object / 20) : object % (2 * name)}`;
}

/** @type {(node: Node, count: number, inFlight: number, command: (index: number) => string) => Promise<void>} */
async function write(node, count, inFlight, command) {
  let next = 0;
  const client = async () => {
    while (next < count) assert.equal(await node.ask(command(next++)), "ok");
  };
  await Promise.all(Array.from({ length: inFlight }, client));
}

/** @type {(nodes: Node[], work: () => Promise<unknown>) => Promise<{ seconds: number, bytes: number }>} */
async function measure(nodes, work) {
  const sent = async () => (await Promise.all(nodes.map((node) => node.count("sent")))).reduce((a, b) => a + b);
  const [before, start] = [await sent(), performance.now()];
  await work();
  await converge(nodes);
  return { seconds: (performance.now() - start) / 1e3, bytes: (await sent()) - before };
}

/** @type {(nodes: Node[], tags: number, overwrites: number) => AsyncGenerator<[string, number]>} */
async function* rows(nodes, tags, overwrites) {
  const [writer, reader, absent] = nodes;
  const scattered = (/** @type {number} */ index) => tag((index * 611_953) % tags);

  const fill = await measure(nodes, () => write(writer, tags, IN_FLIGHT, tag));
  yield ["New tags a second", tags / fill.seconds];
  yield ["Resident memory of a node, MB", reader.megabytes("VmRSS")];

  const queries = await measure(nodes, () =>
    Promise.all(
      Array.from({ length: 10_000 }, async (_, index) => {
        const batch = (index * 7_919) % Math.floor(tags / 80);
        assert.equal(await reader.count(`query scan:tier=v0 scan:batch=v${batch}`), 10);
      }),
    ),
  );
  yield ["Query with a narrow and a broad condition, µs", queries.seconds * 100];

  await absent.kill();
  await write(writer, 100, 1, (index) => `untag ${key(Math.floor((index * tags) / 400))} scan:tier`);
  // These overwrites push the removals' tombstones over the limit.
  await write(writer, 12_000, IN_FLIGHT, () => tag(0));
  await until(async () => !(await writer.ask("tombstones"))?.includes("scan:tier"));
  const start = performance.now();
  const absence = await measure([writer, reader], () => absent.start().then(() => converge(nodes)));
  yield ["Restart and catch-up after a pruning, s", (performance.now() - start) / 1e3];
  yield ["Sent for that catch-up, kB", absence.bytes / 1e3];

  const single = await measure(nodes, () => write(writer, 2_000, 1, scattered));
  yield ["Overwrites a second, one at a time", 2_000 / single.seconds];
  yield ["Bytes for each of those and each peer", single.bytes / 2_000 / 2];
  const busy = await measure(nodes, () => write(writer, overwrites, IN_FLIGHT, scattered));
  yield ["Overwrites a second, pipelined, in a fixed order", overwrites / busy.seconds];
  yield ["Bytes for each of these and each peer", busy.bytes / overwrites / 2];
  let state = 1;
  const drawn = () => tag((state = (state * 48_271) % (2 ** 31 - 1)) % tags);
  const random = await measure(nodes, () => write(writer, overwrites / 2, IN_FLIGHT, drawn));
  yield ["Overwrites a second, pipelined, at random", overwrites / 2 / random.seconds];
  yield ["Peak memory of a node, MB", reader.megabytes("VmHWM")];

  await absent.kill();
  rmSync(absent.log);
  const refill = await measure([writer, reader], () => absent.start().then(() => converge(nodes)));
  yield ["Filling an empty node, s", refill.seconds];
  yield ["Sent to fill it, MB", refill.bytes / 1e6];
  yield ["Its log, MB", statSync(absent.log).size / 1e6];

  yield ["Writes accepted during the drill, none lost", await drill(nodes)];
}

const [program, ...given] = process.argv.slice(2);
const sizes = given.length > 0 ? given.map(Number) : [100_000, 1_000_000];
if (!program || !sizes.every((size) => size >= 1_000)) {
  console.error("usage: node bench/tags/main.js PROGRAM [TAGS...], with at least 1000 tags");
  process.exit(2);
}

/** @type {Record<string, string[]>} */
const table = {};
for (const tags of sizes) {
  // The folder for temporary files may be in memory, where a sync costs nothing.
  const directory = mkdtempSync(join(dirname(program), "tags-"));
  const nodes = await startCluster(program, directory);
  try {
    for await (const [label, value] of rows(nodes, tags, Math.max(...sizes))) {
      const text = value.toLocaleString("en", { maximumSignificantDigits: 3 });
      console.error(`${tags} tags: ${label}: ${text}`);
      (table[label] ??= []).push(text);
    }
  } finally {
    await Promise.all(nodes.map((node) => node.kill()));
    rmSync(directory, { recursive: true });
  }
}
console.log(`| tags | ${sizes.map((size) => size.toLocaleString("en")).join(" | ")} |`);
console.log(`|---|${"---:|".repeat(sizes.length)}`);
for (const [label, values] of Object.entries(table)) console.log(`| ${label} | ${values.join(" | ")} |`);
