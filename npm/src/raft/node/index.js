// `quorate/raft/node`: a member of a group as a Node program.

import { QuorateError } from "../../shared/error.js";
import { refuse } from "../../shared/hosting/checks.js";
import { registerMetrics } from "../../shared/hosting/node/metrics.js";
import { Member } from "../host/member.js";
import { init } from "../index-node.js";
import { writeBackup } from "./backup.js";
import { loadHost } from "./module.js";
import { openNode } from "./open.js";
import { checked, checkedSource } from "./options.js";

export * from "../../shared/error.js";

/** @typedef {import("../../shared/types.js").Micros} Micros */
/** @typedef {import("../host/member.js").MemberChange} MemberChange */
/**
 * @template Command, Result
 * @template [Machine=StateMachine<Command, Result>]
 * @typedef {import("./options.js").RaftNodeOptions<Command, Result, Machine>} RaftNodeOptions
 */
/**
 * @template Command, Result
 * @typedef {import("../host/commands.js").StateMachine<Command, Result>} StateMachine
 */
/**
 * @template Command, Result
 * @typedef {import("../host/commands.js").ManagedStateMachine<Command, Result>} ManagedStateMachine
 */
/**
 * @template Command, Result
 * @typedef {import("./options.js").StreamingRaftNodeOptions<Command, Result>} StreamingRaftNodeOptions
 */
/**
 * @template Command, Result
 * @typedef {import("./options.js").StreamingStateMachine<Command, Result>} StreamingStateMachine
 */
/** @typedef {import("../../shared/hosting/events.js").NodeEvent} NodeEvent */
/** @typedef {import("../host/divergences.js").Divergence} Divergence */
/** @typedef {import("../host/commands.js").ApplyContext} ApplyContext */
/** @typedef {import("../types.js").RaftStatus} RaftStatus */
/** @typedef {import("../host/member.js").GroupStatus} GroupStatus */

/**
 * A complete Raft node for Node.js, with storage and networking. It replicates your state machine.
 *
 * @template [Command=any]
 * @template [Result=any]
 * @extends {Member<Command, Result>}
 */
export class RaftNode extends Member {
  #parts;
  #options;

  /**
   * Starts a founder whose state machine streams its snapshots, for the first time.
   *
   * @template Command, Result
   * @overload
   * @param {StreamingRaftNodeOptions<Command, Result>} options
   * @returns {Promise<RaftNode<Command, Result>>}
   */
  /**
   * Starts a founder of a new group for the first time. The voters are this node and its `peers`. The group
   * answers requests once all of them have taken part.
   *
   * Use `open` for every later start. Never fall back from `open` to `create`: nodes that have lost their disks would
   * found a second group.
   *
   * @template Command, Result
   * @overload
   * @param {import("./options.js").WholeRaftNodeOptions<Command, Result>} options
   * @returns {Promise<RaftNode<Command, Result>>}
   */
  /** @param {import("./options.js").WholeRaftNodeOptions<any, any> | StreamingRaftNodeOptions<any, any>} options */
  static async create(options) {
    const all = checked(options);
    refuse(all.join, "RaftNode.create founds a new group: to join an existing one, call RaftNode.open");
    await load();
    return new RaftNode(await openNode(all, { founds: true }), all);
  }

  /**
   * Restarts a node whose state machine streams its snapshots.
   *
   * @template Command, Result
   * @overload
   * @param {StreamingRaftNodeOptions<Command, Result>} options
   * @returns {Promise<RaftNode<Command, Result>>}
   */
  /**
   * Restarts a node from `options.dir`. It refuses a directory that holds no node, unless `options.join` is set.
   *
   * @template Command, Result
   * @overload
   * @param {import("./options.js").WholeRaftNodeOptions<Command, Result>} options
   * @returns {Promise<RaftNode<Command, Result>>}
   */
  /** @param {import("./options.js").WholeRaftNodeOptions<any, any> | StreamingRaftNodeOptions<any, any>} options */
  static async open(options) {
    const all = checked(options);
    await load();
    return new RaftNode(await openNode(all), all);
  }

  /**
   * Starts a new group from a backup, or from the directory of a stopped member, which is not changed.
   *
   * This node is the only voter, and needs a new directory. Add the others with `join` and `changeMembers`, and use
   * `open` for every later start. The members and sessions of the old group are refused.
   *
   * @template Command, Result
   * @param {import("./options.js").WholeRaftNodeOptions<Command, Result>
   *   | StreamingRaftNodeOptions<Command, Result>} options
   * @param {string} source
   * @param {import("./options.js").RestoreOptions} [restoring]
   * @returns {Promise<RaftNode<Command, Result>>}
   */
  static async restore(options, source, restoring = {}) {
    const all = checked(options);
    const from = checkedSource(source, restoring);
    await load();
    return new RaftNode(await openNode(all, { source: from }), all);
  }

  /** @private @param {import("./open.js").Parts} parts @param {import("./options.js").Options} options */
  constructor(parts, options) {
    super(parts.driver, options, (text) => Buffer.from(text));
    this.#parts = parts;
    this.#options = options;
  }

  /** The port that the node listens on. */
  get port() {
    return this.#parts.transport.port;
  }

  /**
   * Adds this node's metrics to a `Registry` of the package `prom-client`, until it stops.
   *
   * @param {import("../../shared/hosting/node/metrics.js").MetricsRegistry} registry
   */
  registerMetrics(registry) {
    const { driver } = this.#parts;
    registerMetrics(registry, () => driver.host.metrics(), driver.stopped());
  }

  /**
   * Writes a backup to a new directory, for `RaftNode.restore`. It includes every command that has finished.
   * A node that a majority has outvoted rejects with `diverged`.
   *
   * @param {string} directory
   * @returns {Promise<void>}
   */
  async backup(directory) {
    refuse(typeof directory !== "string" || directory === "", "a backup needs the name of a directory");
    await this.read(() => {});
    // A restore would make the wrong state that of the whole group.
    if (this.divergences().some((it) => it.outvoted)) {
      throw new QuorateError("diverged", "this node has diverged from the majority: back up another node");
    }
    const { driver, storage } = this.#parts;
    await writeBackup(driver.host, storage, directory, () => this.checkpoint(), this.#options.version);
  }

  /**
   * Replaces the option `tls` for new connections. If the peers would refuse the certificate, it rejects instead.
   *
   * @param {NonNullable<RaftNodeOptions<Command, Result>["tls"]>} tls
   * @returns {Promise<void>}
   */
  async setTls(tls) {
    refuse(!this.#options.tls || !tls, "setTls cannot switch TLS on or off: restart all nodes with other options");
    await this.#parts.transport.setTls(tls);
  }
}

/** A program may use `quorate/raft` after it has started a node, without calling `init`. */
function load() {
  return Promise.all([loadHost(), init()]);
}
