// Drives a `TagReplica`, which makes all decisions: performs its effects, and runs its timer.

import { QuorateError } from "../../../shared/error.js";
import { deliverTo } from "../../../shared/hosting/events.js";
import { throttled } from "../../../shared/hosting/warnings.js";
import { metricsOf, seal, takeEvent } from "../../../quorate_replica.js";
import { TagReplica } from "../replica.js";
import { DROPPED, keep, readFile, writeFile } from "./file.js";
import { Links } from "./links.js";
import { Listeners } from "./listeners.js";

/** The longest time between two ticks, in milliseconds. A tick notices that the clock was set back. */
const LONGEST_WAIT = 1_000;

/**
 * @typedef {import("../types.js").TagChange} TagChange
 * @typedef {import("../../../shared/hosting/storage.js").HostStorage} HostStorage
 * @typedef {{ open(): Promise<void> | void, close(): Promise<void> | void }} Network
 * @typedef {object} DriverOptions
 * @property {string} group
 * @property {number} id
 * @property {readonly number[]} members
 * @property {number | undefined} [syncInterval]
 * @property {number | undefined} [maxTombstones]
 * @property {(text: string) => void} warn
 * @property {import("../../../shared/hosting/events.js").Listeners["onEvent"]} [onEvent]
 */

export class Driver {
  #replica;
  #storage;
  #links;
  #warn;
  #deliver;
  /** @type {Network | undefined} */
  #network;
  /** @type {Listeners<TagChange[]>} */
  listeners = new Listeners();
  /** The changes that the listeners have not heard of. @type {TagChange[]} */
  #changes = [];
  /** The end of the write in flight. @type {Promise<void> | undefined} */
  #writing;
  /** The torn end of the file, while there is no copy of it. @type {Uint8Array | undefined} */
  #unkept;
  /** The number of the last write that was requested. */
  #lastIo = 0;
  /**
   * The callers of `whenDurable`, by the write that they wait for.
   *
   * @type {{ inFlight?: PromiseWithResolvers<void>, next?: PromiseWithResolvers<void> }}
   */
  #waiting = {};
  /** The callers of `whenReplicated`. @type {Set<PromiseWithResolvers<void>>} */
  #replicating = new Set();
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #timer;
  /** The time of the next sync round, in milliseconds. */
  #dueAt = Infinity;
  #isScheduled = false;
  /** Why it takes no more calls and messages. @type {unknown} */
  #refusal;
  #isStopped = false;
  /** @type {PromiseWithResolvers<void>} */
  #stopped = Promise.withResolvers();

  /**
   * Starts from the file in `storage`. The driver closes the storage when it stops, or fails to start.
   *
   * @param {DriverOptions} options @param {HostStorage} storage @param {(links: Links) => Network} [connect]
   */
  static async open(options, storage, connect) {
    let driver;
    try {
      const saved = await readFile(storage);
      driver = new Driver(options, storage, saved);
      if (saved) await driver.#keepTornEnd(saved);
      driver.#network = connect?.(driver.#links);
      await driver.#network?.open();
      driver.#step({ do: "tick" });
      await driver.whenDurable();
      return driver;
    } catch (error) {
      await (driver ? driver.close() : storage.close());
      throw error;
    }
  }

  /** @private @param {DriverOptions} options @param {HostStorage} storage @param {Uint8Array | undefined} saved */
  constructor({ group, id, members, syncInterval, maxTombstones, warn, onEvent }, storage, saved) {
    this.#replica = new TagReplica({ group, node: id, members, saved, syncInterval, maxTombstones });
    this.#storage = storage;
    this.#warn = throttled(warn);
    this.#deliver = deliverTo({ warn, onEvent });
    /** @param {number} from @param {Uint8Array} bytes */
    const receive = (from, bytes) => {
      if (!this.#refusal) this.#step({ do: "receive", from, bytes });
    };
    this.#links = new Links(id, group, this.#warn, receive, (error) => void this.#stop(error));
    // A failure is also passed to `warn`, and to every later call.
    this.#stopped.promise.catch(() => {});
  }

  /** The replica. It throws once the driver is closing. */
  get replica() {
    if (this.#refusal) throw this.#refusal;
    return this.#replica;
  }

  /** @param {readonly number[]} members */
  setMembers(members) {
    this.replica.setMembers(members);
    this.#reportEvents();
    this.#links.keepOnly(members);
  }

  /** Returns the metrics, as JSON. It also works while the driver closes. */
  metrics() {
    return metricsOf(this.#replica);
  }

  /** Resolves when it has closed, or rejects with its failure. @returns {Promise<void>} */
  async stopped() {
    await this.#stopped.promise;
  }

  /** Makes an edit, and resolves when it is durable. @param {TagChange} change @returns {Promise<void>} */
  edit(change) {
    try {
      const { object, tag, isPresent } = change;
      const hasChanged = isPresent ? this.replica.add(object, tag) : this.replica.remove(object, tag);
      if (hasChanged && !this.listeners.isEmpty) this.#changes.push(change);
      return this.whenDurable();
    } catch (error) {
      return Promise.reject(error);
    }
  }

  /** The edits of one write share a promise, so that an import does not make a million. @returns {Promise<void>} */
  whenDurable() {
    return this.#refusal ? Promise.reject(this.#refusal) : this.#whenStored();
  }

  #whenStored() {
    if (this.#replica.lastIo > this.#lastIo) {
      this.#schedule();
      return (this.#waiting.next ??= Promise.withResolvers()).promise;
    }
    return this.#writing ? (this.#waiting.inFlight ??= Promise.withResolvers()).promise : Promise.resolve();
  }

  /** @returns {Promise<void>} */
  async whenReplicated() {
    /** @type {PromiseWithResolvers<void>} */
    const caller = Promise.withResolvers();
    this.replica.whenReplicated().then(caller.resolve, caller.reject);
    this.#replicating.add(caller);
    this.#schedule();
    await caller.promise.finally(() => this.#replicating.delete(caller));
  }

  /** Stores the edits so far, and stops. @returns {Promise<void>} */
  async close() {
    if (!this.#refusal) {
      this.#refusal = new QuorateError("closed", "this host is closed: open a new one");
      // A failed write has stopped the driver, and is reported there.
      await this.#finishFile().catch(() => {});
      void this.#stop();
    }
    await this.#stopped.promise.catch(() => {});
  }

  /** Stops without another write. @param {unknown} failure */
  fail(failure) {
    void this.#stop(failure);
  }

  async #finishFile() {
    await this.#whenStored();
    if (this.#isStopped || this.#replica.lastIo === 0) return;
    seal(this.#replica);
    await this.#whenStored();
  }

  /** @param {Uint8Array} saved */
  async #keepTornEnd(saved) {
    const bytes = this.#replica.tornBytes;
    if (bytes === 0) return;
    const advice = "After a crash, that was an unfinished write. Otherwise check the disk, and the last edits";
    const place = `Unless they are all zeros, they go to ${DROPPED}`;
    this.#warn(`dropped ${bytes} unreadable bytes at the end of the file of tags. ${advice}. ${place}`);
    const torn = new Uint8Array(saved.subarray(-bytes));
    // The tags must be readable on a full disk, so the first write tries again.
    await keep(this.#storage, torn).catch(() => (this.#unkept = torn));
  }

  /** Requests a step after the running code, so that its edits share one write. */
  #schedule() {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    queueMicrotask(() => {
      this.#step({ do: "tick" });
      this.#isScheduled = false;
      if (this.#changes.length > 0) this.listeners.call(this.#changes.splice(0));
    });
  }

  /** @param {import("../types.js").TagInput} input */
  #step(input) {
    if (this.#isStopped) return;
    try {
      const effects = this.#effectsOf(input);
      if (effects) this.#perform(effects);
      this.#reportEvents();
      this.#setTimer();
    } catch (error) {
      // The effects that were skipped cannot be recovered.
      void this.#stop(error);
    }
  }

  /** Returns nothing for a message that the replica refuses. @param {import("../types.js").TagInput} input */
  #effectsOf(input) {
    try {
      return this.#replica.step(input);
    } catch (error) {
      if (input.do !== "receive" || !(error instanceof QuorateError)) throw error;
      this.#warn(`ignored a message from node ${input.from}: ${error.message}`, `node ${input.from}`);
      return undefined;
    }
  }

  /** @param {import("../types.js").TagEffects} effects */
  #perform({ send, persist, changed, alarm }) {
    if (persist) {
      this.#lastIo = persist.io;
      this.#waiting = { inFlight: this.#waiting.next };
      this.#writing = this.#store(persist);
    }
    for (const message of send) this.#links.send(message);
    if (changed.length > 0 && !this.listeners.isEmpty) {
      for (const change of changed) this.#changes.push(change);
      this.#schedule();
    }
    if (alarm) this.#warn(alarm);
  }

  /** @param {import("../types.js").TagWrite} write */
  async #store(write) {
    try {
      await writeFile(this.#storage, write, this.#unkept);
      this.#unkept = undefined;
    } catch (error) {
      return void this.#stop(error);
    }
    this.#writing = undefined;
    this.#waiting.inFlight?.resolve();
    this.#waiting.inFlight = undefined;
    this.#step({ do: "persisted", io: write.io });
  }

  #reportEvents() {
    for (let event; (event = takeEvent(this.#replica)); ) this.#deliver(event);
  }

  #setTimer() {
    const dueAt = this.#replica.nextDeadline / 1000;
    if (dueAt === this.#dueAt && this.#timer !== undefined) return;
    this.#dueAt = dueAt;
    clearTimeout(this.#timer);
    const wake = () => {
      this.#timer = undefined;
      this.#step({ do: "tick" });
    };
    this.#timer = setTimeout(wake, Math.min(Math.max(dueAt - Date.now(), 0) + 1, LONGEST_WAIT));
  }

  /** @param {unknown} [failure] */
  async #stop(failure) {
    if (this.#isStopped) return;
    this.#isStopped = true;
    this.#refusal = failure ?? this.#refusal;
    clearTimeout(this.#timer);
    const waiting = [this.#waiting.inFlight, this.#waiting.next, ...this.#replicating];
    for (const caller of waiting) caller?.reject(this.#refusal);
    // The storage stays locked until no write of this host can land in it.
    const network = (async () => this.#network?.close())();
    await Promise.allSettled([network, this.#writing]);
    try {
      await this.#storage.close();
      this.#replica.free();
    } catch (error) {
      failure ??= error;
    }
    if (!failure) return this.#stopped.resolve();
    this.#stopped.reject(failure);
    this.#warn(failure instanceof Error ? failure.message : `${failure}`);
  }
}
