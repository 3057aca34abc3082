// Runs workloads of sets for each library, in Node or Chromium, and prints a Markdown table.

import { readFile } from "node:fs/promises";
import { basename } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";

import { runPage } from "../browser.mjs";
import { compare } from "./comparison.js";
import { resolveQuorate } from "./package-under-test.js";

/** For each library, what Node imports, and the path of that in the page. */
const ENTRIES = {
  OrSet: [resolveQuorate("quorate/crdt"), "/quorate/sets/crdt/index.js"],
  "Y.Map": ["yjs", "/yjs"],
  LoroMap: ["loro-crdt", "/loro-crdt/base64"],
  "json-joy": ["json-joy/lib/json-crdt/index.js", "/json-joy"],
};

/** The scripts that a page imports, apart from the workloads. */
const ADAPTERS = ["set-libraries.js", "value-libraries.js"];

/**
 * Runs the workloads as the command line asks.
 *
 * @param {string} workloads The name of a script in this folder that exports `measure(library, scale)`.
 */
export async function run(workloads) {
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
    console.error(`Usage: node ${basename(process.argv[1])} [--scale N] [--processes N] [--browser] [${names}]...`);
    process.exit(2);
  }
  if (process.send) {
    const { start, rounds } = await (options.browser ? inBrowser : inNode)(workloads, chosen[0], scale);
    process.send(rounds.map((round) => ({ "Import and start, ms": start, ...round })));
  } else {
    const title = `Scale ${scale}${options.browser ? " in Chromium" : ""}`;
    const flags = [`--scale=${scale}`, ...(options.browser ? ["--browser"] : [])];
    await compare(title, chosen.length > 0 ? chosen : Object.keys(ENTRIES), flags, processes);
  }
}

/** @param {string} workloads @param {string} name @param {number} scale */
async function inNode(workloads, name, scale) {
  const { measure } = await import(`./${workloads}`);
  const before = performance.now();
  await (await import(ENTRIES[name][0])).init?.();
  return { start: performance.now() - before, rounds: await measure(name, scale) };
}

/** @param {string} workloads @param {string} name @param {number} scale */
async function inBrowser(workloads, name, scale) {
  const page = `
    import { measure } from "./${workloads}";
    const post = (result) => fetch("/", { method: "POST", body: JSON.stringify(result) });
    try {
      const before = performance.now();
      await (await import(${JSON.stringify(ENTRIES[name][1])})).init?.();
      post({ start: performance.now() - before, rounds: await measure(${JSON.stringify(name)}, ${scale}) });
    } catch (error) {
      post({ error: String(error) });
    }`;
  const paths = JSON.stringify({ quorate: "/quorate/index.js", "quorate/crdt": ENTRIES.OrSet[1] });
  const files = {
    "/page.js": page,
    "/package-under-test.js": `export const importQuorate = (entry = "quorate") => import(${paths}[entry]);`,
    "/yjs": await bundle("yjs"),
    "/loro-crdt/base64": await bundle("loro-crdt/base64"),
    "/json-joy": await bundle(ENTRIES["json-joy"][0]),
  };
  for (const file of [workloads, ...ADAPTERS]) files[`/${file}`] = await withPagePaths(file);
  const packaged = (/** @type {string} */ path) => new URL(path.replace("/quorate", "../.."), ENTRIES.OrSet[0]);
  return runPage("", async (path) => files[path] ?? readFile(packaged(path)));
}

/** A page cannot import a package by its name. @param {string} file */
async function withPagePaths(file) {
  const script = await readFile(new URL(file, import.meta.url), "utf8");
  const rewrite = (text, [name, path]) => text.replaceAll(`import("${name}")`, `import("${path}")`);
  return Object.values(ENTRIES).reduce(rewrite, script);
}

/** @param {string} entry */
async function bundle(entry) {
  const { build } = await import("esbuild");
  const absWorkingDir = fileURLToPath(new URL(".", import.meta.url));
  const settings = { bundle: true, minify: true, format: "esm", write: false, external: ["fs", "path"] };
  return (await build({ entryPoints: [entry], absWorkingDir, ...settings })).outputFiles[0].contents;
}
