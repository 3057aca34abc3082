// What nodes say to each other, over WebSocket.
//
// Of two nodes it is enough that one knows the other's address: what is said goes over any connection there is. A
// message may get lost, and the consensus says it again; the state of a snapshot is sent piece by piece, so that
// heartbeats find their way between.

import { once } from "node:events";
import { createServer as createPlainServer } from "node:http";
import { createServer as createSecureServer } from "node:https";
import { WebSocket, WebSocketServer } from "ws";

import { Link } from "./link.js";

/** The first byte of what is sent. */
const MESSAGE = 0;
const SNAPSHOT = 1;
const PIECE = 2;
const EXCLUDED = 3;

const PIECE_BYTES = 1 << 20;
/** The most bytes that are taken at once: an append with one large command. */
export const MOST_BYTES = 8 << 20;
/** The most bytes that wait for a slow peer. What is said beyond that is dropped. */
const MOST_QUEUED = 32 << 20;
/** After how much silence a connection counts as broken: up to twice this, in milliseconds. */
const SILENCE = 2_000;
/** Between two attempts to reach a peer, in milliseconds: twice as long after each, up to the longest. */
const PAUSE = 200;
const LONGEST_PAUSE = 5_000;
/** What happens while a peer is down. */
const DOWN = ["ECONNREFUSED", "ECONNRESET"];

/**
 * @typedef {import("./link.js").Greeting} Greeting
 * @typedef {{ index: number, message: Uint8Array, state: Uint8Array }} Snapshot
 * @typedef {object} Host
 * @property {(peer: Greeting) => string | undefined} admit Why a peer is not wanted, if it is not.
 * @property {(from: number, message: Uint8Array) => void} message
 * @property {(from: number, snapshot: Snapshot) => void} snapshot
 * @property {(reason: string) => void} excluded A peer says that this node must not take part.
 * @property {(peer: number) => void} lost No connection to the peer is left.
 * @property {(text: string) => void} warn
 * @typedef {object} Address
 * @property {string} host
 * @property {number} port
 * @property {{ cert: string | Buffer, key: string | Buffer, ca?: string | Buffer }} [tls]
 */

export class Transport {
  #own;
  #secret;
  #address;
  #host;
  #server;
  /** @type {Map<number, Link[]>} The connections to each peer, newest last. */
  #links = new Map();
  /** The snapshot that is sent over a connection. @type {WeakMap<Link, number>} */
  #sending = new WeakMap();
  /** @type {Set<WebSocket>} */
  #sockets = new Set();
  #patrol;
  #isClosed = false;

  /** @param {Greeting} own @param {string} secret @param {Address} address @param {Host} host */
  constructor(own, secret, address, host) {
    this.#own = own;
    this.#secret = secret;
    this.#address = address;
    this.#host = host;
    /** @type {import("node:http").RequestListener} */
    const refuse = (_, response) => void response.writeHead(426).end("This is a Raft node. Connect by WebSocket.\n");
    this.#server = address.tls ? createSecureServer(address.tls, refuse) : createPlainServer(refuse);
    const sockets = new WebSocketServer({ server: this.#server, maxPayload: MOST_BYTES, perMessageDeflate: false });
    sockets.on("connection", (socket) => this.#connected(socket));
    sockets.on("error", (error) => host.warn(`the WebSocket server reported an error: ${error.message}`));
    this.#patrol = setInterval(() => {
      for (const link of [...this.#links.values()].flat()) link.probe();
    }, SILENCE);
  }

  /** Listens, and begins to look for the peers. @param {Record<number, string>} peers */
  async open(peers) {
    this.#server.listen(this.#address.port, this.#address.host);
    await once(this.#server, "listening");
    for (const [peer, url] of Object.entries(peers)) this.#dial(Number(peer), url);
  }

  /** The port that it listens on. */
  get port() {
    const address = this.#server.address();
    return address && typeof address === "object" ? address.port : this.#address.port;
  }

  /** @param {number} peer @param {string} url @param {number} [pause] */
  #dial(peer, url, pause = PAUSE) {
    if (this.#isClosed) return;
    if (this.#links.has(peer)) return void setTimeout(() => this.#dial(peer, url), PAUSE).unref();
    const ca = this.#address.tls?.ca;
    const socket = new WebSocket(url, { maxPayload: MOST_BYTES, perMessageDeflate: false, ca });
    socket.on("error", (/** @type {NodeJS.ErrnoException} */ { code, message }) => {
      if (!this.#isClosed && !DOWN.includes(`${code}`)) this.#host.warn(`node ${peer} cannot be reached: ${message}`);
    });
    const link = this.#connected(socket, peer);
    socket.on("close", () => {
      const next = link.isProven ? PAUSE : Math.min(2 * pause, LONGEST_PAUSE);
      setTimeout(() => this.#dial(peer, url, next), pause).unref();
    });
  }

  /**
   * @param {WebSocket} socket
   * @param {number} [dialed] Which node is expected at the other end, if this one has opened the connection.
   */
  #connected(socket, dialed) {
    this.#sockets.add(socket);
    const { warn, admit } = this.#host;
    /** @type {{ index: number, message: Uint8Array, size: number, pieces: Buffer[] } | undefined} */
    let snapshot;
    const name = dialed === undefined ? "a connection" : `a connection to node ${dialed}`;
    const link = new Link(socket, dialed !== undefined, this.#secret, this.#own, {
      refused: (reason) => warn(`${name} was refused: ${reason}`),
      open: (peer) => {
        if (dialed !== undefined && dialed !== peer.id) {
          throw new Error(`the address belongs to node ${peer.id}; check options.peers`);
        }
        const reason = admit(peer);
        if (reason) return exclude(link, reason);
        this.#links.set(peer.id, [...(this.#links.get(peer.id) ?? []), link]);
        socket.on("close", () => this.#disconnected(peer.id, link));
      },
      message: (bytes) => {
        const from = link.peer?.id ?? NaN;
        const content = bytes.subarray(1);
        if (bytes[0] === MESSAGE) return this.#host.message(from, content);
        if (bytes[0] === SNAPSHOT) {
          const [index, size] = [content.readDoubleBE(0), content.readDoubleBE(8)];
          snapshot = { index, size, message: content.subarray(16), pieces: [] };
        } else if (bytes[0] === PIECE) snapshot?.pieces.push(content);
        else if (bytes[0] === EXCLUDED) return this.#host.excluded(content.toString());
        const received = snapshot?.pieces.reduce((sum, piece) => sum + piece.length, 0);
        if (!snapshot || received !== snapshot.size) return;
        this.#host.snapshot(from, { ...snapshot, state: Buffer.concat(snapshot.pieces) });
        snapshot = undefined;
      },
    });
    socket.on("close", () => this.#sockets.delete(socket));
    // The connection closes after this.
    socket.on("error", () => {});
    return link;
  }

  /** @param {number} peer @param {Link} link */
  #disconnected(peer, link) {
    const others = this.#links.get(peer)?.filter((other) => other !== link) ?? [];
    if (others.length > 0) return void this.#links.set(peer, others);
    this.#links.delete(peer);
    if (!this.#isClosed) this.#host.lost(peer);
  }

  /**
   * Says something to a peer.
   *
   * @param {number} to
   * @param {Uint8Array} message
   * @returns {boolean} False if it is lost: the peer is not connected, or too slow.
   */
  send(to, message) {
    const link = this.#links.get(to)?.at(-1);
    if (!link || link.queued > MOST_QUEUED) return false;
    link.send(Buffer.concat([Buffer.of(MESSAGE), message]));
    return true;
  }

  /**
   * Sends a message with the state of its snapshot, at the speed of the peer. Ends early if a later one is sent.
   *
   * @param {number} to
   * @param {Snapshot} snapshot
   */
  async sendSnapshot(to, { index, message, state }) {
    const link = this.#links.get(to)?.at(-1);
    if (!link) throw new Error("not connected");
    /** @param {Uint8Array[]} parts @returns {Promise<void>} */
    const send = (...parts) =>
      new Promise((resolve, reject) => link.send(Buffer.concat(parts), (error) => (error ? reject(error) : resolve())));
    this.#sending.set(link, index);
    const head = Buffer.alloc(17, SNAPSHOT);
    head.writeDoubleBE(index, 1);
    head.writeDoubleBE(state.length, 9);
    await send(head, message);
    for (let at = 0; at < state.length && this.#sending.get(link) === index; at += PIECE_BYTES) {
      await send(Buffer.of(PIECE), state.subarray(at, at + PIECE_BYTES));
    }
  }

  /** Ends the connections to a peer, which will try again. @param {number} peer */
  disconnect(peer) {
    for (const link of this.#links.get(peer) ?? []) link.close();
  }

  /** Tells a peer that it must not take part. @param {number} peer @param {string} reason */
  exclude(peer, reason) {
    for (const link of this.#links.get(peer) ?? []) exclude(link, reason);
  }

  async close() {
    this.#isClosed = true;
    clearInterval(this.#patrol);
    for (const socket of this.#sockets) socket.terminate();
    const closed = this.#server.listening && once(this.#server, "close");
    this.#server.close();
    this.#server.closeAllConnections();
    await closed;
  }
}

/** @param {Link} link @param {string} reason */
function exclude(link, reason) {
  link.send(Buffer.concat([Buffer.of(EXCLUDED), Buffer.from(reason)]));
  link.close();
}
