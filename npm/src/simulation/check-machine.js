// Tests a state machine for `RaftNode` in the simulator, which calls the `Subject` below.

import { Readable } from "node:stream";
import { inspect } from "node:util";

import { QuorateError } from "../shared/error.js";
import { refuse } from "../shared/hosting/checks.js";
import { Module } from "../shared/module.js";
import { readPackaged } from "../shared/packaged.js";
import load, { checkSeed } from "../quorate_check.js";
import { execute, requireChunk, requireMachine, stringifyCommand } from "../raft/host/commands.js";
import { isManaged, noteInitial, requireNothingUnsaved, restoreWhole, snapshotWhole } from "../raft/host/state.js";

/**
 * @typedef {import("./simulation-types.js").CheckMachineOptions<any>} Options
 * @typedef {object} Instance
 * @property {ReturnType<Options["machine"]>} machine
 * @property {Buffer} [state] Caches its snapshot.
 */

const FIELDS = ["machine", "commands", "nodes", "seeds", "faults"];
/** A day, an hour, a minute, a second and a millisecond, so that a multiple changes every part of a date. */
const CLOCK_STEP = 90_061_001;

const module = new Module(load);
const file = () => new URL("../quorate_check_bg.wasm", import.meta.url);
const script = () => import("../quorate_check_bg.embedded.js");

/** @type {typeof import("./index.js").checkMachine} */
export async function checkMachine(options) {
  const [from, to] = seedRange(options);
  await module.loadOnce(() => readPackaged(file, script));
  const { nodes = 3, faults = {} } = options;
  const subject = new Subject(options);
  let commands = 0;
  for (let run = from; run <= to; run += 1) {
    // The long run comes last, because a failure in a short one is easier to read.
    const seed = run === to ? from : run;
    const result = await checkSeed(subject, nodes, faults, seed, run === to);
    if (typeof result === "string") {
      const report = `${result}\nTo repeat this run, pass \`seeds: [${seed}, ${seed + 1}]\`.`;
      throw Object.assign(new QuorateError("check-failed", report), { seed });
    }
    commands += result;
  }
  refuse(!subject.hasAccepted, `\`apply\` threw for every command, so nothing was tested: ${subject.refusal}`);
  return commands;
}

/** Validates the options that the simulator does not read. @param {Options} options @returns {[number, number]} */
function seedRange(options) {
  refuse(typeof options !== "object" || options === null, "options must be an object");
  const unknown = Object.keys(options).find((key) => !FIELDS.includes(key));
  refuse(unknown, `options has no field \`${unknown}\`; expected one of ${FIELDS.join(", ")}`);
  const { machine, commands, seeds = 100 } = options;
  refuse(typeof machine !== "function", "options.machine must be a function that returns a new state machine");
  refuse(typeof commands !== "function", "options.commands must be a function that returns a command");
  requireMachine(machine(), "the result of options.machine");
  const [from, to] = Array.isArray(seeds) ? seeds : [0, seeds];
  const isRange = Number.isSafeInteger(from) && Number.isSafeInteger(to) && from >= 0 && from < to;
  refuse(!isRange, "options.seeds must be a number of seeds, or [from, to] with `from` less than `to`");
  return [from, to];
}

class Subject {
  #options;
  #calls = 0;
  hasAccepted = false;
  /** The message of the last command that `apply` refused. */
  refusal = "";

  /** @param {Options} options */
  constructor(options) {
    this.#options = options;
  }

  /** @param {() => number} fraction @param {Instance} instance */
  generate(fraction, instance) {
    const random = { fraction: () => fraction(), below: (/** @type {number} */ end) => Math.floor(fraction() * end) };
    try {
      return stringifyCommand(this.#options.commands(random, instance.machine));
    } catch (error) {
      throw failed("`commands`", error);
    }
  }

  /** @returns {Instance} */
  start() {
    try {
      const machine = this.#atAnotherTime(() => this.#options.machine());
      noteInitial(machine);
      return { machine };
    } catch (error) {
      throw failed("`machine`", error);
    }
  }

  /**
   * @param {Instance} instance @param {string} command
   * @param {number} index @param {number} position @param {number} time
   */
  apply(instance, command, index, position, time) {
    instance.state = undefined;
    const run = () => execute(instance.machine, JSON.parse(command), { index, position, time });
    const { answer } = this.#atAnotherTime(run);
    // Such a field is lost even if only reads use it, which no reply would show.
    requireNothingUnsaved(instance.machine);
    const { error, executed } = JSON.parse(answer);
    if (error === undefined) this.hasAccepted = true;
    else {
      if (executed) throw new Error(`the result of \`apply\` is not a JSON value: ${error}`);
      this.refusal = error;
    }
    return answer;
  }

  /** @param {Instance} original */
  async copy(original) {
    const [state, instance] = [Buffer.from(await snapshot(original)), this.start()];
    const { machine } = instance;
    try {
      if ("snapshotStream" in machine) await machine.restoreStream(Readable.from(thirds(state), { objectMode: false }));
      else await restoreWhole(machine, state);
    } catch (error) {
      throw failed("restoring a snapshot", error);
    }
    return instance;
  }

  /** @param {Instance} first @param {Instance} second */
  async compare(first, second) {
    const [a, b] = [await snapshot(first), await snapshot(second)];
    if (a.equals(b)) return undefined;
    const shown = [first, second].map(({ machine }) => (isManaged(machine) ? show(machine.state) : ""));
    const [one = "", other = ""] = shown;
    // States that look alike can still differ, for example in which objects they share.
    return one === other ? { first: describe(a), second: describe(b) } : { first: one, second: other };
  }

  /**
   * Shifts `Date` during a call, because all instances would otherwise see the same millisecond. The shifts alternate
   * between past and future, so that a comparison with the present differs too.
   *
   * @template T @param {() => T} call
   */
  #atAnotherTime(call) {
    this.#calls += 1;
    const [real, steps] = [Date, (this.#calls % 1000) * (-1) ** this.#calls];
    const now = () => real.now() + steps * CLOCK_STEP;
    const shifted = new Proxy(real, {
      get: (target, key) => (key === "now" ? now : Reflect.get(target, key)),
      construct: (target, values, type) => Reflect.construct(target, values.length > 0 ? values : [now()], type),
      apply: () => new real(now()).toString(),
    });
    Reflect.set(globalThis, "Date", shifted);
    try {
      return call();
    } finally {
      Reflect.set(globalThis, "Date", real);
    }
  }
}

/** Returns the snapshot of an instance's current state. @param {Instance} instance */
async function snapshot(instance) {
  if (instance.state) return instance.state;
  const [{ machine }, chunks] = [instance, /** @type {Uint8Array[]} */ ([])];
  try {
    for await (const chunk of "snapshotStream" in machine ? machine.snapshotStream() : [await snapshotWhole(machine)]) {
      requireChunk(chunk);
      if (typeof chunk === "string") chunks.push(Buffer.from(chunk));
      // The machine may reuse its buffer for the next chunk.
      else chunks.push(new Uint8Array(chunk.buffer, chunk.byteOffset, chunk.byteLength).slice());
    }
  } catch (error) {
    throw failed("taking a snapshot", error);
  }
  return (instance.state = Buffer.concat(chunks));
}

/** Shows all of a value on one line. @param {unknown} value */
function show(value) {
  const limits = { depth: null, maxArrayLength: null, maxStringLength: null, breakLength: Infinity };
  return inspect(value, { ...limits, compact: true });
}

/** Splits a snapshot at arbitrary bytes, as `RaftNode` does with a large one. @param {Uint8Array} state */
function* thirds(state) {
  const length = Math.ceil(state.length / 3);
  for (let at = 0; at < state.length; at += length) yield state.subarray(at, at + length);
}

/** Shows a snapshot on one line: as text if it is UTF-8, and otherwise in hexadecimal. @param {Buffer} state */
function describe(state) {
  const text = state.toString().replaceAll("\n", "\\n").replaceAll("\r", "\\r").replaceAll("\t", "\\t");
  return /[\p{Cc}\uFFFD]/u.test(text) ? state.toString("hex") : text;
}

/** @param {string} what @param {unknown} error */
function failed(what, error) {
  return new Error(`${what} failed: ${error instanceof Error ? error.message : String(error)}`);
}
