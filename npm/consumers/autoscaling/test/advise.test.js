// Advice from a CPU recording.

import assert from "node:assert/strict";
import { test } from "node:test";
import { advise, init } from "quorate/advise";

const MANIFEST = `apiVersion: autoscaling/v1
kind: HorizontalPodAutoscaler
metadata: {name: web, namespace: shop}
spec:
  scaleTargetRef: {kind: Deployment, name: web}
  minReplicas: 2
  maxReplicas: 60
  targetCPUUtilizationPercentage: 40
`;

function recording(column) {
  const line = (_, row) => `${1740960000 + row * 300},${2 + row / 100},${Math.ceil(25 + row / 8)}`;
  const rows = Array.from({ length: 144 }, line);
  return { name: "web.csv", bytes: new TextEncoder().encode([`time,${column},replicas`, ...rows].join("\n")) };
}

test("cores and a CPU request give a patched manifest, unless the replicas contradict them", async () => {
  await init();
  const { headline, advice, fit } = advise(recording("cpu_cores"), MANIFEST, {
    cpu_request: "200m",
    cpu_limit: "200m",
  });
  const [, target] = headline[0].match(/^Raise the CPU target of shop\/web from 40% to (\d+)%\./);
  assert.equal(advice.cheapest.proposal.manifest, MANIFEST.replace("40", target));
  assert.ok(fit.error_percent < 15);
  const wrong = advise(recording("cpu_cores"), MANIFEST, { cpu_request: 0.4, cpu_limit: 0.4 });
  assert.equal(wrong.advice.cheapest.proposal, null);
});

test("without a CPU limit, a saving names its load test and has no manifest", async () => {
  await init();
  const { advice } = advise(recording("cpu_cores"), MANIFEST, { cpu_request: "200m" });
  assert.deepEqual([advice.cheapest.proposal, advice.load_test_percent], [null, 50]);
});

test("what is unclear or missing is an error that names it", async () => {
  await init();
  assert.throws(() => advise(recording("cpu"), MANIFEST), { code: "bad-trace", message: /unit: "cores"/ });
  assert.throws(() => advise({ ...recording("cpu"), unit: "cores" }, MANIFEST), { message: /CPU request/ });
  assert.throws(() => advise(recording("cpu_cores"), "kind: Pod"), { code: "bad-manifest" });
});

test("the overload budget is an option, and a saving is a small step and says so", async () => {
  await init();
  const options = { cpu_request: "200m", cpu_limit: "200m", overload_budget_micros: 120e6 };
  const { headline, advice } = advise(recording("cpu_cores"), MANIFEST, options);
  assert.equal(advice.budget_min_per_day, 2);
  assert.match(headline[0], /from 40% to 45%.*untested/);
  assert.ok(advice.cheapest.proposal.is_untested);
  assert.equal(advice.possibility.summary, "CPU target 40% → 70%");
  assert.match(advice.caveats.join(" "), /share the load evenly/);
});
