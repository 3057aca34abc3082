// The rounds of `large.js`. They run in Node and in a browser.

import { importQuorate } from "./package-under-test.js";
import { setLibraries } from "./set-libraries.js";

/** Each process also runs a round before these, which warms up the compiler. */
const ROUNDS = 5;

/**
 * @param {string} name A key of `setLibraries`.
 * @param {number} scale
 * @returns {Promise<Record<string, number>[]>}
 */
export async function measure(name, scale) {
  const library = await setLibraries[name]();
  const keys = randomStrings(80_000 * scale, 20);
  const longKeys = randomStrings(1_500 * scale, 3_000);
  const counter = name === "OrSet" ? await savedCounter(100_000 * scale) : undefined;
  const round = () => ({ ...merges(library, keys), ...longElements(library, longKeys), ...counter?.() });
  return Array.from({ length: ROUNDS + 1 }, round).slice(1);
}

/** @param {import("./set-libraries.js").SetLibrary} library @param {string[]} keys */
function merges({ create, add, remove, values, sync }, keys) {
  const [ours, theirs] = [create(1), create(2)];
  const merge = () => {
    const update = sync.update(ours, theirs);
    const time = timed(() => sync.apply(theirs, update));
    if (values(theirs).length !== values(ours).length) throw new Error("the sets differ after a merge");
    return time;
  };
  for (const key of keys) add(ours, key);
  const filling = merge();
  for (const key of keys.filter((_, index) => index % 5 < 2)) remove(ours, key);
  const removing = merge();
  for (const set of [ours, theirs]) set.free?.();
  return { "Merge into an empty set, ms": filling, "Merge the removal of two in five, ms": removing };
}

/** @param {import("./set-libraries.js").SetLibrary} library @param {string[]} keys */
function longElements({ create, add }, keys) {
  const set = create(1);
  const time = timed(() => keys.forEach((key) => add(set, key)));
  set.free?.();
  return { "Add long elements, ms": time };
}

/** Returns a function that times the opening of a document with one counter. @param {number} additions */
async function savedCounter(additions) {
  const { Doc, init } = await importQuorate();
  await init();
  const doc = new Doc();
  doc.transact(() => Array.from({ length: additions }, () => doc.counter("votes").add(1)));
  const saved = doc.encode();
  return () => {
    let opened;
    const time = timed(() => {
      opened = Doc.load(saved);
      if (opened.counter("votes").value !== additions) throw new Error("the counter has another total");
    });
    opened.free();
    return { "Open a document's counter, ms": time };
  };
}

/** @param {number} count @param {number} length */
function randomStrings(count, length) {
  const letter = (/** @type {number} */ byte) => (byte % 36).toString(36);
  const string = () => Array.from(crypto.getRandomValues(new Uint8Array(length)), letter).join("");
  // JSON makes flat strings, as an application's input has them.
  return JSON.parse(JSON.stringify(Array.from({ length: count }, string)));
}

/** @param {() => unknown} run */
function timed(run) {
  const start = performance.now();
  run();
  return performance.now() - start;
}
