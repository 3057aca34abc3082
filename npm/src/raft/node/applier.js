// Applies the committed log to the state machine, and pauses for snapshots. Replication continues during a pause.
//
// Snapshots are taken at checkpoint entries, so that all nodes take them at the same index and can compare them. A
// checkpoint closes a session that cannot exist, which has no effect on a node that predates checkpoints.

import { createHash } from "node:crypto";

import { Sessions } from "../member.js";
import { MARK_BYTES, Replicated } from "./machine.js";

/** The approximate size of an entry in the journal, apart from its payload. */
const ENTRY_OVERHEAD = 64;
/** The log may always grow by this fraction of the last snapshot. It trades memory for disk writes. */
const LOG_SHARE = 1 / 4;
/** The log that a leader keeps for a member that is catching up, unless the snapshot is larger. */
const CATCH_UP_BYTES = 64 << 20;

/**
 * @typedef {object} Parts
 * @property {import("./kernel.js").Kernel} kernel
 * @property {import("./journal.js").Journal} journal
 * @property {import("./snapshot-files.js").SnapshotFiles} files
 * @property {import("./clients.js").Clients} clients
 * @property {import("./audit.js").Audit} audit
 * @property {AbortSignal} signal Aborted when the node stops.
 * @property {() => void} schedule Requests a turn.
 * @property {(error: unknown) => void} fail
 */

export class Applier {
  #parts;
  #state;
  #snapshotBytes;
  #routineCheckpoint = Buffer.from(Sessions.closePayload(0));
  #forcedCheckpoint = Buffer.from(Sessions.closePayload(1));
  /** The last applied index. */
  index = 0;
  isPaused = false;
  /** The index of a leader's snapshot that the state machine does not have yet. @type {number | undefined} */
  #installed;
  /** The size of the last snapshot, and of the entries since. */
  #size = 0;
  #growth = 0;
  #isCheckpointProposed = false;
  /** Resolves when the last snapshot is durable and the log is compacted. */
  #saved = Promise.resolve();
  #restored = Promise.resolve();

  /** @param {import("./options.js").Options} options @param {Parts} parts */
  constructor({ machine, snapshotBytes }, parts) {
    this.#parts = parts;
    this.#state = new Replicated(machine);
    this.#snapshotBytes = snapshotBytes;
  }

  /** Whether the state is being replaced, and must not be read. */
  get isRestoring() {
    return this.#installed !== undefined;
  }

  get #threshold() {
    return Math.max(this.#snapshotBytes, this.#size * LOG_SHARE);
  }

  /** Loads a stored snapshot. The one at index 0 is the initial state. @param {number} index */
  async restore(index) {
    if (index === 0) return;
    await this.#parts.files.read(index, async (snapshot) => {
      await this.#state.restore(snapshot);
      [this.index, this.#size, this.#growth] = [index, snapshot.size, 0];
    });
  }

  /** Applies what it can, and returns whether it has reported progress. @param {import("./kernel.js").Turn} turn */
  advance({ installed, committed }) {
    if (installed) this.#installed = installed;
    if (this.#installed && !this.isPaused) this.#restored = this.#install(this.#installed).catch(this.#parts.fail);
    if (this.isPaused || this.index >= committed) return false;
    const { kernel, clients, signal } = this.#parts;
    while (this.index < committed && !this.isPaused && !signal.aborted) {
      this.index += 1;
      const entry = kernel.command(this.index);
      if (entry) this.#apply(entry);
    }
    kernel.applied(this.index);
    if (this.#growth > this.#threshold && !this.#isCheckpointProposed) {
      this.#isCheckpointProposed = true;
      void clients.submit(this.#routineCheckpoint).then(() => (this.#isCheckpointProposed = false));
    }
    return true;
  }

  /** Makes every node take a snapshot, and resolves when this node's is durable. */
  async checkpoint() {
    await this.#parts.clients.submit(this.#forcedCheckpoint);
    await this.#saved;
  }

  /** Waits for a restore in flight, so that the state does not change after the node has closed. */
  close() {
    return this.#restored;
  }

  /** @param {Uint8Array} entry */
  #apply(entry) {
    const { mark, outcome, results } = this.#state.apply(this.index, entry);
    if (results) this.#parts.audit.record("result", this.index, results);
    this.#parts.clients.applied(mark, outcome);
    const payload = entry.subarray(MARK_BYTES);
    const isForced = this.#forcedCheckpoint.equals(payload);
    if (!isForced && !this.#routineCheckpoint.equals(payload)) this.#growth += entry.length + ENTRY_OVERHEAD;
    // Several nodes propose a routine checkpoint at about the same time. Only the first finds enough growth.
    else if (isForced || this.#growth > this.#threshold / 2) this.#saved = this.#save().catch(this.#parts.fail);
  }

  async #save() {
    const { files, kernel, audit, signal } = this.#parts;
    const [index, hash] = [this.index, createHash("sha256")];
    this.isPaused = true;
    this.#growth = 0;
    await this.#saved;
    signal.throwIfAborted();
    await files.write(index, this.#serialize(hash));
    audit.record("snapshot", index, hash.digest("hex"));
    signal.throwIfAborted();
    kernel.compact(index, this.#snapshotBytes * LOG_SHARE, Math.max(CATCH_UP_BYTES, this.#size));
    await this.#freeDisk(index);
  }

  /** Yields the snapshot, and ends the pause before the file is synced. @param {import("node:crypto").Hash} hash */
  async *#serialize(hash) {
    this.#size = 0;
    for await (const piece of this.#state.snapshot(hash)) {
      this.#parts.signal.throwIfAborted();
      this.#size += piece.length;
      yield piece;
    }
    this.#resume();
  }

  /** @param {number} index */
  async #install(index) {
    this.isPaused = true;
    await this.restore(index);
    this.#parts.signal.throwIfAborted();
    if (this.#installed === index) this.#installed = undefined;
    this.#parts.clients.jumped();
    this.#resume();
    this.#freeDisk(index).catch(this.#parts.fail);
  }

  #resume() {
    this.isPaused = false;
    this.#parts.schedule();
  }

  /** Removes what the snapshot at `index` has made unnecessary. @param {number} index */
  async #freeDisk(index) {
    await this.#parts.journal.rewrite();
    if (!this.#parts.signal.aborted) await this.#parts.files.removeBefore(index);
  }
}
