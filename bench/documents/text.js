// Replays a sequential editing trace in Quorate, Yjs and Loro, and prints a Markdown table.
//
//   node text.js TRACE.json.gz [LIBRARY...]
//
// Build the npm package and run `npm ci` here first.

import assert from "node:assert/strict";
import { fork } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { cpus } from "node:os";
import { basename } from "node:path";
import { gunzipSync } from "node:zlib";

import { memory } from "./memory.js";
import { cpuTime, median } from "./measure.js";
import { textEditors } from "./text-editors.js";

/** A library whose replay takes longer replays only once. */
const SLOW_MS = 20_000;
const REPLAYS = 5;

const [file, ...chosen] = process.argv.slice(2);
if (!file || !chosen.every((name) => name in textEditors)) {
  console.error(`Usage: node text.js TRACE.json.gz [${Object.keys(textEditors).join(" | ")}]...`);
  process.exit(2);
}
if (process.send) process.send(measure(await textEditors[chosen[0]]()));
else await compare(chosen.length > 0 ? chosen : Object.keys(textEditors));

/** @param {string[]} libraries */
async function compare(libraries) {
  /** @type {Record<string, number>[]} */
  const results = [];
  for (const library of libraries) {
    console.error(`${library} …`);
    const child = fork(new URL(import.meta.url), [file, library], { execArgv: ["--expose-gc"] });
    child.on("message", (/** @type {any} */ figures) => results.push(figures));
    assert.deepEqual(await once(child, "close"), [0, null]);
  }
  console.log(`\`node text.js ${basename(file)}\` on ${cpus()[0]?.model}, Node ${process.versions.node}\n`);
  console.log(`| | ${libraries.join(" | ")} |\n|---|${"---:|".repeat(libraries.length)}`);
  for (const [row, first] of Object.entries(results[0])) {
    const cells = results.map(({ [row]: figure }, column) => {
      if (figure === undefined) return "–";
      const ratio = column > 0 && /, [mµ]s$/.test(row) ? ` (${Number((figure / first).toPrecision(2))}×)` : "";
      return figure.toLocaleString("en", { maximumFractionDigits: figure < 10 ? 2 : 0 }) + ratio;
    });
    console.log(`| ${row} | ${cells.join(" | ")} |`);
  }
}

/** @param {import("./text-editors.js").TextEditor} editor */
function measure(editor) {
  const { txns, endContent, kind } = JSON.parse(gunzipSync(readFileSync(file)).toString());
  assert.notEqual(kind, "concurrent", "this benchmark takes a sequential trace");
  /** @type {[index: number, length: number, string: string][]} */
  const patches = txns.flatMap((/** @type {any} */ step) => step.patches);
  const replay = (/** @type {any} */ doc) => {
    const time = cpuTime(() => patches.forEach((patch) => editor.splice(doc, patch[0], patch[1], patch[2])));
    assert.equal(editor.read(doc), endContent);
    return time;
  };

  const docs = [editor.open()];
  const [times, unpruned] = [[replay(docs[0])], editor.prune && editor.save(docs[0]).length];
  editor.prune?.(docs[0]);
  const memories = [];
  while (times[0] < SLOW_MS && docs.length < 2 * REPLAYS) {
    docs.push(editor.open());
    times.push(replay(docs.at(-1)));
    editor.prune?.(docs.at(-1));
    memories.push(memory());
  }
  // The first documents fit into memory that WebAssembly has freed but cannot return.
  const last = memories.slice(-REPLAYS - 1);

  let updateBytes = 0;
  const replayWithUpdates = () => {
    const doc = editor.open();
    updateBytes = 0;
    editor.onUpdate?.(doc, (update) => (updateBytes += update.length));
    return replay(doc);
  };
  const saved = editor.save(docs[0]);
  const load = (/** @type {string} */ typed) => {
    let doc, text;
    const time = cpuTime(() => {
      text = editor.read((doc = editor.open(saved)));
      if (typed) editor.splice(doc, 0, 0, typed);
    });
    assert.equal(text, endContent);
    editor.free(doc);
    return time;
  };
  const perEdit = (/** @type {number[]} */ totals) => (Math.min(...totals) * 1_000) / patches.length;
  const loads = { length: docs.length > 1 ? 51 : 3 };
  return {
    "one edit, µs": perEdit(times),
    "one edit with its update, µs": editor.onUpdate && perEdit([1, 2, 3].map(replayWithUpdates)),
    "load and read, ms": median(Array.from(loads, () => load(""))),
    "load, read and make one edit, ms": median(Array.from(loads, () => load("x"))),
    "encoded, kB": saved.length / 1e3,
    "encoded before pruning, kB": unpruned && unpruned / 1e3,
    "packed or shallow, kB": editor.smallest && editor.smallest(docs[0]).length / 1e3,
    "memory, MB": last.length > 0 ? (last[REPLAYS] - last[0]) / REPLAYS / 1e6 : undefined,
    "mean update, bytes": editor.onUpdate && updateBytes / patches.length,
  };
}
