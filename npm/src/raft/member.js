// Raft and its sessions: the generated classes, behind the guards that generated code does not have.

import load, * as generated from "../quorate_raft.js";
import { QuorateError } from "../shared/error.js";
import { refuseFreed } from "../shared/freed.js";
import { Module } from "../shared/module.js";

export const module = new Module(load);

/**
 * One member of a Raft group, without I/O. You provide networking, storage and timers.
 *
 * Pass each message, timer tick and request to `step`, perform the effects that it returns, and report finished work
 * with further steps. For a complete node with files and sockets, use `RaftNode` from `quorate/raft/node`.
 *
 * @example
 * import { init, Raft, type RaftInput } from "quorate/raft";
 *
 * await init();
 * const raft = new Raft({ id: 1, voters: [1] });
 * const payload = new TextEncoder().encode("hello");
 * const queue: RaftInput[] = [{ do: "campaign" }];
 * for (const input of queue) {
 *   const { persist, committed, role } = raft.step(input); // With more voters, also deliver the messages in `send`.
 *   if (persist) queue.push({ do: "persisted", io: persist.io }); // First append `persist.record` to a file, and sync.
 *   for (const { index, payload } of committed) {
 *     if (payload) console.log(new TextDecoder().decode(payload)); // hello
 *     queue.push({ do: "applied", index });
 *   }
 *   if (role === "leader") queue.push({ do: "propose", payload });
 * }
 */
export class Raft extends generated.Raft {
  /**
   * Creates a member from its own journal, which does not record whose it is. Omit `disk` for a new member. Then call
   * `step({ do: "tick" })`.
   *
   * A damaged journal throws `bad-bytes` with the offset in `error.byte`. Do not truncate it and restart: the member
   * could lose votes or entries that it has acknowledged.
   *
   * @param {import("./types.js").RaftConfig} config
   * @param {Uint8Array} [disk]
   * @param {import("../shared/types.js").Micros} [now] By default `Math.floor(performance.now() * 1000)`. If you pass
   *   your own time, pass the same monotonic clock to every `step`. Otherwise the timers never fire.
   */
  constructor(config, disk, now) {
    module.require("new Raft");
    super(config, disk, now);
  }
}

/**
 * A table of client sessions, which makes each command execute at most once. It is part of the replicated state.
 *
 * A client opens a session, numbers its commands from 1, and resends a command that gets no reply. Every member passes
 * every committed payload to `apply`. A duplicate receives the stored reply.
 *
 * @example
 * import { init, Sessions } from "quorate/raft";
 *
 * await init();
 * const sessions = new Sessions();
 * const execute = (command: Uint8Array) => command;
 * sessions.apply(1, Sessions.openPayload(), execute); // The index of this entry becomes the session ID.
 *
 * const call = Sessions.callPayload({ session: 1, sequence: 1, command: Uint8Array.of(7) });
 * console.log(sessions.apply(2, call, execute).outcome); // executed
 * console.log(sessions.apply(3, call, execute).outcome); // repeated
 */
export class Sessions extends generated.Sessions {
  /** @param {import("./types.js").SessionLimits} [limits] The same on all members. */
  constructor(limits) {
    module.require("new Sessions");
    super(limits);
  }

  /** Returns the payload that opens a session. The index of its log entry becomes the session ID. */
  static openPayload() {
    module.require("Sessions.openPayload");
    return super.openPayload();
  }

  /**
   * Returns the payload of a command in a session.
   *
   * @param {import("./types.js").SessionCall} call
   */
  static callPayload(call) {
    module.require("Sessions.callPayload");
    return super.callPayload(call);
  }

  /**
   * Returns the payload that closes a session.
   *
   * @param {number} session
   */
  static closePayload(session) {
    module.require("Sessions.closePayload");
    return super.closePayload(session);
  }

  /**
   * Loads the result of `encode`.
   *
   * @param {Uint8Array} bytes
   * @returns {Sessions}
   */
  static decode(bytes) {
    module.require("Sessions.decode");
    return Object.setPrototypeOf(super.decode(bytes), Sessions.prototype);
  }
}

refuseFreed(generated.Raft, (raft) => raft.status());
refuseFreed(generated.Sessions, () => {
  throw new QuorateError("bad-argument", "Sessions cannot be converted to JSON: use `encode()`");
});
