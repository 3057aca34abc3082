// A step of `cargo xtask pack`: restores the comment of `shared`. TypeScript declares an object of functions as a
// namespace, and drops its comment, so an editor would show no description. A test finds any other such export.

import { readFile, writeFile } from "node:fs/promises";

const script = await readFile(new URL("dist/documents/doc/shared.js", import.meta.url), "utf8");
const before = script.slice(0, script.indexOf("export const shared ="));
const comment = before.slice(before.lastIndexOf("/**"));

const file = new URL("dist/documents/doc/shared.d.ts", import.meta.url);
const declarations = await readFile(file, "utf8");
await writeFile(
  file,
  declarations.replace("export namespace shared ", (start) => comment + start),
);
