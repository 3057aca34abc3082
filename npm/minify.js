// A step of `cargo xtask pack`: removes comments and whitespace from the scripts in `dist`. The declarations keep the
// documentation, and names stay as they are, so that stack traces remain readable.

import { readFile, readdir, writeFile } from "node:fs/promises";

import { transform } from "esbuild";

/** Where `loader.js` starts its part of a generated module. Bundlers read the comments in that part. */
const LOADER = 'const form = "embedded";';

const dist = new URL("dist/", import.meta.url);

for (const name of await readdir(dist, { recursive: true })) {
  if (!name.endsWith(".js") || name.endsWith(".embedded.js")) continue;
  const file = new URL(name, dist);
  const [script, ...loader] = (await readFile(file, "utf8")).split(LOADER);
  // Node prints the source line of an uncaught error, so lines stay short.
  const options = { minifyWhitespace: true, minifySyntax: true, lineLimit: 200, charset: "utf8" };
  const { code } = await transform(script, options);
  await writeFile(file, [code, ...loader].join(LOADER));
}
