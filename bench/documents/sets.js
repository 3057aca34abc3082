// Measures a set of strings in Quorate, Yjs, Loro, json-joy and plain JavaScript, and prints a Markdown table.
//
//   node sets.js [--elements 100000] [--length 20] [--processes 3] [LIBRARY...]
//
// Build the npm package and run `npm ci` here first.

import assert from "node:assert/strict";
import { parseArgs } from "node:util";

import { Figures, compare } from "./comparison.js";
import { generator } from "./measure.js";
import { setLibraries } from "./set-libraries.js";

/** @typedef {import("./set-libraries.js").SetLibrary} SetLibrary */

/** Each process also runs a round before these, which warms up the compiler. */
const ROUNDS = 3;
/** The number of elements that are sent one at a time. */
const MESSAGES = 10_000;
/** The number of replica IDs that have written to an old set. */
const SESSIONS = 400;
const INCREMENTS = 100_000;

const { values: options, positionals: chosen } = parseArgs({
  options: {
    elements: { type: "string", default: "100000" },
    length: { type: "string", default: "20" },
    processes: { type: "string", default: "3" },
  },
  allowPositionals: true,
});
const [count, length, processes] = [options.elements, options.length, options.processes].map(Number);
if (!(count >= 2 && length >= 10 && processes >= 1) || !chosen.every((name) => name in setLibraries)) {
  const names = Object.keys(setLibraries).join(" | ");
  console.error(`Usage: node sets.js [--elements N] [--length N] [--processes N] [${names}]...`);
  process.exit(2);
}
if (process.send) process.send(measure(await setLibraries[chosen[0]]()));
else {
  const libraries = chosen.length > 0 ? chosen : Object.keys(setLibraries);
  const sizes = [`--elements=${count}`, `--length=${length}`];
  await compare(`${count} strings of ${length} characters`, libraries, sizes, processes);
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
function round(library, keys) {
  const { create, add, remove, has, values, sync } = library;
  const { figures, whole, each } = new Figures();
  const [ours, theirs] = [create(1), create(2)];
  const removed = keys.filter((_, index) => index % 2 === 0);
  each("Add", keys, (key) => add(ours, key));
  each("Has", keys, (key) => assert.ok(has(ours, key)));
  for (const key of keys) has(ours, key);
  each("Has, after many lookups", keys, (key) => assert.ok(has(ours, key)));
  assert.equal(whole("List all elements, the first time", () => values(ours)).length, keys.length);
  if (sync) {
    const everything = whole("Encode an update with all elements", () => sync.update(ours, theirs));
    figures["Its size, kB"] = everything.length / 1_000;
    whole("Merge it into an empty set", () => sync.apply(theirs, everything));
  }
  each("Remove", removed, (key) => remove(ours, key));
  if (!sync) return figures;

  const removals = whole("Encode an update that removes half", () => sync.update(ours, theirs));
  whole("Merge those removals", () => sync.apply(theirs, removals));
  const takeUpdate = sync.follow(ours);
  each("Add one, send and merge it", removed.slice(0, MESSAGES), (key) => {
    add(ours, key);
    sync.apply(theirs, takeUpdate());
  });
  const saved = whole("Save", () => sync.save(ours));
  const loaded = whole("Load and list all elements", () => values(sync.load(saved)));
  assert.equal(loaded.length, keys.length - Math.max(0, removed.length - MESSAGES));
  assert.deepEqual(values(theirs).sort(), loaded.sort());
  for (const set of [ours, theirs]) set.free?.();
  const counter = library.count?.(INCREMENTS);
  if (counter) figures[`A counter after ${INCREMENTS} increments, saved bytes`] = counter.length;
  return sync.compare ? { ...figures, ...afterManySessions(library, sync, keys) } : figures;
}

/**
 * @param {SetLibrary} library
 * @param {import("./set-libraries.js").Sync} sync
 * @param {string[]} keys
 */
function afterManySessions({ create, add, has }, sync, keys) {
  const { figures, each } = new Figures();
  const [ours, theirs] = [create(1), create(2)];
  for (let session = 0; session < SESSIONS; session++) {
    const set = create(3);
    add(set, `session ${session}`);
    sync.apply(ours, sync.update(set, ours));
    set.free?.();
  }
  sync.apply(theirs, sync.update(ours, theirs));
  const [takeUpdate, sent] = [sync.follow(ours), keys.slice(0, MESSAGES)];
  let bytes = 0;
  each(`Add one, send and merge it, after ${SESSIONS} sessions`, sent, (key) => {
    add(ours, key);
    const update = takeUpdate();
    bytes += update.length;
    sync.apply(theirs, update);
  });
  figures["Its size, bytes"] = bytes / sent.length;
  assert.ok(sent.every((key) => has(theirs, key)));
  each("Sync those two equal sets", keys.slice(0, 1_000), () => sync.compare(ours, theirs));
  for (const set of [ours, theirs]) set.free?.();
  return figures;
}
