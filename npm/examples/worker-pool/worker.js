// A worker process. It hashes passwords, and reports its usage on request.

import { pbkdf2 } from "node:crypto";
import { promisify } from "node:util";

let cpuBefore = process.cpuUsage();
let timeBefore = performance.now();

/** The cores that this process has used since the last call, and its memory. */
function usage() {
  const { user, system } = process.cpuUsage(cpuBefore);
  const cores = (user + system) / 1000 / (performance.now() - timeBefore);
  cpuBefore = process.cpuUsage();
  timeBefore = performance.now();
  return { cores, bytes: process.memoryUsage.rss() };
}

process.on("message", async ({ type, job }) => {
  if (type === "measure") {
    process.send({ type: "usage", value: usage() });
  } else {
    const hash = await promisify(pbkdf2)(job.password, job.salt, job.rounds, 32, "sha256");
    process.send({ type: "result", value: hash.toString("hex") });
  }
});
process.on("disconnect", () => process.exit());
process.send({ type: "ready" });
