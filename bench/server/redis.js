// A Redis server on loopback. It stops when this process ends. `redis-server` must be on PATH.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";

import { freePort } from "../../npm/consumers/documents/node/postgres.js";

/** @param {string} dir */
export async function startRedis(dir) {
  const port = await freePort();
  const script = 'redis-server --bind 127.0.0.1 --port "$0" & read _; kill $!; wait';
  const shell = spawn("sh", ["-c", script, `${port}`], { cwd: dir, stdio: ["pipe", "pipe", "inherit"] });
  const signal = AbortSignal.timeout(20_000);
  for await (const line of createInterface({ input: shell.stdout, signal })) {
    if (!line.includes("Ready to accept connections")) continue;
    shell.stdout.resume();
    return { port, pid: shell.pid, stop: () => (shell.stdin.end(), once(shell, "exit")) };
  }
  throw new Error("Redis did not start. Install redis-server, and put it on PATH.");
}
