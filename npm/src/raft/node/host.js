// Connects the parts of a node, and carries out the kernel's effects once per turn of the event loop.
//
// `Journal` writes, `Peers` sends and receives, `Applier` runs the state machine, and `Clients` tracks the requests.

import { Directory } from "../../disk/directory.js";
import { Applier } from "./applier.js";
import { Audit } from "./audit.js";
import { Clients } from "./clients.js";
import { Journal } from "./journal.js";
import { createKernel } from "./kernel.js";
import { Pacer } from "./pacer.js";
import { Peers, excluded } from "./peers.js";
import { LONGEST_TIMER, Requests } from "./requests.js";
import { RosterFile, diskId } from "./roster.js";
import { SnapshotFiles } from "./snapshot-files.js";
import { Transport } from "./transport.js";

/** How often new digests are sent, in milliseconds. */
const DIGEST_INTERVAL = 200;

/** @typedef {import("./options.js").Options} Options */

export class Host {
  #directory;
  #journal;
  #pacer;
  #peers;
  #transport;
  requests = new Requests();
  /** Called after every turn. @type {Set<() => void>} */
  watchers = new Set();
  /** Confirmed reads that wait for a restore. @type {number[]} */
  #reads = [];
  #isScheduled = false;
  /** @type {NodeJS.Timeout | undefined} */
  #timer;
  #dueAt = Infinity;
  #intervals;
  #stopping = new AbortController();
  /** @type {{ resolve(): void, reject(error: unknown): void }} */
  #end = { resolve() {}, reject() {} };
  /** @type {Promise<void>} */
  closed = new Promise((resolve, reject) => (this.#end = { resolve, reject }));

  /** Starts a node from its directory. @param {Options} options */
  static async open(options) {
    const { id, dir, warn } = options;
    const directory = await Directory.open(dir);
    let host;
    try {
      const journal = await directory.readJournal();
      const roster = await RosterFile.open(directory, id, journal !== undefined);
      const { kernel, intact } = createKernel(options, diskId(roster.disk), journal);
      roster.restore(kernel, intact);
      const torn = (journal?.length ?? 0) - intact;
      if (torn > 0) warn(`discarded ${torn} bytes in ${dir}: a crash interrupted the last write`);
      host = new Host(options, directory, roster, kernel);
      await host.#journal.open(intact);
      roster.save(kernel);
      await host.applier.restore(kernel.status().snapshotIndex);
      await host.#transport.open();
      kernel.step({ do: "tick" });
      host.#turn();
      return host;
    } catch (error) {
      await (host ? host.stop() : directory.close());
      throw error;
    }
  }

  /**
   * @param {Options} options @param {Directory} directory @param {RosterFile} roster
   * @param {import("./kernel.js").Kernel} kernel
   */
  constructor(options, directory, roster, kernel) {
    const schedule = () => this.schedule();
    const fail = (/** @type {unknown} */ error) => void this.stop(error);
    const persisted = (/** @type {number} */ io) => {
      roster.markLog();
      kernel.persisted(io);
      schedule();
    };
    const [clients, audit] = [new Clients(kernel, schedule, this.requests), new Audit(options, kernel, fail)];
    const files = new SnapshotFiles(directory);
    const parts = { kernel, files, clients, audit, signal: this.#stopping.signal, schedule, fail };
    this.kernel = kernel;
    this.clients = clients;
    this.audit = audit;
    this.#directory = directory;
    this.#journal = new Journal(directory, kernel, { persisted, fail });
    this.#pacer = new Pacer(kernel, this.#journal, schedule);
    this.applier = new Applier(options, { ...parts, journal: this.#journal });
    this.#peers = new Peers(options, { ...parts, roster, applier: this.applier });
    this.#transport = new Transport({ id: options.id, disk: roster.disk }, options, this.#peers);
    const retry = () => this.applier.isPaused || clients.retry();
    this.#intervals = [
      setInterval(retry, Math.min(options.electionTimeout / 1000, LONGEST_TIMER)),
      setInterval(() => this.#peers.sendDigests(), DIGEST_INTERVAL),
    ];
  }

  get port() {
    return this.#transport.port;
  }

  status() {
    const status = this.kernel.status();
    for (const peer of status.progress) peer.active &&= this.#peers.isConnected(peer.node);
    status.appliedIndex = Math.min(status.appliedIndex, this.applier.index);
    return status;
  }

  /** Requests a turn. Call it after every step of the kernel. */
  schedule() {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    setImmediate(() => {
      try {
        this.#turn();
      } catch (error) {
        // The effects that were skipped cannot be recovered.
        void this.stop(error);
      }
    });
  }

  #turn() {
    if (this.#stopping.signal.aborted) return;
    const isHeld = this.#pacer.pace(() => this.clients.flushCommands());
    this.clients.flushReads();
    this.#isScheduled = false;
    /** @type {import("./kernel.js").Turn} */
    let turn;
    // Applying entries has effects of its own, such as releasing reads.
    do {
      turn = this.kernel.takeTurn(isHeld);
      this.#peers.saveRoster();
      if (this.#stopping.signal.aborted) return;
      this.#peers.send(turn.send);
      if (!isHeld) this.#journal.flush();
      this.#reads.push(...turn.reads);
    } while (this.applier.advance(turn));
    if (this.#reads.length > 0 && !this.applier.isRestoring) this.clients.confirmed(this.#reads.splice(0));
    this.clients.led(turn.leader ?? undefined, turn.term);
    for (const look of [...this.watchers]) look();
    this.#wake(turn.deadline ?? Infinity);
    const reason = this.kernel.exclusion();
    // The request that removed this node is answered first.
    if (reason) setImmediate(() => void this.stop(excluded(reason)));
  }

  /** Makes sure that the next tick comes in time. @param {number} deadline In microseconds. */
  #wake(deadline) {
    if (deadline >= this.#dueAt || this.#stopping.signal.aborted) return;
    clearTimeout(this.#timer);
    this.#dueAt = deadline;
    const tick = () => {
      this.#dueAt = Infinity;
      this.kernel.step({ do: "tick" });
      this.schedule();
    };
    const delay = Math.min(Math.max(deadline / 1000 - performance.now(), 0) + 1, LONGEST_TIMER);
    // Waiting messages come first: a busy process must not take its own delay for the silence of others.
    this.#timer = setTimeout(() => setImmediate(tick), delay);
  }

  /** Ends the node. What was acknowledged is on its disk. @param {unknown} [error] Why, if nothing has asked for it. */
  async stop(error) {
    if (this.#stopping.signal.aborted) return;
    this.#stopping.abort();
    clearTimeout(this.#timer);
    this.#intervals.forEach(clearInterval);
    this.requests.close(error);
    this.#peers.sendDigests();
    await Promise.all([this.#transport.close(), this.#journal.close(), this.applier.close()]);
    await this.#directory.close();
    if (error) this.#end.reject(error);
    else this.#end.resolve();
  }
}
