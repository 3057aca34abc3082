// Finds the command line and the libraries in the native test build, so that Rust samples compile no dependency.

import { readFile } from "node:fs/promises";
import { dirname } from "node:path";

const CRATES = ["quorate", "quorate_lincheck", "quorate_advisor", "quorate_sim", "quorate_simtest", "serde", "serde_json"];

/** Reads Cargo's JSON messages. Returns the directory of `programs`, and the `rustc` command for a sample. */
export async function readBuild(file) {
  const messages = (await readFile(file, "utf8")).trim().split("\n").map(JSON.parse);
  const artifacts = messages.filter(({ reason, profile }) => reason === "compiler-artifact" && !profile.test);
  const named = (name) => artifacts.filter(({ target }) => target.name === name);
  const library = (name) =>
    named(name)
      // A crate that macros use as well is built twice. Ours is the build with more features.
      .sort((one, other) => other.features.length - one.features.length)
      .flatMap(({ filenames }) => filenames)
      .find((path) => path.endsWith(".rlib"));
  const programs = dirname(named("quorate").find(({ executable }) => executable).executable);
  const crates = CRATES.map((name) => `--extern '${name}=${library(name)}'`);
  // Cargo gives each dependency a folder of its own.
  const folders = new Set(artifacts.flatMap(({ filenames }) => filenames).map((path) => dirname(path)));
  const paths = [...folders].map((folder) => `-L 'dependency=${folder}'`);
  return { programs, rustc: ["rustc --edition 2024 --deny warnings", ...paths, ...crates].join(" ") };
}
