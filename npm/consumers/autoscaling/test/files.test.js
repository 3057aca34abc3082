// Replays and manifests, and loading the module.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { test } from "node:test";

import * as advise from "quorate/advise";
import * as autoscale from "quorate/autoscale";
import * as manifests from "quorate/manifests";

import { recorded, refusal, without } from "../common.js";

const { init, replay } = advise;
const { Autoscaler } = autoscale;
const { readManifest, writeManifest } = manifests;

const flashDay = async () => ({
  name: "flash_day.csv",
  bytes: await readFile(`${process.env.QUORATE_ROOT}/sim/traces/data/flash_day.csv`),
});

test("before `init` everything says what to do, and nothing else is exported", async () => {
  for (const call of [() => new Autoscaler("hpa"), replay, readManifest, writeManifest]) {
    const error = refusal(() => call());
    assert.equal(error.code, "not-initialized");
    assert.match(error.message, /await init\(\)/);
  }
  assert.deepEqual(Object.keys(autoscale).sort(), ["Autoscaler", "Controller", "ManualClock", "QuorateError", "init"]);
  assert.deepEqual(Object.keys(advise).sort(), ["QuorateError", "advise", "init", "replay"]);
  assert.deepEqual(Object.keys(manifests).sort(), ["QuorateError", "init", "readManifest", "writeManifest"]);
  await autoscale.init();
  assert.ok(new Autoscaler("hpa"));
  // Each entry has a module of its own.
  assert.equal(refusal(() => readManifest(MANIFEST)).code, "not-initialized");
});

test("a replay has the figures of `quorate scale`", async () => {
  await init();
  const [{ policies }] = await recorded("flash_day.json");
  const expected = policies.map((facts) => without("policy", facts));
  const trace = await flashDay();
  const figures = (list) => replay(trace, list).map((report) => without("sensors", report));
  assert.deepEqual(figures(policies.map(({ name }) => name)), expected);
  // With every setting written down they are the same.
  assert.deepEqual(figures(policies.map(({ policy }) => policy)), expected);
});

test("a replay reads the response of Prometheus", async () => {
  await init();
  const values = [60, 900, 300].map((load, row) => [1740960000 + row * 60, String(load)]);
  const response = { status: "success", data: { resultType: "matrix", result: [{ metric: {}, values }] } };
  const replayed = (text) => replay({ name: "load", bytes: Buffer.from(text), numbers: "rates" }, ["hpa"]);
  assert.deepEqual(replayed(JSON.stringify(response)), replayed(["time,load", ...values].join("\n")));
});

test("a policy whose metric the replay lacks is refused", async () => {
  await init();
  const metrics = [{ type: "fleet_average", name: "parcels", target: 5000 }];
  const trace = await flashDay();
  const error = refusal(() => replay(trace, ["hpa", { strategy: { kind: "hpa", metrics } }]));
  assert.equal(error.code, "bad-policy");
  assert.match(error.message, /^policies\[1\] scales on `parcels`/);
});

test("the fleet of a replay can be another one, and policies of one kind get numbers", async () => {
  await init();
  const trace = await flashDay();
  const fleet = { peak_nodes: 20, start_up_micros: 600e6, bounds: { max_nodes: 30 } };
  const cautious = { strategy: { kind: "quorate", cover: 2000 } };
  const [usual] = replay(trace, ["quorate"]);
  const reports = replay(trace, ["quorate", cautious], fleet);
  assert.deepEqual(reports.map(({ name }) => name), ["quorate", "quorate 2"]);
  assert.ok(reports.every(({ largest_fleet: nodes }) => nodes <= 30));
  assert.ok(reports[0].node_hours < usual.node_hours);
  assert.ok(reports[1].node_hours > reports[0].node_hours);

  const text = (content) => ({ name: "load.csv", bytes: new TextEncoder().encode(content) });
  for (const [call, code, sentence] of [
    [() => replay(trace, "quorate"), "bad-argument", /^policies must be an array/],
    [() => replay(trace, ["hpa", {}]), "bad-policy", /^policies\[1\]: missing field/],
    [() => replay(trace, ["hpa"], { start_up: 1 }), "bad-argument", /fleet has no field `start_up`/],
    [() => replay(trace, ["hpa"], { peak_nodes: 0 }), "bad-argument", /peak_nodes must be from 1/],
    [() => replay(text("time,count\n1,2\nnoon,3\n"), ["hpa"]), "bad-trace", /line 3/],
    [() => replay({ name: "x" }, ["hpa"]), "bad-argument", /^trace\.bytes must be/],
  ]) {
    const error = refusal(call);
    assert.equal(error.code, code, error.message);
    assert.match(error.message, sentence);
  }
});

test("a policy without a maximum of its own can use the whole fleet", async () => {
  await init();
  const limited = { strategy: { kind: "quorate" }, guards: { bounds: { max_nodes: 150 } } };
  const fleet = { peak_nodes: 240, bounds: { max_nodes: 1000 } };
  const reports = replay(await flashDay(), ["quorate", { strategy: { kind: "hpa" } }, limited], fleet);
  const [named, written, own] = reports.map((report) => report.largest_fleet);
  assert.ok(named >= 240 && written >= 240, `${named} and ${written}`);
  assert.equal(own, 150);
});

test("durations in milliseconds are refused with the right value", async () => {
  await Promise.all([init(), autoscale.init(), manifests.init()]);
  const trace = await flashDay();
  const hasty = { strategy: { kind: "threshold", cooldown_micros: 300_000 } };
  const fleet = { provider: { observe: assert.fail }, executor: { scaleTo: assert.fail } };
  for (const call of [
    () => new Autoscaler(hasty),
    () => new autoscale.Controller("hpa", { ...fleet, settings: { report_timeout_micros: 300_000 } }),
    () => replay(trace, ["hpa"], { start_up_micros: 300_000 }),
    () => writeManifest("step_scaling", { to: "ec2", name: "web", start_up_micros: 300_000 }),
  ]) {
    assert.match(refusal(call).message, /_micros: 300000 microseconds .* write 300000000$/);
  }
});

test("what a file leaves open is asked for, and said beside its bytes", async () => {
  await init();
  const table = (content, said) => ({ name: "load.csv", bytes: new TextEncoder().encode(content), ...said });
  const refused = (trace) => refusal(() => replay(trace, ["hpa"])).message;
  const same = (trace, other) => assert.deepEqual(replay(trace, ["hpa"]), replay(other, ["hpa"]));

  const dates = "time,count\n05/06/2025,60\n06/06/2025,900\n";
  const question = refused(table(dates));
  assert.match(question, /`05\/06\/2025` may be 5 June 2025 or 6 May 2025; add one of these to `trace`:\n/);
  assert.match(question, /\n {2}dates: "day-first" {4}\(5 June 2025\)/);
  same(table(dates, { dates: "day-first" }), table(dates.replaceAll(/(..).06.2025/g, "2025-06-$1")));

  const decimals = "time;count\n2025-06-16;1.034\n2025-06-17;2.500\n";
  assert.match(refused(table(decimals)), /\n {2}decimal: "comma" {4}\(whole number 1034\)/);
  same(table(decimals, { decimal: "comma" }), table(decimals.replaceAll(/[.]/g, "")));

  const series = "time,server,count\n2025-06-16,a,1\n2025-06-16,b,3\n2025-06-17,a,2\n2025-06-17,b,4\n";
  assert.match(refused(table(series)), /\n {2}series: \{ "server": "b" \} {4}\(b\)\n {2}sum: true {4}\(sum of all 2/);
  same(table(series, { series: { server: "b" } }), table("time,count\n2025-06-16,3\n2025-06-17,4\n"));
  same(table(series, { sum: true }), table("time,count\n2025-06-16,4\n2025-06-17,6\n"));

  const columns = "time,cats,dogs\n2025-06-16,1,50\n2025-06-17,2,10\n2025-06-18,3,40\n";
  assert.match(refused(table(columns)), /\n {2}column: "cats"[^]*\n {2}column: "dogs"/);
  same(table(columns, { column: "dogs" }), table("time,count\n2025-06-16,50\n2025-06-17,10\n2025-06-18,40\n"));
  assert.match(refused(table(columns, { column: "cows" })), /no numeric column `cows`[^]*\n {2}column: "cats"/);
  const increases = table(columns, { column: "cats", numbers: "increases" });
  same(increases, table("time,count\n2025-06-16,1\n2025-06-17,1\n"));
  const wrong = refusal(() => replay(table(columns, { numbers: "many" }), ["hpa"]));
  assert.equal(wrong.code, "bad-argument");
  assert.match(wrong.message, /^trace.numbers must be one of counts, rates, increases, events, not "many"/);
});

const MANIFEST = `apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: shop
  namespace: front
spec:
  scaleTargetRef:
    apiVersion: apps/v1
    kind: StatefulSet
    name: shop-web
  minReplicas: 2
  maxReplicas: 12
  metrics:
    - type: Resource
      resource:
        name: cpu
        target:
          type: Utilization
          averageUtilization: 65
`;

test("a manifest of Kubernetes becomes a policy, and the policy the same manifest", async () => {
  await Promise.all([init(), manifests.init()]);
  const { notes, policy, ...identity } = readManifest(MANIFEST);
  assert.deepEqual(notes, []);
  assert.deepEqual(policy.guards.bounds, { min_nodes: 2, max_nodes: 12 });
  const [metric] = policy.strategy.metrics;
  assert.deepEqual(metric, { type: "utilization", resource: "cpu", target_percent: 65 });
  const written = writeManifest(policy, { to: "hpa", ...identity });
  assert.deepEqual(readManifest(written.text), { notes: [], policy, ...identity });
  // It decides.
  const seen = { nodes: [{ count: 4, cpu: 950, started_at_micros: 0, state_since_micros: 0 }], ordered: 4 };
  assert.equal(new Autoscaler(policy).decide(seen, 3600e6).target, 6);
});

test("one of several autoscalers is read by its name, and its metrics keep their objects", async () => {
  await manifests.init();
  const requests = `    - type: Object
      object:
        describedObject: { apiVersion: networking.k8s.io/v1, kind: Ingress, name: main }
        metric: { name: requests }
        target: { type: Value, value: 2k }
`;
  const several = `${MANIFEST}---\n${MANIFEST.replaceAll("shop", "pay")}${requests}`;
  const error = refusal(() => readManifest(several));
  assert.match(error.message, /set `name` to one of front\/shop, front\/pay/);
  const { policy, notes, ...names } = readManifest(several, { name: "front/pay" });
  const object = { apiVersion: "networking.k8s.io/v1", kind: "Ingress", name: "main" };
  assert.deepEqual(names.sources, [null, { metric: "requests", object }]);
  assert.equal(notes.length, 1);
  assert.match(writeManifest(policy, { to: "hpa", ...names }).text, /kind: Ingress/);
});

test("the clouds get documents of their own, with notes on what is lost", async () => {
  await manifests.init();
  const policy = { strategy: { kind: "threshold" }, guards: { flaps: {} } };
  for (const [to, name] of [["ec2", "web"], ["vmss", "/subscriptions/1/web"]]) {
    const { text, notes } = writeManifest(policy, { to, name });
    assert.ok(JSON.stringify(JSON.parse(text)).includes(name));
    assert.ok(notes.some(({ path }) => path === "guards.flaps"), to);
  }
  for (const [call, code, sentence] of [
    [() => writeManifest(policy, { to: "gcp", name: "web" }), "bad-argument", /"hpa", "ec2" or "vmss", not "gcp"/],
    [() => writeManifest(policy, { to: "hpa" }), "bad-argument", /options\.name must be a string/],
    [() => readManifest(MANIFEST, { node_cpu: "much" }), "bad-argument", /^node_cpu: much does not begin/],
    [() => readManifest("kind: Pod"), "bad-manifest", /no HorizontalPodAutoscaler/],
    [() => readManifest(MANIFEST.replace("12", "many")), "bad-manifest", /spec\.maxReplicas: `many`/],
  ]) {
    const error = refusal(call);
    assert.equal(error.code, code, error.message);
    assert.match(error.message, sentence);
  }
  assert.equal(refusal(() => readManifest(MANIFEST.replace("12", "many"))).line, 12);
});

test("a trace may be in UTF-16 or have invalid bytes in a heading, and a manifest may start with a byte order mark", async () => {
  await Promise.all([init(), manifests.init()]);
  const text = "time,other,Büro – €\n08:00,1,600\n08:01,1,900\n08:02,1,300\n";
  const replayed = (bytes) => replay({ name: "load.csv", bytes, column: "3" }, ["hpa"]);
  const utf16 = () => Buffer.from(`\ufeff${text}`, "utf16le");
  const windows1252 = Buffer.from(text.replace("– €", "\x96 \x80"), "latin1");
  for (const bytes of [Buffer.from(`\ufeff${text}`), utf16(), utf16().swap16(), windows1252]) {
    assert.deepEqual(replayed(bytes), replayed(Buffer.from(text)));
  }
  assert.deepEqual(readManifest(`\ufeff${MANIFEST}`), readManifest(MANIFEST));
});

test("bounds of the fleet that nobody has set restrict neither a policy nor the demand", async () => {
  await init();
  const trace = await flashDay();
  const large = { strategy: { kind: "quorate" }, guards: { bounds: { max_nodes: 500 } } };
  const small = { strategy: { kind: "quorate" }, guards: { bounds: { max_nodes: 100 } } };
  const [named, own, limited] = replay(trace, ["quorate", large, small], { peak_nodes: 300 });
  assert.equal(named.largest_fleet, 375);
  assert.ok(own.largest_fleet > 375, `${own.largest_fleet}`);
  assert.ok(limited.under_provisioned_min > 120, `${limited.under_provisioned_min}`);

  const off = { strategy: () => 0, guards: { bounds: { min_nodes: 0 } } };
  const [free] = replay(trace, [off]);
  const [held] = replay(trace, [off], { bounds: { min_nodes: 1 } });
  assert.ok(free.node_hours < 1 && held.node_hours >= 24, `${free.node_hours} and ${held.node_hours}`);
});
