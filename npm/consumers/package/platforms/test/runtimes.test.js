// The package in Deno, Bun and workerd.

import assert from "node:assert/strict";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { test } from "node:test";
import { fileURLToPath } from "node:url";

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

test("workerd merges documents", async () => {
  assert.match(await inWorkerd({ entryPoints: ["programs/worker.js"] }), /Hello, workerd/);
});

// Each gets a worker of its own, because entry points that share a module would load it for each other.
for (const name of await entriesWithInit()) {
  test(`workerd loads ${name} with a plain \`init()\``, async () => {
    const contents = `
      import { init } from "${name}";
      export default { test: () => init().then(() => console.log("up")) };`;
    assert.match(await inWorkerd({ stdin: { contents, resolveDir: "." } }), /^up$/m);
  });
}

/** Lists the entry points from the package's manifest, so that a new one cannot be forgotten. */
async function entriesWithInit() {
  const manifest = new URL(import.meta.resolve("quorate/package.json"));
  const names = [];
  for (const [entry, target] of Object.entries(JSON.parse(await readFile(manifest, "utf8")).exports)) {
    const script = target.default ?? target;
    if (!`${script}`.endsWith(".js")) continue;
    // Importing it would need the optional dependencies.
    const { metafile } = await build({
      entryPoints: [fileURLToPath(new URL(script, manifest))],
      bundle: true,
      format: "esm",
      packages: "external",
      external: ["*.embedded.js"],
      write: false,
      metafile: true,
    });
    if (Object.values(metafile.outputs)[0].exports.includes("init")) names.push(`quorate${entry.slice(1)}`);
  }
  assert.ok(names.includes("quorate/replica/browser"), `${names}`);
  return names;
}

/** Bundles a worker, runs its test, and resolves with the output. */
async function inWorkerd(input) {
  // Wrangler needs Node 22. Like this test, it runs esbuild with these conditions and keeps `.wasm` files as modules.
  const { metafile } = await build({
    ...input,
    bundle: true,
    format: "esm",
    conditions: ["workerd", "worker", "browser"],
    loader: { ".wasm": "copy" },
    outfile: "built/workerd/worker.js",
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
  return run("workerd", "test", "built/workerd/config.capnp");
}
