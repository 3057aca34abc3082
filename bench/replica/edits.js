// Times an edit of a tag in Chromium, until it is stored and until another worker shows it. Prints a Markdown table.
//
// Usage: node edits.js [TAGS...]. Set CHROME to the path of Chromium.

import { readFile } from "node:fs/promises";
import { fileURLToPath } from "node:url";

import { build } from "esbuild";

import { runPage } from "../browser.mjs";

// An exit handler stops the browser.
for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => process.exit(1));

const sizes = process.argv.length > 2 ? process.argv.slice(2).map(Number) : [1_000, 1_000_000];

console.log("| tags | host | stored, ms | 90th percentile | shown, ms | 90th percentile |");
console.log("|---:|---|---:|---:|---:|---:|");
for (const size of sizes) {
  for (const { name, stored, shown } of (await runPage(`tags=${size}`, read)).rows) {
    const figures = [stored, shown].flatMap((times) => [percentile(times, 50), percentile(times, 90)]);
    console.log(`| ${size.toLocaleString("en")} | ${name} | ${figures.map((it) => it.toFixed(2)).join(" | ")} |`);
  }
}

/** @param {number[]} times @param {number} percent */
function percentile(times, percent) {
  return times.toSorted((one, other) => one - other)[Math.floor((times.length * percent) / 100)];
}

/** Returns the module, or a script of the folder `edits` with its imports. @param {string} path */
async function read(path) {
  if (path.endsWith(".wasm")) return readFile(new URL(import.meta.resolve("quorate/replica.wasm")));
  const { outputFiles } = await build({
    entryPoints: [fileURLToPath(new URL(`edits${path}`, import.meta.url))],
    bundle: true,
    format: "esm",
    write: false,
    logLevel: "silent",
  });
  return outputFiles[0].contents;
}
