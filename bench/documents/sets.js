// The workload `set`: a large set of strings in every library, in one process.
//
// What every library shows in the end is compared before a figure counts.

import assert from "node:assert/strict";

import { libraries } from "./libraries.js";
import { cpuTime, generator, median } from "./measure.js";

const ELEMENTS = 100_000;
const keys = Array.from({ length: ELEMENTS }, (_, index) => `element-${index}`);

/**
 * The figures by row and library. Times are medians.
 *
 * @param {number} repetitions
 */
export async function measureSets(repetitions) {
  /** @type {Record<string, Record<string, number>>} */
  const rows = {};
  const time = (/** @type {() => unknown} */ prepare, /** @type {() => unknown} */ run) =>
    median(
      Array.from({ length: repetitions }, () => {
        prepare();
        return cpuTime(run);
      }),
    );
  for (const library of libraries) {
    process.stderr.write(`set: ${library.name} …\n`);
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
    const churning = time(() => ({}), () => (churned.bytes = churn(library)));
    note("ms: 8 replicas, 100,000 operations", churning / library.share);
    note("bytes: after the 8 replicas", churned.bytes);
  }
  return rows;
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
