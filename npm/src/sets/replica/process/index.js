// `quorate/replica/node`: a member of a group in a process, on a directory and on WebSockets.

import { randomUUID } from "node:crypto";

import { refuse, requireId, requireKnown } from "../../../shared/hosting/checks.js";
import { requireListener } from "../../../shared/hosting/events.js";
import { Certificate } from "../../../shared/hosting/node/certificate.js";
import { registerMetrics } from "../../../shared/hosting/node/metrics.js";
import { DEFAULTS, checkPeers, checkProcess, isPeerUrl } from "../../../shared/hosting/node/options.js";
import { Storage } from "../../../shared/hosting/node/storage.js";
import { Transport } from "../../../shared/hosting/node/transport.js";
import { Driver } from "../host/driver.js";
import { recoverFile } from "../host/file.js";
import { Member, TUNING } from "../host/member.js";
import { init } from "../node.js";

export * from "../../../shared/error.js";

const NETWORK = ["peers", "secret", "host", "port", "acceptSecrets", "tls"];
const KNOWN = ["group", "id", "dir", ...NETWORK, "fileMode", "warn", "onEvent", ...TUNING];

/** @typedef {import("../types.js").TagChange} TagChange */
/** @typedef {import("../types.js").Stability} Stability */
/** @typedef {import("../../../shared/hosting/events.js").NodeEvent} NodeEvent */
/** @typedef {{ cert: string | Buffer, key: string | Buffer, ca?: string | Buffer }} Tls */
/**
 * @typedef {object} TagProcessOptions
 * @property {string} group The name of the group. Members with different names do not sync.
 * @property {number} id The ID of this member, a whole number.
 * @property {Record<number, string>} peers The addresses of the other members, such as `{ 2: "ws://b:7000" }`. An
 *   entry for this member is ignored, so that all can share one list.
 * @property {string} dir The directory of this member's file. It is created if there is none.
 * @property {string} secret The secret that the members share, of at least 16 characters.
 * @property {string} [host] Where to listen: `127.0.0.1` by default, which other machines cannot reach.
 * @property {number} [port] By default, that of this member's entry in `peers`, or else 7000. With 0, the system
 *   picks one.
 * @property {string[]} [acceptSecrets] Further secrets that peers may use, while you rotate the secret.
 * @property {Tls} [tls] The certificate of this member, and the authority that signed those of its peers.
 * @property {number} [fileMode] The permissions of the file: `0o600` by default.
 * @property {(text: string) => void} [warn] Receives messages for the operator. `process.emitWarning` by default.
 * @property {(event: NodeEvent) => unknown} [onEvent] Receives absent members, a slow disk and other events.
 * @property {import("../../../shared/types.js").Micros} [syncInterval] As for `TagReplica`.
 * @property {number} [maxTombstones] As for `TagReplica`.
 */

/** A member of a group that replicates tags, for Node. It stores them in a directory, and syncs over WebSocket. */
export class TagProcess extends Member {
  #driver;
  #transport;
  #options;

  /**
   * Starts a member from its directory, which may be empty. It does not wait for the other members.
   *
   * @param {TagProcessOptions} options
   * @returns {Promise<TagProcess>}
   */
  static async open(options) {
    const all = checked(options);
    await init();
    const certificate = new Certificate(all);
    if (all.tls) await certificate.set(all.tls);
    const storage = await Storage.open(all.dir, all.fileMode);
    /** @type {Transport | undefined} */
    let transport;
    const driver = await Driver.open({ ...all, members: membersOf(all) }, storage, (links) => {
      /** @type {import("../../../shared/hosting/node/transport.js").Owner} */
      const owner = {
        accept: (peer, link) => links.accept(peer, link),
        isConnected: (peer) => links.isConnected(peer),
        advertise() {},
      };
      // With this name for the process, its peers notice a second one with the same ID.
      const own = { ...links.own, disk: randomUUID() };
      return (transport = new Transport(own, { ...all }, owner, certificate));
    });
    return new TagProcess(driver, /** @type {Transport} */ (transport), all);
  }

  /**
   * Drops the damaged record from the file of a stopped member, and moves it to `tags.dropped`. It needs no other
   * member. If the file would still not open, it rejects with `bad-bytes`, and changes nothing.
   *
   * @param {string} dir
   * @returns {Promise<number>} The length of that record, or 0 if there is no damage.
   */
  static async recover(dir) {
    refuse(typeof dir !== "string" || dir === "", "pass the directory of the member");
    await init();
    const storage = await Storage.open(dir);
    return recoverFile(storage).finally(() => storage.close());
  }

  /** @private @param {Driver} driver @param {Transport} transport @param {ReturnType<typeof checked>} options */
  constructor(driver, transport, options) {
    refuse(!(driver instanceof Driver), "start a member with `await TagProcess.open(options)`");
    super(driver);
    this.#driver = driver;
    this.#transport = transport;
    this.#options = options;
  }

  /** The port that this member listens on. @returns {number} */
  get port() {
    return this.#transport.port;
  }

  /**
   * Adds this member's metrics to a `Registry` of the package `prom-client`, until it stops.
   *
   * @param {import("../../../shared/hosting/node/metrics.js").MetricsRegistry} registry
   */
  registerMetrics(registry) {
    registerMetrics(registry, () => this.#driver.metrics(), this.#driver.stopped());
  }

  /**
   * Replaces the other members and their addresses. Call it on every member, and pass the new list to every later
   * `open`.
   *
   * @param {Record<number, string>} peers As in the options.
   */
  setPeers(peers) {
    const next = { ...this.#options, peers: without(this.#options.id, peers) };
    checkPeers(next, "peers");
    checkList(next.id, peers, "peers");
    this.#driver.setMembers(membersOf(next));
    this.#transport.setPeers(next.peers);
  }

  /**
   * Replaces the certificate, for the connections from now on.
   *
   * @param {Tls} tls
   * @returns {Promise<void>}
   */
  async setTls(tls) {
    refuse(!this.#options.tls, "this member was opened without options.tls: restart it with one");
    await this.#transport.setTls(tls);
  }
}

/** Returns the options with their defaults. @param {TagProcessOptions} options */
function checked(options) {
  requireKnown(options, KNOWN);
  const { id, peers, host = DEFAULTS.host, warn = DEFAULTS.warn } = options;
  requireId(id);
  refuse(typeof warn !== "function", "options.warn must be a function");
  requireListener(options);
  const port = options.port ?? portOf(peers?.[id]);
  const all = { ...options, peers: without(id, peers), host, port, warn };
  checkProcess(all);
  checkList(id, peers, "options.peers");
  return all;
}

/** @param {string | undefined} address */
function portOf(address) {
  const url = URL.parse(address ?? "");
  // A URL drops the default port of its scheme.
  return url ? Number(url.port || (url.protocol === "wss:" ? 443 : 80)) : DEFAULTS.port;
}

/** @param {number} id @param {Record<number, string>} peers @param {string} name How errors name the list. */
function checkList(id, peers, name) {
  const own = peers[id];
  refuse(own !== undefined && !isPeerUrl(own, {}), `${name}[${id}] must begin with ws:// or wss://, not ${own}`);
  const repeated = Object.values(peers).find((url, at, all) => all.indexOf(url) < at);
  refuse(repeated, `${name} gives two members the address ${repeated}`);
}

/**
 * Copies a list of peers without one ID. Any other value is left for the check to refuse.
 *
 * @param {number} id @param {Record<number, string>} peers
 */
function without(id, peers) {
  if (Object.prototype.toString.call(peers) !== "[object Object]") return peers;
  return Object.fromEntries(Object.entries(peers).filter(([peer]) => Number(peer) !== id));
}

/** @param {{ id: number, peers: Record<number, string> }} options */
function membersOf({ id, peers }) {
  return [id, ...Object.keys(peers).map(Number)];
}
