// Prints what a page downloads for Yjs and for Loro, as a Markdown table. Run `npm ci` here first.
//
// `cargo xtask size` measures Quorate. Both commands count a whole entry point, and compress each file with `gzip -9`.

import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";

import { build } from "esbuild";

/** The entry point of each library, and the files that it fetches when it starts. */
const LIBRARIES = [
  { name: "yjs", entry: "yjs", fetched: [] },
  { name: "loro-crdt", entry: "loro-crdt/web", fetched: ["web/loro_wasm_bg.wasm"] },
];

console.log("| library | download, kB |\n|---|---:|");
for (const { name, entry, fetched } of LIBRARIES) {
  const read = (/** @type {string} */ file) => readFileSync(new URL(`node_modules/${name}/${file}`, import.meta.url));
  const files = [await bundle(entry), ...fetched.map(read)];
  const bytes = files.reduce((sum, file) => sum + gzippedSize(file), 0);
  const { version } = JSON.parse(read("package.json").toString());
  console.log(`| ${name} ${version} | ${Math.round(bytes / 1_000).toLocaleString("en")} |`);
}

/**
 * The minified script of an entry point, with all of its exports and dependencies.
 *
 * @param {string} entry
 */
async function bundle(entry) {
  const { outputFiles } = await build({
    entryPoints: [entry],
    absWorkingDir: fileURLToPath(new URL(".", import.meta.url)),
    bundle: true,
    minify: true,
    format: "esm",
    write: false,
  });
  return outputFiles[0].contents;
}

/** @param {Uint8Array} input */
function gzippedSize(input) {
  return execFileSync("gzip", ["-9"], { input, maxBuffer: Infinity }).length;
}
