// The types, held against what really goes in and comes out: `tsc` reads it as literals of these types, in
// which no field may be missing, unknown or of another type.

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { rm, writeFile } from "node:fs/promises";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";

import { init as initAdvise, replay } from "quorate/advise";
import { init } from "quorate/autoscale";
import { init as initManifests, readManifest, writeManifest } from "quorate/manifests";

import { recorded, without } from "../common.js";
import { setUp } from "../fleet.js";

/** Compiles a program that a strict project without the DOM might have; returns the complaints. */
async function complaints(t, program) {
  const file = fileURLToPath(new URL("../types-check.mts", import.meta.url));
  await writeFile(file, program);
  t.after(() => rm(file, { force: true }));
  const compiler = `${process.env.QUORATE_ROOT}/npm/node_modules/typescript/bin/tsc`;
  const options = "--noEmit --strict --exactOptionalPropertyTypes --module nodenext --target es2022 --lib es2022";
  const run = promisify(execFile)(process.execPath, [compiler, ...options.split(" "), file]);
  return run.then(() => "", ({ stdout, stderr }) => stdout + stderr);
}

function constant(type, value) {
  const name = type.replace(/\W/g, "").toLowerCase();
  return `export const ${name}: ${type} = ${JSON.stringify(value, null, 1)};\n`;
}

test("what goes in and comes out has the types that are declared", async (t) => {
  await Promise.all([initAdvise(), initManifests()]);
  const [{ policies }] = await recorded("flash_day.json");
  const lines = await recorded("fleet.jsonl");
  const decisions = await Promise.all(policies.map(({ name }) => recorded(`${name}.jsonl`)));
  const seen = lines.filter(({ nodes }) => nodes).map((line) => without("at_micros", line));
  const trace = { name: "a.csv", bytes: Buffer.from("time,count\n2025-01-15,60\n2025-01-16,90\n") };
  const written = writeManifest("hpa", { to: "hpa", name: "web" });
  const program = [
    'import type { Report } from "quorate/advise";',
    'import type { Decision, Executed, Policy, Seen } from "quorate/autoscale";',
    'import type { Manifest, WrittenManifest } from "quorate/manifests";',
    constant("Policy[]", policies.map(({ policy }) => policy)),
    constant("Seen[]", seen),
    constant("Executed[]", lines.flatMap(({ executed }) => executed ?? [])),
    constant("Decision[]", decisions.flat()),
    constant("Report[]", replay(trace, ["hpa", "kpa"])),
    constant("Manifest", readManifest(written.text)),
    constant("WrittenManifest", written),
  ].join("\n");
  assert.equal(await complaints(t, program), "");
});

test("a program with a mistake is noticed, and one as in the manual is fine", async (t) => {
  const program = (cpu) => `
    import { Autoscaler, QuorateError, init } from "quorate/autoscale";
    await init();
    const autoscaler = new Autoscaler({ strategy: { kind: "threshold", cpu_up: 700 } }, undefined);
    const { target, current } = autoscaler.decide({ nodes: [{ ${cpu}: 850 }, { count: 3 }], ordered: 4 });
    if (target !== current) autoscaler.executed({ from: current, to: target, at_micros: 1 });
    export const saved: string = autoscaler.save();
    export const error = new QuorateError("bad-policy", "no");
  `;
  assert.equal(await complaints(t, program("cpu")), "");
  assert.match(await complaints(t, program("cpuu")), /'cpuu' does not exist in type 'NodeSample'/);
});

test("a duration may have a unit, and that of a result is a number", async (t) => {
  const program = `
    import { advise, replay, type TraceFile } from "quorate/advise";
    import { Autoscaler, type ControllerSettings, type Duration, type Policy } from "quorate/autoscale";
    import { readManifest, writeManifest } from "quorate/manifests";
    declare const trace: TraceFile, hold_micros: Duration;
    const policy: Policy = { strategy: { kind: "quorate", hold_micros }, evaluation_interval_micros: "500ms" };
    new Autoscaler(policy).decide({ nodes: [{ cpu: 500, window_micros: "2m" }] });
    replay(trace, [policy], { start_up_micros: "2m" });
    advise(trace, "", { request_duration_micros: "20ms" });
    export const settings: ControllerSettings = { backoff_micros: "10s" };
    const read = readManifest("").policy;
    writeManifest(read, { to: "hpa", name: "web", start_up_micros: "2m" });
    export const interval: number | undefined = read.evaluation_interval_micros;
    export const hold: number | undefined = read.strategy.kind === "quorate" ? read.strategy.hold_micros : 0;
    // @ts-expect-error: a time is no duration.
    new Autoscaler(policy).decide({ nodes: [{ sampled_at_micros: "2m" }] });`;
  assert.equal(await complaints(t, program), "");
});

test("a controller's callbacks and events have the declared types", async (t) => {
  await init();
  const { fleet, clock, events, controller } = setUp({ load: 3600 });
  fleet.scaleTo = () => Promise.reject(new Error("no"));
  controller.start();
  await clock.advance(0);
  await controller.stop();
  assert.equal(events.length, 3);
  const program = (field) => `
    import { Controller, ManualClock, type ControllerEvent, type ScalingExecutor } from "quorate/autoscale";
    ${constant("ControllerEvent[]", events)}
    const executor: ScalingExecutor = {
      scaleTo: async ({ order, ${field}, signal }) => [order.term, signal.aborted],
    };
    const controller = new Controller("hpa", {
      provider: { observe: async () => ({ nodes: [{ cpu: 850, state: "ready" }] }) },
      executor,
      clock: new ManualClock(),
      persist: async (state) => state.length,
      onEvent: (event) => event.event === "scale_in_failed" && event.failure.failure,
    });
    export const stopped: Promise<void> = controller.stop();
  `;
  assert.equal(await complaints(t, program("to")), "");
  assert.match(await complaints(t, program("size")), /'size' does not exist/);
});

test("one rule fits every entry point, and a program without a rule keeps its types", async (t) => {
  const program = `
    import { replay, type TraceFile } from "quorate/advise";
    import { Autoscaler, Controller, type ControllerOptions, type Rule, type StrategyName } from "quorate/autoscale";
    import { Simulation } from "quorate/simulation";
    declare const trace: TraceFile, options: ControllerOptions;
    const rule: Rule = ({ cpu, ready, current }) => (cpu === undefined ? current : Math.ceil((ready * cpu) / 600));
    new Autoscaler({ strategy: ({ current }) => current, guards: { bounds: { max_nodes: 5 } } });
    new Controller(rule, options);
    new Simulation("spike").scaleWith(rule);
    Simulation.measure("spike", { rule });
    replay(trace, [rule, "hpa", ({ current }) => current]).filter(({ strategy }) => strategy === "custom");
    export const name: StrategyName | undefined = replay(trace, ["hpa", { strategy: { kind: "kpa" } }])[0]?.strategy;
    // @ts-expect-error: a rule is synchronous.
    new Autoscaler(async () => 3);
    // @ts-expect-error: only a scenario has this strategy.
    new Autoscaler("custom");`;
  assert.equal(await complaints(t, program), "");
});
