// Passes the metrics of a node to a registry of `prom-client`. The kernel names them, and counts the histograms.

import { refuse } from "../checks.js";

/**
 * The methods of `prom-client`'s `Registry` that a node uses.
 *
 * @typedef {object} MetricsRegistry
 * @property {(metric: any) => unknown} registerMetric
 * @property {(name: string) => unknown} getSingleMetric
 * @property {(name: string) => unknown} removeSingleMetric
 */
/** @typedef {[name: string, help: string, divisor: number, kind: string, numbers: number[]]} Metric */
/** @typedef {{ metricName?: string, labels: Record<string, number | string>, value: number }} Sample */

/**
 * Registers the metrics of a node, until it has stopped.
 *
 * @param {MetricsRegistry} registry
 * @param {() => string} read Returns the current metrics as JSON.
 * @param {Promise<unknown>} stopped
 */
export function registerMetrics(registry, read, stopped) {
  refuse(typeof registry?.registerMetric !== "function", "pass a Registry of the package prom-client");
  /** @type {Metric[]} */
  const metrics = JSON.parse(read());
  const isTaken = metrics.some(([name]) => registry.getSingleMetric(name));
  refuse(isTaken, "this registry has the metrics of such a node already: use one registry for each node");
  metrics.forEach(([name, help, , kind], position) => {
    const about = { name, help: `${help}.`, type: kind === "peers" ? "gauge" : kind, aggregator: "sum" };
    // The library's own `Histogram` can only count by itself, so each metric implements what the registry calls.
    const get = () => ({ ...about, values: samplesOf(JSON.parse(read())[position]) });
    registry.registerMetric({ ...about, get, reset() {} });
  });
  const remove = () => metrics.forEach(([name]) => registry.removeSingleMetric(name));
  stopped.then(remove, remove);
}

/** @param {Metric} metric @returns {Sample[]} */
function samplesOf([name, , divisor, kind, numbers]) {
  const [first = 0, second = 0] = numbers;
  if (kind === "peers") return pairs(numbers).map(([peer, value]) => ({ labels: { peer }, value: value / divisor }));
  if (kind !== "histogram") return [{ labels: {}, value: first / divisor }];
  /** @param {number | string} le @param {number} value */
  const bucket = (le, value) => ({ metricName: `${name}_bucket`, labels: { le }, value });
  return [
    ...pairs(numbers.slice(2)).map(([bound, count]) => bucket(bound / divisor, count)),
    bucket("+Inf", second),
    { metricName: `${name}_sum`, labels: {}, value: first / divisor },
    { metricName: `${name}_count`, labels: {}, value: second },
  ];
}

/** @param {number[]} numbers @returns {[number, number][]} */
function pairs(numbers) {
  return Array.from({ length: numbers.length / 2 }, (_, at) => [numbers[2 * at] ?? 0, numbers[2 * at + 1] ?? 0]);
}
