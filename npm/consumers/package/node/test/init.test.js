// Loading: explicit, once, and with a clear error before it and when it fails.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { cp, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { pathToFileURL } from "node:url";

import * as quorate from "quorate";
import * as simulation from "quorate/simulation";

const { GCounter, OrSet, QuorateError, init } = quorate;

test("before init every class says what to do", () => {
  const attempts = [
    () => new OrSet({ node: 1 }),
    () => OrSet.decode(new Uint8Array()),
    () => new GCounter({ node: 1 }),
    () => GCounter.decode(new Uint8Array()),
    () => new simulation.Simulation("five-nodes"),
    () => simulation.Simulation.presets(),
  ];
  for (const attempt of attempts) {
    assert.throws(attempt, (error) => {
      assert.ok(error instanceof QuorateError && error instanceof Error);
      assert.equal(error.name, "QuorateError");
      assert.equal(error.code, "not-initialized");
      assert.match(error.message, /await init\(\)/);
      return true;
    });
  }
});

test("a module that is none is refused, and a later call tries again", async () => {
  const refused = await init(new Uint8Array([1, 2, 3])).catch((error) => error);
  assert.equal(refused.code, "load-failed");
  assert.ok(refused.cause instanceof WebAssembly.CompileError);
  assert.throws(() => new OrSet({ node: 1 }), { code: "not-initialized" });
});

test("an HTML page in place of the module is named as that", async () => {
  const page = new Response("<!doctype html>", { headers: { "Content-Type": "text/html; charset=utf-8" } });
  await assert.rejects(init(page), { code: "load-failed", message: /returned an HTML page: check the path$/ });
});

test("init takes the module from wherever, and runs once", async () => {
  const file = new URL(import.meta.resolve("quorate/quorate.wasm"));
  const compiled = await WebAssembly.compile(await readFile(file));
  const first = init(compiled);
  assert.equal(init(), first);
  await first;
  const set = new OrSet({ node: 1 });
  set.add("kept");
  await init();
  await init(new Uint8Array([1, 2, 3]));
  assert.deepEqual(set.values(), ["kept"]);
});

test("the two modules of the package are loaded apart", async () => {
  assert.throws(() => simulation.Simulation.presets(), { code: "not-initialized" });
  await simulation.init();
  assert.ok(simulation.Simulation.presets().length > 0);
  assert.equal(simulation.QuorateError, QuorateError);
});

test("every entry point with `init` imports its own module in workerd, which compiles none", async () => {
  const manifest = new URL(import.meta.resolve("quorate/package.json"));
  const { exports } = JSON.parse(await readFile(manifest, "utf8"));
  const names = [];
  for (const [entry, target] of Object.entries(exports)) {
    const types = target.types ?? target.replace(/\.js$/, ".d.ts");
    if (!types.endsWith(".d.ts")) continue;
    const declarations = await readFile(new URL(types, manifest), "utf8");
    if (/\bfunction init\(|^export \{[^}]*\binit\b/m.test(declarations)) names.push(`quorate${entry.slice(1)}`);
  }
  assert.ok(names.length >= 11, `${names}`);
  const script = `console.log(JSON.stringify(${JSON.stringify(names)}.map((name) => import.meta.resolve(name))))`;
  const found = execFileSync(process.execPath, ["--conditions=workerd", "--input-type=module", "--eval", script]);
  for (const [at, url] of JSON.parse(found).entries()) {
    const [, path = "none"] = /from\s*"([^"]+\.wasm)"/.exec(await readFile(new URL(url), "utf8")) ?? [];
    const own = { quorate: "quorate/quorate", "quorate/replica/browser": "quorate/replica" }[names[at]] ?? names[at];
    assert.equal(new URL(path, url).href, import.meta.resolve(`${own}.wasm`), names[at]);
  }
});

test("`require` gives the same module as `import`", () => {
  const require = createRequire(import.meta.url);
  assert.equal(require("quorate").Doc, quorate.Doc);
});

test("nothing else is exported", () => {
  const containers = ["Counter", "Flag", "SharedList", "SharedMap", "SharedSet", "SharedText"];
  const others = ["Doc", "GCounter", "History", "OrSet", "QuorateError", "init", "shared"];
  assert.deepEqual(Object.keys(quorate).sort(), [...containers, ...others].sort());
  assert.deepEqual(Object.keys(simulation).sort(), ["QuorateError", "Simulation", "checkMachine", "init"]);
});

test("without its file `init` takes the script with the same bytes, and without both it says what to give it", async (t) => {
  const dist = new URL(".", import.meta.resolve("quorate/quorate.wasm"));
  const without = async (pattern) => {
    const folder = await mkdtemp(join(tmpdir(), "quorate-"));
    t.after(() => rm(folder, { recursive: true }));
    await cp(dist, folder, { recursive: true, filter: (file) => !pattern.test(file) });
    await writeFile(join(folder, "package.json"), '{ "type": "module" }');
    return import(pathToFileURL(join(folder, "node.js")).href);
  };
  const moved = await without(/\.wasm$/);
  await moved.init();
  assert.equal(new moved.OrSet({ node: 1 }).size, 0);
  const alone = await without(/\.wasm$|\.embedded\.js$/);
  await assert.rejects(alone.init(), { code: "load-failed", message: /pass its bytes to `init`/ });
  await alone.init(await readFile(new URL("quorate_bg.wasm", dist)));
  assert.equal(new alone.OrSet({ node: 1 }).size, 0);
});
