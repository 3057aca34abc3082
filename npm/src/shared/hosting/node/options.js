// The options of a process: its directory, its address and its peers.

import { isWhole, refuse } from "../checks.js";

/**
 * @typedef {object} Options
 * @property {number} id
 * @property {Record<number, string>} peers
 * @property {string} dir
 * @property {string} secret
 * @property {string} host
 * @property {number} port
 * @property {{ cert: string | Buffer, key: string | Buffer, ca?: string | Buffer } | undefined} [tls]
 * @property {string | undefined} [advertise]
 * @property {string[] | undefined} [acceptSecrets]
 * @property {number | undefined} [fileMode]
 * @property {boolean} [join] Whether others dial this node although it has no peers yet.
 * @property {number} [electionTimeout] A connection may be silent for twice as many microseconds.
 * @property {(text: string) => void} warn
 */

/** The values of `host` with which a node listens on all interfaces. */
export const ANY_HOST = ["0.0.0.0", "::", "", undefined];

export const DEFAULTS = {
  host: "127.0.0.1",
  port: 7000,
  tls: undefined,
  advertise: undefined,
  acceptSecrets: undefined,
  fileMode: undefined,
  /** @param {string} text */
  warn: (text) => process.emitWarning(text, "QuorateWarning"),
};
const SHORTEST_SECRET = 16;

/** @param {Options} options */
export function checkProcess(options) {
  const { dir, secret, port, advertise, acceptSecrets = [], fileMode = 0o600 } = options;
  refuse(typeof dir !== "string" || dir === "", "options.dir must name a directory");
  refuse(!isSecret(secret), "options.secret must have at least 16 characters");
  checkPeers(options, "options.peers");
  const isWrong = advertise && !isPeerUrl(advertise, options);
  refuse(isWrong, `options.advertise must be a URL that begins with ${schemes(options)}`);
  refuse(!Array.isArray(acceptSecrets), "options.acceptSecrets must be an array");
  refuse(!acceptSecrets.every(isSecret), "each of options.acceptSecrets must have at least 16 characters");
  const isMode = isWhole(fileMode) && fileMode >= 0o600 && fileMode <= 0o777;
  refuse(!isMode, "options.fileMode must let the owner read and write, as 0o640 does");
  refuse(!isWhole(port) || port > 65_535, `options.port must be a whole number up to 65535, not ${port}`);
}

/** @param {Options} options @param {string} name How errors name `options.peers`. */
export function checkPeers(options, name) {
  const { id, peers } = options;
  const isList = typeof peers !== "object" || peers === null || Array.isArray(peers) || peers instanceof Map;
  refuse(isList, `${name} must be an object such as { 2: "ws://b:7000" }`);
  for (const [peer, url] of Object.entries(peers)) {
    refuse(!isWhole(Number(peer)) || Number(peer) === id, `${name}: \`${peer}\` is not the ID of another node`);
    refuse(!isPeerUrl(url, options), `${name}[${peer}] must begin with ${schemes(options)}, not ${url}`);
  }
}

/** A node with TLS never dials without it. @param {string} url @param {{ tls?: unknown }} options */
export function isPeerUrl(url, { tls }) {
  return (tls ? /^wss:\/\/[^#]*$/ : /^wss?:\/\/[^#]*$/).test(url) && URL.canParse(url);
}

/** @param {unknown} secret */
function isSecret(secret) {
  return typeof secret === "string" && secret.length >= SHORTEST_SECRET;
}

/** @param {Options} options */
function schemes({ tls }) {
  return tls ? "wss://" : "ws:// or wss://";
}
