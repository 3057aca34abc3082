// The replicated state: the machine of the program, and the sessions that keep a command from being executed twice.
//
// An entry of the log has a mark, by which the node that proposed it recognises it, and a payload of a session. The
// command in it is a list of the program's commands, as JSON; so is the reply.

import { Sessions } from "../member.js";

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

export const MARK_BYTES = 8;

/** @template Command, Result */
export class Replicated {
  #machine;
  #sessions = new Sessions({ maxSessions: 10_000 });
  /** The last index that was applied. */
  index = 0;

  /** @param {StateMachine<Command, Result>} machine */
  constructor(machine) {
    this.#machine = machine;
  }

  /**
   * Applies an entry.
   *
   * @param {number} index
   * @param {Uint8Array} [payload] Nothing if the entry is one of the kernel.
   * @returns {{ mark: string, outcome: import("../types.js").SessionOutcome } | undefined}
   */
  apply(index, payload) {
    this.index = index;
    if (!payload) return undefined;
    const entry = Buffer.from(payload.buffer, payload.byteOffset, payload.length);
    const outcome = this.#sessions.apply(index, entry.subarray(MARK_BYTES), (commands) => {
      /** @type {Command[]} */
      const list = JSON.parse(Buffer.from(commands).toString());
      return Buffer.from(`[${list.map((command) => this.#execute(command)).join()}]`);
    });
    return { mark: entry.toString("hex", 0, MARK_BYTES), outcome };
  }

  /** @param {Command} command @returns {string} An `Answer` as JSON. */
  #execute(command) {
    try {
      const value = this.#machine.apply(command);
      if (value instanceof Promise) throw new Error("`machine.apply` must not be asynchronous");
      return JSON.stringify({ value });
    } catch (error) {
      return JSON.stringify({ error: error instanceof Error ? error.message : String(error) });
    }
  }

  /**
   * The state with its sessions; nothing before the first entry.
   *
   * @returns {Uint8Array}
   */
  snapshot() {
    const [sessions, state] = [this.#sessions.encode(), this.#machine.snapshot()];
    const head = Buffer.alloc(4);
    head.writeUInt32BE(sessions.length);
    return Buffer.concat([head, sessions, state]);
  }

  /**
   * Takes over what `snapshot` returned; nothing if that was before the first entry.
   *
   * @param {number} index @param {Uint8Array} [state]
   */
  restore(index, state = new Uint8Array()) {
    this.index = index;
    if (state.length === 0) return;
    const bytes = Buffer.from(state.buffer, state.byteOffset, state.length);
    const end = 4 + bytes.readUInt32BE();
    const sessions = Sessions.decode(bytes.subarray(4, end));
    this.#machine.restore(bytes.subarray(end));
    this.#sessions.free();
    this.#sessions = sessions;
  }
}
