// The generated class, behind the guards that generated code does not have.

import load, * as generated from "../../quorate_replica.js";
import { QuorateError } from "../../shared/error.js";
import { refuseFreed } from "../../shared/freed.js";
import { concatenate } from "../../shared/hosting/browser/bytes.js";
import { Module } from "../../shared/module.js";

export const module = new Module(load);

/**
 * Tags on objects, replicated between the members of a group. You provide networking, storage and a timer.
 * `quorate/replica/browser` and `quorate/replica/node` have hosts that provide them.
 *
 * Every member accepts edits, also while the others are away. It prunes a tombstone once all members have stored it.
 *
 * @example
 * import { init, TagReplica } from "quorate/replica";
 *
 * await init();
 * const tags = new TagReplica({ group: "photos", node: 1, members: [1, 2] });
 * tags.add("photo-7", "red");
 * console.log(tags.of("photo-7").join()); // red
 *
 * const { persist } = tags.step({ do: "tick" }); // Also deliver the messages in `send`, after every step.
 * if (persist) tags.step({ do: "persisted", io: persist.io }); // First write `persist.bytes` to a file, and sync.
 * await tags.whenDurable();
 */
export class TagReplica extends generated.TagReplica {
  #durableIo = 0;
  /** The callers of `whenDurable`, oldest first. @type {{ io: number, resolve(): void }[]} */
  #waiting = [];
  /** The callers of `whenReplicated`, oldest first. @type {{ wait: number, resolve(): void }[]} */
  #replicating = [];

  /**
   * Starts a member from `options.saved`, or without any tags. A damaged file throws `bad-bytes`.
   *
   * @param {import("./types.js").TagReplicaOptions} options
   * @param {import("../../shared/types.js").Micros} [now] The system clock by default. If you pass your own time, pass
   *   it to every `step` too.
   */
  constructor(options, now) {
    module.require("new TagReplica");
    super(options, now);
  }

  /**
   * Drops the damaged record from a member's file. It throws `bad-bytes` if the file would still not open.
   *
   * @param {Uint8Array} saved
   * @returns {{ saved: Uint8Array, dropped: Uint8Array }} The file without that record, and the record, which is empty
   *   if there is no damage.
   */
  static recover(saved) {
    module.require("TagReplica.recover");
    const [start, end] = generated.damagedRecord(saved);
    return { saved: concatenate([saved.subarray(0, start), saved.subarray(end)]), dropped: saved.subarray(start, end) };
  }

  /**
   * Processes one input. Returns its effects, and those of the edits since the last step.
   *
   * @override
   * @param {import("./types.js").TagInput} input
   * @param {import("../../shared/types.js").Micros} [now] The system clock by default.
   * @returns {import("./types.js").TagEffects}
   */
  step(input, now) {
    const effects = super.step(input, now);
    if (input.do === "persisted") {
      this.#durableIo = input.io;
      const later = this.#waiting.findIndex(({ io }) => io > input.io);
      for (const { resolve } of this.#waiting.splice(0, later < 0 ? Infinity : later)) resolve();
    }
    if (this.#replicating.length > 0) {
      const ended = generated.lastEndedWait(this);
      const later = this.#replicating.findIndex(({ wait }) => wait > ended);
      for (const { resolve } of this.#replicating.splice(0, later < 0 ? Infinity : later)) resolve();
    }
    return effects;
  }

  /**
   * Resolves once all edits so far are in this member's file. That needs further steps, and no other member.
   *
   * @returns {Promise<void>}
   */
  async whenDurable() {
    const io = this.lastIo;
    if (io > this.#durableIo) await new Promise((resolve) => this.#waiting.push({ io, resolve: () => resolve(io) }));
  }

  /**
   * Resolves once every member has reported, after this call, that it has stored everything that this one holds now.
   * That needs further steps, and a write.
   *
   * @returns {Promise<void>}
   */
  async whenReplicated() {
    const wait = generated.beginWait(this);
    await new Promise((resolve) => this.#replicating.push({ wait, resolve: () => resolve(wait) }));
  }
}

refuseFreed(generated.TagReplica, () => {
  throw new QuorateError("bad-argument", "a TagReplica cannot be converted to JSON: use `objects()` and `of(object)`");
});
