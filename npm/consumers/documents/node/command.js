// Runs the installed `quorate-server`.

import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";

import { Recorder, defer } from "./hosts.js";

const PROGRAM = fileURLToPath(new URL("node_modules/.bin/quorate-server", import.meta.url));
const ENDS_WITH_PARENT = "data:text/javascript,process.stdin.on('end', () => process.exit()).resume()";

/** Runs a command to its end. */
export function run(args, env = {}) {
  return new Promise((resolve) => {
    execFile(PROGRAM, args, { env: { PATH: process.env.PATH, ...env } }, (error, stdout, stderr) =>
      resolve({ status: error?.code ?? 0, stdout, stderr }),
    );
  });
}

/** Starts a server, and resolves with its process when it listens. `log` has its parsed lines. */
export async function start(t, args, env = {}, program = PROGRAM) {
  const options = { env, stdio: ["pipe", "pipe", "inherit"] };
  const child = spawn(process.execPath, ["--import", ENDS_WITH_PARENT, program, "--port", "0", ...args], options);
  const [log, ended] = [new Recorder(), once(child, "close")];
  defer(t, () => (child.kill("SIGKILL"), ended));
  createInterface(child.stdout).on("line", (line) => log.add(JSON.parse(line)));
  const { port } = await Promise.race([log.find(({ msg }) => msg === "listening"), ended]);
  if (!port) throw new Error("the server did not start");
  return Object.assign(child, { port, log, ended });
}
