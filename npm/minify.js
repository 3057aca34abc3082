// A step of `cargo xtask pack`: removes comments and whitespace from the scripts in `dist`. The declarations keep the
// documentation. Hand-written scripts keep their names, so that stack traces remain readable.

import { readFile, readdir, writeFile } from "node:fs/promises";

import { transform } from "esbuild";

// This comes first, so that the library is minified too.
import "./bundle.js";

/** Where `loader.js` starts its part of a generated module. Bundlers read the comments in that part. */
const LOADER = 'const form = "embedded";';

/** The generated functions that the loader calls. */
const CALLED = "[__wbg_get_imports, __wbg_finalize_init]";

// Node prints the source line of an uncaught error, so lines stay short.
const OPTIONS = { minifyWhitespace: true, minifySyntax: true, lineLimit: 300, charset: "utf8" };

const dist = new URL("dist/", import.meta.url);

for (const name of await readdir(dist, { recursive: true })) {
  if (!name.endsWith(".js") || name.endsWith(".embedded.js")) continue;
  const file = new URL(name, dist);
  const [script, loader] = (await readFile(file, "utf8")).split(LOADER);
  const code = loader ? (await shortenNames(script)) + LOADER + loader : (await transform(script, OPTIONS)).code;
  await writeFile(file, code);
}

/**
 * Minifies generated code, including the names that it does not export.
 *
 * @param {string} script
 */
async function shortenNames(script) {
  // A temporary export tracks the new names of the functions that the loader calls.
  const { code } = await transform(`${script}\nexport default ${CALLED};`, { ...OPTIONS, minifyIdentifiers: true });
  return code.replace(/export\s+default/, `const ${CALLED} =`);
}
