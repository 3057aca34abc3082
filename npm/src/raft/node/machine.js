// The replicated state: the program's state machine, and the sessions that keep a command from being executed twice.
//
// A log entry holds a mark, by which the node that proposed it recognises it, and a session payload. The command in it
// is a JSON list of the program's commands. The reply is a JSON list of answers.

import { Readable } from "node:stream";
import { isAsyncFunction } from "node:util/types";

import { Sessions } from "../member.js";
import { refuse } from "./options.js";

/**
 * The state machine to replicate. All methods must be synchronous, and `apply` must be deterministic.
 *
 * @template Command, Result
 * @typedef {object} StateMachine
 * @property {(command: Command) => Result} apply Executes a command. Commands and results are JSON values. To reject
 *   a command, throw deterministically before you change the state.
 * @property {() => Uint8Array} snapshot Serializes the whole state.
 * @property {(state: Uint8Array) => void} restore Replaces the state with a snapshot.
 */
/**
 * A state machine that writes and reads its snapshots in chunks. The node does not call `apply` meanwhile.
 *
 * @template Command, Result
 * @typedef {object} StreamingStateMachine
 * @property {(command: Command) => Result} apply As in `StateMachine`.
 * @property {() => Iterable<Uint8Array | string> | AsyncIterable<Uint8Array | string>} snapshotStream Yields the
 *   whole state. Strings are encoded as UTF-8.
 * @property {(stream: Readable) => Promise<unknown>} restoreStream Replaces the state with a snapshot. The stream has
 *   the same bytes, in chunks of other sizes.
 */
/** @typedef {{ value?: unknown, error?: string, executed?: true }} Answer */

export const MARK_BYTES = 8;
const LENGTH_BYTES = 4;
const WRITE_BYTES = 256 << 10;
const READ_BYTES = 64 << 10;
const ASYNCHRONOUS = "`machine.apply` must not be asynchronous";

/** @template Command, Result */
export class Replicated {
  #machine;
  #isAsync;
  #sessions = new Sessions({ maxSessions: 10_000 });

  /** @param {StateMachine<Command, Result> | StreamingStateMachine<Command, Result>} machine */
  constructor(machine) {
    this.#machine = machine;
    this.#isAsync = isAsyncFunction(machine.apply);
  }

  /**
   * Applies an entry. `results` must be equal on all nodes, so it omits error messages, which vary with Node's version.
   *
   * @param {number} index @param {Uint8Array} entry
   */
  apply(index, entry) {
    let results = "";
    const outcome = this.#sessions.apply(index, entry.subarray(MARK_BYTES), (bytes) => {
      /** @type {Command[]} */
      const commands = JSON.parse(view(bytes).toString());
      const answers = commands.map((command) => this.#execute(command));
      results = answers.map((answer) => (answer.startsWith('{"error"') ? "error" : answer)).join();
      return Buffer.from(`[${answers.join()}]`);
    });
    return { mark: view(entry).toString("hex", 0, MARK_BYTES), outcome, results };
  }

  /** @param {Command} command @returns {string} An `Answer` as JSON. */
  #execute(command) {
    if (this.#isAsync) return JSON.stringify({ error: ASYNCHRONOUS });
    let executed;
    try {
      const value = this.#machine.apply(command);
      executed = true;
      if (value instanceof Promise) throw new Error(ASYNCHRONOUS);
      return JSON.stringify({ value });
    } catch (error) {
      return JSON.stringify({ error: String(error instanceof Error ? error.message : error), executed });
    }
  }

  /**
   * Yields the sessions and the state. Each piece overwrites the last.
   *
   * @param {import("node:crypto").Hash} hash Receives the state without the sessions.
   * @returns {AsyncGenerator<Buffer>}
   */
  async *snapshot(hash) {
    const [machine, sessions, length] = [this.#machine, this.#sessions.encode(), Buffer.alloc(LENGTH_BYTES)];
    length.writeUInt32BE(sessions.length);
    yield Buffer.concat([length, sessions]);
    for await (const piece of pack("snapshotStream" in machine ? machine.snapshotStream() : [machine.snapshot()])) {
      hash.update(piece);
      yield piece;
    }
  }

  /** Replaces the sessions and the state. @param {import("./snapshot-files.js").SnapshotReader} snapshot */
  async restore(snapshot) {
    await snapshot.verify();
    const length = (await snapshot.fill(Buffer.alloc(LENGTH_BYTES), 0)).readUInt32BE();
    const sessions = Sessions.decode(await snapshot.fill(Buffer.alloc(length), LENGTH_BYTES));
    const [machine, start] = [this.#machine, LENGTH_BYTES + length];
    if ("snapshotStream" in machine) {
      const stream = Readable.from(copies(snapshot.pieces(start, READ_BYTES)), { objectMode: false });
      try {
        await machine.restoreStream(stream);
      } finally {
        stream.destroy();
      }
    } else machine.restore(await snapshot.fill(Buffer.alloc(snapshot.size - start), start));
    this.#sessions.free();
    this.#sessions = sessions;
  }
}

/**
 * Joins small chunks and splits large ones, so that there are few writes and none blocks the node for long.
 *
 * @param {Iterable<Uint8Array | string> | AsyncIterable<Uint8Array | string>} chunks
 */
async function* pack(chunks) {
  const buffer = Buffer.allocUnsafe(WRITE_BYTES);
  let used = 0;
  for await (const chunk of chunks) {
    refuse(typeof chunk !== "string" && !ArrayBuffer.isView(chunk), "a snapshot must consist of Uint8Arrays or strings");
    // A UTF-16 code unit takes at most three bytes. If the string is sure to fit, it needs no buffer of its own.
    if (typeof chunk === "string" && used + 3 * chunk.length < buffer.length) {
      used += buffer.write(chunk, used);
      continue;
    }
    const bytes = typeof chunk === "string" ? Buffer.from(chunk) : view(chunk);
    for (let at = 0; at < bytes.length; ) {
      const copied = bytes.copy(buffer, used, at);
      at += copied;
      used = (used + copied) % buffer.length;
      if (used === 0) yield buffer;
    }
  }
  yield buffer.subarray(0, used);
}

/** @param {AsyncIterable<Uint8Array>} pieces */
async function* copies(pieces) {
  for await (const piece of pieces) yield Buffer.from(piece);
}

/** @param {Uint8Array} bytes */
function view({ buffer, byteOffset, byteLength }) {
  return Buffer.from(buffer, byteOffset, byteLength);
}
