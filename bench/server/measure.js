// One round of one server, on databases of its own.

import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { Postgres } from "../../npm/consumers/documents/node/postgres.js";
import { startRedis } from "./redis.js";
import { start } from "./start.js";

/** @typedef {{ library: string, storage: "directory" | "postgres", processes: number, rate: number }} Subject */
/** @typedef {Record<"node" | "postgres" | "redis" | "total" | "savingTotal", number>} Cpu Microseconds per update. */
/** @typedef {Record<`${"saved" | "relayed"}${50 | 99}`, number>} Latencies Percentiles in milliseconds, or 0. */
/** @typedef {Cpu & Latencies & { megabytes: number }} Sample */

/** Hocuspocus saves a busy document every 10 seconds, so the CPU time of each round includes one save of each. */
const SECONDS = { warmUp: 6, cpu: 10, latency: 4 };

/**
 * @param {Subject} subject
 * @param {number} documents
 * @returns {Promise<Sample>}
 */
export async function measure({ library, storage, processes, rate }, documents) {
  const dir = await mkdtemp(join(tmpdir(), "quorate-bench-"));
  const database = storage === "postgres" ? await Postgres.create() : undefined;
  const redis = library === "hocuspocus" && processes > 1 ? await startRedis(dir) : undefined;
  const postmaster = await database?.sql("SELECT split_part(pg_read_file('postmaster.pid'), chr(10), 1)");
  const place = database ? { postgres: database.newSchema(), redis: redis?.port } : { dir };
  const servers = Array.from({ length: processes }, () => start("server.js"));
  const clients = start("clients.js");
  const ports = [];
  for (const server of servers) ports.push(await server.call("listen", library, place));
  const used = async () => {
    // A server may still be storing what it has relayed.
    await Promise.all(servers.map((server) => server.call("settle")));
    return Promise.all([servers.map(({ pid }) => pid), [postmaster], [redis?.pid]].map(cpuOf));
  };

  await clients.call("join", library, ports, 0, documents);
  await clients.call("write", SECONDS.warmUp * rate, rate);
  const phase = async (/** @type {string} */ name, /** @type {number} */ seconds) => {
    const before = await used();
    const times = await clients.call(name, seconds * rate, rate);
    return { times, cpu: (await used()).map((micros, index) => (micros - before[index]) / (seconds * rate)) };
  };
  const { cpu } = await phase("write", SECONDS.cpu);
  const saving = await phase("timeSaving", SECONDS.latency);
  const [relayed50, relayed99] = await clients.call("timeRelaying", SECONDS.latency * rate, rate);
  const memory = await Promise.all(servers.map((server) => server.call("memory")));
  const megabytes = sum(memory.map(({ rss }) => rss)) / 1e6;

  await Promise.all([clients, ...servers].map((child) => child.stop()));
  await Promise.all([database?.remove(), redis?.stop()]);
  await rm(dir, { recursive: true });
  const [saved50, saved99] = saving.times;
  const acknowledged = { saved50, saved99, savingTotal: saved50 && sum(saving.cpu) };
  const totals = { node: cpu[0], postgres: cpu[1], redis: cpu[2], total: sum(cpu) };
  return { ...totals, ...acknowledged, relayed50, relayed99, megabytes };
}

/**
 * The CPU time of processes and their descendants in microseconds, including those that have ended.
 *
 * @param {(number | string | undefined)[]} pids
 * @returns {Promise<number>}
 */
export async function cpuOf(pids) {
  let micros = 0;
  for (const pid of pids.filter(Boolean)) {
    const read = (/** @type {string} */ file) => readFile(`/proc/${pid}/${file}`, "utf8").catch(() => "");
    const readTicks = async () => (await read("stat")).replace(/.*\) /, "").split(" ").slice(11, 15).map(Number);
    let ticks, children;
    // A child that ends between the two readings would be missing from both.
    do {
      ticks = await readTicks();
      children = await cpuOf((await read(`task/${pid}/children`)).split(" "));
    } while (sum(ticks.slice(2)) !== sum((await readTicks()).slice(2)));
    micros += sum(ticks) * 10_000 + children;
  }
  return micros;
}

/** @param {number[]} numbers */
function sum(numbers) {
  return numbers.reduce((total, number) => total + number, 0);
}
