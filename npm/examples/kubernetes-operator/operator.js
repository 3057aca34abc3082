// Scales a Kubernetes Deployment from Prometheus metrics, and explains each decision.
//
//   node operator.js --deployment web            prints the decisions only
//   node operator.js --deployment web --apply    also scales the Deployment
//
// Outside a cluster, reach the API through `kubectl proxy`. Inside one, set KUBERNETES_URL to
// https://kubernetes.default.svc, TOKEN_FILE and NODE_EXTRA_CA_CERTS to the files of the service account.

import { readFile, rename, writeFile } from "node:fs/promises";
import { setTimeout as wait } from "node:timers/promises";
import { parseArgs } from "node:util";

import { Autoscaler, init } from "quorate/autoscale";

/** The period over which the default query averages CPU usage. */
const WINDOW = "2m";
/** The age in microseconds above which a sample is stale. It allows for Prometheus' default of one scrape a minute. */
const MAX_AGE = 120e6;
/** A pod's readiness is first recorded within this many microseconds of its start. The HPA assumes the same. */
const FIRST_PROBE = 30e6;
/** A pod that becomes ready later than this after its containers started was ready before. */
const LONGEST_START = 900e6;

const { env } = process;
const { values: options } = parseArgs({
  options: {
    deployment: { type: "string", default: env.DEPLOYMENT ?? "web" },
    namespace: { type: "string", default: env.NAMESPACE ?? "default" },
    kubernetes: { type: "string", default: env.KUBERNETES_URL ?? "http://127.0.0.1:8001" },
    prometheus: { type: "string", default: env.PROMETHEUS_URL ?? "http://127.0.0.1:9090" },
    // One series per pod: its processor time in thousandths of what it requests.
    query: { type: "string", default: env.QUERY },
    // One series per pod: the age of its newest sample in seconds. Without it, results of --query count as fresh.
    "age-query": { type: "string", default: env.AGE_QUERY },
    // The name of a strategy, or a file with a policy.
    policy: { type: "string", default: env.POLICY ?? "quorate" },
    memory: { type: "string", default: env.MEMORY_FILE ?? "autoscaler.json" },
    interval: { type: "string", default: env.INTERVAL_SECONDS ?? "15" },
    // How long a server may take to answer.
    timeout: { type: "string", default: env.TIMEOUT_SECONDS ?? "15" },
    apply: { type: "boolean", default: env.APPLY === "true" },
  },
});
const { deployment, namespace, apply } = options;
const [interval, timeout] = ["interval", "timeout"].map((name) => {
  const milliseconds = Math.ceil(Number(options[name]) * 1000);
  if (!(milliseconds > 0)) throw new Error(`--${name} must be a number of seconds, not ${options[name]}`);
  return milliseconds;
});

// Pods are selected by owner, because the names of other workloads can start with the Deployment's name.
const scope = `namespace="${namespace}"`;
const pods = `(kube_pod_owner{${scope},owner_kind="ReplicaSet"} and on (owner_name) label_replace(
  kube_replicaset_owner{${scope},owner_kind="Deployment",owner_name="${deployment}"},
  "owner_name", "$1", "replicaset", "(.+)"))`;
const samples = `container_cpu_usage_seconds_total{${scope},container!=""}`;
const used = `max by (pod, container) (rate(${samples}[${WINDOW}]))`;
// Native sidecars are init containers. A container counts if it has both a request and recent samples.
const requested = `max by (pod, container) (kube_pod_container_resource_requests{${scope},resource="cpu"}
  or kube_pod_init_container_resource_requests{${scope},resource="cpu"})`;
const query =
  options.query ??
  `1000 * sum by (pod) (${used} and ${requested}) / sum by (pod) (${requested} and ${used}) and on (pod) ${pods}`;
// A result carries the time of its evaluation, so the age of the samples takes a second query.
const ageQuery =
  options["age-query"] ??
  (options.query ? undefined : `time() - max by (pod) (timestamp(${samples})) and on (pod) ${pods}`);
const scaleUrl = endpoint(options.kubernetes, `apis/apps/v1/namespaces/${namespace}/deployments/${deployment}/scale`);

/** Appends `path` to an address, which may have a path of its own. */
function endpoint(address, path) {
  const url = new URL(address);
  url.pathname = `${url.pathname.replace(/\/$/, "")}/${path}`;
  return url;
}

async function readPolicy(name) {
  return /[./]/.test(name) ? JSON.parse(await readFile(name, "utf8")) : name;
}

async function readMemory() {
  try {
    return await readFile(options.memory, "utf8");
  } catch (error) {
    // Any other error ends the program: without its memory it would forget its cooldowns.
    if (error.code === "ENOENT") return undefined;
    throw error;
  }
}

async function saveMemory() {
  await writeFile(`${options.memory}.new`, autoscaler.save());
  await rename(`${options.memory}.new`, options.memory);
}

/** JSON from a server. */
async function request(url, { headers, ...rest } = {}) {
  const response = await fetch(url, { ...rest, headers, signal: AbortSignal.timeout(timeout) });
  if (response.ok) return response.json();
  const error = new Error(`${url.host} returned HTTP ${response.status}: ${(await response.text()).slice(0, 200)}`);
  throw Object.assign(error, { status: response.status });
}

async function kubernetes(kind, url, method = "GET", body = undefined) {
  const headers = { "content-type": "application/json" };
  // Read every time: Kubernetes replaces it.
  if (env.TOKEN_FILE) headers.authorization = `Bearer ${(await readFile(env.TOKEN_FILE, "utf8")).trim()}`;
  const answer = await request(url, { method, headers, body: body && JSON.stringify(body) });
  if (answer.kind !== kind) throw new Error(`${url} did not return a ${kind} object`);
  return answer;
}

/** Returns the Deployment's pods that have not ended, or `undefined` if they cannot be listed. */
async function listPods(scale) {
  if (!scale.status?.selector) return undefined;
  const url = endpoint(options.kubernetes, `api/v1/namespaces/${namespace}/pods`);
  url.searchParams.set("labelSelector", scale.status.selector);
  try {
    const { items } = await kubernetes("PodList", url);
    return items.filter(({ status }) => !["Succeeded", "Failed"].includes(status?.phase));
  } catch (error) {
    if (error.status !== 403) throw error;
    console.error("cannot list pods, so all of them count as ready: give the service account `list` on `pods`");
    return undefined;
  }
}

/** Returns a pod's state, and the times that Kubernetes has for it. */
function lifecycle({ metadata, status = {} }) {
  const micros = (text) => (text ? Date.parse(text) * 1000 : undefined);
  const readiness = status.conditions?.find(({ type }) => type === "Ready");
  const started = micros(status.startTime ?? metadata.creationTimestamp);
  const changed = micros(readiness?.lastTransitionTime);
  const node = (state, since) => ({ state, started_at_micros: started, state_since_micros: since });
  if (metadata.deletionTimestamp) return node("draining");
  if (readiness?.status === "True") {
    const starts = status.containerStatuses?.map((it) => micros(it.state?.running?.startedAt) ?? 0) ?? [];
    const running = Math.max(started, ...starts);
    // An old pod that passes its probe again has not started. Its CPU usage must not be taken for that of a start.
    return node("ready", changed - running > LONGEST_START ? running : changed);
  }
  // A pod that has served or crashed is a sign of an outage, and one that is still starting is not.
  const hasFailed = changed - started > FIRST_PROBE || status.containerStatuses?.some((it) => it.restartCount > 0);
  if (hasFailed && status.phase !== "Pending") return node("unready", changed);
  return node("starting", micros(metadata.creationTimestamp));
}

/** Runs an instant query, and returns a `[pod, number]` pair for each series. */
async function prometheus(expression) {
  const url = endpoint(options.prometheus, "api/v1/query");
  url.searchParams.set("query", expression);
  const { data } = await request(url);
  if (data?.resultType !== "vector") throw new Error(`${url.host} did not return an instant vector`);
  return data.result.map(({ metric, value: [, text] }) => [metric.pod, parseFloat(text)]);
}

/** Returns the CPU sample of each pod, by name. A pod without a number has no reading, which is not zero. */
async function readSamples(now) {
  const usage = await prometheus(query);
  const ages = ageQuery && new Map(await prometheus(ageQuery));
  const sample = (pod, number) => {
    const value = Math.round(number);
    const age = ages ? Math.max(0, Math.round(ages.get(pod) * 1e6)) : 0;
    if (!Number.isSafeInteger(value) || !(age <= now)) return {};
    return {
      cpu: age > Math.max(MAX_AGE, 2000 * interval) ? { stale: { value, age } } : value,
      sampled_at_micros: ages ? now - age : undefined,
      window_micros: options.query ? undefined : WINDOW,
    };
  };
  return new Map(usage.map(([pod, number]) => [pod, sample(pod, number)]));
}

/** Returns a node for each pod. Prometheus learns of a new pod late, and remembers a deleted one for minutes. */
async function readNodes(scale, now) {
  const [listed, measured] = [await listPods(scale), await readSamples(now)];
  if (listed) return listed.map((pod) => ({ ...lifecycle(pod), ...measured.get(pod.metadata.name) }));
  const unknown = (scale.status?.replicas ?? 0) - measured.size;
  return [...measured.values(), ...(unknown > 0 ? [{ count: unknown }] : [])];
}

/** The size that was seen last. If there is another one, it was ordered elsewhere, and a cooldown follows, too. */
let known;

async function round() {
  const scale = await kubernetes("Scale", scaleUrl);
  // Kubernetes leaves out a zero.
  const replicas = scale.spec.replicas ?? 0;
  if (replicas === 0) return console.log("0 replicas: the deployment is scaled to zero, so it is left alone");
  const now = Date.now() * 1000;
  const nodes = await readNodes(scale, now);
  if (known !== undefined && known !== replicas) {
    autoscaler.executed({ from: known, to: replicas, at_micros: now });
  }
  known = replicas;
  const decision = autoscaler.decide({ nodes, ordered: replicas }, now);
  console.log(autoscaler.explain(decision).join("\n  "));
  const { target } = decision;
  if (target !== replicas && apply) {
    try {
      // With the `resourceVersion` that was read: if it was changed since, Kubernetes answers 409.
      await kubernetes("Scale", scaleUrl, "PUT", { ...scale, spec: { ...scale.spec, replicas: target } });
    } catch (error) {
      if (error.status) throw error;
      // Only the answer may be lost. Then the next round finds the new size, and the cooldown begins.
      return console.error(`requested ${target} replicas, outcome unknown: ${error.cause?.message ?? error.message}`);
    }
    autoscaler.executed({ from: replicas, to: target, at_micros: now });
    known = target;
    console.log(`scaled from ${replicas} to ${target}`);
  } else if (target !== replicas) {
    console.log(`dry run: --apply would scale from ${replicas} to ${target}`);
  }
  await saveMemory();
}

await init();
const autoscaler = new Autoscaler(await readPolicy(options.policy), await readMemory());
for (;;) {
  try {
    await round();
  } catch (error) {
    console.error(`round failed: ${error.cause?.message ?? error.message}`);
  }
  await wait(interval);
}
