// What a node is told when it starts.

import { isWhole, refuse } from "../../shared/hosting/checks.js";
import { DEFAULTS, checkProcess } from "../../shared/hosting/node/options.js";
import { withDefaults } from "../host/options.js";

/**
 * @template Command, Result
 * @template [Machine=import("../host/commands.js").StateMachine<Command, Result>]
 * @typedef {object} RaftNodeOptions
 * @property {number} id The ID of this node, a whole number. Never reuse it with another directory.
 * @property {Record<number, string>} peers The addresses of the others, such as `{ 2: "ws://b:7000" }`.
 * @property {string} dir The directory of this node's log. A first start creates it if there is none.
 * @property {string} secret The secret that the nodes share, of at least 16 characters.
 * @property {Machine} machine The state machine, in its
 *   initial state.
 * @property {boolean} [join] Lets `open` start on a directory that holds no node. The node then waits to be added to a
 *   group by `changeMembers`. Set it only for the first start.
 * @property {string} [host] Where to listen: `127.0.0.1` by default, which other machines cannot reach.
 * @property {number} [port] 7000 by default; 0 for one that the system picks.
 * @property {string} [advertise] The URL that the other members learn for this node, or "" for none. By default, it is
 *   where the node listens; in place of `0.0.0.0`, the local address of its first connection.
 * @property {string[]} [acceptSecrets] Further secrets that peers may use, while you rotate the secret.
 * @property {number} [version] The version of your application, 0 by default. The group commits it once all members
 *   have it, and then refuses lower ones.
 * @property {number} [fileMode] The permissions of the node's files and backups: `0o600` by default.
 * @property {{ cert: string | Buffer, key: string | Buffer, ca?: string | Buffer }} [tls] The certificate of this
 *   node, and the authority that signed the certificates of its peers.
 * @property {import("../../shared/types.js").Micros} [timeout] How long `propose`, `read` and `openSession` wait: 10
 *   seconds by default.
 * @property {import("../../shared/types.js").Micros} [electionTimeout] How long a leader may be silent before an
 *   election: half a second by default. Use the same value on all nodes.
 * @property {number} [snapshotBytes] The log growth that triggers a snapshot: 16 MiB by default, and at least a
 *   quarter of the previous snapshot.
 * @property {"stop-on-results" | "stop" | "warn" | "ignore"} [divergence] What to do if nodes differ. By default
 *   (`stop-on-results`), a node whose results differ from those of a majority stops with the code `diverged`. With
 *   `stop`, so does one whose snapshot differs. With `warn`, none stops.
 * @property {(text: string) => void} [warn] Receives messages for the operator. `process.emitWarning` by default.
 * @property {(event: import("../../shared/hosting/events.js").NodeEvent) => unknown} [onEvent] Receives elections,
 *   absent members, a slow disk and other events.
 */
/**
 * @template Command, Result
 * @typedef {RaftNodeOptions<Command, Result, import("../host/commands.js").WholeStateMachine<Command, Result>>}
 *   WholeRaftNodeOptions
 */
/**
 * @template Command, Result
 * @typedef {Omit<RaftNodeOptions<Command, Result>, "machine"> & {
 *   machine: StreamingStateMachine<Command, Result>
 * }} StreamingRaftNodeOptions
 */
/**
 * @template Command, Result
 * @typedef {import("../host/commands.js").ChunkedStateMachine<Command, Result, import("node:stream").Readable>}
 *   StreamingStateMachine
 */
/** @typedef {ReturnType<typeof checked<any, any>>} Options */
/**
 * @typedef {object} RestoreOptions
 * @property {number} [upTo] The last log index to keep. Later entries are dropped, and may be damaged.
 * @property {boolean} [resetTime] Sets the group's time to this node's clock, even if that is earlier.
 */

const REQUIRED = ["id", "peers", "dir", "secret", "machine"];

/**
 * The options with defaults for what is left out, or an error that says what is wrong.
 *
 * @template Command, Result
 * @param {WholeRaftNodeOptions<Command, Result> | StreamingRaftNodeOptions<Command, Result>} options
 */
export function checked(options) {
  const all = withDefaults(options, REQUIRED, DEFAULTS);
  checkProcess(all);
  return all;
}

/** @param {string} directory @param {RestoreOptions} options */
export function checkedSource(directory, { upTo, resetTime = false, ...unknown }) {
  refuse(typeof directory !== "string" || directory === "", "the source must name a directory");
  refuse(Object.keys(unknown).length > 0, "a restore has only the options upTo and resetTime");
  refuse(upTo !== undefined && !isWhole(upTo), `upTo must be a log index, not ${upTo}`);
  refuse(typeof resetTime !== "boolean", "resetTime must be true or false");
  return { directory, upTo, resetTime };
}
