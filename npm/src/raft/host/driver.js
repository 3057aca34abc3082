// Drives the host, which makes all decisions of a node. Its source is the Rust crate `quorate-host`.
//
// Events go to the host as they occur. Once per turn of the event loop, its outputs go to the parts that carry them
// out: the storage, `Peers`, `Machine` and `Requests`.

import { QuorateError } from "../../shared/error.js";
import { deliverTo } from "../../shared/hosting/events.js";
import { Conditions, LONGEST_TIMER } from "./conditions.js";
import { Divergences } from "./divergences.js";
import { Machine } from "./machine.js";
import { Peers } from "./peers.js";
import { Requests } from "./requests.js";
import { Snapshots } from "./snapshots.js";
import { soon } from "./soon.js";
import { Work } from "./work.js";

/** @typedef {import("../../quorate_host.js").Host} Host */
/** @typedef {import("./options.js").Options} Options */
/**
 * What differs between Node and a browser.
 *
 * @typedef {object} Platform
 * @property {Pick<import("../../shared/hosting/storage.js").HostStorage, "run" | "close">} storage
 * @property {import("./snapshots.js").SnapshotStore} snapshots
 * @property {(own: import("../../shared/hosting/links.js").Identity, peers: Peers) => Network} connect
 */
/**
 * @typedef {object} Network
 * @property {() => Promise<void> | void} open
 * @property {(peer: number, address: string) => void} [learn] Receives an address that the group has passed on.
 * @property {() => Promise<void> | void} close
 */

/** For how many milliseconds a write may keep a node from closing. */
const DISK_PATIENCE = 10_000;

export class Driver {
  #storage;
  #work = new Work();
  #machine;
  #peers;
  #transport;
  #outputs;
  #isScheduled = false;
  /** The number of storage jobs in flight. */
  #jobs = 0;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #timer;
  /** When the timer fires, in microseconds. */
  #dueAt = Infinity;
  #stopping = new AbortController();
  /** @type {PromiseWithResolvers<void>} */
  #ready = Promise.withResolvers();
  /** @type {PromiseWithResolvers<void>} */
  #stopped = Promise.withResolvers();

  /** @param {Options} options @param {Host} host @param {Platform} platform */
  constructor(options, host, { storage, snapshots, connect }) {
    const { signal } = this.#stopping;
    const schedule = () => this.#schedule();
    const fail = (/** @type {unknown} */ error) => void this.stop(error);
    const files = new Snapshots(snapshots, this.#work);
    // This may refuse the machine, so it comes before anything that has to be closed.
    this.#machine = new Machine(options, { host, files, signal });
    this.host = host;
    this.requests = new Requests(schedule);
    this.divergences = new Divergences(options);
    this.#storage = storage;
    this.#peers = new Peers(options, { host, files, signal, schedule, fail });
    const disk = host.disk.toString(16).padStart(16, "0");
    this.#transport = connect({ id: options.id, disk, founders: host.founders?.toString(16) }, this.#peers);
    this.conditions = new Conditions(host, signal);
    this.#outputs = this.#routeOutputs(options, this.#machine);
  }

  /** Loads the state, and then connects to the peers. If that fails, call `stop`. */
  async start() {
    this.#turn();
    await Promise.race([this.#ready.promise, this.#stopped.promise]);
    await this.#transport.open();
    // This turn applies the entries that were committed before the restart.
    this.#takeOutputs();
  }

  /** @param {Options} options @param {Machine} machine @returns {import("../../quorate_host.js").Driver} */
  #routeOutputs(options, machine) {
    const [{ requests, divergences }, peers] = [this, this.#peers];
    return {
      ready: () => this.#ready.resolve(),
      store: (job, operations) => this.#start(this.#store(job, operations)),
      send: (link, type, contents) => peers.send(link, type, contents),
      sendSnapshot: (link, index, message) => void peers.sendSnapshot(link, index, message),
      disconnect: (link) => peers.disconnect(link),
      learn: (peer, url) => this.#transport.learn?.(peer, url),
      execute: (commands, index, time) => machine.execute(commands, index, time),
      writeSnapshot: (file, sessions) => this.#start(machine.writeSnapshot(file, sessions)),
      restore: (index) => this.#start(machine.restore(index)),
      read: (ids) => requests.read(ids),
      answer: (ids, replies) => requests.answer(ids, replies),
      resolve: (id, value) => requests.resolve(id, value),
      reject: (id, code, message) => requests.reject(id, code, message),
      diverged: (kind, index, peer, outvoted) => divergences.report({ kind, index, peer, outvoted }),
      warn: (message) => options.warn(message),
      report: deliverTo(options),
      stopped: (code, message) => void this.stop(new QuorateError(code, message)),
    };
  }

  /** Returns a new promise for the end of the node, whose rejection is unhandled until the caller handles it. */
  async stopped() {
    await this.#stopped.promise;
  }

  get isStopped() {
    return this.#stopping.signal.aborted;
  }

  /** @param {number} job @param {import("../../shared/hosting/storage.js").StorageOperation[]} operations */
  async #store(job, operations) {
    this.#jobs += 1;
    try {
      await this.#storage.run(operations);
      this.host.stored(job);
    } catch (error) {
      if (!this.host.storageFailed(job, String(error))) throw error;
    } finally {
      this.#jobs -= 1;
    }
  }

  /** Requests a turn after some work, or stops the node if the work fails. @param {Promise<unknown>} work */
  #start(work) {
    const done = work.then(
      () => this.#schedule(),
      (error) => void this.stop(error),
    );
    this.#work.add(done);
  }

  #schedule() {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    soon(() => {
      // Waiting messages come before an overdue timer: a busy process must not take its delay for others' silence.
      if (performance.now() * 1000 >= this.#dueAt) soon(() => this.#turn());
      else this.#turn();
    });
  }

  #turn() {
    this.#isScheduled = false;
    if (this.#stopping.signal.aborted) return;
    try {
      this.#takeOutputs();
    } catch (error) {
      // The outputs that were skipped cannot be recovered.
      void this.stop(error);
    }
  }

  #takeOutputs() {
    this.#peers.checkQueues();
    const deadline = this.host.turn(this.#outputs);
    this.conditions.check();
    if (deadline >= this.#dueAt || this.#stopping.signal.aborted) return;
    clearTimeout(this.#timer);
    this.#dueAt = deadline;
    const wake = () => {
      this.#dueAt = Infinity;
      this.#schedule();
    };
    this.#timer = setTimeout(wake, Math.min(Math.max(deadline / 1000 - performance.now(), 0) + 1, LONGEST_TIMER));
  }

  /** Ends the node. Everything that it has acknowledged is durable. @param {unknown} [error] Why it has failed. */
  async stop(error) {
    if (this.#stopping.signal.aborted) return;
    this.#stopping.abort();
    clearTimeout(this.#timer);
    this.requests.close(error);
    this.host.haltMachine();
    // This may have been called during a turn, which must end first.
    await undefined;
    /** @type {PromiseWithResolvers<void>} */
    const hung = Promise.withResolvers();
    const giveUp = () => {
      if (this.#jobs === 0) return;
      error ??= new QuorateError("storage-failed", "the disk hangs, and the directory stays locked until it answers");
      hung.resolve();
    };
    const timer = setTimeout(giveUp, Math.max(0, DISK_PATIENCE - this.host.diskStall / 1000));
    try {
      // A clean stop completes the journal, so that the next start finds the latest snapshot and commit index.
      if (!error) await Promise.race([this.#work.drain(() => this.#takeOutputs()), hung.promise]);
      this.host.stop();
      this.#takeOutputs();
    } catch (failure) {
      error ??= failure;
    }
    await this.#transport.close();
    const released = this.#work.drain().then(() => {
      this.#machine.release();
      return this.#storage.close();
    });
    await Promise.race([released, hung.promise]);
    clearTimeout(timer);
    if (error) this.#stopped.reject(error);
    else this.#stopped.resolve();
  }
}
