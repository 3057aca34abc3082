// Starts a module in a process of its own, and installs a second build of the package.

import { execFileSync, fork } from "node:child_process";
import { once } from "node:events";
import { mkdir, rm } from "node:fs/promises";
import { fileURLToPath } from "node:url";

/** @param {string} script */
export function start(script) {
  const child = fork(new URL("child.js", import.meta.url), [script], { execArgv: ["--expose-gc"] });
  child.on("exit", (status) => status && process.exit(status));
  return {
    pid: child.pid,
    /** @param {unknown[]} message The name of an export, and its arguments. */
    async call(...message) {
      child.send(message);
      return (await once(child, "message"))[0];
    },
    stop: () => (child.kill("SIGKILL"), once(child, "exit")),
  };
}

/**
 * Returns the name under which the tarball can be imported.
 *
 * @param {string} tarball
 */
export async function installBaseline(tarball) {
  const dir = fileURLToPath(new URL("node_modules/baseline", import.meta.url));
  await rm(dir, { recursive: true, force: true });
  await mkdir(dir);
  execFileSync("tar", ["-xzf", tarball, "-C", dir, "--strip-components=1"]);
  return "baseline";
}
