// Measures a set of strings in Quorate, Yjs, Loro and plain JavaScript, and prints a Markdown table.
//
//   node sets.js [--elements 100000] [--length 20] [LIBRARY...]
//
// Build the npm package and run `npm ci` here first.

import assert from "node:assert/strict";
import { fork } from "node:child_process";
import { once } from "node:events";
import { cpus } from "node:os";
import { parseArgs } from "node:util";

import { cpuTime, generator, median } from "./measure.js";
import { setLibraries } from "./set-libraries.js";

/** @typedef {import("./set-libraries.js").SetLibrary} SetLibrary */

const PROCESSES = 3;
/** Each process also runs a round before these, which warms up the compiler. */
const ROUNDS = 3;
/** The number of elements that are sent one at a time. */
const MESSAGES = 10_000;

const { values: options, positionals: chosen } = parseArgs({
  options: { elements: { type: "string", default: "100000" }, length: { type: "string", default: "20" } },
  allowPositionals: true,
});
const [count, length] = [Number(options.elements), Number(options.length)];
if (!(count >= 2 && length >= 10) || !chosen.every((name) => name in setLibraries)) {
  console.error(`Usage: node sets.js [--elements N] [--length N] [${Object.keys(setLibraries).join(" | ")}]...`);
  process.exit(2);
}
if (process.send) process.send(measure(await setLibraries[chosen[0]]()));
else await compare(chosen.length > 0 ? chosen : Object.keys(setLibraries));

/** @param {string[]} libraries */
async function compare(libraries) {
  /** @type {Record<string, number>[][]} */
  const samples = libraries.map(() => []);
  // The libraries take turns, so that other work on the machine affects all of them.
  for (let turn = 1; turn <= PROCESSES; turn++) {
    for (const [index, library] of libraries.entries()) {
      console.error(`${library}, process ${turn} of ${PROCESSES}`);
      const child = fork(process.argv[1], [`--elements=${count}`, `--length=${length}`, library]);
      child.on("message", (/** @type {any} */ rounds) => samples[index].push(...rounds));
      assert.deepEqual(await once(child, "close"), [0, null]);
    }
  }
  console.log(`${count} strings of ${length} characters, Node ${process.versions.node}, ${cpus()[0].model}\n`);
  console.log(`| | ${libraries.join(" | ")} |\n|---|${"---:|".repeat(libraries.length)}`);
  for (const row of new Set(samples.flat().flatMap(Object.keys))) {
    const cells = samples.map((rounds) => (row in rounds[0] ? shown(median(rounds.map((it) => it[row]))) : ""));
    console.log(`| ${row} | ${cells.join(" | ")} |`);
  }
}

/** @param {number} figure */
function shown(figure) {
  return figure.toLocaleString("en", { maximumSignificantDigits: figure < 100 ? 2 : 3 });
}

/** @param {SetLibrary} library */
function measure(library) {
  const random = generator(1);
  const letters = (/** @type {number} */ size) => Array.from({ length: size }, () => random(36).toString(36)).join("");
  // JSON makes flat strings, as an application's input has them.
  const keys = JSON.parse(JSON.stringify(Array.from({ length: count }, () => letters(length))));
  return Array.from({ length: ROUNDS + 1 }, () => round(library, keys)).slice(1);
}

/**
 * @param {SetLibrary} library
 * @param {string[]} keys
 */
function round({ create, add, remove, has, values, sync }, keys) {
  /** @type {Record<string, number>} */
  const figures = {};
  /** @type {<T>(row: string, run: () => T) => T} */
  const whole = (row, run) => {
    let result;
    figures[`${row}, ms`] = cpuTime(() => (result = run()));
    return /** @type {any} */ (result);
  };
  /** @type {(row: string, items: string[], run: (key: string) => unknown) => void} */
  const each = (row, items, run) => {
    figures[`${row}, µs`] = (cpuTime(() => items.forEach(run)) * 1_000) / items.length;
  };

  const [ours, theirs] = [create(1), create(2)];
  const removed = keys.filter((_, index) => index % 2 === 0);
  each("Add", keys, (key) => add(ours, key));
  each("Has", keys, (key) => assert.ok(has(ours, key)));
  assert.equal(whole("List all elements", () => values(ours)).length, keys.length);
  if (sync) {
    const everything = whole("Encode an update with all elements", () => sync.update(ours, theirs));
    figures["Its size, kB"] = everything.length / 1_000;
    whole("Merge it into an empty set", () => sync.apply(theirs, everything));
  }
  each("Remove", removed, (key) => remove(ours, key));
  if (!sync) return figures;

  const removals = whole("Encode an update that removes half", () => sync.update(ours, theirs));
  whole("Merge those removals", () => sync.apply(theirs, removals));
  sync.connect?.(ours, theirs);
  each("Add one, send and merge it", removed.slice(0, MESSAGES), (key) => {
    add(ours, key);
    if (!sync.connect) sync.apply(theirs, sync.update(ours, theirs));
  });
  const saved = whole("Save", () => sync.save(ours));
  const loaded = whole("Load and list all elements", () => values(sync.load(saved)));
  assert.equal(loaded.length, keys.length - Math.max(0, removed.length - MESSAGES));
  assert.deepEqual(values(theirs).sort(), loaded.sort());
  for (const set of [ours, theirs]) set.free?.();
  return figures;
}
