// Runs the programs of the platforms without telemetry, update checks or downloads.

import { execFile } from "node:child_process";
import { resolve } from "node:path";
import { promisify } from "node:util";

Object.assign(process.env, {
  BUN_RUNTIME_TRANSPILER_CACHE_PATH: "0",
  DENO_DIR: resolve("built/deno"),
  DENO_NO_UPDATE_CHECK: "1",
  DO_NOT_TRACK: "1",
  NEXT_IGNORE_INCORRECT_LOCKFILE: "1",
  NEXT_TELEMETRY_DISABLED: "1",
  NO_COLOR: "1",
});

/** Resolves with all output of an installed program. @param {string} name @param {...string} parameters */
export async function run(name, ...parameters) {
  const { stdout, stderr } = await promisify(execFile)(`node_modules/.bin/${name}`, parameters, { timeout: 300_000 });
  return stdout + stderr;
}
