// The operator of `npm/examples`, against servers that answer as Prometheus and Kubernetes do, or do not.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { copyFile, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { after, test } from "node:test";
import { fileURLToPath } from "node:url";

import { Cluster } from "../cluster.js";

const SCALE = "/apis/apps/v1/namespaces/default/deployments/web/scale";

/** A line that never comes must end the test; how long the others take does not matter. */
const HANGS = { timeout: 120_000 };

/** In place of an answer: the server closes the connection. */
const HANGS_UP = Symbol("hangs up");

/** In this folder, so that `quorate` is found as it is for every import here. */
const program = fileURLToPath(new URL("../operator-copy.mjs", import.meta.url));

await copyFile(`${process.env.QUORATE_ROOT}/npm/examples/kubernetes-operator/operator.js`, program);

// Removed after every operator has ended: one that restarts from another's state keeps writing to that folder.
const scratch = await mkdtemp(join(tmpdir(), "quorate-operator-"));
after(() => rm(scratch, { recursive: true }));

const newStateFile = async () => join(await mkdtemp(join(scratch, "state-")), "memory.json");

/** A server on loopback whose answers `answer` gives: a status, a body and headers, or none at all. */
async function serve(t, answer) {
  const server = createServer(async (request, response) => {
    let body = "";
    for await (const part of request) body += part;
    const { pathname, searchParams } = new URL(request.url, "http://mock");
    const answered = answer({ method: request.method, pathname, searchParams, body });
    // It never answers.
    if (!answered) return;
    if (answered === HANGS_UP) return void response.destroy();
    const [status, reply, headers] = answered;
    response.writeHead(status, { "content-type": "application/json", ...headers });
    response.end(typeof reply === "string" ? reply : JSON.stringify(reply));
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  t.after(() => {
    server.close();
    server.closeAllConnections();
  });
  return `http://127.0.0.1:${server.address().port}`;
}

/** A Deployment. As in Kubernetes, a change that was made without knowing the last one is a conflict. */
class Deployment {
  version = 1;
  puts = 0;

  constructor(replicas) {
    this.replicas = replicas;
  }

  resize(replicas) {
    this.replicas = replicas;
    this.version += 1;
  }

  answer = ({ method, pathname, body }) => {
    if (pathname !== SCALE) return [404, { kind: "Status", message: `no ${pathname}` }];
    if (method === "PUT") {
      this.puts += 1;
      const { metadata, spec } = JSON.parse(body);
      if (metadata.resourceVersion !== `${this.version}`) return [409, { kind: "Status", reason: "Conflict" }];
      this.resize(spec.replicas);
    }
    const metadata = { name: "web", resourceVersion: `${this.version}` };
    const { replicas } = this;
    return [200, { kind: "Scale", apiVersion: "autoscaling/v1", metadata, spec: { replicas }, status: { replicas } }];
  };
}

/** What Prometheus says of pods with these values. */
const pods = (...values) => {
  const now = Date.now() / 1000;
  const result = values.map((value, pod) => ({ metric: { pod: `web-${pod}` }, value: [now, `${value}`] }));
  return [200, { status: "success", data: { resultType: "vector", result } }];
};

/** A Prometheus whose samples are `age()` seconds old. */
const servePrometheus = (t, answer, age = () => 5) =>
  serve(t, (request) =>
    request.searchParams.get("query").includes("timestamp(") ? pods(...Array(7).fill(age())) : answer(request),
  );

/** Starts the operator; `line` waits for the next line of it that matches. */
async function operate(t, { kubernetes, prometheus, memory, policy = "threshold", node = [] }, ...more) {
  memory ??= await newStateFile();
  const servers = ["--kubernetes", kubernetes, "--prometheus", prometheus];
  // No answer is late because the machine is busy.
  const times = ["--interval", "0.1", "--timeout", "600"];
  const options = [...servers, "--policy", policy, "--memory", memory, ...times, ...more];
  const child = spawn(process.execPath, [...node, program, ...options], { stdio: ["ignore", "pipe", "pipe"], env: {} });
  // Unlike `exit`, this follows the last line of output.
  const exited = once(child, "close");
  const lines = [];
  const waiting = new Set();
  const read = (text) => {
    lines.push(text);
    waiting.forEach((look) => look());
  };
  createInterface(child.stdout).on("line", read);
  createInterface(child.stderr).on("line", read);
  exited.then(() => read("exited"));
  const stop = async () => {
    child.kill();
    await exited;
  };
  t.after(stop);
  const line = (pattern) =>
    new Promise((resolve, reject) => {
      const look = () => {
        const at = lines.findIndex((text) => pattern.test(text));
        const isOver = at < 0 && lines.at(-1) === "exited";
        if (at < 0 && !isOver) return;
        waiting.delete(look);
        if (isOver) reject(new Error(`the operator ended before ${pattern}:\n${lines.join("\n")}`));
        else resolve(lines.splice(0, at + 1).at(-1));
      };
      waiting.add(look);
      look();
    });
  return { line, stop, memory };
}

const preload = (name) => ["--import", new URL(`../${name}`, import.meta.url).href];

/** Lets the operator scale `cluster` with its default policy for `minutes` of simulated time. Returns each second. */
async function closedLoop(t, cluster, minutes) {
  const over = Promise.withResolvers();
  const answer = (request) => (cluster.second < minutes * 60 ? cluster.answer(request) : over.resolve());
  const server = await serve(t, answer);
  const options = { kubernetes: server, prometheus: server, policy: "quorate", node: preload("mock-clock.js") };
  const { line, stop } = await operate(t, options, "--apply", "--interval", "0.001");
  await Promise.race([over.promise, line(/^round failed/).then(assert.fail)]);
  await stop();
  return cluster.history;
}

/** The pods that serve `load` at the default strategy's 80%. */
const need = (load) => Math.ceil(load / 0.8);

// A load of 14 saturates the ten pods, so it is hidden, and the strategy may overshoot.
for (const [high, overshoot] of [[9, 1.5], [14, 3]]) {
  test(`with late metrics and start-up CPU, the fleet follows a load of ${high} pods up and down`, HANGS, async (t) => {
    const load = (second) => (second < 600 ? 7 : second < 3000 ? high : 5);
    const history = await closedLoop(t, new Cluster(10, load), 90);
    const sizes = history.map(({ replicas }) => replicas);
    const course = `${sizes.filter((size, second) => size !== sizes[second - 1])}`;
    assert.ok(Math.max(...sizes) <= overshoot * need(high), course);
    assert.ok(history.slice(1500).every(({ ready, load }) => ready >= load), course);
    for (const { ready, load } of [history[2990], history.at(-1)]) {
      assert.ok(need(load) <= ready && ready <= 1.5 * need(load), `${ready} pods for a load of ${load}: ${course}`);
    }
  });
}

test("no pod is removed while most fail their readiness probes", HANGS, async (t) => {
  const isOut = (second) => second >= 60;
  const load = (second) => (isOut(second) ? 0.1 : 7);
  const cluster = new Cluster(10, load, (second, index) => isOut(second) && index > 0);
  const history = await closedLoop(t, cluster, 15);
  assert.equal(Math.min(...history.map(({ replicas }) => replicas)), 10);
});

test("pods are reported with their states and times, and count as ready if they cannot be listed", HANGS, async (t) => {
  const at = (second) => new Date(second * 1000).toISOString();
  const pod = (phase, ready, since, metadata = {}, restartCount = 0, startedAt = 110) => ({
    metadata: { creationTimestamp: at(100), ...metadata },
    status: {
      phase,
      conditions: ready && [{ type: "Ready", status: ready, lastTransitionTime: at(since) }],
      containerStatuses: [{ restartCount, state: { running: { startedAt: at(startedAt) } } }],
    },
  });
  const cases = [
    [pod("Running", "True", 160, { name: "web-0" }), "ready", 160e6],
    [pod("Running", "True", 5_000), "ready", 110e6],
    [pod("Running", "True", 5_000, {}, 1, 4_950), "ready", 5_000e6],
    [pod("Pending"), "starting", 100e6],
    [pod("Pending", "False", 500), "starting", 100e6],
    [pod("Running", "False", 101), "starting", 100e6],
    [pod("Running", "False", 500), "unready", 500e6],
    [pod("Running", "False", 101, {}, 3), "unready", 101e6],
    [pod("Running", "True", 160, { deletionTimestamp: at(600) }), "draining", undefined],
  ];
  let list = [200, { kind: "PodList", items: [...cases.map(([item]) => item), pod("Failed", "False", 500)] }];
  const scale = { kind: "Scale", spec: { replicas: 6 }, status: { replicas: 6, selector: "app=web" } };
  const kubernetes = await serve(t, ({ pathname, searchParams }) => {
    if (pathname === SCALE) return [200, scale];
    const isOwn = pathname === "/api/v1/namespaces/default/pods" && searchParams.get("labelSelector") === "app=web";
    return isOwn ? list : [404, ""];
  });
  // Prometheus still knows a second pod, which has been deleted.
  const prometheus = await servePrometheus(t, () => pods(500, 990));
  const { line } = await operate(t, { kubernetes, prometheus, node: preload("show-observations.js") });
  const { nodes, now } = JSON.parse(await line(/^\{|round failed/));
  const states = nodes.map(({ state, state_since_micros }) => [state, state_since_micros]);
  assert.deepEqual(states, cases.map(([, ...expected]) => expected));
  const { cpu, started_at_micros, sampled_at_micros, window_micros } = nodes[0];
  assert.deepEqual([cpu, started_at_micros, sampled_at_micros, window_micros], [500, 100e6, now - 5e6, "2m"]);
  assert.equal(nodes.filter((node) => "cpu" in node).length, 1);

  list = [403, { kind: "Status", reason: "Forbidden" }];
  await line(/^cannot list pods.*`list` on `pods`/);
  assert.match(await line(/Samples|round failed/), /6 nodes, 6 ready/);
});

test("it says what it would do, and does it only when it is told to", HANGS, async (t) => {
  const deployment = new Deployment(4);
  const kubernetes = await serve(t, deployment.answer);
  let query;
  const prometheus = await servePrometheus(t, ({ pathname, searchParams }) => {
    query = searchParams.get("query");
    return pathname === "/api/v1/query" ? pods(930, 910, 900, 940) : [404, ""];
  });
  const dry = await operate(t, { kubernetes, prometheus });
  assert.match(await dry.line(/: adding /), /^CPU is at 92%, above the 80% limit: adding \d nodes? \(4 to \d\)/);
  await dry.line(/^dry run: --apply would scale from 4 to/);
  await dry.stop();
  assert.deepEqual([deployment.replicas, deployment.puts], [4, 0]);
  assert.match(query, /kube_replicaset_owner\{namespace="default",owner_kind="Deployment",owner_name="web"\}/);

  const applied = await operate(t, { kubernetes, prometheus }, "--apply");
  await applied.line(/^scaled from 4 to/);
  assert.ok(deployment.replicas > 4);
  // One action, then the cooldown; also after a restart, since the memory is in its file.
  const size = deployment.replicas;
  await applied.line(/because the cooldown/);
  await applied.stop();
  assert.equal(JSON.parse(await readFile(applied.memory, "utf8")).last_action.to, size);
  const again = await operate(t, { kubernetes, prometheus, memory: applied.memory }, "--apply");
  await again.line(/because the cooldown/);
  assert.deepEqual([deployment.replicas, deployment.puts], [size, 1]);
});

test("answers that are missing, wrong or old remove no node, and it goes on", HANGS, async (t) => {
  const deployment = new Deployment(6);
  const kubernetes = await serve(t, deployment.answer);
  // The age follows the values, so that a round never sees the values of one case with the age of the next.
  let age;
  const old = () => pods(10, 10, 10, 10, 10, 10);
  const answers = [
    [() => [500, "out of memory"], /^round failed: 127\.0\.0\.1:\d+ returned HTTP 500: out of memory/],
    [() => [200, "<html>"], /^round failed: .*JSON/],
    [
      () => [200, { data: { resultType: "scalar", result: [0, "0"] } }],
      /^round failed: .*did not return an instant vector/,
    ],
    [() => pods(), /^ {2}Samples: 6 nodes, 6 ready; none reports cpu/],
    [() => pods("NaN", "NaN", "+Inf", "", "NaN", "1e99", "x"), /^ {2}Samples: 7 nodes, 7 ready; none reports cpu/],
    [() => pods(5, 5), /^ {2}Samples: 6 nodes, 6 ready; only some report cpu/],
    [old, /^ {2}Samples: 6 nodes, 6 last known to be ready; .*no recent report from 6 nodes/],
  ];
  let answer = answers[0][0];
  const respond = () => {
    age = answer === old ? 150 : 5;
    return answer();
  };
  const prometheus = await servePrometheus(t, respond, () => age);
  const { line } = await operate(t, { kubernetes, prometheus }, "--apply");
  for (const [next, expected] of answers) {
    answer = next;
    await line(expected);
  }
  assert.deepEqual([deployment.replicas, deployment.puts], [6, 0]);
  answer = () => pods(950, 950, 950, 950, 950, 950);
  await line(/^scaled from 6 to/);
});

test("addresses keep their paths", HANGS, async (t) => {
  const deployment = new Deployment(2);
  const proxy = await serve(t, ({ pathname }) => {
    if (pathname === `/clusters/a${SCALE}`) return deployment.answer({ pathname: SCALE });
    return pathname === "/metrics/api/v1/query" ? pods(50, 50) : [404, ""];
  });
  const { line } = await operate(t, { kubernetes: `${proxy}/clusters/a/`, prometheus: `${proxy}/metrics` });
  assert.match(await line(/Samples|round failed/), /Samples: 2 nodes/);
});

test("a server that never answers is given up, and asked again", HANGS, async (t) => {
  const server = await serve(t, () => undefined);
  const { line } = await operate(t, { kubernetes: server, prometheus: server }, "--timeout", "0.05");
  await line(/^round failed: .*timeout/);
  await line(/^round failed: .*timeout/);
});

test("an order whose answer is lost is not given twice", HANGS, async (t) => {
  const deployment = new Deployment(4);
  const kubernetes = await serve(t, (request) => {
    const answer = deployment.answer(request);
    return request.method === "PUT" ? HANGS_UP : answer;
  });
  const prometheus = await servePrometheus(t, () => pods(950, 950, 950, 950));
  const { line } = await operate(t, { kubernetes, prometheus }, "--apply");
  await line(/^requested \d+ replicas, outcome unknown/);
  await line(/because the cooldown/);
  assert.equal(deployment.puts, 1);
});

test("faults of Kubernetes and a second operator", HANGS, async (t) => {
  const deployment = new Deployment(4);
  let fault = () => [500, "etcd is away"];
  const kubernetes = await serve(t, (request) => fault(request) ?? deployment.answer(request));
  const prometheus = await servePrometheus(t, () => pods(950, 950, 950, 950));
  const { line } = await operate(t, { kubernetes, prometheus }, "--apply");
  await line(/^round failed: .* returned HTTP 500: etcd is away/);
  fault = () => [200, { kind: "Status" }];
  await line(/^round failed: .* did not return a Scale/);
  // A second operator scales between the look and the order of this one.
  fault = ({ method }) => void (method === "PUT" && deployment.puts === 0 && deployment.resize(9));
  await line(/^round failed: .* returned HTTP 409/);
  assert.equal(deployment.replicas, 9);
  // That is seen, and the cooldown holds as after an action of its own.
  await line(/because the cooldown/);
  assert.deepEqual([deployment.replicas, deployment.puts], [9, 1]);
  deployment.resize(0);
  await line(/scaled to zero/);
});

test("a damaged memory ends it, and stays as it is", HANGS, async (t) => {
  const memory = await newStateFile();
  await writeFile(memory, '{"guards": 1}');
  const server = await serve(t, () => [404, ""]);
  const { line } = await operate(t, { kubernetes: server, prometheus: server, memory });
  await line(/bad-memory/);
  await line(/^exited$/);
  assert.equal(await readFile(memory, "utf8"), '{"guards": 1}');
});
