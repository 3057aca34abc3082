// Measures one workload in one library and prints a `Cell` as JSON:
// `node cell.js LIBRARY WORKLOAD SIZE REPETITIONS`.
// `main.js` starts a process for each cell, so that no library runs on another's heap.

import assert from "node:assert/strict";

import { connected, editors } from "./editors.js";
import { cpuTime, cpuTimeSince, mean, median } from "./measure.js";
import { workloads } from "./workloads.js";

/**
 * @typedef {object} Cell
 * @property {number} [time] CPU milliseconds.
 * @property {number} [update] The mean size of an update, in bytes.
 * @property {number} [connection] The same on a connection. Only Quorate has a separate encoding for it.
 * @property {number} [document] The mean size of a saved document, in bytes.
 * @property {number} [shallow] The same for a shallow snapshot, which only Loro has.
 * @property {number} [load] CPU milliseconds to load a saved document and read all of it.
 * @property {number} [edit] The same with one insertion, which forces the work that a library has deferred.
 */

/** CPU milliseconds after which the warm-up, the workload and the loading are not repeated. */
const [WARM_UP_MS, WORKLOAD_MS, LOAD_MS] = [1_200, 400, 300];

const [library, name, ...numbers] = process.argv.slice(2);
const [size, repetitions] = numbers.map(Number);
const start = process.cpuUsage();
const editor = await editors[library]();
const cell = name === "import" ? { time: cpuTimeSince(start) } : await measure(workloads[name]);
console.log(JSON.stringify(cell));

/**
 * @param {import("./workloads.js").Workload} workload
 * @returns {Promise<Cell>}
 */
async function measure({ prepare, reports = ["time", "update", "document"] }) {
  /** @type {Cell} */
  const cell = {};
  /** @type {import("./workloads.js").Outcome | undefined} */
  let last;
  const runOnce = (/** @type {number} */ size) => {
    if (last) [...last.docs, ...(last.others ?? []), last.twin].forEach((doc) => doc && editor.free(doc));
    const run = prepare(editor, size);
    return cpuTime(() => (last = run()));
  };
  if (reports.includes("time")) {
    repeat(() => runOnce(Math.ceil(size / 10)), WARM_UP_MS, Infinity);
    cell.time = repeat(() => runOnce(size), WORKLOAD_MS);
  } else {
    runOnce(size);
  }
  assert(last);
  const { updates, docs, twin, entries } = last;
  const contents = read(docs[0]);
  assert.equal(contents.list.length + Object.keys(contents.map).length, entries);
  if (twin) assert.deepEqual(read(twin), contents);

  if (reports.includes("document")) {
    const saved = docs.map((doc) => editor.save(doc));
    assert.deepEqual(read(editor.load(saved[0])), contents);
    cell.document = mean(saved.map((bytes) => bytes.length));
    const some = saved.slice(0, 100);
    const loadAll = (/** @type {(doc: any) => unknown} */ use) => () => {
      /** @type {any[]} */
      const loaded = [];
      const time = cpuTime(() => some.forEach((bytes, index) => use((loaded[index] = editor.load(bytes)))));
      loaded.forEach((doc) => editor.free(doc));
      return time;
    };
    const readAndEdit = (/** @type {any} */ doc) => [editor.read(doc), editor.insert(doc, 0, 0)];
    const loads = [editor.read, readAndEdit].map(loadAll);
    // Without a warm-up of both, the first would pay for compiling the code that they share.
    for (const load of loads) repeat(load, LOAD_MS, Infinity);
    [cell.load, cell.edit] = loads.map((load) => repeat(load, LOAD_MS, 51) / some.length);
    if (editor.shallow) {
      const snapshots = docs.map(editor.shallow);
      assert.deepEqual(read(editor.load(snapshots[0])), contents);
      cell.shallow = mean(snapshots.map((bytes) => bytes.length));
    }
  }
  if (reports.includes("update")) {
    cell.update = mean(updates.map((update) => update.length));
    if (library === "quorate") {
      /** @type {number[]} */
      const sizes = [];
      prepare(await connected(editor, sizes), size)();
      cell.connection = mean(sizes.slice(-updates.length));
    }
  }
  return cell;
}

/**
 * The median of several times.
 *
 * @param {() => number} time
 * @param {number} budget
 */
function repeat(time, budget, most = repetitions) {
  const [start, times] = [process.cpuUsage(), [time()]];
  while (times.length < most && cpuTimeSince(start) < budget) times.push(time());
  return median(times);
}

/**
 * The contents of a document as plain data.
 *
 * @param {any} doc
 * @returns {{ list: unknown[], map: object }}
 */
function read(doc) {
  return JSON.parse(JSON.stringify(editor.read(doc)));
}
