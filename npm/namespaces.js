// A step of `cargo xtask pack`: restores the comments of exported objects of functions, such as `shared`. TypeScript
// declares such an object as a namespace, and drops its comment, so an editor would show no description.

import { readFile, readdir, writeFile } from "node:fs/promises";

const dist = new URL("dist/", import.meta.url);

for (const name of await readdir(dist, { recursive: true })) {
  if (!name.endsWith(".d.ts")) continue;
  const file = new URL(name, dist);
  let declarations = await readFile(file, "utf8");
  for (const [start, namespace] of declarations.matchAll(/^export namespace (\w+) /gm)) {
    const script = await readFile(new URL(name.replace(/\.d\.ts$/, ".js"), dist), "utf8");
    const before = script.slice(0, script.indexOf(`export const ${namespace} =`));
    const comment = before.slice(before.lastIndexOf("/**"));
    declarations = declarations.replace(start, () => comment + start);
    await writeFile(file, declarations);
  }
}
