// A scaling rule of the user's own in a simulation, in its link, and over many seeds.

import assert from "node:assert/strict";
import { test } from "node:test";
import { inflateRawSync } from "node:zlib";

import { Simulation, init } from "quorate/simulation";

await init();

const proportional = ({ cpu, ready }) => Math.ceil((ready * cpu) / 600);
const answers = (scenario) => scenario.actions.filter((action) => action.do === "answer");

/** Checks that `scenario` repeats the run without the function. */
function assertRepeats(simulation, scenario = simulation.scenario()) {
  const copy = new Simulation(scenario);
  copy.run(simulation.now);
  assert.equal(copy.digest, simulation.digest);
}

test("a link holds the rule's answers and no code, and repeats the run", () => {
  const simulation = new Simulation("spike");
  simulation.act({ do: "set_load", requests_per_second: 200 });
  simulation.scaleWith(proportional);
  simulation.run(50e6);
  simulation.act({ do: "kill", node: "leader" });
  simulation.run(200e6);
  const [, data, view] = simulation.link("/own/lab.html").match(/^\/own\/lab\.html#v1\.([^&]+)(.*)/);
  assert.equal(view, "&t=200.000000&speed=7&subject=scaling&race=1");
  const text = inflateRawSync(Buffer.from(data, "base64url")).toString();
  assert.doesNotMatch(text, /Math|=>/);
  assert.deepEqual(answers(JSON.parse(text))[0].nodes, 4);
  assertRepeats(simulation, text);
  assertRepeats(simulation);
});

test("the rule gets the load balancer's metrics", () => {
  // Without its own settings of the service, the scenario has perfect metrics.
  const simulation = new Simulation({ ...new Simulation("spike").scenario(), service: {} });
  const inputs = new Map();
  simulation.act({ do: "set_load", requests_per_second: 450 });
  simulation.scaleWith((input) => (inputs.set(input.now, input), input.current));
  simulation.run(15e6);
  // Three nodes serve 300 requests a second. The other 150 pile up, for 14 seconds: work for 1.4 nodes in 15 seconds.
  assert.deepEqual(inputs.get(15e6).metrics, { backlog: 1_400, rps: 450_000, served: 3_000 });
});

test("a failure stops the run at its time, changes no fleet, and is repeated by the scenario", () => {
  const simulation = new Simulation("spike");
  simulation.scaleWith(({ now }) => (now === 30e6 ? simulation.run(90e6) : 3));
  assert.throws(() => simulation.run(100e6), { code: "bad-rule", message: /^at 30 s, .*cannot use `run`.*"ready":3/ });
  assert.equal(simulation.now, 30e6);
  simulation.scaleWith(() => 4);
  simulation.run(100e6);
  const recorded = answers(simulation.scenario()).map(({ at, nodes }) => [at, nodes]);
  assert.deepEqual(recorded, [[15e6, 3], [30e6, null], [45e6, 4]]);
  assertRepeats(simulation);
});

test("small steps and actions between them miss no evaluation", () => {
  const simulation = new Simulation("spike");
  const times = [];
  simulation.scaleWith(({ now, current }) => (times.push(now), current));
  simulation.run(15e6 - 1);
  simulation.run(16e6, 1);
  simulation.act({ do: "heal" });
  assert.deepEqual(times, [15e6]);
  assertRepeats(simulation);
});

test("recorded answers that do not apply are reported once", (t) => {
  const warn = t.mock.method(console, "warn", () => {});
  const simulation = new Simulation("spike");
  simulation.scaleWith(proportional);
  assert.equal(simulation.run(20e6).warning, undefined);
  const copy = new Simulation(simulation.scenario());
  assert.equal(copy.run(20e6).warning, undefined);
  assert.match(copy.run(21e6).warning, /answers end at 20\b.*scaleWith/);
  copy.run(22e6);
  assert.equal(warn.mock.callCount(), 1);
  copy.act({ do: "heal" });
  assert.match(copy.run(23e6).warning, /no longer apply/);
  assert.match(new Simulation({ ...simulation.scenario(), seed: 7 }).run(1e6).warning, /no longer apply/);
});

test("a rule is refused for a fleet that cannot change", () => {
  const scale = () => new Simulation("failover").scaleWith(proportional);
  assert.throws(scale, { code: "action-refused", message: /always has 5 nodes/ });
});

test("a rule cannot follow a strategy's decisions", () => {
  const simulation = new Simulation("spike");
  assert.throws(() => simulation.scaleWith("hpa"), { code: "bad-argument" });
  simulation.run(15e6);
  assert.throws(() => simulation.scaleWith(proportional), { code: "action-refused", message: /before .* 15/ });
});

test("every seed starts with an empty state, and a measured run can be repeated", () => {
  const rule = ({ state, ...input }) => (state.peak = Math.max(state.peak ?? 0, proportional(input)));
  const { runs, scenario } = Simulation.measure("spike", { seeds: 3, rule });
  assert.deepEqual(Simulation.measure("spike", { firstSeed: 3, seeds: 1, rule }).runs, [runs[2]]);
  const simulation = new Simulation({ ...scenario, seed: 3 });
  simulation.scaleWith(rule);
  simulation.run(runs[2].watch_until - 1e6);
  const ready = () => simulation.snapshot().scaling.ready;
  const overloaded = ready();
  simulation.run(runs[2].watch_until + 1e6);
  assert.ok(ready() > overloaded, "the overload ends when the measurement says");
});

test("a measurement that would mislead is refused", () => {
  let peak = 0;
  const leaking = (input) => (peak = Math.max(peak, proportional(input)));
  const measure = (options) => () => Simulation.measure("spike", { seeds: 2, ...options });
  assert.throws(measure({ rule: leaking }), { code: "bad-rule", message: /other answers when seed 1 was repeated/ });
  assert.throws(measure({ rule: async () => 3 }), { code: "bad-rule", message: /at 15 s, .*seed 1.*promise/ });
  assert.throws(measure({ rule: proportional, set: { "/autoscale/strategy": "hpa" } }), { code: "bad-scenario" });
  assert.throws(measure({ rule: "hpa" }), { code: "bad-argument" });
  const simulation = new Simulation("spike");
  simulation.scaleWith(proportional);
  simulation.run(60e6);
  const withoutRule = () => Simulation.measure(simulation.scenario(), { subject: "scaling" });
  assert.throws(withoutRule, { code: "bad-scenario", message: /recorded answers fit only one run/ });
});
