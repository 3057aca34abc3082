// Decisions, memories and words: the same as those of the command line.

import assert from "node:assert/strict";
import { readFile, readdir } from "node:fs/promises";
import { before, test } from "node:test";

import { Autoscaler, QuorateError, init } from "quorate/autoscale";

import { recorded, refusal } from "../common.js";

const KINDS = ["quorate", "threshold", "hpa", "kpa", "nomad", "wpa", "step_scaling"];

before(() => init());

/** Does what a line for `quorate decide` says; returns the decision, if it is an observation. */
function follow(autoscaler, { executed, at_micros, ...seen }) {
  return executed ? autoscaler.executed(executed) : autoscaler.decide(seen, at_micros);
}

test("every strategy decides as `quorate decide` does, number for number", async () => {
  const lines = await recorded("fleet.jsonl");
  for (const kind of KINDS) {
    const autoscaler = new Autoscaler({ strategy: { kind } });
    const decisions = lines.map((line) => follow(autoscaler, line)).filter(Boolean);
    assert.deepEqual(decisions, await recorded(`${kind}.jsonl`), kind);
  }
});

test("as JSON an autoscaler is what `save` returns", async () => {
  const autoscaler = new Autoscaler("quorate");
  for (const line of await recorded("fleet.jsonl")) follow(autoscaler, line);
  assert.deepEqual(JSON.parse(JSON.stringify([autoscaler])), [JSON.parse(autoscaler.save())]);
  assert.throws(() => structuredClone(autoscaler), /could not be cloned/);
});

test("an autoscaler that is saved and opened goes on as if nothing had been", async () => {
  const lines = await recorded("fleet.jsonl");
  for (const kind of KINDS) {
    const whole = new Autoscaler(kind);
    let interrupted = new Autoscaler(kind);
    for (const line of lines) {
      // As text, and as the object that a database of JSON returns.
      const saved = interrupted.save();
      interrupted.free();
      interrupted = new Autoscaler(kind, line.ordered === 4 ? saved : JSON.parse(saved));
      assert.deepEqual(follow(interrupted, line), follow(whole, line), kind);
    }
  }
});

test("the memory of every released version opens, and binds", async () => {
  const folder = `${process.env.QUORATE_ROOT}/cli/tests/stored/memory`;
  // A file that equals an earlier one is stored once, and `borrowed.json` has its path.
  const borrowed = JSON.parse(await readFile(`${folder}/borrowed.json`, "utf8"));
  const releases = new Set([...(await readdir(folder)), ...Object.keys(borrowed)]);
  releases.delete("borrowed.json");
  assert.ok(releases.size > 0);
  for (const release of releases) {
    const read = (file) => readFile(`${folder}/${borrowed[release]?.[file] ?? `${release}/${file}`}`, "utf8");
    const expected = JSON.parse(await read("reads.json"));
    for (const kind of KINDS) {
      const autoscaler = new Autoscaler(kind, await read(`${kind}.json`));
      // These two take no CPU sample of a node that has just started as evidence, so they get no start time.
      const start = ["quorate", "threshold"].includes(kind) ? {} : { started_at_micros: 0, state_since_micros: 0 };
      // Six idle nodes, seen twice a minute; without a memory they would be fewer at once.
      const decisions = [5, 6, 7].map((time) => {
        const load = { cpu: 150, memory: 150, queue: 15, window_micros: 30e6 };
        const node = { node: 1, count: 6, ...start, ...load };
        const { target, binding } = autoscaler.decide({ nodes: [node] }, time * 30e6);
        return [target, binding];
      });
      assert.deepEqual(decisions, expected[kind], `${kind} of ${release}`);
    }
  }
});

test("what another version remembers is kept, and a damaged memory is refused with its path", () => {
  const newer = { last_evaluation_micros: 5, weather: "fine", guards: { moon: { full: true } } };
  const autoscaler = new Autoscaler("hpa", JSON.stringify(newer));
  autoscaler.decide({ nodes: [{ cpu: 500 }] }, 1e6);
  const saved = JSON.parse(autoscaler.save());
  assert.equal(saved.weather, "fine");
  assert.deepEqual(saved.guards.moon, { full: true });
  assert.equal(saved.last_evaluation_micros, 1e6);
  // Other programs have whole numbers of 64 bits, doubles with 17 digits, and characters of every kind.
  const exact = '{"moon": [18446744073709551615, -9223372036854775808, 0.1234567890123456, 1e-7, "\\n\\"ü\\u263e"]}';
  assert.match(
    new Autoscaler("hpa", exact).save(),
    /"moon":\[18446744073709551615,-9223372036854775808,0\.1234567890123456,1e-7,"\\n\\"ü☾"\]/,
  );

  for (const [memory, sentence] of [
    [{ guards: { clock: "noon" } }, /^saved\.guards\.clock: .*"noon"/],
    ["{", /^saved: /],
    ["[]", /^saved: /],
    [`{"moon": ${"[".repeat(200)}${"]".repeat(200)}}`, /^saved: .*nested too deeply/],
    [7, /^saved must be/],
    [null, /^saved must be/],
  ]) {
    const error = refusal(() => new Autoscaler("hpa", memory));
    assert.equal(error.code, "bad-memory", error.message);
    assert.match(error.message, sentence);
  }
});

test("numbers are fresh readings, and whatever is missing is absent and not zero", () => {
  const decide = (nodes) => new Autoscaler("threshold").decide({ nodes }, 1e6);
  const spelled = (cpu) => decide([{ node: 0, state: "ready", cpu }, { node: 1, count: 3, state: "ready" }]);
  assert.deepEqual(decide([{ cpu: 900 }, { count: 3 }]), spelled({ fresh: 900 }));
  for (const cpu of [null, undefined, NaN, "absent"]) {
    const decision = decide([{ cpu }, { count: 3 }]);
    assert.deepEqual(decision, spelled("absent"));
    assert.equal(decision.chain.fleet.cpu, "unknown");
    assert.equal(decision.action, "none");
  }
  assert.equal(decide([{ count: 4, cpu: 0, memory: 0, queue: 0 }]).action, "in");
});

test("an explanation names a clock that has gone back, and the cooldown continues", () => {
  const first = new Autoscaler("threshold");
  first.executed({ from: 4, to: 6, at_micros: 3_600e6 });
  const next = new Autoscaler("threshold", first.save());
  const explained = (now) => next.explain(next.decide({ nodes: [{ count: 6, cpu: 990 }] }, now)).join("\n");
  assert.match(explained(0), /keeping 6 nodes[^]*The clock went back by 3600 s/);
  const later = explained(600e6);
  assert.match(later, /adding 3 nodes/);
  assert.doesNotMatch(later, /clock/);
});

test("a decision is explained line by line, and only one of this autoscaler", () => {
  const autoscaler = new Autoscaler("threshold");
  const decision = autoscaler.decide({ nodes: [{ count: 4, cpu: 910 }] }, 1e6);
  const lines = autoscaler.explain(decision);
  assert.match(lines[0], /^CPU is at 91%, above the 80% limit: adding 2 nodes \(4 to 6\)\.$/);
  assert.match(lines[1], /^Samples: 4 nodes, 4 ready/);
  assert.match(lines.at(-1), /^With .*, the fleet would /);
  for (const other of [structuredClone(decision), {}, null, undefined, 7]) {
    assert.equal(refusal(() => autoscaler.explain(other)).code, "bad-argument");
  }
});

test("a policy is refused with the path of the setting and what is allowed there", () => {
  for (const [policy, sentence] of [
    ["vpa", /^policy: unknown strategy "vpa"; expected one of quorate, threshold, /],
    [{}, /^policy: missing field `strategy`/],
    [{ strategy: { kind: "vpa" } }, /^policy\.strategy\.kind: .*"vpa", expected one of quorate, /],
    [{ strategy: { kind: "threshold", cpu_upp: 8 } }, /^policy\.strategy\.cpu_upp: .*expected one of `cpu_up`/],
    [{ strategy: { kind: "threshold", cpu_up: "80%" } }, /^policy\.strategy\.cpu_up: .*"80%", expected i64/],
    [{ strategy: { kind: "hpa" }, guards: { bounds: { min_nodes: -1 } } }, /^policy\.guards\.bounds\.min_nodes: .*-1/],
    [{ strategy: { kind: "hpa" }, guards: { bounds: { min_nodes: 9, max_nodes: 3 } } }, /^policy\.guards\.bounds: .*9/],
    [{ strategy: { kind: "hpa" }, evaluation_interval_micros: 0 }, /evaluation_interval_micros must not be 0/],
    [undefined, /^policy must be/],
    [{ strategy: 1n }, /no JSON form/],
  ]) {
    const error = refusal(() => new Autoscaler(policy));
    assert.ok(error instanceof QuorateError);
    assert.equal(error.code, "bad-policy", error.message);
    assert.match(error.message, sentence);
  }
});

test("a refused call changes nothing", () => {
  const autoscaler = new Autoscaler("quorate");
  autoscaler.decide({ nodes: [{ cpu: 700 }] }, 1e6);
  const saved = autoscaler.save();
  const nodes = [{ cpu: 700 }];
  for (const [call, sentence] of [
    [() => autoscaler.decide(), /^seen must be an object/],
    [() => autoscaler.decide({}), /^seen: missing field `nodes`/],
    [() => autoscaler.decide({ nodes: [{ cpu: 0.85 }] }), /^seen\.nodes\[0\]\.cpu: 0\.85 .*write 85% as 850/],
    [() => autoscaler.decide({ nodes: [{}, { cpuu: 1 }] }), /^seen\.nodes\[1\]\.cpuu: unknown field/],
    [() => autoscaler.decide({ nodes: [{ state: "idle" }] }), /^seen\.nodes\[0\]\.state: .*`starting`/],
    [() => autoscaler.decide({ nodes: [{ node: 1 }, { node: 1 }] }), /node n?1 appears twice/],
    [() => autoscaler.decide({ nodes: [{ count: 0 }] }), /count of 0/],
    [() => autoscaler.decide({ nodes, metrics: { served: "many" } }), /^seen\.metrics\.served: /],
    [() => autoscaler.decide({ nodes, ordered: -1 }), /^seen\.ordered: /],
    [() => autoscaler.decide({ nodes }, -1), /^now must be/],
    [() => autoscaler.decide({ nodes }, 1.5), /^now must be/],
    [() => autoscaler.executed({ from: 1, to: 2, at_micros: "now" }), /^change\.at_micros must be/],
    [() => autoscaler.executed({ from: 1, to: 2 ** 33, at_micros: 1 }), /^change\.to must be at most/],
    [
      () => autoscaler.executed({ from: 1, to: 2, at: 1 }),
      /^change has no field `at`; expected one of from, to, at_micros/,
    ],
  ]) {
    const error = refusal(call);
    assert.equal(error.code, "bad-argument", error.message);
    assert.match(error.message, sentence);
  }
  // A decision that cannot be returned was not made.
  const absurd = { nodes: [{ count: 1000, cpu: Number.MAX_SAFE_INTEGER }] };
  assert.equal(refusal(() => autoscaler.decide(absurd)).code, "number-too-large");
  assert.equal(autoscaler.save(), saved);
  autoscaler.free();
  assert.equal(refusal(() => autoscaler.save()).code, "freed");
});

test("a change without a time, or with one in milliseconds, starts the cooldown", () => {
  const millis = 1_740_960_000_000;
  for (const time of [{}, { at_micros: millis }]) {
    const autoscaler = new Autoscaler("threshold");
    const target = (count, seconds) =>
      autoscaler.decide({ nodes: [{ count, cpu: 950 }] }, millis * 1000 + seconds * 1e6).target;
    autoscaler.executed({ from: 4, to: target(4, 0), ...time });
    assert.deepEqual([target(6, 59), target(6, 60)], [6, 9]);
  }
});

test("an error says how to pass a measured value, and when to explain a decision", () => {
  const autoscaler = new Autoscaler("threshold");
  const measured = { nodes: [{ cpu: 0.9137 * 1000 }] };
  assert.throws(() => autoscaler.decide(measured), { code: "bad-argument", message: /`Math.round\(usage \* 1000\)`/ });
  assert.throws(() => autoscaler.decide({ nodes: [{ cpu: "910" }] }), { message: /expected a number, not a string/ });
  const reactive = new Proxy(autoscaler.decide({ nodes: [{ cpu: 914 }] }), {});
  assert.throws(() => autoscaler.explain(reactive), { message: /before you store the decision in reactive state/ });
});
