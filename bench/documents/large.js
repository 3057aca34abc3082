// Measures the start of Quorate, Yjs and Loro, and their large steps, in Node or Chromium. It prints a Markdown table.
//
//   node large.js [--scale 1] [--processes 3] [--browser] [LIBRARY...]
//
// Build the npm package and run `npm ci` here first.

import { readFile } from "node:fs/promises";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";

import { runPage } from "../browser.mjs";
import { compare } from "./comparison.js";
import { measure } from "./large-workloads.js";
import { resolveQuorate } from "./package-under-test.js";

/** For each library, what Node imports, and the path of that in the page. */
const ENTRIES = {
  OrSet: [resolveQuorate("quorate/crdt"), "/quorate/crdt/index.js"],
  "Y.Map": ["yjs", "/yjs"],
  LoroMap: ["loro-crdt", "/loro-crdt/base64"],
};

const { values: options, positionals: chosen } = parseArgs({
  options: {
    scale: { type: "string", default: "1" },
    processes: { type: "string", default: "3" },
    browser: { type: "boolean", default: false },
  },
  allowPositionals: true,
});
const [scale, processes] = [options.scale, options.processes].map(Number);
if (!(scale > 0 && processes >= 1) || !chosen.every((name) => name in ENTRIES)) {
  const names = Object.keys(ENTRIES).join(" | ");
  console.error(`Usage: node large.js [--scale N] [--processes N] [--browser] [${names}]...`);
  process.exit(2);
}
if (process.send) {
  const { start, rounds } = await (options.browser ? inBrowser : inNode)(chosen[0]);
  process.send(rounds.map((round) => ({ "Import and start, ms": start, ...round })));
} else {
  const title = `Scale ${scale}${options.browser ? " in Chromium" : ""}`;
  const flags = [`--scale=${scale}`, ...(options.browser ? ["--browser"] : [])];
  await compare(title, chosen.length > 0 ? chosen : Object.keys(ENTRIES), flags, processes);
}

/** @param {string} name */
async function inNode(name) {
  const before = performance.now();
  await (await import(ENTRIES[name][0])).init?.();
  return { start: performance.now() - before, rounds: await measure(name, scale) };
}

/** @param {string} name */
async function inBrowser(name) {
  const page = `
    import { measure } from "./large-workloads.js";
    const post = (result) => fetch("/", { method: "POST", body: JSON.stringify(result) });
    try {
      const before = performance.now();
      await (await import(${JSON.stringify(ENTRIES[name][1])})).init?.();
      post({ start: performance.now() - before, rounds: await measure(${JSON.stringify(name)}, ${scale}) });
    } catch (error) {
      post({ error: String(error) });
    }`;
  const files = {
    "/page.js": page,
    "/package-under-test.js": `export const importQuorate = () => import("/quorate/index.js");`,
    "/set-libraries.js": await withPagePaths("set-libraries.js"),
    "/large-workloads.js": await withPagePaths("large-workloads.js"),
    "/yjs": await bundle("yjs"),
    "/loro-crdt/base64": await bundle("loro-crdt/base64"),
  };
  const packaged = (/** @type {string} */ path) => new URL(path.replace("/quorate", ".."), ENTRIES.OrSet[0]);
  return runPage("", async (path) => files[path] ?? readFile(packaged(path)));
}

/** A page cannot import a package by its name. @param {string} file */
async function withPagePaths(file) {
  const script = await readFile(new URL(file, import.meta.url), "utf8");
  const rewrite = (text, [name, path]) => text.replace(`import("${name}")`, `import("${path}")`);
  return Object.values(ENTRIES).reduce(rewrite, script);
}

/** @param {string} entry */
async function bundle(entry) {
  const { build } = await import("esbuild");
  const absWorkingDir = fileURLToPath(new URL(".", import.meta.url));
  const settings = { bundle: true, minify: true, format: "esm", write: false, external: ["fs", "path"] };
  return (await build({ entryPoints: [entry], absWorkingDir, ...settings })).outputFiles[0].contents;
}
