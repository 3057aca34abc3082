// A member of a group, on a storage and a transport that the program passes in.

import { Host } from "../../quorate_host.js";
import { Driver } from "../host/driver.js";
import { Member } from "../host/member.js";
import { module } from "../host/module.js";
import { isWhole, refuse, settings, withDefaults } from "../host/options.js";
import { WholeSnapshots } from "./whole-snapshots.js";

const [JOURNAL, ROSTER] = ["journal", "node.json"];
/** The files that a crash can leave unfinished. */
const UNFINISHED = /^new-(incoming-)?\d+$/;
/** How errors name the class and its options. */
const NAMES = { className: "RaftHost", storageOption: "storage", membersOption: "members" };
const REQUIRED = ["id", "machine", "storage", "transport"];
const DEFAULTS = { members: undefined, warn: (/** @type {string} */ text) => console.warn(text) };
/** A shorter timeout was probably meant as milliseconds. */
const SHORTEST_TIMEOUT = 10_000;
const HINTS = { storage: "did you await it?", transport: "pass a port to `new PortTransport`" };
const METHODS = { storage: ["names", "read", "run", "close"], transport: ["open", "close"] };

/** @typedef {import("../../types.js").Micros} Micros */
/** @typedef {import("../host/storage.js").RaftStorage} RaftStorage */
/**
 * @template Command, Result
 * @typedef {object} RaftHostOptions
 * @property {number} id The ID of this member, a whole number. Never reuse it with another storage.
 * @property {number[]} [members] The IDs of all founders, including this one. Only `create` uses them.
 * @property {import("../host/commands.js").StateMachine<Command, Result>} machine The state machine, in its initial
 *   state.
 * @property {RaftStorage} storage The files of this member. The host closes it when it stops, or fails to start.
 * @property {import("../host/links.js").RaftTransport} transport The network. The host closes it too.
 * @property {boolean} [join] Lets `open` start on a storage that holds no member. The member then waits to be added to
 *   a group by `changeMembers`.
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
   * @param {RaftHostOptions<Command, Result> & { members: number[] }} options
   * @returns {Promise<RaftHost<Command, Result>>}
   */
  static async create(options) {
    const all = checked(options, "RaftHost.create");
    refuse(all.join, "RaftHost.create founds a new group: to join an existing one, call RaftHost.open");
    const { members } = all;
    const isList = Array.isArray(members) && members.every(isWhole) && members.includes(all.id);
    refuse(!isList, "options.members must list the IDs of all founders, including options.id");
    return new RaftHost(await start(all, options.members), all);
  }

  /**
   * Restarts a member from `options.storage`. It refuses a storage that holds none, unless `options.join` is set.
   *
   * @template Command, Result
   * @param {RaftHostOptions<Command, Result>} options
   * @returns {Promise<RaftHost<Command, Result>>}
   */
  static async open(options) {
    const all = checked(options, "RaftHost.open");
    return new RaftHost(await start(all, []), all);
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

/** @param {RaftHostOptions<any, any>} options @param {string} call */
function checked(options, call) {
  module.require(call);
  const all = withDefaults(options, REQUIRED, DEFAULTS);
  const streams = "snapshotStream" in all.machine;
  refuse(streams, "options.machine must have `snapshot` and `restore`: only RaftNode streams snapshots");
  for (const option of /** @type {const} */ (["storage", "transport"])) {
    const missing = METHODS[option].find((method) => typeof Object(all[option])[method] !== "function");
    refuse(missing, `options.${option} must have a method \`${missing}\`; ${HINTS[option]}`);
  }
  for (const option of /** @type {const} */ (["timeout", "electionTimeout"])) {
    const message = `options.${option} is in microseconds, and must be at least ${SHORTEST_TIMEOUT}`;
    refuse(all[option] < SHORTEST_TIMEOUT, message);
  }
  return all;
}

/** @param {ReturnType<typeof checked>} options @param {number[]} founders */
async function start(options, founders) {
  const { storage, transport } = options;
  let driver;
  try {
    const names = await storage.names();
    const contents = { names, journal: await storage.read(JOURNAL), roster: await storage.read(ROSTER) };
    const host = new Host({ ...settings(options), ...NAMES, founders }, contents);
    const unfinished = names.filter((name) => UNFINISHED.test(name));
    if (unfinished.length > 0) await storage.run(unfinished.map((file) => ({ do: "remove", file })));
    driver = new Driver(options, host, {
      storage,
      snapshots: new WholeSnapshots(storage),
      connect: (own, peers) => ({
        open: () => transport.open(own, (peer, link) => peers.accept(peer, link)),
        close: () => transport.close(),
      }),
    });
    await driver.start();
    return driver;
  } catch (error) {
    await (driver ? driver.stop() : storage.close());
    throw error;
  }
}
