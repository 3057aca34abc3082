// A member of a group, on a storage and a transport that the program passes in.

import { whenLost } from "../../shared/hosting/browser/indexeddb.js";
import { inUse, isWhole, refuse, requireParts } from "../../shared/hosting/checks.js";
import { Host } from "../../quorate_host.js";
import { Driver } from "../host/driver.js";
import { JOURNAL, readContents } from "../host/files.js";
import { Member } from "../host/member.js";
import { module } from "../host/module.js";
import { settings, withDefaults } from "../host/options.js";
import { WholeSnapshots } from "./whole-snapshots.js";

/** The files that a crash can leave unfinished. */
const UNFINISHED = /^new-(incoming-)?\d+$/;
/** How errors name the class and its options. */
const NAMES = { className: "RaftHost", storageOption: "storage", membersOption: "members" };
const REQUIRED = ["id", "machine", "storage", "transport"];
const DEFAULTS = { members: undefined, warn: (/** @type {string} */ text) => console.warn(text) };

/** @typedef {import("../../shared/types.js").Micros} Micros */
/** @typedef {import("../../shared/hosting/storage.js").HostStorage} RaftStorage */
/**
 * @template Command, Result
 * @template [Machine=import("../host/commands.js").StateMachine<Command, Result>]
 * @typedef {object} RaftHostOptions
 * @property {number} id The ID of this member, a whole number. Never reuse it with another storage.
 * @property {number[]} [members] The IDs of all founders, including this one. Only `create` uses them.
 * @property {Machine} machine The state machine, in its
 *   initial state.
 * @property {RaftStorage} storage The files of this member. The host closes it when it stops, or fails to start.
 * @property {import("../../shared/hosting/links.js").HostTransport} transport The network. The host closes it too.
 * @property {boolean} [join] Lets `open` start on a storage that holds no member. The member then waits to be added to
 *   a group by `changeMembers`. Set it only for the first start.
 * @property {number} [version] The version of your application, 0 by default. The group commits it once all members
 *   have it, and then refuses lower ones.
 * @property {Micros} [timeout] How long `propose`, `read` and `openSession` wait: 10 seconds by default.
 * @property {Micros} [electionTimeout] How long a leader may be silent before an election: half a second by default.
 *   Use the same value on all members.
 * @property {number} [snapshotBytes] The log growth that triggers a snapshot: 16 MiB by default, and at least a
 *   quarter of the previous snapshot.
 * @property {"stop-on-results" | "stop" | "warn" | "ignore"} [divergence] What to do if members differ, as for
 *   `RaftNode`.
 * @property {(text: string) => void} [warn] Receives messages for the operator. `console.warn` by default.
 * @property {(event: import("../../shared/hosting/events.js").NodeEvent) => unknown} [onEvent] Receives elections,
 *   absent members, a slow disk and other events.
 */
/**
 * @template Command, Result
 * @typedef {RaftHostOptions<Command, Result, import("../host/commands.js").WholeStateMachine<Command, Result>>}
 *   WholeRaftHostOptions
 */

/**
 * A complete Raft member for browsers and workers, on your storage and transport. It replicates your state machine.
 *
 * @template [Command=any]
 * @template [Result=any]
 * @extends {Member<Command, Result>}
 */
export class RaftHost extends Member {
  /**
   * Starts a founder of a new group for the first time. Use `open` for every later start.
   *
   * @template Command, Result
   * @param {WholeRaftHostOptions<Command, Result> & { members: number[] }} options
   * @returns {Promise<RaftHost<Command, Result>>}
   */
  static async create(options) {
    const { driver, all } = await start(options, true);
    return new RaftHost(driver, all);
  }

  /**
   * Restarts a member from `options.storage`. It refuses a storage that holds none, unless `options.join` is set.
   *
   * @template Command, Result
   * @param {WholeRaftHostOptions<Command, Result>} options
   * @returns {Promise<RaftHost<Command, Result>>}
   */
  static async open(options) {
    const { driver, all } = await start(options, false);
    return new RaftHost(driver, all);
  }

  /**
   * Returns whether a storage holds a member, so that `open` accepts it.
   *
   * Choose between `create` and `open` with it only if all members lose their files together, as the tabs and workers
   * of one origin do. Otherwise the members that have lost theirs could found a second group.
   *
   * @param {RaftStorage} storage
   * @returns {Promise<boolean>}
   */
  static async exists(storage) {
    return Boolean((await storage.read(JOURNAL))?.length);
  }

  /** @private @param {Driver} driver @param {import("../host/options.js").Options} options */
  constructor(driver, options) {
    const encoder = new TextEncoder();
    super(driver, options, (text) => encoder.encode(text));
  }
}

/** @param {WholeRaftHostOptions<any, any>} options @param {boolean} founds */
function checked(options, founds) {
  module.require(founds ? "RaftHost.create" : "RaftHost.open");
  const all = withDefaults(options, REQUIRED, DEFAULTS);
  const streams = "snapshotStream" in all.machine;
  refuse(streams, "options.machine must have `state`, or `snapshot` and `restore`: only RaftNode streams snapshots");
  requireParts(all);
  if (!founds) return all;
  refuse(all.join, "RaftHost.create founds a new group: to join an existing one, call RaftHost.open");
  const { members } = all;
  const isList = Array.isArray(members) && members.every(isWhole) && members.includes(all.id);
  refuse(!isList, "options.members must list the IDs of all founders, including options.id");
  return all;
}

/** @param {WholeRaftHostOptions<any, any>} options @param {boolean} founds */
async function start(options, founds) {
  const { storage, transport } = options ?? {};
  // Every other refusal closes the storage, which here would stop the other host.
  refuse(inUse.has(storage), "options.storage belongs to another host: open one for each");
  let [all, driver] = /** @type {[ReturnType<typeof checked>?, Driver?]} */ ([]);
  const release = async () => {
    if (all) for (const part of [storage, transport]) inUse.delete(part);
    await storage?.close?.();
  };
  try {
    all = checked(options, founds);
    for (const part of [storage, transport]) inUse.add(part);
    driver = new Driver(all, await load(all, founds), {
      storage: { run: (operations) => storage.run(operations), close: release },
      snapshots: new WholeSnapshots(storage),
      connect: (own, peers) => ({
        open: () => transport.open(own, (peer, link) => peers.accept(peer, link)),
        close: () => transport.close(),
      }),
    });
    await driver.start();
    void whenLost(storage).then((error) => driver?.stop(error));
    return { driver, all };
  } catch (error) {
    await (driver ? driver.stop() : release());
    throw error;
  }
}

/** @param {ReturnType<typeof checked>} options @param {boolean} founds */
async function load(options, founds) {
  const { storage, members = [] } = options;
  const contents = await readContents(storage);
  const host = new Host({ ...settings(options), ...NAMES, founders: founds ? members : [] }, contents);
  const unfinished = contents.names.filter((name) => UNFINISHED.test(name));
  if (unfinished.length > 0) await storage.run(unfinished.map((file) => ({ do: "remove", file })));
  return host;
}
