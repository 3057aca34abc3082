// A rule of the user's own, in an autoscaler, a controller and a replay.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { test } from "node:test";

import { init as initAdvise, replay } from "quorate/advise";
import { Autoscaler, Controller, ManualClock, init } from "quorate/autoscale";

import { refusal, without } from "../common.js";

await Promise.all([init(), initAdvise()]);

const proportional = ({ cpu, ready }) => Math.ceil((ready * cpu) / 600);
const busy = { nodes: [{ count: 4, cpu: 910 }], ordered: 4 };
const bytes = await readFile(`${process.env.QUORATE_ROOT}/sim/traces/data/flash_day.csv`);
const trace = { name: "flash_day.csv", bytes };

/** The strategy `threshold`, as the guide describes it. */
function threshold({ now, current, cpu, memory, queue, last_change }) {
  if (last_change && now - last_change.at_micros < 60e6) return current;
  if (cpu >= 800 || memory >= 850 || queue >= 100_000) return current + Math.ceil(current / 2);
  return cpu <= 300 && memory <= 400 && queue < 11_000 ? current - 1 : current;
}

const nested = (depth) => JSON.parse("[".repeat(depth) + "]".repeat(depth));

/** Counts its calls in its state. */
const counting = ({ state }) => (state.calls = (state.calls ?? 0) + 1);

test("the explanation says what the rule proposed, and which guard changed that", () => {
  const autoscaler = new Autoscaler({ strategy: proportional, guards: { bounds: { max_nodes: 5 } } });
  const decision = autoscaler.decide(busy, 0);
  assert.deepEqual(decision.chain.strategy, { kind: "custom", nodes: 7, rule: "answer" });
  assert.deepEqual([decision.target, decision.binding], [5, { guard: "max_nodes" }]);
  assert.match(autoscaler.explain(decision)[0], /^Your rule proposes 7 nodes: adding 1 node .* max_nodes \(5\)\.$/);
  assert.equal(new Autoscaler(() => 100_000_000).decide(busy).target, 100);
  assert.equal(new Autoscaler(() => -0).decide(busy).target, 1);
});

test("the rule gets every count and every fresh metric", () => {
  const inputs = [];
  const autoscaler = new Autoscaler((input) => inputs.push(input));
  autoscaler.executed({ from: 3, to: 5, at_micros: 1_990e6 });
  const nodes = [
    { count: 2, cpu: 800, queue: 3_000, custom: { lag: 7 }, started_at_micros: 1e9 },
    { cpu: -1, memory: { stale: { value: 5, age: 9e6 } }, custom: { lag: -1 } },
    { state: "starting" },
    { state: "unready" },
    { state: "draining", cpu: 0 },
  ];
  autoscaler.decide({ nodes, metrics: { jobs: 0, failed: -1 }, ordered: 5 }, 2_000e6);
  assert.equal(inputs.length, 1);
  assert.deepEqual(without("nodes", inputs[0]), {
    // The ready node without a sample counts as starting.
    ...{ now: 2_000e6, current: 5, ready: 2, starting: 2, unready: 1, draining: 1 },
    ...{ cpu: 800, queue: 3_000, metrics: { jobs: 0 } },
    ...{ min_nodes: 1, max_nodes: 100, interval_micros: 15e6, state: {} },
    last_change: { from: 3, to: 5, at_micros: 1_990e6 },
  });
  const [first, second, third] = inputs[0].nodes;
  assert.deepEqual([first.count, first.custom, first.started_at_micros], [2, { lag: 7 }, 1e9]);
  assert.deepEqual([second.node, second.cpu, second.custom], [2, undefined, {}]);
  assert.equal(third.state, "starting");
});

test("a rule that fails changes nothing, and the error names the time and the input", () => {
  const cause = new Error("no forecast");
  const failures = [
    [() => assert.fail(cause), /failed: no forecast/],
    [() => Promise.reject(cause), /returned a promise/],
    [() => 4.5, /returned 4\.5/],
    [() => -1, /returned -1/],
    [() => 1e21, /returned 1e\+21/],
    [() => "5", /returned "5"/],
    [() => 5n, /returned 5n/],
    [() => null, /returned null/],
    [() => {}, /returned undefined/],
    [({ memory }) => Math.ceil(memory / 100), /returned NaN.*"memory":undefined/],
    [({ state }) => (state.seen = new Map()).size, /field `seen` is a Map/],
    [({ state }) => (state.least = Infinity), /field `least` is Infinity/],
    [({ state }) => (state.at = new Date(0)), /field `at` is a Date/],
    [({ state }) => (state.window = new (class Window {})()), /field `window` is a Window/],
    [({ state }) => (state.list = [undefined]), /field `list` has `undefined`/],
    [({ state }) => (state.list = Array(2)), /field `list` has `undefined`/],
    [({ state }) => (state.text = "😀".slice(0, 1)), /field `text` .* surrogate/],
    [({ state }) => (state["😀".slice(0, 1)] = 1), /surrogate/],
    [({ state }) => (state.deep = nested(64)), /field `deep` .* 64 levels/],
    [({ state }) => (state.own = state), /field `own` contains itself/],
    [(input) => (input.state = 4), /`state` must stay a plain object/],
    [(_, own) => own.save(), /cannot use `save`/],
    [(_, own) => own.decide(busy), /cannot use `decide`/],
    [(_, own) => own.free(), /cannot use `free`/],
  ];
  for (const [fail, message] of failures) {
    const autoscaler = new Autoscaler((input) => {
      const calls = counting(input);
      return input.now === 30e6 ? fail(input, autoscaler) : calls;
    });
    autoscaler.decide(busy, 15e6);
    const saved = autoscaler.save();
    const error = refusal(() => autoscaler.decide(busy, 30e6));
    assert.deepEqual([error.code, error.input.cpu], ["bad-rule", 910]);
    assert.match(error.message, message);
    assert.match(error.message, /^at 30 s, .*"cpu":910/);
    assert.equal(autoscaler.save(), saved);
    assert.equal(autoscaler.decide(busy, 45e6).target, 2);
  }
  assert.equal(refusal(() => new Autoscaler(failures[0][0]).decide(busy)).cause, cause);
});

test("the rule's state survives a restart, also by way of a program without the rule", () => {
  const first = new Autoscaler(counting);
  first.decide(busy, 0);
  const between = new Autoscaler("hpa", first.save());
  between.decide(busy, 15e6);
  for (const saved of [first.save(), first.toJSON(), between.save()]) {
    assert.equal(new Autoscaler(counting, saved).decide(busy, 30e6).target, 2);
  }
  assert.equal(refusal(() => new Autoscaler(counting, "{")).code, "bad-memory");
});

test("an assigned state is kept, and the deepest one loads", () => {
  const outside = ["😀"];
  const rule = (input) => {
    input.state = { calls: (input.state.calls ?? 0) + 1, deep: nested(63), outside, unset: undefined };
    return input.state.calls;
  };
  const first = new Autoscaler(rule);
  first.decide(busy, 0);
  outside.push(NaN);
  const saved = first.save();
  assert.deepEqual(JSON.parse(saved).rule, { calls: 1, deep: nested(63), outside: ["😀"] });
  outside.pop();
  assert.equal(new Autoscaler(rule, saved).decide(busy, 15e6).target, 2);
});

test("a rule that reads a missing metric removes no node, and is told so once", (t) => {
  const warn = t.mock.method(console, "warn", () => {});
  const seen = { nodes: [{ count: 9, cpu: 500, custom: { lag: 1 } }, {}], metrics: { failed: -1 }, ordered: 10 };
  const target = (rule) => new Autoscaler(rule).decide(seen, 0).target;
  const readers = {
    "metrics.rps": ({ metrics }) => metrics.rps,
    "metrics.failed": ({ metrics }) => metrics.failed,
    memory: ({ memory }) => memory,
    queue: ({ nodes }) => nodes[0].queue,
    "custom.jobs": ({ nodes }) => nodes[0].custom.jobs,
  };
  for (const [name, read] of Object.entries(readers)) {
    warn.mock.resetCalls();
    const rule = (input) => ((read(input) ?? 0) >= 300 ? 10 : 1);
    assert.deepEqual([target(rule), target(rule)], [10, 10]);
    assert.equal(warn.mock.callCount(), 1);
    const [text] = warn.mock.calls[0].arguments;
    assert.ok(text.includes(`returned 1, but no node is removed, because it read the missing metric \`${name}\`.`));
    assert.equal(target((input) => read(input) ?? 12), 12);
  }
  // No node is silent for a rule that reads no metric of a node.
  assert.equal(target(({ metrics }) => ("rps" in metrics ? metrics.rps : 2)), 2);
  // The silent node stays, in addition to the two that these rules ask for.
  assert.equal(target(({ nodes, last_change }) => last_change ?? nodes[1].cpu ?? nodes[1].custom.lag ?? 2), 3);
  assert.equal(target((input) => JSON.stringify(input) && 2), 3);
});

test("without any metric, a rule that copies its input removes no node, and a schedule does", (t) => {
  t.mock.method(console, "warn", () => {});
  const target = (rule, node) => new Autoscaler(rule).decide({ nodes: [{ count: 10, ...node }] }, 0).target;
  const copiers = [
    (input) => ({ ...input }).cpu,
    ({ nodes }) => ({ ...nodes[0] }).cpu,
    ({ metrics }) => Object.values(metrics)[0],
  ];
  for (const read of copiers) {
    const rule = (input) => (read(input) > 800 ? 12 : 2);
    assert.deepEqual([target(rule, {}), target(rule, { cpu: 100 })], [10, 2]);
  }
  assert.equal(target(({ now }) => (now < 60e6 ? 2 : 10), {}), 2);
});

test("a rule removes no node while most are unready or silent", () => {
  for (const rest of [{ state: "unready" }, {}]) {
    const seen = { nodes: [{ cpu: 50 }, { count: 9, ...rest }], ordered: 10 };
    assert.equal(new Autoscaler(proportional).decide(seen, 0).target, 10);
  }
});

test("a fleet that has no metrics yet is restored to its minimum", () => {
  const policy = { strategy: proportional, guards: { bounds: { min_nodes: 2 } } };
  const decide = (nodes, ordered) => new Autoscaler(policy).decide({ nodes, ordered }, 0).target;
  assert.equal(decide([], 0), 2);
  assert.equal(decide([{ count: 5, state: "starting" }], 5), 5);
  assert.match(refusal(() => decide([{ count: 2 }], 2)).message, /returned NaN/);
});

test("a replay tells a rule the bounds and the changes that take effect", () => {
  let last;
  replay(trace, [(input) => ((last = input), 1_000)], { bounds: { min_nodes: 5, max_nodes: 20 } });
  assert.deepEqual([last.min_nodes, last.max_nodes, last.current, last.last_change.to], [5, 20, 20, 20]);
});

test("a policy that has lost its function is refused", () => {
  const stored = JSON.parse(JSON.stringify({ strategy: proportional }));
  assert.match(refusal(() => new Autoscaler(stored)).message, /missing field `strategy`/);
  assert.match(refusal(() => new Autoscaler({ strategy: { kind: "custom" } })).message, /a rule is a function/);
  assert.match(refusal(() => new Autoscaler({ strategy: "hpa" })).message, /strategy: .* such as \{"kind": "hpa"\}/);
  assert.equal(refusal(() => new Autoscaler({ strategy: proportional, guard: {} })).code, "bad-policy");
});

test("a controller skips a failed evaluation, and its successor has the rule's state", async () => {
  const clock = new ManualClock();
  const [sizes, errors] = [[4], []];
  let saved;
  const options = {
    provider: { observe: () => ({ nodes: [{ count: sizes.at(-1), cpu: 500 }], ordered: sizes.at(-1) }) },
    executor: { scaleTo: ({ to }) => sizes.push(to) },
    persist: (state) => (saved = state),
    onError: (error, source) => errors.push([source, error.code]),
    clock,
  };
  let calls = 0;
  const first = new Controller((input) => (++calls === 2 ? first.abort() : 10 + counting(input)), options);
  first.start();
  await clock.advance(31e6);
  first.abort();
  assert.deepEqual([sizes, errors], [[4, 11, 12], [["rule", "bad-rule"]]]);

  const second = new Controller((input) => 10 + counting(input), { ...options, saved, term: 2 });
  second.start();
  await clock.advance(15e6);
  await second.stop();
  assert.deepEqual([sizes, second.toJSON().rule], [[4, 11, 12, 13], { calls: 3 }]);
});

test("a replay scores a rule like the strategy that it imitates", () => {
  const [expected, own, again] = replay(trace, ["threshold", threshold, { strategy: threshold }]);
  assert.ok(expected.actions > 10);
  assert.deepEqual(own, { ...expected, name: "custom", strategy: "custom" });
  assert.deepEqual(again, { ...own, name: "custom 2" });
});

test("a replay gives each rule the fleet's metrics and its own state, and names the one that fails", () => {
  const starts = [];
  const rule = (input) => {
    if (counting(input) === 1) starts.push(Object.keys(input.metrics));
    return input.current;
  };
  replay(trace, [rule, rule]);
  // The default sensors measure neither `backlog` nor `served`.
  const names = ["concurrency", "requests", "rps"];
  assert.deepEqual(starts, [names, names]);
  const { message } = refusal(() => replay(trace, ["hpa", () => 0.5]));
  assert.match(message, /^at \d+ s, the rule in policies\[1\] returned 0\.5/);
});
