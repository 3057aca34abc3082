// Runs the program's state machine: executes commands, and writes and loads snapshots.

import { createHash } from "node:crypto";
import { Readable } from "node:stream";
import { isAsyncFunction } from "node:util/types";

import { ASYNCHRONOUS, execute, isError, requireChunk } from "./commands.js";

const LENGTH_BYTES = 4;
const WRITE_BYTES = 256 << 10;
const READ_BYTES = 64 << 10;

export class Machine {
  #machine;
  #parts;
  #isAsync;

  /**
   * @param {import("./options.js").Options["machine"]} machine
   * @param {Pick<import("./peers.js").Parts, "host" | "files" | "signal">} parts
   */
  constructor(machine, parts) {
    this.#machine = machine;
    this.#parts = parts;
    this.#isAsync = isAsyncFunction(machine.apply);
  }

  /**
   * Executes a JSON list of commands. Nodes do not compare error messages, which vary with Node's version.
   *
   * @param {Uint8Array} list @param {number} index @param {number} time
   * @returns {import("../../quorate_host.js").Executed}
   */
  execute(list, index, time) {
    /** @type {unknown[]} */
    const commands = JSON.parse(text(list));
    const answers = commands.map((command, position) => this.#apply(command, { index, position, time }));
    const compared = answers.some(isError) ? answers.map((it) => (isError(it) ? "error" : it)).join() : undefined;
    return { answers: answers.join(), compared };
  }

  /** Returns an `Answer` as JSON. @param {unknown} command @param {import("./commands.js").ApplyContext} context */
  #apply(command, context) {
    return this.#isAsync ? JSON.stringify({ error: ASYNCHRONOUS }) : execute(this.#machine, command, context);
  }

  /** @param {string} file @param {Uint8Array} sessions The session table, after its length. */
  async writeSnapshot(file, sessions) {
    const [{ host, files, signal }, hash] = [this.#parts, createHash("sha256")];
    try {
      const size = await files.write(file, this.#serialize(sessions, hash));
      if (!signal.aborted) host.snapshotWritten(size, hash.digest("hex"));
    } catch (error) {
      if (!signal.aborted) host.abandonSnapshot(String(error));
    }
  }

  /**
   * Yields the sessions and the state. Each piece overwrites the last.
   *
   * @param {Uint8Array} sessions @param {import("node:crypto").Hash} hash Receives the state without the sessions.
   */
  async *#serialize(sessions, hash) {
    const machine = this.#machine;
    yield sessions;
    for await (const piece of pack("snapshotStream" in machine ? machine.snapshotStream() : [machine.snapshot()])) {
      this.#parts.signal.throwIfAborted();
      hash.update(piece);
      yield piece;
    }
  }

  /** Replaces the sessions and the state with a stored snapshot. @param {number} index */
  restore(index) {
    const { host, files, signal } = this.#parts;
    return files.read(index, async (snapshot) => {
      await snapshot.verify();
      const length = (await snapshot.fill(Buffer.alloc(LENGTH_BYTES), 0)).readUInt32BE();
      const sessions = await snapshot.fill(Buffer.alloc(length), LENGTH_BYTES);
      await this.#restoreState(snapshot, LENGTH_BYTES + length);
      if (!signal.aborted) host.restored(index, snapshot.size, sessions);
    });
  }

  /** @param {import("./snapshot-files.js").SnapshotReader} snapshot @param {number} start */
  async #restoreState(snapshot, start) {
    const machine = this.#machine;
    if ("snapshotStream" in machine) {
      const stream = Readable.from(copies(snapshot.pieces(start, READ_BYTES)), { objectMode: false });
      try {
        await machine.restoreStream(stream);
      } finally {
        stream.destroy();
      }
    } else machine.restore(await snapshot.fill(Buffer.alloc(snapshot.size - start), start));
  }
}

/** Decodes UTF-8. @param {Uint8Array} bytes */
export function text(bytes) {
  return view(bytes).toString();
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
    requireChunk(chunk);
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
