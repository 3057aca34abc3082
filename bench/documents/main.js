// Documents beside those of other libraries: `npm ci && npm start [-- --json] [-- --summary] [-- --repetitions 5]`.
// `--summary` prints the table as Markdown.
//
// Milliseconds are those of the processor, medians of several runs in one process. What every library shows in the
// end is compared before a figure counts.

import assert from "node:assert/strict";
import { parseArgs } from "node:util";

import { libraries } from "./libraries.js";

const { values: options } = parseArgs({
  options: {
    json: { type: "boolean" },
    summary: { type: "boolean" },
    repetitions: { type: "string", default: "5" },
  },
});
const ELEMENTS = 100_000;
const keys = Array.from({ length: ELEMENTS }, (_, index) => `element-${index}`);

/** @type {Record<string, Record<string, number>>} */
const rows = {};

for (const library of libraries) {
  process.stderr.write(`${library.name} …\n`);
  const note = (/** @type {string} */ row, /** @type {number} */ figure) => {
    (rows[row] ??= {})[library.name] = Math.round(figure * 100) / 100;
  };
  const some = keys.slice(0, ELEMENTS * library.share);
  const full = () => {
    const doc = library.create();
    for (const key of some) library.add(doc, key);
    return doc;
  };
  note("ms: 100,000 adds, one by one", time(() => ({}), full) / library.share);
  // What takes no operation has all elements in every library.
  const doc = library.share === 1 ? full() : await whole(library);
  const bytes = library.encode(doc);
  note("ms: encode", time(() => ({}), () => library.encode(doc)));
  const { save = library.encode, open = library.decode } = library;
  const saved = save(doc);
  assert.deepEqual(library.list(open(saved)).sort(), keys.toSorted());
  note("ms: encode for a disk", time(() => ({}), () => save(doc)));
  const read = () => assert.equal(library.list(library.decode(bytes)).length, ELEMENTS);
  note("ms: decode and read all", time(() => ({}), read));
  note("ms: list all", time(() => ({}), () => assert.equal(library.list(doc).length, ELEMENTS)));
  const peer = library.decode(bytes);
  let round = 0;
  note("ms: sync one change", time(() => library.add(doc, `more-${round++}`), () => library.sync(doc, peer)));
  assert.deepEqual(library.list(peer).sort(), library.list(doc).sort());
  note("bytes: 100,000 elements", bytes.length);
  note("bytes: the same for a disk", saved.length);
  const churned = { bytes: 0 };
  note("ms: 8 replicas, 100,000 operations", time(() => ({}), () => (churned.bytes = churn(library))) / library.share);
  note("bytes: after the 8 replicas", churned.bytes);
}

if (options.json) console.log(JSON.stringify(rows, undefined, 2));
else if (options.summary) console.log(markdown(rows));
else console.table(rows);

/** The table as Markdown. */
function markdown(/** @type {Record<string, Record<string, number>>} */ rows) {
  const names = libraries.map(({ name }) => name);
  const line = (/** @type {string[]} */ cells) => `| ${cells.join(" | ")} |`;
  const figures = Object.entries(rows).map(([row, of]) =>
    line([row, ...names.map((name) => (of[name] ?? NaN).toLocaleString("en"))]),
  );
  return [line(["", ...names]), `|---|${"---:|".repeat(names.length)}`, ...figures].join("\n");
}

/**
 * The median of several runs, in milliseconds of the processor.
 *
 * @template T
 * @param {() => T} prepare
 * @param {(prepared: T) => unknown} run
 */
function time(prepare, run) {
  const times = Array.from({ length: Number(options.repetitions) }, () => {
    const prepared = prepare();
    const start = process.cpuUsage();
    run(prepared);
    const { user, system } = process.cpuUsage(start);
    return (user + system) / 1_000;
  });
  return times.sort((a, b) => a - b)[times.length >> 1] ?? NaN;
}

/** All elements in one change, for a library that takes minutes for single ones. */
async function whole(/** @type {import("./libraries.js").Library} */ library) {
  const { change, from } = await import("@automerge/automerge");
  assert.equal(library.name, "Automerge");
  const doc = from({ keys: /** @type {Record<string, boolean>} */ ({}) }, "00");
  return { doc: change(doc, (doc) => keys.forEach((key) => (doc.keys[key] = true))) };
}

/** Eight replicas add and remove at random, and exchange now and then. Returns the size of the last state. */
function churn(/** @type {import("./libraries.js").Library} */ library) {
  const random = generator(7);
  const replicas = Array.from({ length: 8 }, () => library.decode(library.encode(library.create())));
  for (let step = 0; step < ELEMENTS * library.share; step++) {
    const at = random(8);
    const key = keys[random(5_000)] ?? "";
    if (random(2) === 0) library.add(replicas[at], key);
    else library.remove(replicas[at], key);
    if (step % 500 === 0) {
      const other = (at + 1 + random(7)) % 8;
      library.sync(replicas[at], replicas[other]);
      library.sync(replicas[other], replicas[at]);
    }
  }
  // Twice around: then all have everything.
  for (let at = 0; at < 16; at++) library.sync(replicas[at % 8], replicas[(at + 1) % 8]);
  const [first, ...others] = replicas.map((replica) => library.list(replica).sort());
  for (const other of others) assert.deepEqual(other, first);
  return library.encode(replicas[0]).length;
}

/** The same numbers for every library. */
function generator(/** @type {number} */ seed) {
  let state = seed;
  return (/** @type {number} */ below) => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return Math.floor((state / 2 ** 32) * below);
  };
}
