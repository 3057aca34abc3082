// Bundles for Node, run where neither the package nor its WebAssembly file is.

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { cp, mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { test } from "node:test";
import { promisify } from "node:util";

import { build as esbuild } from "esbuild";
import { build } from "vite";

/** What a program prints that is alone with its bundle. */
async function printed(t, folder, program) {
  const away = await mkdtemp(join(tmpdir(), "quorate-"));
  t.after(() => rm(away, { recursive: true }));
  await cp(folder, away, { recursive: true });
  const { stdout } = await promisify(execFile)(process.execPath, [join(away, program)]);
  return stdout.trim();
}

for (const [format, extension] of [
  ["cjs", ".cjs"],
  ["esm", ".mjs"],
]) {
  test(`esbuild, ${format}`, async (t) => {
    const outdir = `built/esbuild-${format}`;
    await esbuild({
      entryPoints: ["page/program.js"],
      bundle: true,
      platform: "node",
      format,
      outdir,
      outExtension: { ".js": extension },
      logLevel: "error",
    });
    assert.equal(await printed(t, outdir, `program${extension}`), "Node");
  });
}

test("Vite, for a server", async (t) => {
  const outDir = resolve("built/vite-node");
  await build({
    root: "page",
    logLevel: "warn",
    ssr: { noExternal: true },
    build: {
      ssr: "program.js",
      outDir,
      emptyOutDir: true,
      rollupOptions: { output: { entryFileNames: "[name].mjs" } },
    },
  });
  assert.equal(await printed(t, outDir, "program.mjs"), "Node");
});

test("esbuild, with `quorate/legacy`, which no other entry point includes", async (t) => {
  const options = { bundle: true, platform: "node", format: "esm", metafile: true };
  const bundle = (contents, outfile) => esbuild({ ...options, stdin: { contents, resolveDir: "." }, outfile });
  const legacy = `import { init, readGCounter } from "quorate/legacy";
    await init();
    console.log(readGCounter("{}").value);`;
  await bundle(legacy, "built/legacy/program.mjs");
  assert.equal(await printed(t, "built/legacy", "program.mjs"), "0n");

  const { metafile } = await bundle('export * from "quorate"; export * from "quorate/autoscale";', "built/others.mjs");
  assert.deepEqual(Object.keys(metafile.inputs).filter((file) => file.includes("legacy")), []);
});

test("a bundle of `quorate/crdt` has no other module", async () => {
  const stdin = { contents: 'export * from "quorate/crdt";', resolveDir: "." };
  const { metafile } = await esbuild({ stdin, bundle: true, format: "esm", metafile: true, write: false });
  const modules = Object.keys(metafile.inputs).flatMap((file) => file.match(/dist\/(quorate\w*)\.js$/)?.[1] ?? []);
  assert.deepEqual(modules, ["quorate_crdt"]);
});
