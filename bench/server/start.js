// Starts a module in a process of its own.

import { fork } from "node:child_process";
import { once } from "node:events";

/** @param {string} script */
export function start(script) {
  const child = fork(new URL("child.js", import.meta.url), [script], { execArgv: ["--expose-gc"] });
  child.on("exit", (status) => status && process.exit(status));
  return {
    /** @param {unknown[]} message The name of an export, and its arguments. */
    async call(...message) {
      child.send(message);
      return (await once(child, "message"))[0];
    },
    stop: () => (child.kill("SIGKILL"), once(child, "exit")),
  };
}
