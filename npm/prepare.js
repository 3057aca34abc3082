// What npm runs when the package is installed from the address of the repository: builds what a release contains.

import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { fileURLToPath } from "node:url";

const root = fileURLToPath(new URL("..", import.meta.url));

if (!existsSync(new URL("dist/index.js", import.meta.url))) {
  const { error, status } = spawnSync("cargo", ["xtask", "pack"], { cwd: root, stdio: "inherit" });
  if (error) {
    const what = "the repository has no built package, and building it needs Rust (https://rustup.rs)";
    console.error(`quorate: ${what}; install Rust, or install a tarball made with 'cargo xtask pack'`);
  }
  process.exitCode = error ? 1 : status;
}
