// V8 aborts the process if it deoptimizes a function during an inlined call into WebAssembly that returns a reference.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { test } from "node:test";

const PROGRAM = `
  import { init } from "quorate";
  await init();
  const { DocState } = await import(new URL("quorate.js", import.meta.resolve("quorate")));
  const [state, { participants }, { subarray }] = [new DocState(), DocState.prototype, Uint8Array.prototype];
  let [results, isArmed] = [0, false];
  state.setPresence("a", "1");
  const read = () => state.participants() && results++;
  // The module calls this while it returns bytes.
  Uint8Array.prototype.subarray = function (...range) {
    if (isArmed) %DeoptimizeFunction(participants);
    return subarray.apply(this, range);
  };
  %PrepareFunctionForOptimization(participants);
  read();
  %OptimizeFunctionOnNextCall(participants);
  read();
  isArmed = true;
  read();
  console.log(results);
`;

test("the process survives a deoptimization during a call that returns an object", () => {
  const flags = ["--allow-natives-syntax", "--input-type=module", "--eval", PROGRAM];
  const cwd = new URL(".", import.meta.url);
  assert.equal(execFileSync(process.execPath, flags, { cwd, encoding: "utf8" }), "3\n");
});
