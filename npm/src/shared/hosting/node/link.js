// An authenticated connection between two nodes.
//
// Each end sends a handshake with a random number. The secret and both handshakes make a key, and every frame carries
// an HMAC of its number and its contents. The secret is never sent, and a frame cannot be forged, changed or replayed.
// Frames are not encrypted; that is what TLS is for.

import { createHmac, createSecretKey, randomBytes, timingSafeEqual } from "node:crypto";

const VERSION = 1;
const CODE_BYTES = 16;

/**
 * @typedef {import("node:crypto").KeyObject} Key
 * @typedef {import("../links.js").Identity} Identity
 * @typedef {import("../links.js").Receiver} Receiver
 * @typedef {object} LinkEvents
 * @property {(peer: Identity) => Receiver | undefined} open The peer has authenticated. Without a receiver, its frames
 *   are dropped.
 * @property {(reason: string) => void} refused
 */

export class Link {
  #socket;
  #secrets;
  #handshake;
  #isDialer;
  /** @type {Key | string} */
  #key = "";
  /** The keys with which the peer may sign: one for each secret, until its first frame. @type {Key[]} */
  #peerKeys = [];
  #sent = 0;
  #received = 0;
  /** @type {Receiver | undefined} */
  #receiver;
  /** The unanswered pings, by number. @type {Map<number, (isAnswered: boolean) => void>} */
  #pings = new Map();
  #lastPing = 0;
  #bytesRead = 0;
  #silentProbes = 0;
  /**
   * The connection under the WebSocket.
   *
   * @type {{ bytesRead: number, localAddress?: string, servername?: string } | undefined}
   */
  stream;
  /** @type {Identity | undefined} */
  peer;

  /**
   * @param {import("ws").WebSocket} socket
   * @param {boolean} isDialer Whether this end has opened the connection.
   * @param {string[]} secrets This end signs with the first, and accepts any.
   * @param {Identity} own @param {LinkEvents} events
   */
  constructor(socket, isDialer, secrets, own, events) {
    this.#socket = socket;
    this.#secrets = secrets;
    this.#isDialer = isDialer;
    const random = randomBytes(16).toString("hex");
    this.#handshake = JSON.stringify({ version: VERSION, ...own, random });
    if (isDialer) socket.on("open", () => socket.send(this.#handshake));
    else socket.send(this.#handshake);
    socket.on("pong", (data) => this.#settlePings(Number(data.toString()), true));
    socket.on("close", () => {
      this.#settlePings(Infinity, false);
      this.#receiver?.closed();
    });
    socket.on("message", (data, isBinary) => {
      if (!this.isOpen) return;
      const bytes = /** @type {Buffer} */ (data);
      try {
        if (isBinary) this.#receive(bytes, events);
        else this.#receiveHandshake(bytes.toString());
      } catch (error) {
        events.refused(error instanceof Error ? error.message : String(error));
        socket.terminate();
      }
    });
  }

  /** @param {string} handshake */
  #receiveHandshake(handshake) {
    if (this.peer) throw new Error("the peer sent a second handshake");
    const { version, id, disk, founders, service } = JSON.parse(handshake);
    if (version !== VERSION) throw new Error(`the peer uses protocol version ${version}, not ${VERSION}`);
    if (!Number.isSafeInteger(id) || typeof disk !== "string") throw new Error("the peer's handshake is invalid");
    this.peer = { id, disk, founders, service };
    const both = this.#isDialer ? [this.#handshake, handshake] : [handshake, this.#handshake];
    const text = JSON.stringify(both);
    this.#peerKeys = this.#secrets.map((secret) => createSecretKey(createHmac("sha256", secret).update(text).digest()));
    this.#key = this.#peerKeys[0] ?? "";
    this.#signAndSend(Buffer.alloc(CODE_BYTES));
  }

  /** @param {Buffer} bytes @param {LinkEvents} events */
  #receive(bytes, events) {
    const code = bytes.subarray(0, CODE_BYTES);
    const expected = (/** @type {Key} */ key) => this.#code(key, !this.#isDialer, this.#received, bytes);
    this.#peerKeys = this.#peerKeys.filter((key) => code.length === CODE_BYTES && timingSafeEqual(expected(key), code));
    if (!this.peer || this.#peerKeys.length === 0) {
      throw new Error("authentication failed; check that all nodes use the same secret");
    }
    this.#received += 1;
    if (this.#received === 1) this.#receiver = events.open(this.peer);
    else this.#receiver?.frame(bytes.readUInt8(CODE_BYTES), bytes.subarray(CODE_BYTES + 1));
  }

  /** @param {Key | string} key @param {boolean} byDialer @param {number} number @param {Buffer} frame */
  #code(key, byDialer, number, frame) {
    const hmac = createHmac("sha256", key).update(`${byDialer ? "dialer" : "listener"} ${number} `);
    return hmac.update(frame.subarray(CODE_BYTES)).digest().subarray(0, CODE_BYTES);
  }

  /** Whether the other end knows the secret. */
  get isProven() {
    return this.#received > 0;
  }

  get isOpen() {
    return this.#socket.readyState === this.#socket.OPEN;
  }

  /** Bytes that the network has not taken yet. */
  get queued() {
    return this.#socket.bufferedAmount;
  }

  /** Sends a copy of `contents`. @param {number} type @param {Uint8Array} contents */
  send(type, contents) {
    const frame = Buffer.allocUnsafe(CODE_BYTES + 1 + contents.length);
    frame[CODE_BYTES] = type;
    frame.set(contents, CODE_BYTES + 1);
    this.#signAndSend(frame);
  }

  /** @param {Buffer} frame It starts with room for the code. */
  #signAndSend(frame) {
    frame.set(this.#code(this.#key, this.#isDialer, this.#sent, frame));
    this.#sent += 1;
    this.#socket.send(frame);
  }

  /** Resolves with true when the peer has read all earlier frames, or with false if the link closes first. */
  async ping() {
    if (!this.isOpen) return false;
    this.#lastPing += 1;
    this.#socket.ping(`${this.#lastPing}`);
    return new Promise((resolve) => this.#pings.set(this.#lastPing, resolve));
  }

  /** @param {number} last @param {boolean} isAnswered */
  #settlePings(last, isAnswered) {
    for (const [number, resolve] of this.#pings) {
      if (!(number <= last)) break;
      this.#pings.delete(number);
      resolve(isAnswered);
    }
  }

  /**
   * Ends the connection after `limit` calls without an incoming byte, or without authentication. Any byte counts,
   * because on a slow link a pong can wait behind a large frame.
   *
   * @param {number} limit
   */
  probe(limit) {
    const bytesRead = this.stream?.bytesRead ?? 0;
    const isAlive = this.isProven && (bytesRead > this.#bytesRead || this.#socket.isPaused);
    this.#bytesRead = bytesRead;
    this.#silentProbes = isAlive ? 0 : this.#silentProbes + 1;
    if (this.#silentProbes >= limit) this.terminate();
    else if (this.isOpen) this.#socket.ping();
  }

  /** Stops reading until `resume`. */
  pause() {
    this.#socket.pause();
  }

  resume() {
    this.#socket.resume();
  }

  /** Ends the connection after what was sent. */
  close() {
    this.#socket.close();
  }

  /** Ends the connection at once. */
  terminate() {
    this.#socket.terminate();
  }
}
