// A duration with its unit means the same as its microseconds, wherever scaling takes one.

import assert from "node:assert/strict";
import { test } from "node:test";

import { advise, init as initAdvise, replay } from "quorate/advise";
import { Autoscaler, Controller, ManualClock, init } from "quorate/autoscale";
import { init as initManifests, writeManifest } from "quorate/manifests";

import { refusal } from "../common.js";

await Promise.all([init(), initAdvise(), initManifests()]);

const busy = { nodes: [{ count: 4, cpu: 910, memory: 500, queue: 0 }], ordered: 4 };
const row = (_, minute) => `${new Date(minute * 60e3 + 1.8e12).toISOString()},${minute % 40 < 20 ? 600 : 6000}`;
const trace = { name: "a.csv", bytes: Buffer.from(["time,count", ...Array.from({ length: 120 }, row)].join("\n")) };

function controller(policy, settings, observe = () => busy, clock = new ManualClock()) {
  return new Controller(policy, { provider: { observe }, executor: { scaleTo() {} }, settings, clock, onError() {} });
}

test("a cooldown lasts as long as its text says", () => {
  const autoscaler = new Autoscaler({ strategy: { kind: "threshold", cooldown_micros: "1h30m" } });
  autoscaler.executed({ from: 3, to: 4, at_micros: 0 });
  assert.equal(autoscaler.decide(busy, 5_399e6).target, 4);
  assert.equal(autoscaler.decide(busy, 5_400e6).target, 6);
});

test("a controller evaluates twice a second, and gives up a call after its timeout", async () => {
  const [clock, calls] = [new ManualClock(), []];
  const policy = { strategy: ({ current }) => current, evaluation_interval_micros: "500ms" };
  const observe = (call) => (calls.push(call) < 3 ? busy : new Promise(() => {}));
  const running = controller(policy, { report_timeout_micros: "0.25s" }, observe, clock);
  running.start();
  await clock.advance(1_249_999);
  assert.deepEqual(calls.map(({ now }) => now), [0, 500_000, 1e6]);
  assert.equal(calls[2].signal.aborted, false);
  await clock.advance(1);
  assert.equal(calls[2].signal.aborted, true);
  await running.stop();
});

test("every entry point reads the unit, and names the field of a wrong one", () => {
  const decide = (node) => new Autoscaler("hpa").decide({ nodes: [node] }, 1e9);
  const manifest = writeManifest("hpa", { to: "hpa", name: "web" }).text;
  const advice = (options) => advise(trace, manifest, { capacity: 10, ...options });
  const calls = {
    "guards.flaps.window_micros": (window_micros) =>
      replay(trace, [{ strategy: { kind: "hpa" }, guards: { flaps: { window_micros } } }]),
    "fleet.start_up_micros": (start_up_micros) => replay(trace, ["hpa"], { start_up_micros }),
    "nodes[0].window_micros": (window_micros) => decide({ cpu: 900, window_micros }),
    "nodes[0].cpu.stale.age": (age) => decide({ cpu: { stale: { value: 900, age } } }),
    "options.start_up_micros": (start_up_micros) =>
      writeManifest("threshold", { to: "ec2", name: "web", start_up_micros }),
    start_up_micros: (start_up_micros) => advice({ start_up_micros }),
    request_duration_micros: (request_duration_micros) => advice({ request_duration_micros }),
    overload_budget_micros: (overload_budget_micros) => advice({ overload_budget_micros }),
  };
  for (const [path, call] of Object.entries(calls)) {
    assert.deepEqual(call("5m"), call(300e6), path);
    const { message } = refusal(() => call("5"));
    assert.ok(message.includes(`${path}: expected`) && message.includes('"30m"'), message);
  }
});

test("a number below a second is refused, and the error names the form with a unit", () => {
  const message = /less than a second; give a duration with its unit, such as "500ms"/;
  assert.throws(() => new Autoscaler({ strategy: { kind: "hpa" }, evaluation_interval_micros: 500_000 }), { message });
  assert.throws(() => controller("hpa", { backoff_micros: 500_000 }), { message });
  assert.throws(() => controller("hpa", { seed: "5s" }), { code: "bad-argument" });
});
