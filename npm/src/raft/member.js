// Raft and its sessions: the generated classes, behind the guards that generated code does not have.

import load, * as generated from "../quorate_raft.js";
import { QuorateError } from "../error.js";
import { refuseFreed } from "../freed.js";
import { Module } from "../module.js";

export const module = new Module(load);

/** @inheritdoc */
export class Raft extends generated.Raft {
  /**
   * Creates a member from its journal. Omit `disk` for a new member. Then call `step({ do: "tick" })`. `now` is in
   * microseconds.
   *
   * A damaged journal throws `bad-bytes` with the offset in `error.byte`. Do not truncate it and restart: the member
   * could lose votes or entries that it has acknowledged.
   *
   * @param {import("./types.js").RaftConfig} config
   * @param {Uint8Array} [disk]
   * @param {import("../types.js").Micros} [now] By default the time of `performance.now()`.
   */
  constructor(config, disk, now) {
    module.require("new Raft");
    super(config, disk, now);
  }
}

/** @inheritdoc */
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
