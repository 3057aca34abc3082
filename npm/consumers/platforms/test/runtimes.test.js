// The package in Deno, Bun and workerd.

import assert from "node:assert/strict";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { test } from "node:test";

import { build } from "esbuild";

import { run } from "../run.js";

for (const [name, ...options] of [
  ["deno", "--cached-only", "--no-lock", "--allow-all"],
  ["bun", "--no-install"],
]) {
  test(`${name} runs a server and its clients`, async (t) => {
    const dir = await mkdtemp(join(tmpdir(), "quorate-"));
    t.after(() => rm(dir, { recursive: true }));
    assert.equal(await run(name, "run", ...options, "programs/sync.js", name, dir), `Hello, ${name}\n`);
  });
}

test("workerd loads every module with a plain `init()`", async () => {
  // Wrangler needs Node 22. Like this test, it runs esbuild with these conditions and keeps `.wasm` files as modules.
  const { metafile } = await build({
    entryPoints: ["programs/worker.js"],
    bundle: true,
    format: "esm",
    conditions: ["workerd", "worker", "browser"],
    loader: { ".wasm": "copy" },
    outdir: "built/workerd",
    metafile: true,
  });
  const modules = Object.keys(metafile.outputs)
    .filter((path) => path.endsWith(".wasm"))
    .map((path) => `(name = "${basename(path)}", wasm = embed "${basename(path)}")`);
  const config = `
    using Workerd = import "/workerd/workerd.capnp";
    const config :Workerd.Config = (services = [
      (name = "internet", network = (allow = [])),
      (name = "main", worker = (
        compatibilityDate = "2025-09-01",
        modules = [(name = "worker.js", esModule = embed "worker.js"), ${modules.join(", ")}]
      ))
    ]);`;
  await writeFile("built/workerd/config.capnp", config);
  assert.match(await run("workerd", "test", "built/workerd/config.capnp"), /Hello, workerd/);
});
