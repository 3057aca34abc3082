// What a node and `checkMachine` ask of a state machine, and how both encode and execute a command.

import { QuorateError } from "../../error.js";
import { hasDefaultParameter } from "./default-parameter.js";

/**
 * Where and when a command is executed. It is the same on every node, also after a restart.
 *
 * @typedef {object} ApplyContext
 * @property {number} index The index of the log entry. Concurrent commands can share an entry.
 * @property {number} position The position of the command in its entry, from 0.
 * @property {import("../../types.js").Micros} time The leader's time since the Unix epoch. It never goes back, and is 0
 *   for the commands in a log that precede the ID of the group, as those of Quorate 0.2.0 do.
 */
/**
 * The state machine to replicate. All methods must be synchronous, and `apply` must be deterministic.
 *
 * @template Command, Result
 * @typedef {object} StateMachine
 * @property {Apply<Command, Result>} apply Executes a command. Commands and results are JSON values. To reject
 *   a command, throw deterministically before you change the state. If your storage fails, throw a `QuorateError`
 *   with the code `storage-failed`, which stops this node.
 * @property {boolean} [usesContext] Whether `apply` gets the context as its second argument. It does by default.
 *   You must set this if the second parameter has a default value.
 * @property {() => Uint8Array} snapshot Serializes the whole state.
 * @property {(state: Uint8Array) => void} restore Replaces the state with a snapshot.
 */
/**
 * A state machine that writes and reads its snapshots in chunks. The node does not call `apply` meanwhile.
 *
 * @template Command, Result, Stream
 * @typedef {object} ChunkedStateMachine
 * @property {Apply<Command, Result>} apply As in `StateMachine`.
 * @property {boolean} [usesContext] As in `StateMachine`.
 * @property {() => Iterable<Uint8Array | string> | AsyncIterable<Uint8Array | string>} snapshotStream Yields the
 *   whole state. Strings are encoded as UTF-8.
 * @property {(stream: Stream) => Promise<unknown>} restoreStream Replaces the state with a snapshot. The stream has
 *   the same bytes, in chunks of other sizes.
 */
/**
 * A node passes the context. It is optional so that your own code can call `apply` without one.
 *
 * @template Command, Result
 * @typedef {{ apply(command: Command, context?: ApplyContext): Result }["apply"]} Apply
 */
/**
 * What `apply` returned or threw. With `executed`, it returned something that is not a JSON value.
 *
 * @typedef {{ value?: unknown, error?: string, executed?: true }} Answer
 */

export const ASYNCHRONOUS = "`machine.apply` must not be asynchronous";

/**
 * Returns a command as JSON, or throws if that would lose a part of it.
 *
 * @param {unknown} command
 * @returns {string}
 */
export function stringifyCommand(command) {
  let text;
  try {
    text = JSON.stringify(command, requireJson);
  } catch (error) {
    if (error instanceof RangeError) {
      throw new QuorateError("bad-argument", "the command is nested too deeply, or is too long: flatten or split it");
    }
    // This is how a cycle is reported.
    if (!(error instanceof TypeError)) throw error;
    throw new QuorateError("bad-argument", `a command must be a JSON value: ${error.message}`);
  }
  if (text === undefined) throw new QuorateError("bad-argument", "a command must be a JSON value");
  return text;
}

/**
 * A replacer for `JSON.stringify`, which has already called `toJSON`.
 *
 * @this {Record<string, unknown>} The object that holds the value.
 * @param {string} key @param {unknown} value
 */
function requireJson(key, value) {
  const found = value === null && this[key] instanceof Date ? "an invalid date" : describeNonJson(value);
  if (found === undefined) return value;
  const place = key === "" ? "it" : `its field \`${key}\``;
  throw new QuorateError(
    "bad-argument",
    `a command must be a JSON value, but ${place} is ${found}: convert that to a string, an array or a plain object`,
  );
}

/** Names a value that JSON cannot hold. It does not look inside arrays and objects. @param {unknown} value */
function describeNonJson(value) {
  switch (typeof value) {
    case "number":
      return Number.isFinite(value) ? undefined : String(value);
    case "object": {
      if (value === null || Array.isArray(value)) return undefined;
      // An instance of an ordinary class has this tag too. A `Map`, a `Set`, an `Error` or bytes have their own.
      const tag = Object.prototype.toString.call(value);
      return tag === "[object Object]" ? undefined : `of the type ${tag.slice("[object ".length, -1)}`;
    }
    case "bigint":
    case "function":
    case "symbol":
      return `a ${typeof value}`;
    default:
      return undefined;
  }
}

/**
 * Executes a command, and returns an `Answer` as JSON.
 *
 * @param {{ apply: Apply<any, unknown>, usesContext?: boolean }} machine
 * @param {unknown} command @param {ApplyContext} context
 */
export function execute(machine, command, context) {
  let executed;
  try {
    const value = machine.usesContext === false ? machine.apply(command) : machine.apply(command, context);
    executed = true;
    if (value instanceof Promise) throw new Error(ASYNCHRONOUS);
    return JSON.stringify({ value });
  } catch (error) {
    // Other nodes execute this command, so a rejection would lose it here.
    if (error instanceof QuorateError && error.is("storage-failed")) throw error;
    return JSON.stringify({ error: String(error instanceof Error ? error.message : error), executed });
  }
}

/** @param {string} answer An `Answer` as JSON. */
export function isError(answer) {
  return answer.startsWith('{"error"');
}

/** Throws unless `machine` is a state machine. @param {unknown} machine @param {string} name */
export function requireMachine(machine, name) {
  const methods = "snapshotStream" in Object(machine) ? ["snapshotStream", "restoreStream"] : ["snapshot", "restore"];
  const missing = ["apply", ...methods].find((method) => typeof Object(machine)[method] !== "function");
  if (missing) throw new QuorateError("bad-argument", `${name} must have a method \`${missing}\``);
  const { apply, usesContext } = Object(machine);
  if (typeof usesContext !== "boolean" && hasDefaultParameter(apply)) {
    throw new QuorateError(
      "bad-argument",
      `${name} must set \`usesContext\`, because the second parameter of its \`apply\` has a default value. ` +
        "Set it to true to pass the context there, or to false to keep the default. " +
        "If the group has run with Quorate 0.7.0, choose what its warning reported, or the nodes will diverge.",
    );
  }
}

/** Throws unless a state machine may put `chunk` into its snapshot. @param {unknown} chunk */
export function requireChunk(chunk) {
  if (typeof chunk === "string" || ArrayBuffer.isView(chunk)) return;
  throw new QuorateError("bad-argument", "a snapshot must consist of Uint8Arrays or strings");
}
