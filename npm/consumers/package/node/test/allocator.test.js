// The allocator of the WebAssembly modules: how it grows a memory, and what happens when it cannot.

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { readdir, readFile } from "node:fs/promises";
import { test } from "node:test";
import { promisify } from "node:util";

const MIB = 2 ** 20;
const PAGE = 65_536;
const OUT_OF_MEMORY = "a WebAssembly module has run out of memory";

async function fillMemory({ limit, commandBytes, takenPages = 0 }) {
  const command = [`--wasm-max-mem-pages=${limit / PAGE}`, "fill-memory.js", commandBytes, takenPages];
  const { stdout, stderr } = await promisify(execFile)(process.execPath, command);
  const result = JSON.parse(stdout);
  assert.equal(result.error, "RuntimeError: unreachable");
  assert.ok(stderr.includes(OUT_OF_MEMORY), stderr);
  return result;
}

test("a small memory grows as far as needed, and a large one in few steps, up to the engine's limit", async () => {
  const limit = 96 * MIB;
  const { sizes, storedBytes } = await fillMemory({ limit, commandBytes: 32_768 });
  const steps = sizes.slice(1).map((size, index) => [sizes[index], size - sizes[index]]);
  for (const [from, step] of steps) assert.ok(step <= (from < 24 * MIB ? 4 * PAGE : from / 8), `${from} + ${step}`);
  assert.ok(sizes.filter((size) => size > 32 * MIB).length <= 20, `${sizes.slice(-30)}`);
  assert.ok(limit - sizes.at(-1) <= 2 * PAGE);
  // An allocator that cannot reuse the temporary copy of each command would store only half of this.
  assert.ok(storedBytes > 0.97 * limit, `${storedBytes}`);
});

test("the memory is usable up to the end of the address space, also after something else has grown it", async () => {
  // Pages that nothing touches take no physical memory.
  const limit = 2 ** 32;
  const { sizes, storedBytes } = await fillMemory({ limit, commandBytes: 32_768, takenPages: 65_536 - 512 });
  assert.ok(limit - sizes.at(-1) <= 2 * PAGE);
  assert.ok(storedBytes > 29 * MIB, `${storedBytes}`);
});

test("an allocation that can never fit ends at once", async () => {
  const { sizes, storedBytes } = await fillMemory({ limit: 8 * MIB, commandBytes: 16 * MIB });
  assert.equal(storedBytes, 0);
  assert.ok(sizes.at(-1) < 4 * MIB);
});

test("every module has this allocator", async () => {
  const dist = new URL(".", import.meta.resolve("quorate/quorate.wasm"));
  const modules = (await readdir(dist)).filter((name) => name.endsWith(".wasm"));
  assert.ok(modules.length >= 9);
  for (const name of modules) assert.ok((await readFile(new URL(name, dist))).includes(OUT_OF_MEMORY), name);
});
