// The first step of `minify.js`: puts the library that encodes the `state` of a Raft machine into `dist`, with its
// licence.

import { copyFile, readFile, rm } from "node:fs/promises";
import { fileURLToPath } from "node:url";

import { build } from "esbuild";

const [dist, library] = ["dist/", "node_modules/devalue/"].map((path) => new URL(path, import.meta.url));
const { version } = JSON.parse(await readFile(new URL("package.json", library), "utf8"));
const file = fileURLToPath(new URL("raft/host/devalue.js", dist));

await build({
  entryPoints: [file],
  outfile: file,
  allowOverwrite: true,
  bundle: true,
  minify: true,
  format: "esm",
  banner: { js: `/*! devalue ${version}, under the MIT licence: see LICENSE-DEVALUE in the package quorate. */` },
});
await copyFile(new URL("LICENSE", library), new URL("LICENSE-DEVALUE", dist));
// It names a package that users do not have.
await rm(new URL("raft/host/devalue.d.ts", dist), { force: true });
