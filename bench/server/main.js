// Compares the whole cost of the document server with that of Hocuspocus and of `@y/websocket-server`, and prints a
// table. It reads CPU times from /proc, so it needs Linux.

import { parseArgs } from "node:util";

import { median } from "../documents/measure.js";
import { measure } from "./measure.js";
import { installBaseline } from "./start.js";

/** @typedef {import("./measure.js").Sample} Sample */
/** @typedef {import("./measure.js").Subject & { title: string, peer: string }} Row */

const { values: options } = parseArgs({
  options: {
    rounds: { type: "string", default: "3" },
    /** Measures only the rows whose first two cells match this regular expression. */
    only: { type: "string", default: "" },
    /** The tarball of another build, to measure beside this one. */
    baseline: { type: "string" },
  },
});

const libraries = [["quorate", "Quorate"]];
if (options.baseline) libraries.push([await installBaseline(options.baseline), "Baseline"]);

const ONE = { processes: 1, rate: 1_000 };
/** The full rate would overload two cores, and a server that lags saves time by merging updates. */
const THREE = { processes: 3, rate: 500 };
/** Each group starts with the server that the others are compared with. */
const GROUPS = /** @type {const} */ ([
  { peer: "yjs", title: "Yjs, LevelDB", own: "directory", storage: "directory", ...ONE },
  { peer: "hocuspocus", title: "Hocuspocus, PostgreSQL", own: "PostgreSQL", storage: "postgres", ...ONE },
  { peer: "hocuspocus", title: "3 × Hocuspocus, Redis", own: "PostgreSQL", storage: "postgres", ...THREE },
]);

const HEADINGS = ["Node", "PostgreSQL", "Redis", "total", "ratio", "to Yjs", "memory", "relay", "saved", "total then"];
console.log(`| documents × clients | server | ${HEADINGS.join(" | ")} |`);
console.log(`|---|---|${"---:|".repeat(HEADINGS.length)}`);
for (const documents of [100, 1_000]) {
  const layout = `${documents.toLocaleString("en")} × ${1_000 / documents}`;
  const rows = GROUPS.flatMap(rowsOf).filter(({ title }) => new RegExp(options.only).test(`${layout} | ${title}`));
  /** @type {Map<string, Sample[]>} */
  const samples = new Map(rows.map(({ title }) => [title, []]));
  for (let round = 0; round < Number(options.rounds); round++) {
    for (const row of rows) {
      const sample = await measure(row, documents);
      samples.get(row.title)?.push(sample);
      console.error(layout, row.title, JSON.stringify(sample, (_, it) => (it.toFixed ? Math.round(it) : it)));
    }
  }
  for (const row of rows) console.log(`| ${[layout, row.title, ...cellsOf(row, samples)].join(" | ")} |`);
}

/**
 * @param {(typeof GROUPS)[number]} group
 * @returns {Row[]}
 */
function rowsOf({ peer, title, own, ...setup }) {
  const count = setup.processes > 1 ? `${setup.processes} × ` : "";
  return [
    { ...setup, library: peer, title, peer: title },
    ...libraries.map(([library, name]) => ({ ...setup, library, title: `${count}${name}, ${own}`, peer: title })),
  ];
}

/**
 * @param {Row} row
 * @param {Map<string, Sample[]>} samples By title.
 */
function cellsOf({ title, peer, processes }, samples) {
  /** @type {(field: keyof Sample, row?: string) => number} */
  const of = (field, row = title) => median(samples.get(row)?.map((sample) => sample[field]) ?? [0]);
  /** @type {(field: keyof Sample, unit: string) => string} */
  const amount = (field, unit) => (of(field) ? `${Math.round(of(field)).toLocaleString("en")} ${unit}` : "");
  const ratio = (/** @type {string} */ row) => (samples.has(row) ? (of("total") / of("total", row)).toFixed(2) : "");
  /** @type {(half: keyof Sample, most: keyof Sample) => string} */
  const times = (half, most) => (of(half) ? `${Math.round(of(half))} / ${amount(most, "ms")}` : "");
  return [
    .../** @type {const} */ (["node", "postgres", "redis", "total"]).map((field) => amount(field, "µs")),
    ratio(peer),
    processes === 1 ? ratio(GROUPS[0].title) : "",
    amount("megabytes", "MB"),
    times("relayed50", "relayed99"),
    times("saved50", "saved99"),
    amount("savingTotal", "µs"),
  ];
}
