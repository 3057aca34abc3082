// Measures `RaftNode`: its durable writes beside etcd, and its memory. Usage: node main.js [writes] [memory]

import { spawnSync } from "node:child_process";
import { cpus, loadavg } from "node:os";

import { memory } from "./memory.js";
import { writes } from "./writes.js";

const WORKLOADS = { writes, memory };
const names = process.argv.length > 2 ? process.argv.slice(2) : Object.keys(WORKLOADS);
const etcd = spawnSync("etcd", ["--version"], { encoding: "utf8" }).stdout?.match(/Version: (\S+)/)?.[1];

if (!names.every((name) => name in WORKLOADS)) exit("usage: node main.js [writes] [memory]");
if (!etcd && names.includes("writes")) exit("etcd is not on PATH; on Debian, install the package etcd-server");
// Exit handlers stop the servers.
for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => exit("interrupted"));

const machine = `${cpus()[0].model}, ${cpus().length} cores, load average ${loadavg()[0].toFixed(1)} at the start`;
console.log(`Node ${process.versions.node}${etcd ? ` and etcd ${etcd}` : ""} on ${machine}`);
for (const name of names) {
  const rows = WORKLOADS[name]();
  const { value: header } = await rows.next();
  console.log(`\n| ${header.join(" | ")} |\n|---|${"---:|".repeat(header.length - 1)}`);
  for await (const row of rows) console.log(`| ${row.join(" | ")} |`);
}

/** @param {string} message */
function exit(message) {
  console.error(message);
  process.exit(1);
}
