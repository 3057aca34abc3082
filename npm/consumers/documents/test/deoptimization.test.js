// V8 aborts the process if it deoptimizes a function during an inlined call into WebAssembly that returns a reference.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { test } from "node:test";

const PROGRAM = `
  import { Doc, init } from "quorate";
  await init();
  const { DocState } = await import(new URL("quorate.js", import.meta.resolve("quorate")));
  const [doc, { nextEvent }, { subarray }] = [new Doc(), DocState.prototype, Uint8Array.prototype];
  const counter = doc.counter("a");
  let [updates, isArmed] = [0, false];
  doc.on("update", () => updates++);
  // The module calls this while it returns an update.
  Uint8Array.prototype.subarray = function (...range) {
    if (isArmed) %DeoptimizeFunction(nextEvent);
    return subarray.apply(this, range);
  };
  %PrepareFunctionForOptimization(nextEvent);
  counter.add(1);
  %OptimizeFunctionOnNextCall(nextEvent);
  counter.add(1);
  isArmed = true;
  counter.add(1);
  console.log(updates);
`;

test("the process survives a deoptimization while an event is read", () => {
  const flags = ["--allow-natives-syntax", "--input-type=module", "--eval", PROGRAM];
  const cwd = new URL(".", import.meta.url);
  assert.equal(execFileSync(process.execPath, flags, { cwd, encoding: "utf8" }), "3\n");
});
