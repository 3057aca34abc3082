// Pages with a worker, as each bundler makes them when nothing is configured for this package.

import { execFile } from "node:child_process";
import { cp, mkdir, writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { test } from "node:test";
import { promisify } from "node:util";

import nodeResolve from "@rollup/plugin-node-resolve";
import { build as esbuild } from "esbuild";
import { rollup } from "rollup";
import * as vite5 from "vite-5";
import * as vite from "vite";
import webpack from "webpack";

import { expectPage, serve } from "../browser.js";

const BOTH = "a page and a worker";
const entries = ["page/main.js", "page/worker.js"];

for (const { version, createServer, build } of [vite5, vite]) {
  const major = version.split(".")[0];

  test(`Vite ${major}, while developing`, async (t) => {
    const server = await createServer({
      root: "page",
      cacheDir: resolve(`built/cache-${major}`),
      logLevel: "warn",
      server: { host: "127.0.0.1", port: 0 },
    });
    t.after(() => server.close());
    await server.listen();
    const { port } = server.httpServer.address();
    await expectPage(t, `http://127.0.0.1:${port}/`, BOTH);
  });

  test(`Vite ${major}, built`, async (t) => {
    const outDir = resolve(`built/vite-${major}`);
    await build({ root: "page", logLevel: "warn", build: { outDir, emptyOutDir: true } });
    await expectPage(t, await serve(t, outDir), BOTH);
  });
}

test("webpack", async (t) => {
  const path = resolve("built/webpack");
  const compiler = webpack({
    mode: "production",
    entry: "./page/main.js",
    output: { path, filename: "main.js" },
    performance: { hints: false },
  });
  const stats = await promisify(compiler.run.bind(compiler))();
  if (stats.hasErrors()) throw new Error(stats.toString());
  await cp("page/index.html", join(path, "index.html"));
  await expectPage(t, await serve(t, path), BOTH);
});

test("Parcel", async (t) => {
  const parcel = ["parcel", "build", "page/index.html", "--dist-dir", "built/parcel", "--no-cache"];
  await promisify(execFile)("npx", ["--no-install", ...parcel]);
  await expectPage(t, await serve(t, "built/parcel"), BOTH);
});

test("esbuild", async (t) => {
  const outdir = "built/esbuild";
  await esbuild({ entryPoints: entries, bundle: true, format: "esm", outdir, logLevel: "warning" });
  await cp("page/index.html", `${outdir}/index.html`);
  await expectPage(t, await serve(t, outdir), BOTH);
});

test("Rollup, with the WebAssembly file beside what it writes", async (t) => {
  const dir = "built/rollup";
  const bundle = await rollup({ input: entries, plugins: [nodeResolve()] });
  await bundle.write({ dir });
  await cp("page/index.html", `${dir}/index.html`);
  for (const file of ["quorate_bg.wasm", "quorate_crdt_bg.wasm"]) {
    await cp(`node_modules/quorate/dist/${file}`, `${dir}/${file}`);
  }
  await expectPage(t, await serve(t, dir), BOTH);
});

test("no bundler", async (t) => {
  const folder = "built/none";
  await mkdir(folder, { recursive: true });
  await cp("page/list.js", `${folder}/list.js`);
  await cp("node_modules/quorate/dist", `${folder}/quorate`, { recursive: true });
  const imports = {
    quorate: "./quorate/index.js",
    "quorate/crdt": "./quorate/sets/crdt/index.js",
    "quorate/tabs": "./quorate/documents/sync/tabs.js",
  };
  const page = `<!doctype html><body>
    <script type="importmap">${JSON.stringify({ imports })}</script>
    <script type="module">
      import { open } from "./list.js";
      open("a page", (text) => (document.body.textContent = text));
    </script>`;
  await writeFile(`${folder}/index.html`, page);
  await expectPage(t, await serve(t, folder), "a page");
});
