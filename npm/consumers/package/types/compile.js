// Runs a TypeScript compiler with strict settings.

import { execFile } from "node:child_process";
import { mkdir, mkdtemp, writeFile } from "node:fs/promises";
import { promisify } from "node:util";

const strict = {
  strict: true,
  exactOptionalPropertyTypes: true,
  noUncheckedIndexedAccess: true,
  skipLibCheck: false,
  noEmit: true,
  target: "es2022",
  module: "nodenext",
  lib: ["es2022"],
  types: [],
};

/** Compiles a program, or several as separate modules, and resolves with what the compiler says. */
export async function complaints(compiler, programs, options) {
  await mkdir("built", { recursive: true });
  const folder = await mkdtemp(`built/${compiler}-`);
  const files = [];
  for (const [index, program] of [programs].flat().entries()) {
    files.push(`program${index}.mts`);
    await writeFile(`${folder}/${files[index]}`, program);
  }
  await writeFile(`${folder}/tsconfig.json`, JSON.stringify({ compilerOptions: { ...strict, ...options }, files }));
  const command = [`node_modules/${compiler}/bin/tsc`, "--project", folder];
  const run = promisify(execFile)(process.execPath, command);
  return run.then(
    () => "",
    ({ stdout, stderr }) => stdout + stderr,
  );
}
