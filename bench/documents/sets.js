// The workload `set`: a large set of strings in every library, in one process.
//
// What every library shows in the end is compared before a figure counts.

import assert from "node:assert/strict";

import { libraries } from "./libraries.js";
import { cpuTime, generator, median } from "./measure.js";
import { SHALLOW } from "./shallow.js";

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
  const time = (/** @type {() => unknown} */ run) => median(Array.from({ length: repetitions }, () => cpuTime(run)));
  for (const library of libraries) {
    process.stderr.write(`set: ${library.name} …\n`);
    const note = (/** @type {string} */ row, /** @type {number} */ figure, column = library.name) => {
      (rows[row] ??= {})[column] = Math.round(figure * 100) / 100;
    };
    /** Records the size of a document in the default encoding and in the compact one. */
    const noteSizes = (/** @type {any} */ doc, /** @type {string[]} */ ...[row, compactRow]) => {
      note(row, library.encode(doc).length);
      note(compactRow, (library.save ?? library.encode)(doc).length);
      const shallow = library.shallow?.(doc);
      if (!shallow) return;
      assert.deepEqual(library.list(library.decode(shallow)).sort(), library.list(doc).sort());
      for (const each of [row, compactRow]) note(each, shallow.length, SHALLOW);
    };
    const some = keys.slice(0, ELEMENTS * library.share);
    const full = () => {
      const doc = library.create();
      for (const key of some) library.add(doc, key);
      return doc;
    };
    note("ms: 100,000 adds, one by one", time(full) / library.share);
    // What takes no operation has all elements in every library.
    const doc = library.share === 1 ? full() : await whole(library);
    const bytes = library.encode(doc);
    note("ms: encode", time(() => library.encode(doc)));
    const { save = library.encode, open = library.decode } = library;
    const saved = save(doc);
    assert.deepEqual(library.list(open(saved)).sort(), keys.toSorted());
    note("ms: encode, compact", time(() => save(doc)));
    const read = () => assert.equal(library.list(library.decode(bytes)).length, ELEMENTS);
    note("ms: decode and read all", time(read));
    note("ms: list all", time(() => assert.equal(library.list(doc).length, ELEMENTS)));
    noteSizes(library.shallow ? library.decode(bytes) : doc, "bytes: 100,000 elements", "bytes: 100,000 elements, compact");
    const peer = library.decode(bytes);
    // Many samples, because this takes microseconds and Loro's first syncs after loading are slow.
    const syncs = Array.from({ length: 25 }, (_, round) => {
      library.add(doc, `more-${round}`);
      return cpuTime(() => library.sync(doc, peer));
    });
    note("ms: sync one change", median(syncs));
    assert.deepEqual(library.list(peer).sort(), library.list(doc).sort());
    let churned;
    const churning = time(() => (churned = churn(library)));
    note("ms: churn", churning / library.share);
    noteSizes(churned, "bytes: after churn", "bytes: after churn, compact");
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

/** Eight replicas add and remove at random, and exchange now and then. Returns the first replica. */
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
  return replicas[0];
}
