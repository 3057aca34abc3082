// What a node and `checkMachine` ask of a state machine, and how both encode and execute a command.

import { QuorateError } from "../../shared/error.js";
import { hasDefaultParameter } from "./default-parameter.js";
import { isManaged, requireState } from "./state.js";

/**
 * Where and when a command is executed. It is the same on every node, also after a restart.
 *
 * @typedef {object} ApplyContext
 * @property {number} index The index of the log entry. Concurrent commands can share an entry.
 * @property {number} position The position of the command in its entry, from 0.
 * @property {import("../../shared/types.js").Micros} time The leader's time since the Unix epoch. It never goes back,
 *   and is 0 for the commands in a log that precede the ID of the group, as those of Quorate 0.2.0 do.
 */
/**
 * A state machine whose `state` the node saves and restores. `apply` must be synchronous and deterministic. Apart from
 * methods, the machine may have no other fields than these.
 *
 * @template Command, Result
 * @typedef {object} ManagedStateMachine
 * @property {any} state All that `apply` changes: a plain object, an array, a `Map` or a `Set`. It may also contain
 *   dates, bytes and primitive values. The node restores this object in place, and those that it has at the start.
 * @property {Apply<Command, Result>} apply As in `StateMachine`.
 * @property {boolean} [usesContext] As in `StateMachine`.
 * @property {(state: Uint8Array) => void} [restore] Reads the snapshots of an earlier version of this machine, which
 *   had its own `snapshot`.
 */
/**
 * Any state machine that does not stream its snapshots.
 *
 * @template Command, Result
 * @typedef {StateMachine<Command, Result>
 *   | Omit<StateMachine<Command, Result>, "snapshot"> & { snapshot(): Promise<Uint8Array> }
 *   | ManagedStateMachine<Command, Result> & ThisType<any>} WholeStateMachine
 */
/**
 * A state machine with its own format for snapshots. `apply` must be synchronous and deterministic.
 *
 * @template Command, Result
 * @typedef {object} StateMachine
 * @property {Apply<Command, Result>} apply Executes a command. Commands and results are JSON values. To reject
 *   a command, throw deterministically before you change the state. If your storage fails, throw a `QuorateError`
 *   with the code `storage-failed`, which stops this node.
 * @property {boolean} [usesContext] Whether `apply` gets the context as its second argument. It does by default.
 *   You must set this if the second parameter has a default value.
 * @property {() => Uint8Array} snapshot Serializes the whole state.
 * @property {(state: Uint8Array) => void} restore Replaces the state with a snapshot. It may be asynchronous.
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
/**
 * @typedef {object} Outcome
 * @property {string} answer An `Answer` as JSON.
 * @property {string} compared What must be equal on all nodes. It omits messages, which vary with Node's version.
 */

const FAILED = "error";
const LOCAL_FAILURES = /^(ENOSPC|EDQUOT|EIO|EROFS|EMFILE|ENFILE|ENOMEM|SQLITE_(NOMEM|IOERR|CORRUPT|FULL)\w*)$/;
/** The numbers of the four results of SQLite above. */
const SQLITE_FAILURES = [7, 10, 11, 13];
export const ASYNCHRONOUS = "`machine.apply` must not be asynchronous";
const CHOOSE = "set `usesContext` to true to get the context there, or to false to keep the default value";

/** Says which part of a value JSON would lose. */
class NotJson extends Error {}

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
    if (error instanceof NotJson) {
      throw new QuorateError("bad-argument", `a command must be a JSON value, but ${error.message}`);
    }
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
  throw new NotJson(`${place} is ${found}: convert that to a string, an array or a plain object`);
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
 * Executes a command.
 *
 * @param {{ apply: Apply<any, unknown>, usesContext?: boolean }} machine
 * @param {unknown} command @param {ApplyContext} context
 * @returns {Outcome}
 */
export function execute(machine, command, context) {
  const { index, position, time } = context;
  let value;
  try {
    value = machine.usesContext === false ? machine.apply(command) : machine.apply(command, context);
  } catch (error) {
    // Other nodes execute this command, so a rejection would lose it here.
    if (error instanceof QuorateError && error.is("storage-failed")) throw error;
    if (isLocalFailure(error)) {
      const message = `\`apply\` failed: ${error.message}`;
      throw new QuorateError("storage-failed", message, undefined, undefined, { cause: error });
    }
    return failure(error);
  }
  // A bound or wrapped `apply` hides its default values from the check at the start. To acknowledge this command would
  // lose its writes. The node stops instead, and the corrected machine executes it from the log.
  if (machine.usesContext === undefined && machine.apply.length < 2 && hasChanged(context, index, position, time)) {
    const fault = "`apply` has written to its second parameter, which is the context and not the state";
    throw new QuorateError("bad-argument", `${fault}: ${CHOOSE}`);
  }
  if (value instanceof Promise) return failure(ASYNCHRONOUS, true);
  try {
    // A replacer halves the speed, and these values need none.
    const isPlain = value === undefined || typeof value === "string" || Number.isFinite(value);
    const text = JSON.stringify(value, isPlain ? undefined : requireJson);
    const answer = text === undefined ? "{}" : `{"value":${text}}`;
    return { answer, compared: answer };
  } catch (error) {
    return { ...failure(error, true), compared: lossyAnswer(value) };
  }
}

/** @param {ApplyContext} context @param {number} index @param {number} position @param {number} time */
function hasChanged(context, index, position, time) {
  for (const key in context) {
    if (key !== "index" && key !== "position" && key !== "time" && Object.hasOwn(context, key)) return true;
  }
  return context.index !== index || context.position !== position || context.time !== time;
}

/** Returns whether an error comes from this node's disk or memory. @param {unknown} error @returns {error is Error} */
function isLocalFailure(error) {
  const { code, errcode } = Object(error);
  // `node:sqlite` has one code for all errors. The lowest byte of `errcode` is SQLite's primary result code.
  if (code === "ERR_SQLITE_ERROR") return SQLITE_FAILURES.includes(errcode & 0xff);
  return typeof code === "string" && LOCAL_FAILURES.test(code);
}

/** @param {unknown} error @param {true} [executed] @returns {Outcome} */
export function failure(error, executed) {
  const answer = JSON.stringify({ error: String(error instanceof Error ? error.message : error), executed });
  return { answer, compared: FAILED };
}

/**
 * Returns what nodes compare for a result that JSON cannot hold. Quorate 0.9.0 sends the digest of this text, so with
 * any other, a rolling upgrade would look like a divergence.
 *
 * @param {unknown} value
 */
function lossyAnswer(value) {
  try {
    return JSON.stringify({ value });
  } catch {
    return FAILED;
  }
}

/** Throws unless `machine` is a state machine. @param {unknown} machine @param {string} name */
export function requireMachine(machine, name) {
  const own = "snapshotStream" in Object(machine) ? ["snapshotStream", "restoreStream"] : ["snapshot", "restore"];
  const methods = isManaged(Object(machine)) ? ["apply"] : ["apply", ...own];
  const missing = methods.find((method) => typeof Object(machine)[method] !== "function");
  const other = missing === "snapshot" ? ", or keep all of its data in an object `state`" : "";
  if (missing) throw new QuorateError("bad-argument", `${name} must have a method \`${missing}\`${other}`);
  if (isManaged(Object(machine))) requireState(Object(machine));
  const { apply, usesContext } = Object(machine);
  // A value such as 0 would be taken for `true`.
  if (usesContext !== undefined && typeof usesContext !== "boolean") {
    throw new QuorateError("bad-argument", `\`usesContext\` of ${name} must be true or false`);
  }
  // `apply(command, s = state)` would write to the context, and lose what it acknowledges.
  if (usesContext === undefined && hasDefaultParameter(apply)) {
    const fault = `${name} must set \`usesContext\`, because the second parameter of its \`apply\` has a default value`;
    throw new QuorateError("bad-argument", `${fault}: ${CHOOSE}`);
  }
}

/** Throws unless a state machine may put `chunk` into its snapshot. @param {unknown} chunk */
export function requireChunk(chunk) {
  // UTF-8 has no code for half of a surrogate pair, so the encoder would replace it.
  if (typeof chunk === "string" && !chunk.isWellFormed()) {
    const advice = "do not split a string inside a character; encode it first, and split its bytes";
    throw new QuorateError("bad-argument", `a string in the snapshot has half of a surrogate pair: ${advice}`);
  }
  if (typeof chunk === "string" || ArrayBuffer.isView(chunk)) return;
  throw new QuorateError("bad-argument", "a snapshot must consist of Uint8Arrays or strings");
}
