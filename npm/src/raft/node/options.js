// What a node is told when it starts.

import { isWhole, refuse, withDefaults } from "../host/options.js";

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
 * @property {import("../../types.js").Micros} [timeout] How long `propose`, `read` and `openSession` wait: 10 seconds
 *   by default.
 * @property {import("../../types.js").Micros} [electionTimeout] How long a leader may be silent before an election:
 *   half a second by default. Use the same value on all nodes.
 * @property {number} [snapshotBytes] The log growth that triggers a snapshot: 16 MiB by default, and at least a
 *   quarter of the previous snapshot.
 * @property {"stop-on-results" | "stop" | "warn" | "ignore"} [divergence] What to do if nodes differ. By default
 *   (`stop-on-results`), a node whose results differ from those of a majority stops with the code `diverged`. With
 *   `stop`, so does one whose snapshot differs. With `warn`, none stops.
 * @property {(text: string) => void} [warn] Receives messages for the operator. `process.emitWarning` by default.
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

/** The values of `host` with which a node listens on all interfaces. */
export const ANY_HOST = ["0.0.0.0", "::", "", undefined];

const DEFAULTS = {
  host: "127.0.0.1",
  port: 7000,
  tls: undefined,
  advertise: undefined,
  acceptSecrets: undefined,
  fileMode: undefined,
  /** @param {string} text */
  warn: (text) => process.emitWarning(text, "QuorateWarning"),
};
const REQUIRED = ["id", "peers", "dir", "secret", "machine"];
const SHORTEST_SECRET = 16;

/**
 * The options with defaults for what is left out, or an error that says what is wrong.
 *
 * @template Command, Result
 * @param {WholeRaftNodeOptions<Command, Result> | StreamingRaftNodeOptions<Command, Result>} options
 */
export function checked(options) {
  const all = withDefaults(options, REQUIRED, DEFAULTS);
  const { id, peers, dir, secret } = all;
  refuse(typeof dir !== "string" || dir === "", "options.dir must name a directory");
  refuse(!isSecret(secret), "options.secret must have at least 16 characters");
  const isList = typeof peers !== "object" || peers === null || Array.isArray(peers);
  refuse(isList, 'options.peers must be an object such as { 2: "ws://b:7000" }');
  const schemes = all.tls ? "wss://" : "ws:// or wss://";
  for (const [peer, url] of Object.entries(peers)) {
    refuse(!isWhole(Number(peer)) || Number(peer) === id, `options.peers: \`${peer}\` is not the ID of another node`);
    refuse(!isPeerUrl(url, all), `options.peers[${peer}] must begin with ${schemes}, not ${url}`);
  }
  const { advertise, acceptSecrets = [], fileMode = 0o600 } = all;
  refuse(advertise && !isPeerUrl(advertise, all), `options.advertise must be a URL that begins with ${schemes}`);
  refuse(!Array.isArray(acceptSecrets), "options.acceptSecrets must be an array");
  refuse(!acceptSecrets.every(isSecret), "each of options.acceptSecrets must have at least 16 characters");
  const isMode = isWhole(fileMode) && fileMode >= 0o600 && fileMode <= 0o777;
  refuse(!isMode, "options.fileMode must let the owner read and write, as 0o640 does");
  refuse(!isWhole(all.port), `options.port must be a whole number, not ${all.port}`);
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

/** A node with TLS never dials without it. @param {string} url @param {{ tls?: unknown }} options */
export function isPeerUrl(url, { tls }) {
  return (tls ? /^wss:\/\/[^#]*$/ : /^wss?:\/\/[^#]*$/).test(url) && URL.canParse(url);
}

/** @param {unknown} secret */
function isSecret(secret) {
  return typeof secret === "string" && secret.length >= SHORTEST_SECRET;
}
