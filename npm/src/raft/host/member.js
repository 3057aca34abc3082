// The calls of a running node, which are the same on every platform.

import { refuse } from "../../shared/hosting/checks.js";
import { MOST_BYTES } from "../../shared/hosting/links.js";
import { stringifyCommand } from "./commands.js";
import { copyOf } from "./copy.js";
import { requireVersion } from "./options.js";
import { isManaged } from "./state.js";

/** The longest command, in UTF-16 code units. Each takes up to three bytes, and an append with it must fit a frame. */
const COMMAND_LENGTH = MOST_BYTES / 4;

/**
 * How each kind of request reports that its time is over.
 *
 * @satisfies {Record<string, import("./requests.js").Details>}
 */
const TIMEOUTS = {
  session: { timeouts: ["busy", "no-leader"] },
  read: { timeouts: ["busy"] },
  checkpoint: {
    timeouts: ["busy", "no-leader", "timeout"],
    late: "the checkpoint timed out: check `status()`, and try again",
  },
  change: { timeouts: ["busy", "timeout"], late: "the membership change timed out: check `status()`, and try again" },
};

/** @typedef {import("../../shared/types.js").Micros} Micros */
/** @typedef {import("../types.js").RaftStatus} RaftStatus */
/**
 * A change to one member.
 *
 * @typedef {{ voter: number } | { learner: number } | { remove: number }} MemberChange
 */
/**
 * @typedef {object} GroupStatus
 * @property {string} [group] The random ID of the group. It is missing until the first leader has committed it.
 * @property {number} version The application version that the group has committed.
 * @property {Micros} [diskStall] How long the disk has kept a write waiting. It is 0 on a healthy disk.
 * @property {{ node: number, lag?: number, applyLag?: number }[]} followers On the leader, the committed entries that
 *   each other member has not stored, and has not applied. Each is missing until the member has answered this leader.
 */

/**
 * @template Command, Result
 */
export class Member {
  #driver;
  #options;
  #encode;
  #closed;
  /** Detaches a result from the state. @type {<T>(result: T) => T} */
  #detach;

  /**
   * @protected
   * @param {import("./driver.js").Driver} driver @param {import("./options.js").Options} options
   * @param {(text: string) => Uint8Array} encode The platform's fastest way to UTF-8.
   */
  constructor(driver, options, encode) {
    this.#driver = driver;
    this.#options = options;
    this.#encode = encode;
    this.#detach = isManaged(options.machine) ? copyOf : (result) => result;
    this.#closed = driver.stopped();
  }

  /**
   * Resolves after `close()`. Rejects if the node stops by itself, after a disk failure or with the code `excluded`,
   * `outdated` or `diverged`. If you do not handle the rejection, it ends a Node process.
   */
  get closed() {
    return this.#closed;
  }

  /**
   * Returns the node's role, the leader, log indices and the membership.
   *
   * @returns {RaftStatus & GroupStatus}
   */
  status() {
    const { host, isStopped } = this.#driver;
    const status = host.status();
    if (isStopped) Object.assign(status, { role: "follower", leader: undefined, progress: [] });
    const followers = status.progress.map(({ node }) => ({ node, lag: host.lag(node), applyLag: host.applyLag(node) }));
    const { version, diskStall } = host;
    return { ...status, group: host.group?.toString(16).padStart(16, "0"), version, diskStall, followers };
  }

  /**
   * Lowers the group's application version, so that you can roll back. Call it only if the older release handles every
   * command that was used since, and the current state.
   *
   * @param {number} version
   * @param {{ timeout?: Micros }} [options] A minute by default.
   * @returns {Promise<void>}
   */
  async lowerVersion(version, { timeout = 60_000_000 } = {}) {
    requireVersion(version, "the version");
    const { host, requests } = this.#driver;
    return requests.add(timeout, (id, time) => host.lowerVersion(id, time, version));
  }

  /** Returns the differences between this node's state machine and its peers' that were found since it started. */
  divergences() {
    return structuredClone(this.#driver.divergences.found);
  }

  /**
   * Makes all nodes take a snapshot at the same index and compare it. Resolves when this node's snapshot is durable.
   *
   * @param {{ timeout?: Micros }} [options] A minute by default.
   * @returns {Promise<void>}
   */
  async checkpoint({ timeout = 60_000_000 } = {}) {
    const { host, requests } = this.#driver;
    return requests.add(timeout, (id, time) => host.checkpoint(id, time), TIMEOUTS.checkpoint);
  }

  /**
   * Replicates a command, executes it once, and resolves with the result of `apply`.
   *
   * With a `session` from `openSession`, you can safely resend the command to any node, for example after a crash.
   * Number the commands from 1 in `sequence`, and wait for each result before you send the next.
   *
   * @param {Command} command A JSON value. One that JSON would change, such as `NaN` or a `Map`, is refused.
   * @param {{ session?: number, sequence?: number, timeout?: Micros }} [options]
   * @returns {Promise<Result>}
   */
  async propose(command, { session, sequence, timeout = this.#options.timeout } = {}) {
    // A number without its session cannot keep a retry from running twice.
    const isHalf = (session === undefined) !== (sequence === undefined);
    refuse(isHalf, "pass both `session` and `sequence`, or neither; `openSession` returns a session");
    const text = stringifyCommand(command);
    refuse(text.length > COMMAND_LENGTH, `the command has ${text.length} characters; the limit is ${COMMAND_LENGTH}`);
    const [{ host, requests }, bytes] = [this.#driver, this.#encode(text)];
    if (session === undefined) return requests.add(timeout, (id, time) => host.propose(id, time, bytes));
    return requests.add(timeout, (id, time) => host.call(id, time, bytes, session, sequence), TIMEOUTS.session);
  }

  /**
   * Opens a session for `propose`, and resolves with its ID.
   *
   * @returns {Promise<number>}
   */
  async openSession() {
    const { host, requests } = this.#driver;
    return requests.add(this.#options.timeout, (id, time) => host.openSession(id, time), TIMEOUTS.session);
  }

  /**
   * Performs a linearizable read: calls `view` once this node has applied every earlier commit, and resolves with its
   * result. If the node manages the machine's `state`, that is a copy, as in `readLocal` and `waitFor`.
   *
   * @template T
   * @param {() => T} view Must be synchronous, or it may see later commands.
   * @param {{ timeout?: Micros }} [options]
   * @returns {Promise<Awaited<T>>}
   */
  async read(view, { timeout = this.#options.timeout } = {}) {
    const { host, requests } = this.#driver;
    const details = { view: () => this.#detach(view()), timeouts: TIMEOUTS.read.timeouts };
    return requests.add(timeout, (id, time) => host.read(id, time), details);
  }

  /**
   * Calls `view` on this node's current state, which may be out of date. It waits until the node is a member, and has
   * loaded its state.
   *
   * @template T
   * @param {() => T} view
   * @returns {Promise<Awaited<T>>}
   */
  async readLocal(view) {
    const condition = () => ({ result: this.#detach(view()) });
    const { result } = await this.#driver.conditions.add(condition, this.#options.timeout);
    return await result;
  }

  /**
   * Resolves with the first truthy result of `condition`, which runs now and after each batch of commands.
   *
   * @template T
   * @param {() => T} condition Must be synchronous.
   * @param {{ timeout?: Micros }} [options]
   * @returns {Promise<NonNullable<T>>}
   */
  async waitFor(condition, { timeout = this.#options.timeout } = {}) {
    refuse(!(timeout >= 0), "timeout must be a number of microseconds");
    return this.#driver.conditions.add(() => this.#detach(condition()), timeout);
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
    const [[kind, node] = ["", NaN], ...more] = Object.entries(change);
    const isChange = ["voter", "learner", "remove"].includes(kind) && Number.isSafeInteger(node) && node >= 0;
    refuse(!isChange || more.length > 0, "the change must be { voter: id }, { learner: id } or { remove: id }");
    const { host, requests } = this.#driver;
    return requests.add(timeout, (id, time) => host.changeMembers(id, time, kind, node), TIMEOUTS.change);
  }

  /** Finishes the commands in flight, tries to transfer leadership if this node leads, and stops the node. */
  async close() {
    const { host, requests } = this.#driver;
    await requests.add(4 * this.#options.electionTimeout, (id, time) => host.drain(id, time)).catch(() => {});
    // If the transfer takes longer than an election, the others elect a leader.
    await requests.add(this.#options.electionTimeout, (id, time) => host.transferLeadership(id, time)).catch(() => {});
    await this.#driver.stop();
    await this.closed.catch(() => {});
  }
}
