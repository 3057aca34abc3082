// Compares the default API of Quorate with those of Yjs and Loro, and prints a Markdown table.
//
//   node defaults.js [WORKLOAD...] [--package FOLDER] [--libraries quorate,Yjs,Loro] [--repetitions 3]
//
// Build the npm package and run `npm ci` here first. `--package` measures an unpacked tarball instead. Without a
// workload, all but `middle-long` run; `all` includes it. docs/benchmarks/documents.md describes the method.

import { execFileSync } from "node:child_process";
import { cpus } from "node:os";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";

import { defaults } from "./defaults-libraries.js";
import { workloads } from "./defaults-workloads.js";
import { editors } from "./editors.js";
import { textEditors } from "./text-editors.js";

const ALL = Object.keys(workloads);

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    package: { type: "string" },
    libraries: { type: "string", default: Object.keys(defaults).join() },
    repetitions: { type: "string", default: "3" },
    // Measures the first workload in the first library, in this process, and prints JSON.
    cell: { type: "boolean" },
  },
});
const [libraries, repetitions] = [options.libraries.split(","), Number(options.repetitions)];
const named = positionals.flatMap((name) => (name === "all" ? ALL : name));
const chosen = named.length > 0 ? named : ALL.filter((name) => name !== "middle-long");
check("workload", chosen, ALL);
check("library", libraries, Object.keys(defaults));
if (!Number.isInteger(repetitions) || repetitions < 1) fail("--repetitions must be a whole number from 1.");
if (options.package) process.env.QUORATE_PACKAGE = options.package;

if (options.cell) console.log(JSON.stringify(await measure(chosen[0], libraries[0])));
else compare();

function compare() {
  const command = ["node defaults.js", ...process.argv.slice(2)].join(" ");
  console.log(`\`${command}\` on ${cpus()[0]?.model}, Node ${process.versions.node}\n`);
  console.log(`| | ${libraries.join(" | ")} |\n|---|${"---:|".repeat(libraries.length)}`);
  for (const name of chosen) {
    const cells = libraries.map((library) => measureInNewProcess(name, library));
    for (const row of Object.keys(cells[0])) {
      const texts = cells.map(({ [row]: figure }) =>
        figure.toLocaleString("en", { maximumFractionDigits: figure < 10 ? 2 : figure < 100 ? 1 : 0 }),
      );
      console.log(`| ${row} | ${texts.join(" | ")} |`);
    }
  }
}

/**
 * @param {string} name
 * @param {string} library
 * @returns {import("./defaults-workloads.js").Figures}
 */
function measureInNewProcess(name, library) {
  const script = fileURLToPath(import.meta.url);
  const command = [script, name, "--cell", "--libraries", library, "--repetitions", `${repetitions}`];
  return JSON.parse(execFileSync(process.execPath, command, { encoding: "utf8" }));
}

/**
 * @param {string} name
 * @param {string} library
 */
async function measure(name, library) {
  const [editor, texts] = [await editors[library](), await textEditors[library]()];
  return workloads[name]({ editor, texts, library: await defaults[library](editor), repetitions });
}

/**
 * @param {string} what
 * @param {string[]} names
 * @param {string[]} known
 */
function check(what, names, known) {
  const unknown = names.find((name) => !known.includes(name));
  if (unknown !== undefined) fail(`There is no ${what} "${unknown}". Choose from: ${known.join(", ")}.`);
}

/** @param {string} message */
function fail(message) {
  console.error(message);
  process.exit(2);
}
