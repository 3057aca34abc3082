// Runs the program's state machine: executes commands, and writes and loads snapshots.

import { refuse } from "../../shared/hosting/checks.js";
import { ASYNCHRONOUS, execute, failure, requireChunk } from "./commands.js";
import { claimMachine } from "./reuse.js";
import { restoreWhole, snapshotWhole } from "./state.js";

const LENGTH_BYTES = 4;
const WRITE_BYTES = 256 << 10;
const UNREAD = "`restoreStream` has not read the snapshot: return a promise that resolves when the state is restored";
const BLOCKED = "raise `electionTimeout` on all nodes, or give a RaftNode `snapshotStream` and `restoreStream`";

const encoder = new TextEncoder();
const decoder = new TextDecoder();

export class Machine {
  #machine;
  #parts;
  #isAsync;
  #use;
  #options;

  /**
   * @param {import("./options.js").Options} options
   * @param {Pick<import("./peers.js").Parts, "host" | "files" | "signal">} parts
   */
  constructor(options, parts) {
    const { machine } = options;
    this.#options = options;
    this.#machine = machine;
    this.#parts = parts;
    this.#isAsync = Object.prototype.toString.call(machine.apply).startsWith("[object Async");
    this.#use = claimMachine(machine, parts.host.hasSnapshot);
  }

  /** Call it when the node has stopped, and no longer calls the machine. */
  release() {
    this.#use.release();
  }

  /**
   * Executes a JSON list of commands.
   *
   * @param {Uint8Array} list @param {number} index @param {number} time
   * @returns {import("../../quorate_host.js").Executed}
   */
  execute(list, index, time) {
    /** @type {unknown[]} */
    const commands = JSON.parse(text(list));
    this.#use.hasChanged = true;
    const outcomes = commands.map((command, position) => this.#apply(command, { index, position, time }));
    const differs = outcomes.some((it) => it.compared !== it.answer);
    const compared = differs ? outcomes.map((it) => it.compared).join() : undefined;
    return { answers: outcomes.map((it) => it.answer).join(), compared };
  }

  /** @param {unknown} command @param {import("./commands.js").ApplyContext} context */
  #apply(command, context) {
    return this.#isAsync ? failure(ASYNCHRONOUS) : execute(this.#machine, command, context);
  }

  /** @param {string} file @param {Uint8Array} sessions The session table, after its length. */
  async writeSnapshot(file, sessions) {
    const { host, files, signal } = this.#parts;
    const hash = files.store.hash();
    try {
      const size = await files.store.write(file, this.#serialize(sessions, hash));
      const digest = await hash.hex();
      if (!signal.aborted) host.snapshotWritten(size, digest);
    } catch (error) {
      if (!signal.aborted) host.abandonSnapshot(String(error));
    }
  }

  /**
   * Yields the sessions and the state. Each piece overwrites the last.
   *
   * @param {Uint8Array} sessions
   * @param {import("./snapshots.js").Hash} hash Receives the state without the sessions.
   */
  async *#serialize(sessions, hash) {
    const machine = this.#machine;
    yield sessions;
    const chunks = "snapshotStream" in machine ? machine.snapshotStream() : [await this.#snapshotWhole(machine)];
    for await (const piece of pack(chunks)) {
      this.#parts.signal.throwIfAborted();
      hash.update(piece);
      yield piece;
    }
  }

  /** Warns if the snapshot keeps the node silent for too long. @param {import("./state.js").Whole} machine */
  #snapshotWhole(machine) {
    const start = performance.now();
    const snapshot = snapshotWhole(machine);
    const [took, timeout] = [performance.now() - start, this.#options.electionTimeout / 1000];
    // No election depends on a node that has not started.
    if (took > timeout && this.#parts.host.status().appliedIndex > 0) {
      const fault = `a snapshot has blocked this node for ${Math.ceil(took)} ms, longer than the election timeout`;
      this.#options.warn(`${fault} of ${timeout} ms, so a leader may be replaced each time: ${BLOCKED}`);
    }
    return snapshot;
  }

  /** Replaces the sessions and the state with a stored snapshot. @param {number} index */
  restore(index) {
    const { host, files, signal } = this.#parts;
    return files.read(index, async (snapshot) => {
      await snapshot.verify();
      const { buffer, byteOffset } = await snapshot.read(0, LENGTH_BYTES);
      const length = new DataView(buffer, byteOffset).getUint32(0);
      const sessions = await snapshot.read(LENGTH_BYTES, length);
      await this.#restoreState(snapshot, LENGTH_BYTES + length);
      if (!signal.aborted) host.restored(index, snapshot.size, sessions);
    });
  }

  /** @param {import("./snapshots.js").SnapshotReader} snapshot @param {number} start */
  async #restoreState(snapshot, start) {
    const machine = this.#machine;
    const isUnused = !this.#use.hasChanged;
    this.#use.hasChanged = true;
    if ("snapshotStream" in machine) {
      const stream = snapshot.stream?.(start);
      try {
        await machine.restoreStream(stream);
        // Listeners of the stream would never run, and the node would continue without its state.
        refuse(snapshot.size > start && !stream?.readableDidRead, UNREAD);
      } finally {
        stream?.destroy();
      }
    } else await restoreWhole(machine, await snapshot.read(start, snapshot.size - start), isUnused);
  }
}

/** Decodes UTF-8. @param {Uint8Array} bytes */
export function text(bytes) {
  return decoder.decode(bytes);
}

/**
 * Joins small chunks and splits large ones, so that there are few writes and none blocks the node for long.
 *
 * @param {Iterable<Uint8Array | string> | AsyncIterable<Uint8Array | string>} chunks
 */
async function* pack(chunks) {
  const buffer = new Uint8Array(WRITE_BYTES);
  let used = 0;
  for await (const chunk of chunks) {
    requireChunk(chunk);
    // A UTF-16 code unit takes at most three bytes. If the string is sure to fit, it needs no buffer of its own.
    if (typeof chunk === "string" && used + 3 * chunk.length < buffer.length) {
      used += encoder.encodeInto(chunk, buffer.subarray(used)).written;
      continue;
    }
    const bytes = typeof chunk === "string" ? encoder.encode(chunk) : view(chunk);
    for (let at = 0; at < bytes.length; ) {
      const part = bytes.subarray(at, at + buffer.length - used);
      buffer.set(part, used);
      at += part.length;
      used = (used + part.length) % buffer.length;
      if (used === 0) yield buffer;
    }
  }
  yield buffer.subarray(0, used);
}

/** @param {ArrayBufferView} bytes */
function view({ buffer, byteOffset, byteLength }) {
  return new Uint8Array(buffer, byteOffset, byteLength);
}
