// Runs seven applications on the default API of Quorate, Yjs and Loro, and prints a Markdown table.
//
//   node applications.js [APPLICATION...] [--seed 1] [--scales 1,10] [--libraries quorate,Yjs,Loro] [--repetitions 3]
//
// Build the npm package and run `npm ci` here first. `--package FOLDER` measures an unpacked tarball instead. With
// `--standalone`, Quorate sends update events instead of using a connection. docs/benchmarks/documents.md has the
// method.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { cpus, tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";

import { memory } from "./memory.js";
import { libraries } from "./application-libraries.js";
import { applications } from "./application-workloads.js";
import { generator, mainThreadTime, median } from "./measure.js";

/** @typedef {Record<string, number>} Figures */

/** The further runs of an application with listeners, by their column. */
const LISTENERS = { "no listeners, µs": "none", "listening elsewhere, µs": "elsewhere", "with values, µs": "values" };

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    package: { type: "string" },
    seed: { type: "string", default: "1" },
    scales: { type: "string", default: "1,10" },
    libraries: { type: "string", default: Object.keys(libraries).join() },
    repetitions: { type: "string", default: "3" },
    standalone: { type: "boolean" },
    // A child process runs one phase of one application in one library, and prints JSON.
    phase: { type: "string" },
    listeners: { type: "string", default: "paths" },
    file: { type: "string", default: "" },
  },
});
const names = positionals.length > 0 ? positionals : Object.keys(applications);
const chosen = options.libraries.split(",");
check("application", names, Object.keys(applications));
check("library", chosen, Object.keys(libraries));
if (options.package) process.env.QUORATE_PACKAGE = options.package;

if (options.phase) {
  const library = await libraries[chosen[0]](options);
  const application = applications[names[0]](library, generator(Number(options.seed)), Number(options.scales));
  console.log(JSON.stringify((options.phase === "edit" ? edit : open)(library, application)));
} else {
  compare();
}

function compare() {
  const command = ["node applications.js", ...process.argv.slice(2)].join(" ");
  console.log(`\`${command}\` on ${cpus()[0]?.model}, Node ${process.versions.node}.`);
  console.log(`Each cell is ${chosen.join(" / ")}.\n`);
  const columns = ["steps", "one step, µs", "bytes per step", "saved, kB", "opening, ms", "memory, MB"];
  const dragging = ["catching up, kB", "slowest frame, ms"];
  const head = (/** @type {string[]} */ titles) => `| | ${titles.join(" | ")} |\n|---|${"---:|".repeat(titles.length)}`;
  const [later, listening] = [[], []];
  const length = Number(options.repetitions);
  console.log(head(columns));
  for (const name of names) {
    for (const scale of options.scales.split(",")) {
      // The libraries take turns, so that a slow period of the machine affects all of them.
      const rounds = Array.from({ length }, () => chosen.map((library) => run(name, scale, library)));
      const runs = chosen.map((_, index) => rounds.map((round) => round[index]));
      // Every library performs the same steps.
      const cell = (/** @type {string} */ title) =>
        (title === "steps" ? runs.slice(0, 1) : runs)
          .map((all) => shown(median(all.map((it) => it[title]))))
          .join(" / ");
      const row = (/** @type {string[]} */ titles) => `| ${name} ×${scale} | ${titles.map(cell).join(" | ")} |`;
      console.log(row(columns));
      if (dragging[0] in runs[0][0]) later.push(row(dragging));
      if ("no listeners, µs" in runs[0][0]) listening.push(row(Object.keys(LISTENERS)));
    }
  }
  if (listening.length > 0) console.log(["", head(Object.keys(LISTENERS)), ...listening].join("\n"));
  if (later.length > 0) console.log(["", head(dragging), ...later].join("\n"));
}

/**
 * @param {string} name
 * @param {string} scale
 * @param {string} library
 * @returns {Figures}
 */
function run(name, scale, library) {
  const folder = mkdtempSync(join(tmpdir(), "quorate-bench-"));
  const command = ["--expose-gc", fileURLToPath(import.meta.url), name, "--scales", scale, "--libraries", library];
  command.push("--seed", options.seed, "--file", join(folder, "saved"));
  if (options.standalone) command.push("--standalone");
  const phase = (/** @type {string[]} */ ...which) =>
    JSON.parse(execFileSync(process.execPath, [...command, "--phase", ...which], { encoding: "utf8" }));
  try {
    const figures = { ...phase("edit"), ...phase("open") };
    for (const [title, listeners] of figures.changes > 0 ? Object.entries(LISTENERS) : []) {
      figures[title] = phase("edit", "--listeners", listeners)["one step, µs"];
    }
    return figures;
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/**
 * @param {import("./application-libraries.js").Library} library
 * @param {import("./application-workloads.js").Application} application
 */
function edit(library, { root: [kind, name], setup, steps, frames, hasListeners, hasHistory }) {
  const [author, receiver, offline] = [library.create(), library.create(), library.create()];
  const contents = (/** @type {any} */ doc) => read(library[kind](doc, name), kind);
  let bytes = 0;
  const deliver = library.connect(author, receiver, (count) => (bytes += count));
  const perform = (/** @type {import("./application-workloads.js").Step} */ step) => {
    library.transact(author, () => step(library[kind](author, name), author));
    deliver();
  };
  let changes = 0;
  const listeners = hasListeners ? options.listeners : "none";
  for (const doc of listeners === "none" ? [] : [author, receiver]) {
    const container = library[kind](doc, listeners === "elsewhere" ? "elsewhere" : name);
    library.listen(container, listeners === "values", () => changes++);
  }
  const history = hasHistory && library.keepHistory(author, library[kind](author, name));
  deliver();
  setup?.forEach(perform);
  if (frames) library.catchUp(author, offline);
  bytes = 0;
  const time = mainThreadTime(() => steps.forEach(perform));
  /** @type {Figures} */
  const figures = { steps: steps.length, changes };
  figures["one step, µs"] = (time * 1_000) / steps.length;
  figures["bytes per step"] = bytes / steps.length;
  const saved = library.save(author);
  writeFileSync(options.file, saved);
  figures["saved, kB"] = saved.length / 1_000;
  if (frames) {
    figures["catching up, kB"] = library.catchUp(author, offline) / 1_000;
    assert.deepEqual(contents(offline), contents(author));
    figures["slowest frame, ms"] = Math.max(...frames.map((frame) => mainThreadTime(() => perform(frame))));
  }
  assert.deepEqual(contents(receiver), contents(author));
  assert.equal(changes > steps.length, listeners === "paths" || listeners === "values", "the listeners were called");
  // This also keeps the history alive.
  assert.ok(!hasHistory || history);
  return figures;
}

/**
 * @param {import("./application-libraries.js").Library} library
 * @param {import("./application-workloads.js").Application} application
 */
function open(library, { root: [kind, name], steps }) {
  const saved = new Uint8Array(readFileSync(options.file));
  const before = memory();
  /** @type {any} */
  let doc;
  const time = mainThreadTime(() => {
    doc = library.load(saved);
    read(library[kind](doc, name), kind);
    library.transact(doc, () => steps[0](library[kind](doc, name), doc));
  });
  const growth = memory() - before;
  // This also keeps the document alive until its memory is measured.
  assert.ok(library.save(doc).length > 0);
  return { "opening, ms": time, "memory, MB": growth / 1e6 };
}

/** @param {any} container @param {string} kind */
function read(container, kind) {
  return kind === "text" ? container.toString() : container.toJSON();
}

/** @param {number} figure */
function shown(figure) {
  return figure.toLocaleString("en", { maximumFractionDigits: figure < 10 ? 1 : 0 });
}

/**
 * @param {string} what
 * @param {string[]} given
 * @param {string[]} known
 */
function check(what, given, known) {
  const unknown = given.find((name) => !known.includes(name));
  if (unknown === undefined) return;
  console.error(`There is no ${what} "${unknown}". Choose from: ${known.join(", ")}.`);
  process.exit(2);
}
