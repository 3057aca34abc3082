// Drives the host, which makes all decisions of a node. Its source is the Rust crate `quorate-host`.
//
// Events go to the host as they occur. Once per turn of the event loop, its outputs go to the parts that carry them
// out: `Storage`, `Peers`, `Machine` and `Requests`.

import { randomBytes } from "node:crypto";

import { QuorateError } from "../../error.js";
import { Host } from "../../quorate_host.js";
import { BACKUP, copySnapshot, lockSource, readSource, requireUnused, writeBackup } from "./backup.js";
import { Certificate } from "./certificate.js";
import { Conditions, LONGEST_TIMER } from "./conditions.js";
import { Divergences } from "./divergences.js";
import { Machine } from "./machine.js";
import { refuse } from "./options.js";
import { Peers } from "./peers.js";
import { Requests } from "./requests.js";
import { SnapshotFiles } from "./snapshot-files.js";
import { Storage } from "./storage.js";
import { Transport } from "./transport.js";

/** @typedef {import("./options.js").Options} Options */
/** @typedef {ReturnType<typeof import("./options.js").checkedSource>} Source */

/** For how many milliseconds a write may keep a node from closing. */
const DISK_PATIENCE = 10_000;

export class Driver {
  #storage;
  #version;
  #peers;
  #transport;
  #outputs;
  #isScheduled = false;
  /** The number of storage jobs in flight. */
  #jobs = 0;
  /** @type {NodeJS.Timeout | undefined} */
  #timer;
  /** When the timer fires, in microseconds. */
  #dueAt = Infinity;
  #stopping = new AbortController();
  #ready = deferred();
  #stopped = deferred();

  /**
   * Restarts a node, or starts one that joins.
   *
   * @param {Options} options
   * @param {{ founds?: boolean, source?: Source }} [newGroup] Founds a group instead, or restores one from `source`.
   */
  static async open(options, { founds = false, source } = {}) {
    const certificate = new Certificate(options);
    if (options.tls) await certificate.set(options.tls);
    const storage = await Storage.open(options.dir, options.fileMode);
    let driver;
    try {
      const host = await (source ? restoreHost(options, storage, source) : openHost(options, storage, founds));
      const torn = host.tornBytes;
      if (torn > 0) options.warn(`discarded ${torn} bytes in ${options.dir}: a crash interrupted the last write`);
      const isRestart = !source && host.status().term > 0;
      driver = new Driver(options, storage, host, certificate);
      driver.#turn();
      await Promise.race([driver.#ready.promise, driver.#stopped.promise]);
      await driver.#transport.open(isRestart);
      // This turn applies the entries that were committed before the restart.
      driver.#takeOutputs();
      return driver;
    } catch (error) {
      await (driver ? driver.stop() : storage.close());
      throw error;
    }
  }

  /** @param {Options} options @param {Storage} storage @param {Host} host @param {Certificate} certificate */
  constructor(options, storage, host, certificate) {
    const { signal } = this.#stopping;
    const schedule = () => this.#schedule();
    const fail = (/** @type {unknown} */ error) => void this.stop(error);
    const files = new SnapshotFiles(storage, () => host.diskReserve);
    this.host = host;
    this.requests = new Requests(schedule);
    this.divergences = new Divergences(options, fail);
    this.#storage = storage;
    this.#version = options.version;
    this.#peers = new Peers(options, { host, files, signal, schedule, fail });
    const disk = host.disk.toString(16).padStart(16, "0");
    this.#transport = new Transport({ id: options.id, disk }, options, this.#peers, certificate);
    const machine = new Machine(options.machine, { host, files, signal });
    this.conditions = new Conditions(host, signal);
    this.#outputs = this.#routeOutputs(options, machine);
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
      learn: (peer, url) => this.#transport.learn(peer, url),
      execute: (commands, index, time) => machine.execute(commands, index, time),
      writeSnapshot: (file, sessions) => this.#start(machine.writeSnapshot(file, sessions)),
      restore: (index) => this.#start(machine.restore(index)),
      read: (ids) => requests.read(ids),
      answer: (ids, replies) => requests.answer(ids, replies),
      resolve: (id, value) => requests.resolve(id, value),
      reject: (id, code, message) => requests.reject(id, code, message),
      diverged: (kind, index, peer, outvoted) => divergences.report({ kind, index, peer, outvoted }),
      warn: (message) => options.warn(message),
      stopped: (code, message) => void this.stop(new QuorateError(code, message)),
    };
  }

  /** Returns a new promise for the end of the node, whose rejection is unhandled until the caller handles it. */
  async stopped() {
    await this.#stopped.promise;
  }

  get port() {
    return this.#transport.port;
  }

  get isStopped() {
    return this.#stopping.signal.aborted;
  }

  /** @param {string} directory @param {() => Promise<void>} checkpoint */
  backup(directory, checkpoint) {
    return writeBackup(this.host, this.#storage, directory, checkpoint, this.#version);
  }

  /** @param {import("./certificate.js").Tls} tls */
  setTls(tls) {
    return this.#transport.setTls(tls);
  }

  /** @param {number} job @param {import("./storage.js").Operation[]} operations */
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
    this.#storage.keepOpenFor(done);
  }

  #schedule() {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    setImmediate(() => {
      // Waiting messages come before an overdue timer: a busy process must not take its delay for others' silence.
      if (performance.now() * 1000 >= this.#dueAt) setImmediate(() => this.#turn());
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
    const hung = deferred();
    const giveUp = () => {
      if (this.#jobs === 0) return;
      error ??= new QuorateError("storage-failed", "the disk hangs, and the directory stays locked until it answers");
      hung.resolve();
    };
    const timer = setTimeout(giveUp, Math.max(0, DISK_PATIENCE - this.host.diskStall / 1000));
    try {
      // A clean stop completes the journal, so that the next start finds the latest snapshot and commit index.
      if (!error) await Promise.race([this.#storage.drain(() => this.#takeOutputs()), hung.promise]);
      this.host.stop();
      this.#takeOutputs();
    } catch (failure) {
      error ??= failure;
    }
    await this.#transport.close();
    await Promise.race([this.#storage.close(), hung.promise]);
    clearTimeout(timer);
    if (error) this.#stopped.reject(error);
    else this.#stopped.resolve();
  }
}

/** @param {Options} options @param {Storage} storage @param {boolean} founds */
async function openHost(options, storage, founds) {
  const contents = await storage.read();
  const isBackup = !contents.journal && contents.names.includes(BACKUP);
  refuse(isBackup, `${options.dir} holds a backup: pass it to RaftNode.restore`);
  const founders = founds ? [options.id, ...Object.keys(options.peers).map(Number)] : [];
  const host = new Host({ ...settings(options), founders }, contents);
  for (const name of contents.names.filter((it) => /^(journal|node\.json|snapshot-\d+)$/.test(it))) {
    storage.setMode(name);
  }
  return host;
}

/** @param {Options} options @param {Storage} storage @param {Source} source */
async function restoreHost(options, storage, { directory, ...restoring }) {
  await requireUnused(storage);
  const held = await lockSource(directory);
  try {
    const host = new Host({ ...settings(options), ...restoring, restores: true }, await readSource(directory));
    await copySnapshot(directory, storage, host.status().snapshotIndex, new SnapshotFiles(storage, () => 0));
    return host;
  } finally {
    await held?.release();
  }
}

/** @param {Options} options @returns {import("../../quorate_host.js").Settings} */
function settings({ id, join, electionTimeout, snapshotBytes, divergence, version }) {
  const seed = randomBytes(8).readBigUInt64BE();
  const audits = divergence !== "ignore";
  const restart = { founders: [], joins: Boolean(join), restores: false, resetTime: false };
  return { id, seed, electionTimeout, snapshotBytes, audits, version, ...restart };
}

/** Like `Promise.withResolvers`, which Node 20 lacks. */
function deferred() {
  /** @type {{ resolve(): void, reject(error: unknown): void }} */
  let settle = { resolve() {}, reject() {} };
  /** @type {Promise<void>} */
  const promise = new Promise((resolve, reject) => (settle = { resolve, reject }));
  return { promise, ...settle };
}
