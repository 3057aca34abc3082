// Runs the kernel's controller on timers and promises. The kernel decides what to order, repeat, cancel and save.

import { QuorateError } from "../../shared/error.js";
import { ControllerCore } from "../../quorate_autoscale.js";
import { RuleRun, refuseReentry } from "../rule.js";
import { systemClock } from "./clock.js";
import { checkOptions } from "./controller-options.js";
import { module } from "./policies.js";

/** @typedef {import("./controller-types.js").ControllerOptions} ControllerOptions */
/** @typedef {import("./controller-types.js").OrderId} OrderId */
/** @typedef {import("./controller-types.js").Step} Step */
/** @typedef {Parameters<NonNullable<ControllerOptions["onError"]>>[1]} Source */

/** In microseconds. If the clock has just been set back, the next deadline is wrong until the kernel's next step. */
const LONGEST_SLEEP = 60_000_000;

refuseReentry(ControllerCore);

/**
 * A control loop that observes a fleet, evaluates a policy and resizes the fleet. It runs one order at a time, drains
 * nodes before it removes them, and backs off after a failure.
 *
 * @example
 * import { Controller, init, ManualClock } from "quorate/autoscale";
 *
 * await init();
 * let size = 4;
 * const clock = new ManualClock(); // Leave out `clock` to run on real timers.
 * const controller = new Controller("threshold", {
 *   provider: {
 *     // Without memory and queue, `threshold` would never remove a node.
 *     observe: () => ({ nodes: [{ count: size, cpu: Math.round(3_640 / size), memory: 0, queue: 0 }], ordered: size }),
 *   },
 *   executor: { scaleTo: ({ to }) => (size = to) },
 *   clock,
 * });
 * controller.start();
 * await clock.advance(60_000_000);
 * await controller.stop();
 * console.log(size); // 6
 */
export class Controller {
  #core;
  #run;
  #options;
  #clock;
  /** @type {"new" | "running" | "stopping" | "stopped"} */
  #phase = "new";
  /** The final state, once the kernel's memory is freed. */
  #saved = "";
  /** Inputs wait here, so that the kernel takes no step before the previous one is stored and performed. */
  #queue = Promise.resolve();
  /** @type {(() => void) | undefined} */
  #cancelTimer;
  /** The order in flight. @type {number | undefined} */
  #order;
  /** Every call in flight. @type {Set<AbortController>} */
  #calls = new Set();
  /** @type {AbortController | undefined} */
  #observing;
  /** The latest call of `scaleTo`. @type {AbortController | undefined} */
  #scaling;
  /** The calls of `drain`, by node. @type {Map<number, AbortController>} */
  #draining = new Map();
  /** Called when no order is in flight any more. @type {((value?: unknown) => void) | undefined} */
  #onIdle;
  /** @type {(result?: Promise<void>) => void} */
  #settle = () => {};
  /** @type {Promise<void>} */
  #stopped = new Promise((resolve) => (this.#settle = resolve));

  /**
   * Creates a controller, which does nothing until you call `start`.
   *
   * @param {import("./policies.js").PolicyOrName | import("./policies.js").OwnPolicy} policy A policy, a rule of your
   *   own, or the name of a strategy.
   * @param {ControllerOptions} options
   */
  constructor(policy, options) {
    module.require("new Controller");
    checkOptions(options);
    const { settings, saved, term, executor, clock = systemClock } = options;
    const [checked, run] = RuleRun.in(policy);
    this.#core = new ControllerCore(checked, settings, saved, term, executor.drain !== undefined);
    run?.load(saved);
    this.#run = run;
    this.#options = { ...options };
    this.#clock = clock;
  }

  /**
   * Resolves after `stop` or `abort`. Rejects with `storage-failed` if `persist` fails, which stops the controller. If
   * you do not handle the rejection, it ends a Node process.
   */
  get stopped() {
    return this.#stopped;
  }

  /** Starts the loop, and resumes the saved order if there is one. A second call has no effect. */
  start() {
    if (this.#phase === "running") return;
    if (this.#phase !== "new") {
      throw new QuorateError("closed", "the controller was stopped; create a new one from its saved state");
    }
    const step = this.#core.lead(this.#clock.now());
    this.#phase = "running";
    this.#submit(() => step);
  }

  /**
   * Stops evaluating, cancels a drain in progress, waits for a pending `scaleTo` and stores its result. If `scaleTo`
   * times out, its order stays in the saved state, and the next controller repeats it.
   *
   * @returns {Promise<void>} The promise `stopped`.
   */
  stop() {
    if (this.#phase === "new") this.#end();
    if (this.#phase === "running") this.#finish().catch((error) => this.#end(error));
    return this.#stopped;
  }

  /** Stops at once, as a crash would: aborts the calls in flight and makes no more. Use it when leadership is lost. */
  abort() {
    this.#end();
  }

  /**
   * Returns the state as JSON text, for the option `saved`. It also works after the controller has stopped.
   *
   * @returns {string}
   */
  save() {
    const text = this.#phase === "stopped" ? this.#saved : this.#core.save();
    return this.#run?.save(text) ?? text;
  }

  /**
   * Returns the parsed state, for `JSON.stringify`.
   *
   * @returns {object}
   */
  toJSON() {
    return JSON.parse(this.save());
  }

  /**
   * Queues an input, and resolves when its step has been performed. The input can decline by returning `undefined`.
   *
   * @param {(now: number) => Step | undefined} input
   */
  #submit(input) {
    const run = async () => {
      if (this.#phase === "stopped") return;
      const step = input(this.#clock.now());
      if (step) await this.#perform(step);
      this.#schedule();
    };
    return (this.#queue = this.#queue.then(run).catch((error) => this.#end(error)));
  }

  #schedule() {
    this.#cancelTimer?.();
    // During an observation the next deadline is in the past. The observation's result sets the timer again.
    if (this.#phase !== "running" || this.#observing) return;
    const delay = Math.min(Math.max(0, this.#core.nextDeadline() - this.#clock.now()), LONGEST_SLEEP);
    this.#cancelTimer = this.#clock.setTimer(() => this.#submit((now) => this.#wake(now)), delay);
  }

  /** @param {number} now */
  #wake(now) {
    if (this.#phase !== "running" || this.#observing) return undefined;
    if (!this.#core.observationDue(now)) return this.#core.tick(now);
    this.#observe(now);
    return undefined;
  }

  /** @param {number} now */
  async #observe(now) {
    const call = (this.#observing = new AbortController());
    const result = this.#limited("observe", (signal) => this.#options.provider.observe({ now, signal }), call);
    const [outcome] = await Promise.allSettled([result]);
    this.#submit((now) => {
      this.#observing = undefined;
      if (this.#phase !== "running") return undefined;
      try {
        if (outcome.status === "rejected") throw outcome.reason;
        return this.#core.observed(now, outcome.value);
      } catch (error) {
        const step = this.#core.unobserved(now);
        this.#report(error, error instanceof QuorateError && error.is("bad-rule") ? "rule" : "observe");
        return step;
      }
    });
  }

  /** @param {Step} step */
  async #perform({ events, orders, mustSave, open, draining }) {
    this.#order = open?.number;
    if (!open) {
      this.#interrupt(this.#scaling);
      this.#scaling = undefined;
      this.#onIdle?.();
    }
    const waiting = new Set(draining);
    for (const [node, call] of this.#draining) {
      if (waiting.has(node)) continue;
      this.#draining.delete(node);
      this.#interrupt(call);
    }
    if (mustSave) await this.#persist();
    for (const event of events) {
      if (this.#phase === "stopped") return;
      attempt(() => this.#options.onEvent?.(event)).catch((error) => this.#report(error, "onEvent"));
    }
    for (const effect of orders) {
      if ("scale_to" in effect) this.#scale(effect.scale_to);
      else if ("drain" in effect) effect.drain.nodes.forEach((node) => this.#drain(effect.drain.order, node));
      else await this.#cancelDrain(effect.cancel_drain);
    }
  }

  async #persist() {
    const { persist } = this.#options;
    if (!persist) return;
    await this.#limited("persist", (signal) => persist(this.save(), { signal })).catch((cause) => {
      const message = `the controller stopped because its state could not be stored: ${cause?.message ?? cause}`;
      throw new QuorateError("storage-failed", message, undefined, undefined, { cause });
    });
  }

  /** @param {{ order: OrderId, from: number, to: number, remove: number[] }} request */
  #scale(request) {
    const { number } = request.order;
    if (this.#scaling && this.#calls.has(this.#scaling)) {
      const error = new QuorateError("timeout", `scaleTo did not finish in time, so order ${number} is repeated`);
      this.#scaling.abort(error);
      this.#report(error, "scaleTo");
    }
    const call = (this.#scaling = new AbortController());
    this.#call((signal) => this.#options.executor.scaleTo({ ...request, signal }), call).then(
      () => this.#submit((now) => this.#core.executed(now, number)),
      (error) => this.#failed(number, error, "scaleTo", () => this.#scaling === call),
    );
  }

  /** @param {OrderId} order @param {number} node */
  #drain(order, node) {
    const { number } = order;
    const call = new AbortController();
    this.#draining.set(node, call);
    this.#call((signal) => this.#options.executor.drain?.({ order: { ...order }, node, signal }), call).then(
      () => this.#submit((now) => this.#core.drained(now, number, node)),
      (error) => this.#failed(number, error, "drain", () => this.#draining.get(node) === call),
    );
  }

  /** @param {{ order: OrderId, nodes: number[] }} request */
  async #cancelDrain(request) {
    const cancel = (/** @type {AbortSignal} */ signal) => this.#options.executor.cancelDrain?.({ ...request, signal });
    await this.#limited("cancelDrain", cancel).catch((error) => this.#report(error, "cancelDrain"));
  }

  /** @param {number} order @param {unknown} error @param {Source} source @param {() => boolean} isAwaited */
  #failed(order, error, source, isAwaited) {
    this.#submit((now) => {
      // A call that was aborted or repeated may reject although its order succeeds.
      if (!isAwaited()) return undefined;
      const step = this.#core.failed(now, order, error);
      this.#report(error, source);
      return step;
    });
  }

  async #finish() {
    this.#phase = "stopping";
    this.#cancelTimer?.();
    this.#interrupt(this.#observing);
    await this.#submit((now) =>
      this.#draining.size > 0 ? this.#core.failed(now, this.#order, "the controller was stopped") : undefined,
    );
    if (this.#order !== undefined) {
      const idle = () => new Promise((resolve) => (this.#onIdle = resolve));
      await this.#limited("scaleTo", idle).catch((error) => this.#report(error, "scaleTo"));
    }
    await this.#submit(() => void this.#end());
  }

  /** @param {unknown} [error] Why the controller cannot continue. */
  #end(error) {
    if (this.#phase === "stopped") return;
    this.#saved = this.#core.save();
    this.#phase = "stopped";
    this.#core.free();
    this.#cancelTimer?.();
    for (const call of this.#calls) call.abort();
    this.#settle(error === undefined ? undefined : Promise.reject(error));
  }

  /** Aborts a call unless it has finished. @param {AbortController | undefined} call */
  #interrupt(call) {
    if (call && this.#calls.has(call)) call.abort();
  }

  /** @param {unknown} error @param {Source} source */
  #report(error, source) {
    if (this.#phase === "stopped") return;
    const { onError = logError } = this.#options;
    attempt(() => onError(error, source)).catch((thrown) => this.#end(thrown));
  }

  /**
   * Calls a callback of the user with a signal that is aborted when the controller stops.
   *
   * @template T
   * @param {(signal: AbortSignal) => T} callback
   * @param {AbortController} call
   */
  async #call(callback, call) {
    if (this.#phase === "stopped") call.abort();
    call.signal.throwIfAborted();
    this.#calls.add(call);
    // A promise that never settles must not stay in the set.
    call.signal.addEventListener("abort", () => this.#calls.delete(call));
    try {
      return await callback(call.signal);
    } finally {
      this.#calls.delete(call);
    }
  }

  /**
   * Like `#call`, but rejects as soon as the call is aborted, which also happens after the report timeout.
   *
   * @template T
   * @param {string} name
   * @param {(signal: AbortSignal) => T} callback
   */
  async #limited(name, callback, call = new AbortController()) {
    if (this.#phase === "stopped") throw new QuorateError("closed", "the controller was stopped");
    const limit = this.#core.reportTimeout();
    const expire = () => call.abort(new QuorateError("timeout", `${name} did not finish within ${limit / 1e6} s`));
    const cancelTimer = this.#clock.setTimer(expire, limit);
    const { signal } = call;
    /** @type {Promise<never>} */
    const interrupted = new Promise((_, reject) => signal.addEventListener("abort", () => reject(signal.reason)));
    try {
      return await Promise.race([interrupted, this.#call(callback, call)]);
    } finally {
      cancelTimer();
    }
  }
}

/**
 * Calls `callback`, and turns an exception into a rejection.
 *
 * @param {() => unknown} callback
 */
async function attempt(callback) {
  await callback();
}

/** @param {unknown} error @param {Source} source */
function logError(error, source) {
  console.error(`autoscaling controller: ${source} failed:`, error);
}
