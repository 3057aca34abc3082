// What the tests of this folder share.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";

/** The objects of a recorded file, one a line. */
export async function recorded(name) {
  const text = await readFile(new URL(`./recorded/${name}`, import.meta.url), "utf8");
  return text.trim().split("\n").map((line) => JSON.parse(line));
}

/** The error of a call that must be refused. */
export function refusal(call) {
  let error;
  assert.throws(call, (thrown) => ((error = thrown), true));
  return error;
}

/** The object without one of its fields. */
export function without(name, object) {
  return Object.fromEntries(Object.entries(object).filter(([field]) => field !== name));
}
