// Prints the memory of a server with a directory while clients move through 100,000 documents, 1,000 at a time.

import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";

import { installBaseline, start } from "./start.js";

const AT_ONCE = 1_000;
const REPORTED = [1, 2, 5, 10, 20, 40, 60, 80, 100].map((thousands) => thousands * 1_000);

const { values: options } = parseArgs({
  options: {
    documents: { type: "string", default: "100000" },
    /** The tarball of another build, to measure instead of this one. */
    baseline: { type: "string" },
  },
});
const library = options.baseline ? await installBaseline(options.baseline) : "quorate";
const dir = await mkdtemp(join(tmpdir(), "quorate-bench-"));
const [server, clients] = [start("server.js"), start("clients.js")];
const port = await server.call("listen", library, { dir });
console.log("| documents so far | resident | JavaScript heap | buffers and WebAssembly |");
console.log("|---:|---:|---:|---:|");
for (let opened = AT_ONCE; opened <= Number(options.documents); opened += AT_ONCE) {
  await clients.call("join", library, [port], opened - AT_ONCE, AT_ONCE);
  await clients.call("write", AT_ONCE, 1_000);
  await clients.call("saved");
  if (!REPORTED.includes(opened)) continue;
  const { rss, heapUsed, external } = await server.call("memory");
  const cells = [rss, heapUsed, external].map((bytes) => `${Math.round(bytes / 1e6)} MB`);
  console.log(`| ${opened.toLocaleString("en")} | ${cells.join(" | ")} |`);
}
await Promise.all([server.stop(), clients.stop()]);
await rm(dir, { recursive: true });
