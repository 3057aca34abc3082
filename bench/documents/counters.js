// Measures one counter in Quorate, Automerge and Loro, and prints a Markdown table.
//
//   node counters.js [--additions 1000,100000] [LIBRARY...]
//
// Build the npm package and run `npm ci` here first.

import assert from "node:assert/strict";
import { fork } from "node:child_process";
import { once } from "node:events";
import { cpus } from "node:os";
import { parseArgs } from "node:util";

import { generator, mainThreadTime, median } from "./measure.js";
import { importQuorate } from "./package-under-test.js";

/**
 * @typedef {object} Library
 * @property {() => any} create
 * @property {(doc: any, amounts: number[]) => any} add Makes these additions in one step, and returns the document.
 * @property {(doc: any) => number} read
 * @property {(doc: any) => Uint8Array} save
 * @property {(bytes: Uint8Array) => any} load
 * @property {(doc: any) => Uint8Array} [pack] A smaller form than the default.
 */

/** @type {Record<string, () => Promise<Library>>} */
const LIBRARIES = {
  async Quorate() {
    const { Doc, init } = await importQuorate();
    await init();
    return {
      create: () => new Doc(),
      add(doc, amounts) {
        doc.transact(() => amounts.forEach((amount) => doc.counter("votes").add(amount)));
        return doc;
      },
      read: (doc) => doc.counter("votes").value,
      save: (doc) => doc.encode(),
      pack: (doc) => doc.encodePacked(),
      load: (bytes) => Doc.load(bytes),
    };
  },
  async Automerge() {
    const { Counter, change, from, load, save } = await import("@automerge/automerge");
    return {
      create: () => from({ votes: new Counter() }),
      add: (doc, amounts) =>
        change(doc, (/** @type {any} */ { votes }) => amounts.forEach((amount) => votes.increment(amount))),
      read: (doc) => doc.votes.value,
      save,
      load,
    };
  },
  async Loro() {
    const { LoroDoc } = await import("loro-crdt");
    return {
      create: () => new LoroDoc(),
      add(doc, amounts) {
        const votes = doc.getCounter("votes");
        for (const amount of amounts) votes.increment(amount);
        votes.free();
        doc.commit();
        return doc;
      },
      read(doc) {
        const votes = doc.getCounter("votes");
        const { value } = votes;
        votes.free();
        return value;
      },
      save: (doc) => doc.export({ mode: "snapshot" }),
      load: (bytes) => LoroDoc.fromSnapshot(bytes),
    };
  },
};
const PROCESSES = 3;
/** The number of the last additions, which are timed, and of the readings. */
const CALLS = 200;

const { values: options, positionals: chosen } = parseArgs({
  options: { additions: { type: "string", default: "1000,100000" } },
  allowPositionals: true,
});
const sizes = options.additions.split(",").map(Number);
if (!sizes.every((size) => size >= CALLS) || !chosen.every((name) => name in LIBRARIES)) {
  console.error(`Usage: node counters.js [--additions N,...] [${Object.keys(LIBRARIES).join(" | ")}]...`);
  process.exit(2);
}
if (process.send) {
  const library = await LIBRARIES[chosen[0]]();
  // The first round warms up the compiler.
  measure(library, 1_000);
  process.send(measure(library, sizes[0]));
} else await compare(chosen.length > 0 ? chosen : Object.keys(LIBRARIES));

/** @param {string[]} libraries */
async function compare(libraries) {
  const cases = sizes.flatMap((size) => libraries.map((library) => ({ size, library })));
  /** @type {Record<string, number>[][]} */
  const samples = cases.map(() => []);
  // The libraries take turns, so that other work on the machine affects all of them.
  for (let turn = 1; turn <= PROCESSES; turn++) {
    for (const [index, { size, library }] of cases.entries()) {
      console.error(`${library}, ${size} additions, process ${turn} of ${PROCESSES}`);
      const child = fork(process.argv[1], [`--additions=${size}`, library]);
      child.on("message", (/** @type {any} */ figures) => samples[index].push(figures));
      assert.deepEqual(await once(child, "close"), [0, null]);
    }
  }
  const columns = [...new Set(samples.flat().flatMap(Object.keys))];
  console.log(`Node ${process.versions.node}, ${cpus()[0].model}\n`);
  console.log(`| additions | library | ${columns.join(" | ")} |\n|---:|---|${"---:|".repeat(columns.length)}`);
  for (const [index, { size, library }] of cases.entries()) {
    const runs = samples[index];
    const cells = columns.map((column) => (column in runs[0] ? shown(median(runs.map((run) => run[column]))) : ""));
    console.log(`| ${size.toLocaleString("en")} | ${library} | ${cells.join(" | ")} |`);
  }
}

/** @param {number} figure */
function shown(figure) {
  return figure.toLocaleString("en", { maximumSignificantDigits: figure < 100 ? 2 : 3 });
}

/**
 * @param {Library} library
 * @param {number} size
 */
function measure({ create, add, read, save, load, pack }, size) {
  const random = generator(1);
  const amounts = Array.from({ length: size }, () => 1 + random(9));
  const total = amounts.reduce((sum, amount) => sum + amount);
  let doc = add(create(), amounts.slice(0, -CALLS));
  const last = amounts.slice(-CALLS);
  const adding = mainThreadTime(() => last.forEach((amount) => (doc = add(doc, [amount]))));
  const reading = mainThreadTime(() => last.forEach(() => assert.equal(read(doc), total)));
  const saved = save(doc);
  return {
    "adding, µs": (adding * 1_000) / CALLS,
    "reading, µs": (reading * 1_000) / CALLS,
    "opening, ms": mainThreadTime(() => assert.equal(read(load(saved)), total)),
    "saved, kB": saved.length / 1_000,
    ...(pack && { "packed, kB": pack(doc).length / 1_000 }),
  };
}
