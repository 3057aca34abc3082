// A host of the consensus: whatever happens to a node goes into `step`, and what comes out is done here.
//
// `Directory` writes, `Transport` sends, `Replicated` applies, and `Clients` keeps what the program waits for.

import { randomInt } from "node:crypto";

import { Directory } from "../../disk/directory.js";
import { QuorateError } from "../../error.js";
import { Raft } from "../member.js";
import { Clients } from "./clients.js";
import { Replicated } from "./machine.js";
import { Peers } from "./peers.js";
import { Requests } from "./requests.js";
import { Transport } from "./transport.js";

/** Refusals of a message that pass: its sender says it again. */
const PASSING = ["no-leader", "busy", "action-refused"];

/**
 * @typedef {import("../types.js").RaftInput} RaftInput
 * @typedef {import("../types.js").RaftEffects} RaftEffects
 * @typedef {ReturnType<typeof import("./options.js").checked<any, any>>} Options
 */

export class Host {
  #options;
  #directory;
  #peers;
  #raft;
  #replicated;
  #transport;
  /** What the program waits for. */
  requests = new Requests();
  clients = new Clients((input) => this.step(input), this.requests);
  /** Called after every step. @type {Set<() => void>} */
  watchers = new Set();
  /** @type {NodeJS.Timeout | undefined} */
  #timer;
  #dueAt = Infinity;
  #patrol;
  #isClosed = false;
  #hasSnapshotUnderWay = false;
  /** The size of the journal at which a snapshot is due. */
  #longest;
  /** @type {{ resolve(): void, reject(error: unknown): void }} */
  #end = { resolve() {}, reject() {} };
  /** @type {Promise<void>} */
  closed = new Promise((resolve, reject) => (this.#end = { resolve, reject }));

  /** Starts with what the directory has. @param {Options} options */
  static async open(options) {
    const { id, peers, dir, join, electionTimeout, warn } = options;
    /** @type {Host | undefined} */
    let host;
    const fail = (/** @type {unknown} */ error) => void host?.stop(error);
    const directory = await Directory.open(dir, fail);
    try {
      const journal = await directory.readJournal();
      const about = await Peers.open(directory, id, journal !== undefined, fail);
      const voters = join ? [] : [id, ...Object.keys(peers).map(Number)];
      const heartbeatInterval = Math.ceil(electionTimeout / 5);
      const raft = new Raft({ id, voters, electionTimeout, heartbeatInterval, seed: randomInt(2 ** 32) }, journal);
      const torn = (journal?.length ?? 0) - raft.journalBytes;
      if (torn > 0) warn(`discarded ${torn} bytes in ${dir}: a crash interrupted the last write`);
      await directory.continueJournal(raft.journalBytes);
      await about.save();
      const replicated = new Replicated(options.machine);
      const { snapshotIndex } = raft.status();
      if (snapshotIndex > 0) replicated.restore(snapshotIndex, await directory.readSnapshot(snapshotIndex));
      host = new Host(options, directory, about, raft, replicated);
      await host.#transport.open(peers);
      host.step({ do: "tick" });
      return host;
    } catch (error) {
      await (host ? host.stop() : directory.close());
      throw error;
    }
  }

  /**
   * @param {Options} options @param {Directory} directory @param {Peers} peers @param {Raft} raft
   * @param {Replicated<any, any>} replicated
   */
  constructor(options, directory, peers, raft, replicated) {
    this.#options = options;
    this.#directory = directory;
    this.#peers = peers;
    this.#raft = raft;
    this.#replicated = replicated;
    this.#longest = directory.size + options.snapshotBytes;
    this.#transport = new Transport(peers.greeting, options.secret, options, {
      warn: options.warn,
      admit: ({ id, disk }) => (peers.meet(id, disk), this.#refusal(id, disk)),
      excluded: (reason) => void this.stop(new QuorateError("excluded", `${reason}: add a node with a new ID`)),
      message: (from, message) => void this.#receive(from, message),
      snapshot: (from, snapshot) => void this.#receiveSnapshot(from, snapshot),
      lost: (peer) => {
        this.#report({ do: "snapshot_sent", to: peer, arrived: false });
        this.#report({ do: "unreachable", peer });
      },
    });
    this.#patrol = setInterval(() => this.clients.sendAgain(false), options.electionTimeout / 1000);
  }

  get port() {
    return this.#transport.port;
  }

  status() {
    return this.#raft.status();
  }

  /**
   * Has the consensus say what follows from an input, and does it. Throws if the input is refused; nothing has changed
   * then.
   *
   * @param {RaftInput} input @param {Uint8Array} [state] That of a snapshot that a message brings.
   */
  step(input, state) {
    if (this.#isClosed) return;
    const effects = this.#raft.step(input);
    try {
      this.#carryOut(effects, state);
    } catch (error) {
      // What was left out cannot be made up for.
      void this.stop(error);
    }
  }

  /** @param {RaftEffects} effects @param {Uint8Array} [state] */
  #carryOut({ send, persist, committed, reads, role }, state) {
    if (persist) this.#persist(persist, state);
    for (const { to, bytes, snapshot } of send) {
      if (snapshot !== undefined) void this.#sendSnapshot(to, bytes, snapshot);
      else if (!this.#transport.send(to, bytes)) this.#report({ do: "unreachable", peer: to });
    }
    if (committed.length > 0) this.#apply(committed);
    if (role || committed.some(({ payload }) => !payload)) this.#checkMembers();
    if (reads.length > 0) this.clients.confirmed(reads);
    this.clients.led(this.#raft.leader);
    for (const look of [...this.watchers]) look();
    this.#wake();
  }

  /** Sees to it that the next tick comes in time. */
  #wake() {
    const deadline = this.#raft.nextDeadline ?? Infinity;
    if (deadline >= this.#dueAt || this.#isClosed) return;
    clearTimeout(this.#timer);
    this.#dueAt = deadline;
    const tick = () => {
      this.#dueAt = Infinity;
      this.step({ do: "tick" });
    };
    // After the messages that have come: a busy process must not take its own delay for the silence of others.
    const due = () => setImmediate(tick);
    this.#timer = setTimeout(due, Math.max(deadline / 1000 - performance.now(), 0) + 1);
  }

  /** @param {NonNullable<RaftEffects["persist"]>} persist @param {Uint8Array} [state] That of its snapshot. */
  #persist({ io, record, snapshot }, state) {
    const done = () => {
      if (snapshot !== undefined) {
        this.#replicated.restore(snapshot, state);
        this.clients.jumped();
      }
      this.step({ do: "persisted", io });
    };
    this.#directory.write({ record, done });
  }

  /** @param {RaftEffects["committed"]} committed */
  #apply(committed) {
    for (const { index, payload } of committed) {
      const applied = this.#replicated.apply(index, payload);
      if (applied) this.clients.applied(applied.mark, applied.outcome);
    }
    this.step({ do: "applied", index: this.#replicated.index });
    if (this.#directory.size > this.#longest) void this.#takeSnapshot();
  }

  /** Writes the state to the disk, and the log without what led to it. */
  async #takeSnapshot() {
    if (this.#hasSnapshotUnderWay) return;
    this.#hasSnapshotUnderWay = true;
    try {
      const { index } = this.#replicated;
      const state = this.#replicated.snapshot();
      await this.#directory.writeSnapshot(index, state);
      // Another may have been taken over meanwhile.
      const { snapshotIndex } = this.#raft.status();
      if (this.#isClosed || index <= snapshotIndex) return;
      this.step({ do: "snapshot_taken", index });
      // What came since the snapshot before stays, for peers that are a little behind.
      this.step({ do: "compact", index: snapshotIndex });
      const done = () => this.#directory.forgetSnapshots(index);
      this.#directory.write({ record: this.#raft.journal(), replaces: true, done });
      this.#longest = this.#directory.size + Math.max(this.#options.snapshotBytes, state.length);
    } catch (error) {
      void this.stop(error);
    } finally {
      this.#hasSnapshotUnderWay = false;
    }
  }

  /** Notes who has left the group. This node stops then, unless it still has to lead. */
  #checkMembers() {
    const { id, role, membership } = this.#raft.status();
    const { voters, outgoing, learners } = membership;
    this.#peers.changed([...voters, ...outgoing, ...learners]);
    const objection = this.objection(id);
    if (!objection || role === "leader") return;
    // The request to remove it is answered first.
    setImmediate(() => void this.stop(new QuorateError("excluded", objection)));
  }

  /** Why a node must not take part, if so. @param {number} id @param {string} [disk] */
  objection(id, disk) {
    return this.#peers.objection(id, disk);
  }

  /** Why nothing is taken from a peer, if so. @param {number} id @param {string} [disk] */
  #refusal(id, disk) {
    // A leader that was removed leads until the others have all it has.
    return id === this.#raft.leader ? undefined : this.objection(id, disk);
  }

  /** Tells the consensus of a peer, which may have left the group. @param {RaftInput} input */
  #report(input) {
    try {
      this.step(input);
    } catch (error) {
      if (!(error instanceof QuorateError)) throw error;
    }
  }

  /** @param {number} from @param {Uint8Array} bytes @param {Uint8Array} [state] That of its snapshot. */
  #receive(from, bytes, state) {
    const refusal = this.#refusal(from);
    if (refusal) return void this.#transport.exclude(from, refusal);
    try {
      this.step({ do: "receive", bytes }, state);
    } catch (error) {
      if (!(error instanceof QuorateError)) throw error;
      if (!PASSING.includes(error.code)) this.#options.warn(`rejected a message from node ${from}: ${error.message}`);
      // The peer would wait for the answer.
      if (state) this.#transport.disconnect(from);
    }
  }

  /**
   * Keeps the state of a snapshot, and then says that it has come.
   *
   * @param {number} from @param {import("./transport.js").Snapshot} snapshot
   */
  async #receiveSnapshot(from, { index, message, state }) {
    try {
      if (index > 0) await this.#directory.writeSnapshot(index, state);
      this.#receive(from, message, state);
    } catch (error) {
      void this.stop(error);
    }
  }

  /** @param {number} to @param {Uint8Array} message @param {number} index */
  async #sendSnapshot(to, message, index) {
    try {
      const state = index > 0 ? await this.#directory.readSnapshot(index) : new Uint8Array();
      // Whether it has arrived, the peer's answer tells.
      await this.#transport.sendSnapshot(to, { index, message, state });
    } catch (error) {
      // The peer is gone, or a later snapshot has taken the place of this one. Damage is another matter.
      if (error instanceof QuorateError) this.#options.warn(error.message);
      this.#report({ do: "snapshot_sent", to, arrived: false });
    }
  }

  /** Ends the node. What was acknowledged is on its disk. @param {unknown} [error] Why, if nothing has asked for it. */
  async stop(error) {
    if (this.#isClosed) return;
    this.#isClosed = true;
    clearTimeout(this.#timer);
    clearInterval(this.#patrol);
    this.requests.close(error);
    await this.#transport.close();
    await this.#directory.close();
    if (error) this.#end.reject(error);
    else this.#end.resolve();
  }
}
