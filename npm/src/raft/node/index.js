// `quorate/raft/node`: a member of a group as a Node program, and an example of a host for `quorate/raft`.

import { QuorateError } from "../../error.js";
import { init } from "../index-node.js";
import { Host } from "./host.js";
import { changeMembers, handOver } from "./members.js";
import { checked, refuse } from "./options.js";
import { MOST_BYTES } from "./transport.js";

export * from "../../error.js";

/** The most bytes of a command, so that an append with it can be sent. */
const COMMAND_BYTES = MOST_BYTES / 4;

/** @typedef {import("../../types.js").Micros} Micros */
/** @typedef {import("./members.js").MemberChange} MemberChange */
/**
 * @template Command, Result
 * @typedef {import("./options.js").RaftNodeOptions<Command, Result>} RaftNodeOptions
 */
/**
 * @template Command, Result
 * @typedef {import("./machine.js").StateMachine<Command, Result>} StateMachine
 */
/**
 * @template Command, Result
 * @typedef {import("./options.js").StreamingRaftNodeOptions<Command, Result>} StreamingRaftNodeOptions
 */
/**
 * @template Command, Result
 * @typedef {import("./machine.js").StreamingStateMachine<Command, Result>} StreamingStateMachine
 */
/** @typedef {import("./audit.js").Divergence} Divergence */

/**
 * A complete Raft node for Node.js, with storage and networking. It replicates your state machine.
 *
 * @template [Command=any]
 * @template [Result=any]
 */
export class RaftNode {
  #host;
  #options;

  /**
   * Starts a node whose state machine streams its snapshots, and recovers its state from `options.dir`.
   *
   * @template Command, Result
   * @overload
   * @param {StreamingRaftNodeOptions<Command, Result>} options
   * @returns {Promise<RaftNode<Command, Result>>}
   */
  /**
   * Starts a node, and recovers its state from `options.dir`.
   *
   * @template Command, Result
   * @overload
   * @param {RaftNodeOptions<Command, Result>} options
   * @returns {Promise<RaftNode<Command, Result>>}
   */
  /** @param {RaftNodeOptions<any, any> | StreamingRaftNodeOptions<any, any>} options */
  static async open(options) {
    const all = checked(options);
    await init();
    return new RaftNode(await Host.open(all), all);
  }

  /** @private @param {Host} host @param {import("./options.js").Options} options */
  constructor(host, options) {
    this.#host = host;
    this.#options = options;
  }

  /**
   * Resolves after `close()`. Rejects if the node stops by itself, after a disk failure or with the code `excluded` or
   * `diverged`. If you do not handle the rejection, it ends the process.
   */
  get closed() {
    return this.#host.closed;
  }

  /** The port that the node listens on. */
  get port() {
    return this.#host.port;
  }

  /** Returns the node's role, the leader, log indices and the membership. */
  status() {
    return this.#host.status();
  }

  /** Returns the differences between this node's state machine and its peers' that were found since it started. */
  divergences() {
    return structuredClone(this.#host.audit.found);
  }

  /**
   * Makes all nodes take a snapshot at the same index and compare it. Resolves when this node's snapshot is durable.
   *
   * @param {{ timeout?: Micros }} [options] A minute by default.
   * @returns {Promise<void>}
   */
  async checkpoint({ timeout = 60_000_000 } = {}) {
    const { requests, applier } = this.#host;
    const late = () => new QuorateError("timeout", "the checkpoint timed out: check `status()`, and try again");
    return requests.add(timeout, ({ resolve, reject }) => applier.checkpoint().then(resolve, reject), late);
  }

  /**
   * Replicates a command, executes it once, and resolves with the result of `apply`.
   *
   * With a `session` from `openSession`, you can safely resend the command to any node, for example after a crash.
   * Number the commands from 1 in `sequence`, and wait for each result before you send the next.
   *
   * @param {Command} command
   * @param {{ session?: number, sequence?: number, timeout?: Micros }} [options]
   * @returns {Promise<Result>}
   */
  async propose(command, { session, sequence = 0, timeout = this.#options.timeout } = {}) {
    const text = JSON.stringify(command);
    refuse(text === undefined, "a command must be a JSON value");
    refuse(text.length > COMMAND_BYTES, `the command is ${text.length} bytes as JSON; the limit is ${COMMAND_BYTES}`);
    if (session === undefined) return this.#host.clients.propose(text, timeout);
    return this.#host.clients.call(text, { session, sequence }, timeout);
  }

  /**
   * Opens a session for `propose`, and resolves with its ID.
   *
   * @returns {Promise<number>}
   */
  async openSession() {
    return this.#host.clients.openSession(this.#options.timeout);
  }

  /**
   * Performs a linearizable read: calls `view` once this node has applied every earlier commit, and resolves with its
   * result.
   *
   * @template T
   * @param {() => T} view Must be synchronous, or it may see later commands.
   * @param {{ timeout?: Micros }} [options]
   * @returns {Promise<Awaited<T>>}
   */
  async read(view, { timeout = this.#options.timeout } = {}) {
    return this.#host.clients.read(view, timeout);
  }

  /**
   * Changes one member, and resolves when the change is applied. Call it on the leader. `{ learner: 4 }` adds a
   * non-voting member, `{ voter: 4 }` adds a voter once it has caught up, and `{ remove: 4 }` removes a member
   * permanently. It rejects with `unsafe-change` if the voters that respond would no longer be a majority.
   *
   * @param {MemberChange} change
   * @param {{ timeout?: Micros }} [options] A minute by default.
   * @returns {Promise<void>}
   */
  async changeMembers(change, { timeout = 60_000_000 } = {}) {
    const late = () => new QuorateError("timeout", "the membership change timed out: check `status()`, and try again");
    const round = this.#options.electionTimeout;
    return this.#host.requests.add(timeout, (request) => changeMembers(this.#host, request, change, round), late);
  }

  /** Stops the node. A leader first tries to transfer leadership. Every acknowledged entry is already on disk. */
  async close() {
    // If that takes longer than an election, the others elect one.
    const { electionTimeout } = this.#options;
    const late = () => new QuorateError("timeout", "the leadership transfer timed out");
    await this.#host.requests.add(electionTimeout, (request) => handOver(this.#host, request), late).catch(() => {});
    await this.#host.stop();
    await this.closed.catch(() => {});
  }
}
