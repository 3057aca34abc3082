// The controller with providers, executors and storage that are slow, fail or hang.

import assert from "node:assert/strict";
import { test } from "node:test";

import { Autoscaler, Controller, ManualClock, init } from "quorate/autoscale";

import { SECOND, hang, setUp } from "../fleet.js";

await init();

/** Loads at which the threshold strategy takes four nodes to six, and to three. */
const [HIGH, LOW] = [3600, 1000];

/** Makes the fleet's `scaleTo` take this long. */
function slow({ fleet, clock }, seconds) {
  const scaleTo = fleet.scaleTo.bind(fleet);
  fleet.scaleTo = (request) => clock.sleep(seconds * SECOND).then(() => scaleTo(request));
}

test("it scales out, and drains before it scales in", async () => {
  const { fleet, clock, run, log, calls, events, errors } = setUp({ load: HIGH });
  await run(100);
  assert.equal(fleet.nodes.size, 6);
  assert.deepEqual(events.slice(1, 3).map(({ message }) => message), [
    "order 1 of term 1: scaling from 4 to 6 nodes",
    "order 1 of term 1: scaled from 4 to 6 nodes",
  ]);
  assert.equal(events[0].explanation[0], events[0].message);

  fleet.load = 1600;
  fleet.untilIdle = () => clock.sleep(40 * SECOND);
  await run(300);
  assert.deepEqual(log(), ["scaleTo 1 at 0", "drain 2 at 105", "scaleTo 2 at 145"]);
  assert.deepEqual([calls[1].node, calls[2].remove, fleet.nodes.size], [6, [6], 5]);
  assert.ok(calls.every(({ signal }) => !signal.aborted));
  assert.deepEqual(errors, []);
});

test("an executor without `drain` removes nodes at once", async () => {
  const removed = [];
  await setUp({ load: LOW, executor: { scaleTo: ({ remove }) => removed.push(...remove) } }).run(0);
  assert.deepEqual(removed, [4]);
});

test("failed orders back off, whatever the executor throws", async () => {
  const settings = { backoff_micros: 30 * SECOND, backoff_cap_micros: 120 * SECOND, jitter_permille: 0 };
  const { fleet, run, log, failures, errors } = setUp({ load: HIGH, settings });
  const thrown = [new Error("quota"), "text", undefined, Object.create(null)];
  fleet.scaleTo = () => {
    if (thrown.length > 0) throw thrown.shift();
  };
  await run(340);
  assert.deepEqual(log(), [0, 30, 90, 210, 330].map((second, index) => `scaleTo ${index + 1} at ${second}`));
  assert.deepEqual(failures().map(({ error }) => error), ["quota", "text", "undefined", "an object"]);
  assert.equal(errors[0], "scaleTo: quota");
});

test("a hanging order is repeated with its ID, and an aborted call does not fail it", async () => {
  const { fleet, run, log, calls, failures, errors } = setUp({ load: HIGH });
  fleet.scaleTo = ({ signal }) => new Promise((_, reject) => (signal.onabort = () => reject(signal.reason)));
  await run(220);
  assert.deepEqual(log(), ["scaleTo 1 at 0", "scaleTo 1 at 30", "scaleTo 1 at 90", "scaleTo 1 at 210"]);
  assert.deepEqual(calls.map(({ signal }) => signal.aborted), [true, true, true, false]);
  assert.deepEqual([failures(), errors], [[], Array(3).fill("scaleTo: timeout")]);
});

test("a late success completes the order once", async () => {
  const world = setUp({ load: HIGH });
  slow(world, 40);
  await world.run(200);
  assert.deepEqual(world.log(), ["scaleTo 1 at 0", "scaleTo 1 at 30"]);
  assert.equal(world.events.filter(({ event }) => event === "scale_out_completed").length, 1);
});

test("a provider that rejects, hangs or returns nonsense skips one evaluation each time", async () => {
  const { fleet, run, log, errors } = setUp({ load: HIGH });
  const huge = { nodes: [{ count: 4, cpu: 2 ** 60 }] };
  const faults = [() => Promise.reject(new Error("down")), hang, () => ({ nodes: [{ cpu: 0.9 }] }), () => {}];
  const observe = fleet.observe.bind(fleet);
  fleet.observe = () => (faults.shift() ?? observe)();
  await run(100);
  assert.deepEqual(errors, ["observe: down", "observe: timeout", "observe: bad-argument", "observe: bad-argument"]);
  assert.deepEqual(log(), ["scaleTo 1 at 90"]);
  faults.push(() => huge);
  await run(100);
  assert.deepEqual([errors.length, log().length], [5, 1]);
});

for (const [failure, second, fault] of [
  ["drain_timed_out", 600, () => {}],
  ["overtaken", 15, ({ fleet }) => (fleet.load = HIGH)],
  ["executor", 1, ({ reject }) => reject(new Error("eviction refused"))],
]) {
  test(`a drain is cancelled: ${failure}`, async () => {
    const { fleet, run, log, failures } = setUp({ load: LOW });
    let reject;
    fleet.untilIdle = () => new Promise((_, rejecter) => (reject = rejecter));
    await run(1);
    fault({ fleet, reject });
    await run(second - 1);
    assert.deepEqual(log(), ["drain 1 at 0", `cancelDrain 1 at ${second}`]);
    assert.deepEqual([failures()[0].failure, fleet.nodes.get(4)], [failure, "ready"]);
  });
}

test("a scale-in whose `scaleTo` hangs is aborted for a scale-out", async () => {
  const { fleet, run, log, calls, failures } = setUp({ load: LOW });
  fleet.scaleTo = hang;
  await run(1);
  delete fleet.scaleTo;
  fleet.load = HIGH;
  await run(99);
  assert.deepEqual(log(), ["drain 1 at 0", "scaleTo 1 at 0", "cancelDrain 1 at 30", "scaleTo 2 at 90"]);
  assert.deepEqual([failures(), calls[1].signal.aborted], [[{ failure: "overtaken" }], true]);
  assert.deepEqual([fleet.nodes.size, fleet.nodes.get(4)], [6, "ready"]);
});

test("the failed drain of a node that is already gone does not fail the order", async () => {
  const world = setUp({ load: LOW });
  const { fleet, clock, run, log, calls, failures } = world;
  slow(world, 10);
  fleet.untilIdle = () => clock.sleep(20 * SECOND).then(() => Promise.reject(new Error("no such node")));
  await run(1);
  fleet.nodes.set(4, "gone");
  await run(30);
  assert.deepEqual([log(), failures()], [["drain 1 at 0", "scaleTo 1 at 15"], []]);
  assert.ok(calls[0].signal.aborted);
});

test("a hanging `cancelDrain` or a throwing listener is reported, and the loop continues", async () => {
  const onEvent = ({ event }) => assert.notEqual(event, "scale_in_started", "listener");
  const { fleet, run, log, errors } = setUp({ load: LOW, onEvent });
  [fleet.untilIdle, fleet.cancelDrain] = [hang, hang];
  await run(1);
  fleet.load = HIGH;
  await run(50);
  assert.deepEqual(errors, ["onEvent: ERR_ASSERTION", "cancelDrain: timeout"]);
  assert.equal(log().at(-1), "scaleTo 2 at 45");
});

test("the executor is called only after the state is stored", async () => {
  const clock = new ManualClock();
  const { run, log } = setUp({ load: HIGH, clock, persist: () => clock.sleep(3 * SECOND) });
  await run(10);
  assert.deepEqual(log(), ["scaleTo 1 at 6"]);
});

for (const [name, fault] of [["fails", () => Promise.reject(new Error("disk full"))], ["hangs", hang]]) {
  test(`the controller stops without ordering if \`persist\` ${name}`, async () => {
    const persist = (state) => JSON.parse(state).open && fault();
    const { controller, run, calls } = setUp({ load: HIGH, persist });
    await Promise.all([assert.rejects(controller.stopped, { code: "storage-failed" }), run(100)]);
    assert.deepEqual(calls, []);
  });
}

/** Crashes in the middle of an order, and returns a second controller that starts `seconds` later. */
async function restarted(load, seconds, options) {
  const { fleet, clock, controller, run, stored, calls } = setUp({ load });
  [fleet.scaleTo, fleet.untilIdle] = [hang, hang];
  await run(1);
  controller.abort();
  assert.ok(calls[0].signal.aborted);
  delete fleet.scaleTo;
  delete fleet.untilIdle;
  await clock.advance(seconds * SECOND);
  assert.equal(calls.length, 1);
  return setUp({ fleet, clock, saved: stored.at(-1), ...options });
}

test("after a crash, the order in flight is resumed once", async () => {
  for (const [load, seconds, expected] of [
    [HIGH, 1, ["scaleTo 1 at 2"]],
    [HIGH, 999, ["scaleTo 1 at 1000"]],
    [LOW, 1, ["drain 1 at 2", "scaleTo 1 at 2"]],
    [LOW, 999, ["cancelDrain 1 at 1000"]],
  ]) {
    const { run, log, errors } = await restarted(load, seconds);
    await run(1);
    assert.deepEqual([log(), errors], [expected, []]);
  }
});

test("a new leader gives up the old order and keeps its cooldown, and an old term cannot start", async () => {
  const { controller, run, calls, failures } = await restarted(HIGH, 9, { term: 2 });
  await run(100);
  assert.deepEqual(failures(), [{ failure: "fenced", by: 2 }]);
  assert.deepEqual(calls.map(({ order, second }) => [order, second]), [[{ term: 2, number: 2 }, 75]]);
  const old = setUp({ load: HIGH, saved: controller.save() }).controller;
  assert.throws(() => old.start(), { code: "bad-argument", message: /use term 2 or later/ });
});

test("it continues from the state of an Autoscaler, and keeps unknown fields", async () => {
  const autoscaler = new Autoscaler("threshold");
  autoscaler.executed({ from: 3, to: 4, at_micros: 0 });
  const { controller, run, log } = setUp({ load: HIGH, saved: autoscaler.save() });
  await run(100);
  assert.deepEqual(log(), ["scaleTo 1 at 60"]);
  const next = setUp({ load: HIGH, saved: { ...controller.toJSON(), later: 7 } });
  await next.run(0);
  assert.equal(JSON.parse(next.stored.at(-1)).later, 7);
});

test("`stop` waits for the order in flight and stores its result", async () => {
  const world = setUp({ load: HIGH });
  const { controller, clock, run, stored, events } = world;
  slow(world, 20);
  await run(1);
  const stoppedAt = controller.stop().then(() => clock.now());
  await clock.advance(500 * SECOND);
  assert.equal(await stoppedAt, 20 * SECOND);
  assert.deepEqual(events.map(({ event }) => event), ["evaluated", "scale_out_started", "scale_out_completed"]);
  assert.deepEqual([controller.save(), controller.toJSON().open], [stored.at(-1), null]);
  assert.throws(() => controller.start(), { code: "closed" });
  await controller.stop();
});

test("`stop` gives up on a hanging order, and leaves it to the next controller", async () => {
  const { fleet, controller, clock, run, calls } = setUp({ load: HIGH });
  fleet.scaleTo = hang;
  await run(1);
  await Promise.all([controller.stop(), clock.advance(30 * SECOND)]);
  assert.deepEqual([calls.length, calls[0].signal.aborted, controller.toJSON().open.to], [1, true, 6]);
});

test("`stop` returns draining nodes to service, and does not wait for an observation", async () => {
  const { fleet, controller, run, log, errors } = setUp({ load: LOW });
  fleet.untilIdle = hang;
  await run(1);
  fleet.observe = hang;
  await run(19);
  await controller.stop();
  assert.deepEqual([log(), errors, fleet.nodes.get(4)], [["drain 1 at 0", "cancelDrain 1 at 20"], [], "ready"]);
});

test("it goes on scaling after the clock is set back while the state is stored", async () => {
  const clock = new ManualClock(86_400 * SECOND);
  const [now, world] = [clock.now.bind(clock), { isSetBack: false }];
  const stepped = { now: () => now() - (world.isSetBack ? 80_000 * SECOND : 0), setTimer: clock.setTimer.bind(clock) };
  const sizes = [];
  const controller = new Controller("threshold", {
    provider: { observe: () => ({ nodes: [{ count: 4, cpu: world.isSetBack ? 900 : 500 }] }) },
    executor: { scaleTo: ({ to }) => void sizes.push(to) },
    persist: (state) => void (world.isSetBack ||= JSON.parse(state).autoscaler.last_evaluation_micros !== null),
    clock: stepped,
  });
  controller.start();
  await clock.advance(61 * SECOND);
  controller.abort();
  assert.deepEqual(sizes, [6]);
});

test("it runs on the system clock, and can be stopped from a listener", async () => {
  let evaluations = 0;
  const policy = { strategy: { kind: "threshold" }, evaluation_interval_micros: SECOND };
  const controller = new Controller(policy, {
    provider: { observe: () => ({ nodes: [{ cpu: 500 }] }) },
    executor: { scaleTo: assert.fail },
    onEvent: () => ++evaluations === 2 && controller.stop(),
  });
  controller.start();
  await controller.stopped;
  assert.equal(evaluations, 2);
});

test("invalid options are rejected by name", () => {
  for (const [options, code, message] of [
    [{ provider: () => {} }, "bad-argument", /provider\.observe must be a function/],
    [{ executor: { scaleTo() {}, drain() {} } }, "bad-argument", /executor\.cancelDrain/],
    [{ persits() {} }, "bad-argument", /no field `persits`/],
    [{ settings: { backoff: 1 } }, "bad-argument", /no field `backoff`/],
    [{ settings: { backoff_micros: 0 } }, "bad-argument", /backoff_micros must not be 0/],
    [{ term: -1 }, "bad-argument", /options\.term/],
    [{ policy: "none" }, "bad-policy", /unknown strategy/],
    [{ saved: "{" }, "bad-memory", /^saved/],
    [{ saved: { orders: "many" } }, "bad-memory", /saved\.orders/],
  ]) {
    assert.throws(() => setUp({ load: HIGH, ...options }), { code, message });
  }
});
