// Listens for peers and dials them, over WebSocket. Of two nodes, only one needs the other's address.

import { once } from "node:events";
import { createServer as createPlainServer } from "node:http";
import { createServer as createSecureServer } from "node:https";
import { isIPv6 } from "node:net";
import { WebSocket, WebSocketServer } from "ws";

import { MOST_BYTES } from "../links.js";
import { throttled } from "../warnings.js";
import { Certificate } from "./certificate.js";
import { Link } from "./link.js";
import { ANY_HOST, isPeerUrl } from "./options.js";

/** The time between two probes of a connection, in milliseconds. */
const PROBE_INTERVAL = 1_000;
/** A connection is closed after this many silent probes, or after two election timeouts if that is longer. */
const SILENT_PROBES = 4;
/** Between two attempts to reach a peer, in milliseconds: twice as long after each, up to the longest. */
const PAUSE = 200;
/** After an outage, a group that has lost its majority stands still until the next attempt. */
const LONGEST_PAUSE = 1_000;
/** What happens while a peer is down. */
const DOWN = ["ECONNREFUSED", "ECONNRESET"];

/**
 * @typedef {import("../links.js").Identity} Identity
 * @typedef {object} Owner
 * @property {(peer: Identity, link: Link) => import("../links.js").Receiver | undefined} accept
 * @property {(peer: number) => boolean} isConnected
 * @property {(url: string) => void} advertise
 */

export class Transport {
  #own;
  #options;
  #owner;
  /** A peer that is refused, or cannot be reached, is dialed again every second. */
  #warn;
  #server;
  /** @type {Set<Link>} */
  #links = new Set();
  /** The server's own list lacks unfinished TLS handshakes. @type {Set<import("node:stream").Duplex>} */
  #accepted = new Set();
  #probes;
  #isClosed = false;
  /** The URLs that the group has passed on. A configured one takes precedence. @type {Map<number, string>} */
  #learned = new Map();
  /** @type {Set<number>} */
  #dialing = new Set();
  #isAdvertised = false;
  #certificate;
  /** Set while the certificate looks wrong, and no peer has accepted it. */
  #isInDoubt = false;

  /** @param {Identity} own @param {import("./options.js").Options} options @param {Owner} owner */
  constructor(own, options, owner, certificate = new Certificate(options)) {
    this.#certificate = certificate;
    this.#own = own;
    this.#options = options;
    this.#owner = owner;
    this.#warn = throttled(options.warn);
    /** @type {import("node:http").RequestListener} */
    const refuse = (_, response) => void response.writeHead(426).end("This is a Quorate node. Connect by WebSocket.\n");
    this.#server = options.tls ? createSecureServer(options.tls, refuse) : createPlainServer(refuse);
    this.#server.on("connection", (stream) => {
      this.#accepted.add(stream);
      stream.on("close", () => this.#accepted.delete(stream));
    });
    const sockets = new WebSocketServer({ server: this.#server, maxPayload: MOST_BYTES, perMessageDeflate: false });
    sockets.on("connection", (socket, request) => {
      this.#isInDoubt = false;
      this.#link(socket).stream = request.socket;
    });
    sockets.on("error", ({ message }) => {
      if (this.#server.listening) this.#warn(`the WebSocket server reported an error: ${message}`);
    });
    const limit = Math.max(SILENT_PROBES, (2 * (options.electionTimeout ?? 0)) / 1000 / PROBE_INTERVAL);
    this.#probes = setInterval(() => this.#links.forEach((link) => link.probe(limit)), PROBE_INTERVAL);
  }

  /** Listens, and begins to dial the peers. */
  async open(isRestart = false) {
    const { port, host, peers, advertise } = this.#options;
    // Only the peers can tell, but they dial neither a new node nor one without an address.
    this.#isInDoubt = isRestart && advertise !== "" && this.#certificate.doubt !== "";
    this.#certificate.watch();
    await once(this.#server.listen(port, host), "listening").catch((error) => {
      const hint = port === 7000 ? " (on macOS, AirPlay uses port 7000)" : "";
      if (error.code === "EADDRINUSE") error.message += `; set options.port to a free port${hint}`;
      throw error;
    });
    if (advertise !== undefined || !ANY_HOST.includes(host)) this.#advertise(host);
    for (const peer of [...Object.keys(peers), ...this.#learned.keys()]) this.#startDialing(Number(peer));
  }

  /** @param {import("./certificate.js").Tls} tls */
  async setTls(tls) {
    await this.#certificate.set(tls);
    /** @type {import("node:https").Server} */ (this.#server).setSecureContext(tls);
    this.#isInDoubt &&= this.#certificate.doubt !== "";
  }

  /** Sets the URL that the group has passed on for a peer, or removes it. @param {number} peer @param {string} url */
  learn(peer, url) {
    if (isPeerUrl(url, this.#options)) this.#learned.set(peer, url);
    else this.#learned.delete(peer);
    if (this.#server.listening) this.#startDialing(peer);
  }

  /** Replaces the configured addresses. Open connections stay. @param {Record<number, string>} peers */
  setPeers(peers) {
    this.#options.peers = peers;
    for (const peer of Object.keys(peers)) this.#startDialing(Number(peer));
  }

  /** @param {string} host */
  #advertise(host) {
    const { advertise, tls } = this.#options;
    this.#isAdvertised = true;
    this.#owner.advertise(advertise ?? `${tls ? "wss" : "ws"}://${isIPv6(host) ? `[${host}]` : host}:${this.port}`);
  }

  /** @param {number} peer */
  #startDialing(peer) {
    if (peer === this.#own.id || this.#dialing.has(peer)) return;
    this.#dialing.add(peer);
    this.#dial(peer);
  }

  /** The port that it listens on. */
  get port() {
    const address = this.#server.address();
    return address && typeof address === "object" ? address.port : this.#options.port;
  }

  /** @param {number} peer @param {number} [pause] */
  #dial(peer, pause = PAUSE) {
    const url = this.#options.peers[peer] ?? this.#learned.get(peer);
    if (this.#isClosed || !url) return void this.#dialing.delete(peer);
    if (this.#owner.isConnected(peer)) return void setTimeout(() => this.#dial(peer), PAUSE).unref();
    const { tls } = this.#certificate;
    const socket = new WebSocket(url, { maxPayload: MOST_BYTES, perMessageDeflate: false, ca: tls?.ca });
    socket.on("error", (/** @type {NodeJS.ErrnoException} */ { code, message }) => {
      if (!this.#isClosed && !DOWN.includes(`${code}`)) this.#warn(`node ${peer} cannot be reached: ${message}`);
    });
    const link = this.#link(socket, peer);
    socket.on("upgrade", (response) => (link.stream = response.socket));
    // A node that can only dial would look healthy, and a rollout would continue until no node can be dialed.
    // It connects first, so that two nodes in doubt confirm each other.
    socket.on("open", () => this.#isInDoubt && socket.terminate());
    socket.on("close", () => {
      const next = link.isProven ? PAUSE : Math.min(2 * pause, LONGEST_PAUSE);
      setTimeout(() => this.#dial(peer, next), pause).unref();
    });
  }

  /**
   * @param {WebSocket} socket
   * @param {number} [dialed] Which node is expected at the other end, if this one has opened the connection.
   */
  #link(socket, dialed) {
    const { secret, acceptSecrets = [] } = this.#options;
    const name = dialed === undefined ? "a connection" : `a connection to node ${dialed}`;
    /** @type {Link} */
    const link = new Link(socket, dialed !== undefined, [secret, ...acceptSecrets], this.#own, {
      refused: (reason) => this.#warn(`${name} was refused: ${reason}`),
      open: (peer) => {
        if (dialed === undefined && link.stream?.servername) this.#certificate.dialedAs = link.stream.servername;
        // The node listens on all interfaces, and this one reaches its peers.
        if (!this.#isAdvertised && link.stream?.localAddress) this.#advertise(link.stream.localAddress);
        if (dialed === undefined || dialed === peer.id) return this.#owner.accept(peer, link);
        throw new Error(`the address belongs to node ${peer.id}; check options.peers`);
      },
    });
    this.#links.add(link);
    socket.on("close", () => this.#links.delete(link));
    // The connection closes after this.
    socket.on("error", () => {});
    return link;
  }

  async close() {
    this.#isClosed = true;
    clearInterval(this.#probes);
    this.#certificate.close();
    for (const link of this.#links) link.terminate();
    const closed = this.#server.listening && once(this.#server, "close");
    this.#server.close();
    for (const stream of this.#accepted) stream.destroy();
    await closed;
  }
}
