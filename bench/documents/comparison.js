// Runs a benchmark in several processes for each library, and prints the medians as a Markdown table.

import assert from "node:assert/strict";
import { fork } from "node:child_process";
import { once } from "node:events";
import { cpus } from "node:os";

import { cpuTime, median } from "./measure.js";

/** The rows of one round. */
export class Figures {
  /** @type {Record<string, number>} */
  figures = {};

  /** Times one call. @type {<T>(row: string, run: () => T) => T} */
  whole = (row, run) => {
    let result;
    this.figures[`${row}, ms`] = cpuTime(() => (result = run()));
    return /** @type {any} */ (result);
  };

  /** Times the average call. @type {<T>(row: string, items: T[], run: (item: T) => unknown) => void} */
  each = (row, items, run) => {
    this.figures[`${row}, µs`] = (cpuTime(() => items.forEach((item) => run(item))) * 1_000) / items.length;
  };
}

/**
 * Runs this program again with the name of each library. Each process sends the figures of its rounds.
 *
 * @param {string} title @param {string[]} libraries @param {string[]} options
 */
export async function compare(title, libraries, options, processes = 3) {
  /** @type {Record<string, number>[][]} */
  const samples = libraries.map(() => []);
  // The libraries take turns, so that other work on the machine affects all of them.
  for (let turn = 1; turn <= processes; turn++) {
    for (const [index, library] of libraries.entries()) {
      console.error(`${library}, process ${turn} of ${processes}`);
      const child = fork(process.argv[1], [...options, library]);
      child.on("message", (/** @type {any} */ rounds) => samples[index].push(...rounds));
      assert.deepEqual(await once(child, "close"), [0, null]);
    }
  }
  console.log(`${title}, Node ${process.versions.node}, ${cpus()[0].model}\n`);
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
