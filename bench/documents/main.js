// Compares `Doc` with Yjs, Loro and Automerge. Build the npm package and run `npm ci` here first.
//
//   node main.js [WORKLOAD...] [--summary | --json] [--repetitions 5] [--scale 1]
//
// Without a workload, all of them run. `editing` stands for all but `set`. `--summary` prints Markdown. `--scale`
// multiplies the sizes of the editing workloads, for a quick trial.

import { execFileSync } from "node:child_process";
import { cpus } from "node:os";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";

import { editors } from "./editors.js";
import { median } from "./measure.js";
import { SHALLOW } from "./shallow.js";
import { workloads } from "./workloads.js";

/** @typedef {import("./cell.js").Cell} Cell */
/** @typedef {{ title: string, shares: Record<string, number>, cells: Record<string, Cell> }} Result */

/**
 * @typedef {object} Table
 * @property {string} title
 * @property {Record<string, Record<string, number>>} rows Figures by row and column.
 * @property {(row: string, column: string) => string} [remark] What follows a figure.
 */

const LIBRARIES = Object.keys(editors);
const EDITING = ["import", ...Object.keys(workloads)];
const ALL = ["set", ...EDITING];
const ON_A_CONNECTION = "quorate, on a connection";

/**
 * The JSON keys of rows whose labels were reworded. Keys must not change.
 *
 * @type {Record<string, string>}
 */
const JSON_KEYS = {
  "ms: encode, compact": "ms: encode for a disk",
  "ms: churn": "ms: 8 replicas, 100,000 operations",
  "bytes: 100,000 elements, compact": "bytes: the same for a disk",
  "bytes: after churn": "bytes: after the 8 replicas",
};

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    json: { type: "boolean" },
    summary: { type: "boolean" },
    repetitions: { type: "string", default: "5" },
    scale: { type: "string", default: "1" },
  },
});
const [repetitions, scale] = [Number(options.repetitions), Number(options.scale)];
const chosen = positionals.length > 0 ? positionals.flatMap((name) => (name === "editing" ? EDITING : name)) : ALL;
const unknown = chosen.find((name) => !ALL.includes(name));
if (unknown) fail(`There is no workload "${unknown}". Choose from: editing, ${ALL.join(", ")}.`);
if (!Number.isInteger(repetitions) || repetitions < 1) fail("--repetitions must be a whole number from 1.");
if (!(scale > 0 && scale < Infinity)) fail("--scale must be a number above 0.");

const sets = chosen.includes("set") ? await (await import("./sets.js")).measureSets(repetitions) : {};
const results = EDITING.filter((name) => chosen.includes(name)).map(measure);
const tables = [
  { title: "", rows: sets, remark: partialSet },
  tabulate("time, ms", "time"),
  tabulate("bytes of an update", "update"),
  tabulate("bytes of the document", "document"),
  tabulate("load and read, ms", "load"),
  tabulate("load, read and make one edit, ms", "edit"),
].filter(({ rows }) => Object.keys(rows).length > 0);

if (options.json) {
  const rows = tables.flatMap(({ title, rows }) =>
    Object.entries(rows).map(([row, figures]) => [title ? `${title}: ${row}` : (JSON_KEYS[row] ?? row), figures]),
  );
  console.log(JSON.stringify(Object.fromEntries(rows), undefined, 2));
} else {
  const command = ["node main.js", ...process.argv.slice(2)].join(" ");
  console.log(`\`${command}\` on ${cpus()[0]?.model}, Node ${process.versions.node}\n`);
  for (const table of tables) {
    if (options.summary) {
      console.log(`${markdown(table)}\n`);
    } else {
      console.log(table.title);
      console.table(texts(table));
    }
  }
}

/**
 * Marks the rows of the set workload in which Automerge ran only a share of the operations.
 *
 * @param {string} row
 * @param {string} library
 */
function partialSet(row, library) {
  return library === "Automerge" && /adds|churn/.test(row) ? " (2%)" : "";
}

/** @param {string} message */
function fail(message) {
  console.error(message);
  process.exit(2);
}

/**
 * Runs a workload in every library.
 *
 * @param {string} name
 * @returns {Result}
 */
function measure(name) {
  if (name === "import") {
    const time = (/** @type {string} */ library) =>
      median(Array.from({ length: Math.min(repetitions, 3) }, () => runCell(library, name, 0).time ?? NaN));
    const cells = Object.fromEntries(LIBRARIES.map((library) => [library, { time: time(library) }]));
    return { title: "load the module", shares: {}, cells };
  }
  const { title, size: fullSize, shares = {}, countsDocuments } = workloads[name];
  const size = Math.ceil(fullSize * scale);
  const cells = LIBRARIES.map((library) => {
    const part = Math.ceil(size * (shares[library] ?? 1));
    const cell = runCell(library, name, part);
    const time = cell.time && (cell.time * size) / part;
    return [library, part === size || countsDocuments ? { ...cell, time } : { time, update: cell.update }];
  });
  return { title: title(size.toLocaleString("en")), shares, cells: Object.fromEntries(cells) };
}

/**
 * @param {string} library
 * @param {string} name
 * @param {number} size
 * @returns {Cell}
 */
function runCell(library, name, size) {
  process.stderr.write(`${name}: ${library} …\n`);
  const command = [fileURLToPath(new URL("cell.js", import.meta.url)), library, name, `${size}`, `${repetitions}`];
  return JSON.parse(execFileSync(process.execPath, command, { encoding: "utf8" }));
}

/**
 * One figure of every result that has it.
 *
 * @param {string} title
 * @param {keyof Cell} figure
 * @returns {Table}
 */
function tabulate(title, figure) {
  /** @type {Table["rows"]} */
  const rows = {};
  for (const { title: row, cells } of results) {
    for (const [library, cell] of Object.entries(cells)) {
      const value = cell[figure];
      if (value === undefined) continue;
      (rows[row] ??= {})[library] = value;
      if (figure === "update" && cell.connection) rows[row][ON_A_CONNECTION] = cell.connection;
      if (figure === "document" && cell.shallow) rows[row][SHALLOW] = cell.shallow;
    }
  }
  const remark = (/** @type {string} */ row, /** @type {string} */ library) => {
    if (library === "quorate") return "";
    const ratio = Number((rows[row][library] / rows[row].quorate).toPrecision(2));
    const share = figure === "time" && results.find((result) => result.title === row)?.shares[library];
    return share ? ` (${ratio}×, ${share * 100}%)` : ` (${ratio}×)`;
  };
  return ["time", "load", "edit"].includes(figure) ? { title, rows, remark } : { title, rows };
}

/**
 * The text of every cell, by row and column.
 *
 * @param {Table} table
 */
function texts({ rows, remark = () => "" }) {
  const columns = ["quorate", ON_A_CONNECTION, ...LIBRARIES.slice(1), SHALLOW].filter((column) =>
    Object.values(rows).some((figures) => column in figures),
  );
  const text = (/** @type {string} */ row, /** @type {string} */ column) => {
    const figure = rows[row][column];
    if (figure === undefined) return "–";
    const maximumFractionDigits = figure < 1 ? 2 : figure < 100 ? 1 : 0;
    return figure.toLocaleString("en", { maximumFractionDigits }) + remark(row, column);
  };
  const cells = (/** @type {string} */ row) =>
    Object.fromEntries(columns.map((column) => [column, text(row, column)]));
  return Object.fromEntries(Object.keys(rows).map((row) => [row, cells(row)]));
}

/** @param {Table} table */
function markdown(table) {
  const rows = Object.entries(texts(table));
  const columns = Object.keys(rows[0][1]);
  const line = (/** @type {string[]} */ cells) => `| ${cells.join(" | ")} |`;
  return [
    line([table.title, ...columns]),
    `|---|${"---:|".repeat(columns.length)}`,
    ...rows.map(([row, cells]) => line([row, ...Object.values(cells)])),
  ].join("\n");
}
