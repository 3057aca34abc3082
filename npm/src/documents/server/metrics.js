// The server's Prometheus metrics. No label holds the name of a document or a user.

import { setTimeout as sleep } from "node:timers/promises";

import { importOptional } from "./optional.js";

/** @typedef {import("./follow/runner.js").Runner} Runner */

/** A database that does not answer must not hold back the other metrics. */
const STATUS_MS = 2_000;

/**
 * @typedef {object} Gauges
 * @property {() => number} clients
 * @property {() => number} documents
 * @property {() => number} failingDocuments
 * @property {() => number} bytes
 * @property {() => Runner[]} followers
 */

/**
 * @typedef {object} Metrics
 * @property {(gauges: Gauges) => void} watch
 * @property {(event: import("./options.js").ServerEvent) => void} count
 * @property {(bytes: number) => void} received
 * @property {(bytes: number) => void} sent
 * @property {(seconds: number) => void} stored
 * @property {import("./follow/runner.js").RunnerHooks["onCall"]} called
 * @property {() => Promise<{ type: string, text: string }>} render
 * @property {() => void} close
 */

/**
 * @param {true | object} option `true`, or a registry of `prom-client`.
 * @returns {Promise<Metrics>}
 */
export async function createMetrics(option) {
  /** @type {typeof import("prom-client")} */
  const prom = await importOptional("prom-client", "the metrics endpoint");
  const registry = option === true ? new prom.Registry() : /** @type {import("prom-client").Registry} */ (option);
  if (option === true) prom.collectDefaultMetrics({ register: registry });
  /** @type {string[]} */
  const names = [];
  const about = (/** @type {string} */ name, /** @type {string} */ help, /** @type {string[]} */ ...labelNames) => {
    names.push(`quorate_${name}`);
    return { name: `quorate_${name}`, help, labelNames, registers: [registry] };
  };
  const gauge = (/** @type {string} */ name, /** @type {string} */ help, /** @type {() => number} */ read) => {
    /** @type {import("prom-client").Gauge} */
    const metric = new prom.Gauge({ ...about(name, help), collect: () => metric.set(read()) });
  };
  const traffic = (/** @type {string} */ direction) => {
    const messages = new prom.Counter(about(`${direction}_messages_total`, `Sync messages ${direction}.`));
    const total = new prom.Counter(about(`${direction}_bytes_total`, `Bytes of sync messages ${direction}.`));
    return (/** @type {number} */ bytes) => {
      messages.inc();
      total.inc(bytes);
    };
  };
  const admitted = new prom.Counter(about("connections_total", "Clients admitted.", "access"));
  const refused = new prom.Counter(about("closes_total", "Connections that the server closed.", "code"));
  const storing = new prom.Histogram({
    ...about("store_seconds", "Time from an edit until it is durable."),
    buckets: prom.exponentialBuckets(0.001, 2, 14),
  });
  const calls = new prom.Counter(about("follower_calls_total", "Calls of a handler.", "follower", "outcome"));
  return {
    watch({ clients, documents, failingDocuments, bytes, followers }) {
      gauge("clients", "Open connections.", clients);
      gauge("documents", "Open documents.", documents);
      gauge("failing_documents", "Open documents whose edits cannot be stored.", failingDocuments);
      gauge("memory_bytes", "What counts towards limits.totalBytes.", bytes);
      for (const [field, name, help] of /** @type {const} */ ([
        ["pending", "follower_pending_documents", "Documents that a follower has yet to handle."],
        ["failingCount", "follower_failing_documents", "Documents whose last call failed."],
      ])) {
        new prom.Gauge({
          ...about(name, help, "follower"),
          async collect() {
            const all = await Promise.all(followers().map(statusOf));
            this.reset();
            for (const { follower, status } of all) if (status) this.set({ follower }, status[field]);
          },
        });
      }
    },
    count({ type, access, code }) {
      if (type === "connected") admitted.inc({ access });
      else if (code !== undefined) refused.inc({ code });
    },
    received: traffic("received"),
    sent: traffic("sent"),
    stored: (seconds) => storing.observe(seconds),
    called: (follower, outcome) => calls.inc({ follower, outcome }),
    render: async () => ({ type: registry.contentType, text: await registry.metrics() }),
    close: () => names.forEach((name) => registry.removeSingleMetric(name)),
  };
}

/**
 * Scrapes share the query in flight, so they cannot flood the storage.
 *
 * @type {WeakMap<Runner, Promise<Awaited<ReturnType<Runner["status"]>> | undefined>>}
 */
const queries = new WeakMap();

/** @param {Runner} runner */
async function statusOf(runner) {
  if (!queries.has(runner)) {
    const query = runner.status().catch(() => undefined);
    queries.set(runner, query);
    void query.then(() => queries.delete(runner));
  }
  const status = await Promise.race([queries.get(runner), sleep(STATUS_MS, undefined, { ref: false })]);
  return { follower: runner.name, status };
}
