// The rounds of `edits.js`. They run in Node and in a browser.

import { setLibraries } from "./set-libraries.js";
import { valueLibraries } from "./value-libraries.js";

/** @typedef {import("./set-libraries.js").SetLibrary} SetLibrary */

/** Each process also runs a round before these, which warms up the compiler. */
const ROUNDS = 3;
/** The elements of a set at scale 1. */
const ELEMENTS = 50_000;
/** The number of edits that are sent one at a time. */
const MESSAGES = 20_000;
/** The number of times that each set is edited and listed. */
const LISTINGS = 20;

/**
 * @param {string} name A key of `setLibraries`.
 * @param {number} scale
 * @returns {Promise<Record<string, number>[]>}
 */
export async function measure(name, scale) {
  const [library, { counters, registers }] = [await setLibraries[name](), await valueLibraries[name]()];
  const round = () => {
    const texts = randomStrings(MESSAGES);
    return {
      ...setRows(library, Math.ceil(ELEMENTS * scale), texts),
      ...valueRows("Counter", counters(), texts, String(MESSAGES)),
      ...valueRows("Register", registers(), texts, texts[MESSAGES - 1]),
    };
  };
  return Array.from({ length: ROUNDS + 1 }, round).slice(1);
}

/** @param {SetLibrary} library @param {number} size @param {string[]} texts */
function setRows({ create, add, remove, values, sync }, size, texts) {
  // A browser's clock is too coarse for one small set, so several are timed together.
  const pairs = Array.from({ length: Math.ceil(ELEMENTS / size) }, () => {
    const [ours, theirs, keys] = [create(1), create(2), randomStrings(size)];
    for (const key of keys) add(ours, key);
    sync.apply(theirs, sync.update(ours, theirs));
    for (const key of keys) if (Math.random() < 0.5) remove(ours, key);
    return { ours, theirs, removals: new Uint8Array() };
  });
  const each = (/** @type {(pair: (typeof pairs)[0]) => unknown} */ run) =>
    timed(() => pairs.forEach(run)) / pairs.length;
  const rows = {};
  rows["Encode the removal of half, ms"] = each((it) => (it.removals = sync.update(it.ours, it.theirs)));
  rows["Its size, kB"] = pairs[0].removals.length / 1_000;
  rows["Merge it, ms"] = each(({ theirs, removals }) => sync.apply(theirs, removals));
  rows["List the rest, the first time, ms"] = each(({ theirs }) => values(theirs));
  rows["The second time, ms"] = each(({ theirs }) => values(theirs));
  for (const { ours, theirs } of pairs) expectEqual(values(ours).length, values(theirs).length);
  const addAndList = (/** @type {(typeof pairs)[0]} */ { theirs }) => {
    for (const text of texts.slice(0, LISTINGS)) {
      add(theirs, `listed ${text}`);
      values(theirs);
    }
  };
  rows["Add one and list again, ms"] = each(addAndList) / LISTINGS;

  const [{ ours, theirs }] = pairs;
  const takeUpdate = sync.follow(ours);
  let bytes = 0;
  rows["Set: edit, send and merge, µs"] = timedEach(texts, (text) => {
    add(ours, text);
    const update = takeUpdate();
    sync.apply(theirs, update);
    bytes += update.length;
  });
  rows["Set: its update, bytes"] = bytes / texts.length;
  expectEqual(values(theirs).length, values(ours).length + LISTINGS);
  for (const set of pairs.flatMap(({ ours, theirs }) => [ours, theirs])) set.free?.();
  return rows;
}

/**
 * @param {string} type @param {import("./value-libraries.js").Pair} pair @param {string[]} texts
 * @param {string} expected
 */
function valueRows(type, { send, received }, texts, expected) {
  let bytes = 0;
  const time = timedEach(texts, (text) => (bytes += send(text)));
  expectEqual(String(received()), expected);
  return { [`${type}: edit, send and merge, µs`]: time, [`${type}: its update, bytes`]: bytes / texts.length };
}

/** @param {unknown} found @param {unknown} expected */
function expectEqual(found, expected) {
  if (found !== expected) throw new Error(`expected ${expected} after a merge, but found ${found}`);
}

/** Returns strings of 20 characters. @param {number} count @returns {string[]} */
function randomStrings(count) {
  const half = () => Math.floor(Math.random() * 36 ** 10).toString(36).padStart(10, "0");
  // JSON makes flat strings, as an application's input has them.
  return JSON.parse(JSON.stringify(Array.from({ length: count }, () => half() + half())));
}

/** Returns the microseconds of the average call. @param {string[]} texts @param {(text: string) => unknown} run */
function timedEach(texts, run) {
  return (timed(() => texts.forEach((text) => run(text))) * 1_000) / texts.length;
}

/** Returns a call's milliseconds: CPU time in Node, and wall-clock time in a browser. @param {() => unknown} run */
function timed(run) {
  const start = clock();
  run();
  return clock() - start;
}

function clock() {
  const usage = globalThis.process?.cpuUsage();
  return usage ? (usage.user + usage.system) / 1_000 : performance.now();
}
