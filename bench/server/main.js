// Compares the document server with `@y/websocket-server`, and prints the table of docs/benchmarks/server.md.
// The argument is the number of rounds.

import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { Postgres } from "../../npm/consumers/documents/postgres.js";
import { median } from "../documents/measure.js";
import { start } from "./start.js";

/** @typedef {{ cpu: number, databaseCpu: number, megabytes: number, laterMegabytes: number }} Sample */

const ROUNDS = Number(process.argv[2] ?? 3);
const UPDATES = 4_000;
/** After the measurement, the clients move on to new documents until this many have been open. */
const LATER_DOCUMENTS = 10_000;
const SUBJECTS = { yjs: "Yjs, LevelDB", directory: "Quorate, directory", postgres: "Quorate, PostgreSQL" };

const database = await Postgres.create();
console.log("| documents × clients | server | CPU per update | ratio to Yjs | database CPU | memory | later |");
console.log("|---|---|---:|---:|---:|---:|---:|");
for (const documents of [100, 1_000]) {
  /** @type {Record<string, Sample[]>} */
  const samples = { yjs: [], directory: [], postgres: [] };
  for (let round = 0; round < ROUNDS; round++) {
    for (const subject in SUBJECTS) samples[subject].push(await measure(subject, documents, round === 0));
  }
  const of = (/** @type {string} */ subject, /** @type {keyof Sample} */ field) =>
    Math.round(median(samples[subject].map((sample) => sample[field]).filter(Boolean)));
  for (const [subject, title] of Object.entries(SUBJECTS)) {
    const cells = [
      `${documents.toLocaleString("en")} × ${1_000 / documents}`,
      title,
      `${of(subject, "cpu")} µs`,
      (of(subject, "cpu") / of("yjs", "cpu")).toFixed(2),
      subject === "postgres" ? `${of(subject, "databaseCpu")} µs` : "",
      `${of(subject, "megabytes")} MB`,
      of(subject, "laterMegabytes") ? `${of(subject, "laterMegabytes")} MB` : "",
    ];
    console.log(`| ${cells.join(" | ")} |`);
  }
}
await database.remove();

/**
 * @param {string} subject
 * @param {number} documents
 * @param {boolean} isFirstRound
 * @returns {Promise<Sample>}
 */
async function measure(subject, documents, isFirstRound) {
  const dir = await mkdtemp(join(tmpdir(), "quorate-bench-"));
  const [server, clients] = [start("server.js"), start("clients.js")];
  const port = await server.call(
    "listen",
    subject,
    subject === "postgres" ? { postgres: database.newSchema() } : { dir },
  );
  await clients.call("join", subject, port, 0, documents);
  // Warms up the compiler.
  await clients.call("write", UPDATES / 2);
  const [before, databaseBefore] = [await server.call("cpu"), await databaseCpu()];
  await clients.call("write", UPDATES);
  const sample = {
    cpu: ((await server.call("cpu")) - before) / UPDATES,
    databaseCpu: ((await databaseCpu()) - databaseBefore) / UPDATES,
    megabytes: await server.call("megabytes"),
    laterMegabytes: 0,
  };
  if (isFirstRound && documents === 1_000) {
    for (let first = documents; first < LATER_DOCUMENTS; first += documents) {
      await clients.call("join", subject, port, first, documents);
      await clients.call("write", documents);
    }
    sample.laterMegabytes = await server.call("megabytes");
  }
  await Promise.all([server.stop(), clients.stop()]);
  await rm(dir, { recursive: true });
  return sample;
}

/** The CPU time of all of PostgreSQL's processes in microseconds, including those that have ended. */
async function databaseCpu() {
  const pid = await database.sql("SELECT split_part(pg_read_file('postmaster.pid'), chr(10), 1)");
  const others = await database.sql("SELECT pid FROM pg_stat_activity");
  let ticks = 0;
  for (const each of [pid, ...others.split("\n")]) {
    const fields = (await readFile(`/proc/${each}/stat`, "utf8").catch(() => "")).split(" ");
    for (const field of fields.slice(13, 17)) ticks += Number(field);
  }
  return ticks * 10_000;
}
