// A connection whose ends know the same secret.
//
// Each end says who it is, with a random number. The secret and both greetings make a key, and every message
// after them carries a code by that key and its number: so the secret is never sent, and no message is taken that
// comes from elsewhere, was changed, or was heard before. It hides nothing; that is what TLS is for.

import { createHmac, randomBytes, timingSafeEqual } from "node:crypto";

/** Of what is said here. */
const VERSION = 1;
const CODE_BYTES = 16;
/** How long the other end may take to prove itself, in milliseconds. */
const PATIENCE = 5_000;

/**
 * What an end says of itself: its name, and its disk by a random name.
 *
 * @typedef {{ id: number, disk: string }} Greeting
 */

export class Link {
  #socket;
  #secret;
  #greeting;
  #isDialer;
  #key = Buffer.alloc(0);
  #sent = 0;
  #received = 0;
  #isSilent = false;
  #timer;

  /**
   * @param {import("ws").WebSocket} socket
   * @param {boolean} isDialer Whether this end has opened the connection.
   * @param {string} secret
   * @param {Greeting} own
   * @param {{ open(peer: Greeting): void, message(bytes: Buffer): void, refused(reason: string): void }} host
   */
  constructor(socket, isDialer, secret, own, host) {
    this.#socket = socket;
    this.#secret = secret;
    this.#isDialer = isDialer;
    this.#greeting = JSON.stringify({ version: VERSION, ...own, random: randomBytes(16).toString("hex") });
    this.#timer = setTimeout(() => socket.terminate(), PATIENCE);
    socket.on("close", () => clearTimeout(this.#timer));
    if (isDialer) socket.on("open", () => socket.send(this.#greeting));
    else socket.send(this.#greeting);
    socket.on("pong", () => (this.#isSilent = false));
    socket.on("message", (data, isBinary) => {
      const bytes = /** @type {Buffer} */ (data);
      try {
        if (!isBinary) this.#greeted(bytes.toString());
        else this.#take(bytes, host);
      } catch (error) {
        host.refused(error instanceof Error ? error.message : String(error));
        socket.terminate();
      }
    });
  }

  /** @type {Greeting | undefined} */
  peer;

  /** @param {string} greeting */
  #greeted(greeting) {
    if (this.peer) throw new Error("the peer sent a second handshake");
    const { version, id, disk } = JSON.parse(greeting);
    if (version !== VERSION) throw new Error(`the peer uses protocol version ${version}, not ${VERSION}`);
    if (!Number.isSafeInteger(id) || typeof disk !== "string") throw new Error("the peer's handshake is invalid");
    this.peer = { id, disk };
    const both = this.#isDialer ? [this.#greeting, greeting] : [greeting, this.#greeting];
    this.#key = createHmac("sha256", this.#secret).update(JSON.stringify(both)).digest();
    this.send(Buffer.alloc(0));
  }

  /** @param {Buffer} bytes @param {{ open(peer: Greeting): void, message(bytes: Buffer): void }} host */
  #take(bytes, host) {
    const content = bytes.subarray(CODE_BYTES);
    const code = this.#code(!this.#isDialer, this.#received, content);
    if (!this.peer || bytes.length < CODE_BYTES || !timingSafeEqual(code, bytes.subarray(0, CODE_BYTES))) {
      throw new Error("authentication failed; check that all nodes use the same secret");
    }
    this.#received += 1;
    if (this.#received > 1) return host.message(content);
    clearTimeout(this.#timer);
    host.open(this.peer);
  }

  /** @param {boolean} byDialer @param {number} number @param {Uint8Array} content */
  #code(byDialer, number, content) {
    const hmac = createHmac("sha256", this.#key).update(`${byDialer ? "dialer" : "listener"} ${number} `);
    return hmac.update(content).digest().subarray(0, CODE_BYTES);
  }

  /** Whether the other end knows the secret. */
  get isProven() {
    return this.#received > 0;
  }

  /** Bytes that the network has not taken yet. */
  get queued() {
    return this.#socket.bufferedAmount;
  }

  /**
   * @param {Uint8Array} content
   * @param {(error?: Error) => void} [done] Called when the network has taken it.
   */
  send(content, done) {
    const code = this.#code(this.#isDialer, this.#sent, content);
    this.#sent += 1;
    this.#socket.send(Buffer.concat([code, content]), done);
  }

  /** Ends the connection if nothing has come since the last call: a network can break without a word. */
  probe() {
    if (this.#isSilent) return this.#socket.terminate();
    this.#isSilent = true;
    this.#socket.ping();
  }

  /** Ends the connection after what was sent. */
  close() {
    this.#socket.close();
  }
}
