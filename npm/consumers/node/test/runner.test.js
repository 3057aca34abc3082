// The setup with which `cargo xtask test` runs the consumers.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { test } from "node:test";

test("a forced exit loses no output", () => {
  const bytes = 32_000_000;
  const preload = `${process.env.QUORATE_ROOT}/npm/consumers/blocking-stdout.cjs`;
  const program = `process.stdout.write(Buffer.alloc(${bytes})); process.exit()`;
  const output = execFileSync(process.execPath, ["--require", preload, "--eval", program], { maxBuffer: Infinity });
  assert.equal(output.length, bytes);
});
