// The server's end of a WebSocket, with flow control in both directions and detection of dead connections. Its events
// wait for their turn in the scheduler.

import { once } from "node:events";

import { RateLimit } from "./rate-limit.js";
import { TaskQueue, hasTime, isOverdueAfter } from "./scheduler.js";

/**
 * @typedef {object} SocketEvents
 * @property {(message: Buffer, isBinary: boolean) => void} message
 * @property {() => void} drained `isReady` returned `false`, and would now return `true`.
 * @property {() => void} oversized A message was above the limit. The socket is closing.
 * @property {() => void} flooded The client has been over the rate limit for too long.
 * @property {() => void} closed
 * @property {(bytes: number) => void} [receipt] The client has received this many bytes of binary messages in all.
 * @property {() => void} [resized] `queuedBytes` has changed.
 */

/**
 * What a `Client` uses of its socket, or of its channel on a shared socket.
 *
 * @typedef {Pick<Socket, "tasks" | "isOpen" | "listen" | "hold" | "release" | "admit" | "isReady" | "send" | "sendText"
 *   | "close" | "terminate" | "queuedBytes">} Transport
 */

/** How often `beat` must be called. */
export const BEAT_MS = 15_000;
/** A connection is dead when this many beats in a row find that nothing was received. */
const SILENT_BEATS = 4;
/** Once this much is buffered, messages wait until the buffer is empty. */
const BUFFER_BYTES = 256 << 10;
/**
 * A ping follows every so many bytes. A ping at the end of a long download would be answered too late, whereas these
 * are answered as the download proceeds.
 */
const PING_BYTES = 64 << 10;
/** A ping holds the length of the binary messages before it, and its pong repeats that. */
const COUNT_BYTES = 6;
/** How much a client may send while it is not admitted, which includes its token. */
export const UNADMITTED_BYTES = 256 << 10;
/** How long a server that shuts down waits for the close handshake. */
const CLOSE_MS = 1_000;
/** The limit of the WebSocket protocol. */
const REASON_BYTES = 123;
/** The parts of a frame's header (RFC 6455, section 5.2). */
const [FINAL_BINARY, LENGTH_FOLLOWS] = [0x82, 126];

/** The open sockets of this process that do not wait for their turn to read. @type {Set<Socket>} */
const reading = new Set();

export class Socket {
  tasks = new TaskQueue();
  /** The memory of the messages that `send` has held back. Only a channel does that. */
  queuedBytes = 0;
  #socket;
  #stream;
  #rate;
  /** @type {SocketEvents | undefined} */
  #events;
  #isAdmitted = false;
  /** The reasons not to read. @type {Set<"held" | "behind" | "too fast">} */
  #pauses = new Set();
  #unadmittedBytes = 0;
  #silentBeats = 0;
  #sentBytes = 0;
  #pingBytes = PING_BYTES;
  #bytesSincePing = 0;
  #unansweredPings = 0;
  #isBlocked = false;
  /** Whether it has waited for its turn, and may therefore send one message however late it is. */
  #hasTurn = false;

  /**
   * @param {import("ws").WebSocket} socket
   * @param {import("node:stream").Duplex} stream The connection below it.
   * @param {number} messagesPerSecond
   */
  constructor(socket, stream, messagesPerSecond) {
    this.#socket = socket;
    this.#stream = stream;
    this.#rate = new RateLimit(messagesPerSecond, {
      pause: () => this.isOpen && this.#pause("too fast"),
      resume: () => this.#resume("too fast"),
      flooded: () => this.#events?.flooded(),
    });
    reading.add(this);
    stream.on("data", (/** @type {Buffer} */ bytes) => {
      this.#silentBeats = 0;
      if (!this.#isAdmitted && (this.#unadmittedBytes += bytes.length) > UNADMITTED_BYTES) socket.terminate();
      // `ws` has parsed these bytes already. No more are read until their messages have been handled.
      if (!this.tasks.isEmpty || !hasTime()) this.#waitForTurn();
      // Parsing tiny frames takes milliseconds for each connection that has sent some.
      if (isOverdueAfter(bytes.length)) for (const other of [...reading]) other.#waitForTurn();
    });
    stream.on("drain", () => {
      if (!this.#isBlocked) return;
      this.#isBlocked = false;
      this.tasks.runFirst(this.#drained);
    });
    socket.on("message", (/** @type {Buffer} */ message, isBinary) => {
      this.#limitRate(message);
      this.tasks.run(() => this.#events?.message(message, isBinary));
    });
    socket.on("ping", (data) => {
      this.#limitRate(data);
      this.tasks.run(() => this.isOpen && stream.writableLength < 2 * BUFFER_BYTES && socket.pong(data));
    });
    socket.on("pong", (data) => {
      if (this.#unansweredPings > 0) this.#unansweredPings--;
      else this.#limitRate(data);
      if (data.length === COUNT_BYTES) this.#events?.receipt?.(data.readUIntBE(0, COUNT_BYTES));
    });
    // The socket closes after every error.
    socket.on("error", (/** @type {NodeJS.ErrnoException} */ { code }) => {
      if (code === "WS_ERR_UNSUPPORTED_MESSAGE_LENGTH") this.#events?.oversized();
    });
    socket.on("close", () => {
      this.#rate.stop();
      reading.delete(this);
      this.tasks.run(() => this.#events?.closed());
    });
  }

  get isOpen() {
    return this.#socket.readyState === this.#socket.OPEN;
  }

  /** Whether so much is buffered that messages should wait for the event `drained`. */
  get isBlocked() {
    return this.#isBlocked;
  }

  /** @param {SocketEvents} events */
  listen(events) {
    this.#events = events;
  }

  /**
   * Asks for a receipt after the next message, and then after every so many bytes.
   *
   * @param {number} bytes
   */
  requestReceipts(bytes) {
    this.#pingBytes = this.#bytesSincePing = bytes;
  }

  /** Stops reading and delivering until `release` or `close`. */
  hold() {
    this.#pause("held");
    this.tasks.suspend();
  }

  release() {
    this.#resume("held");
    this.tasks.resume();
  }

  /** Replaces the limit on a stranger's bytes with the rate limit. */
  admit() {
    this.#isAdmitted = true;
  }

  /**
   * Undoes `admit`.
   *
   * @param {number} inFlightBytes What the client may have sent before it could know.
   */
  dismiss(inFlightBytes) {
    this.#isAdmitted = false;
    this.#unadmittedBytes = -inFlightBytes;
  }

  /** Whether the socket takes another message now. */
  isReady() {
    if (this.#isBlocked || !this.isOpen) return false;
    // One edit can have a thousand receivers, and each may need an encoding of its own.
    const isReady = this.#hasTurn || hasTime();
    this.#hasTurn = false;
    if (!isReady) this.tasks.runFirst(this.#drained);
    return isReady;
  }

  /** @param {Uint8Array} message Shorter than 64 KiB. A server link splits longer ones into chunks. */
  send(message) {
    if (!this.isOpen) return;
    // `ws` would write the header and the payload separately. Without compression it queues nothing, so the order of
    // frames is kept.
    this.#stream.write(frameOf(message));
    this.#sent(message.length);
  }

  /**
   * @param {string} text
   * @returns {boolean} Whether the socket was open.
   */
  sendText(text) {
    if (this.isOpen) this.#socket.send(text);
    return this.isOpen;
  }

  /** Sends a heartbeat, which browsers can observe, and a ping, which they answer. Drops a dead connection. */
  beat() {
    if (++this.#silentBeats >= SILENT_BEATS) return this.terminate();
    if (!this.isOpen) return;
    this.#socket.send(new Uint8Array());
    this.#ping();
  }

  /**
   * @param {number} code
   * @param {string} reason It is cut between two characters if it is too long.
   */
  close(code, reason) {
    const bytes = Buffer.alloc(REASON_BYTES);
    this.#socket.close(code, bytes.subarray(0, bytes.write(reason)));
    // The client's half of the close handshake has to be read.
    this.release();
    this.#socket.resume();
  }

  /** Resolves when the close handshake is complete, or drops the connection if that takes too long. */
  async end() {
    const deadline = AbortSignal.timeout(CLOSE_MS);
    await once(this.#socket, "close", { signal: deadline }).catch(() => this.terminate());
  }

  terminate() {
    this.#socket.terminate();
  }

  #drained = () => {
    this.#hasTurn = true;
    this.#events?.drained();
  };

  #waitForTurn() {
    if (!reading.delete(this)) return;
    this.#pause("behind");
    this.tasks.run(() => {
      if (this.#socket.readyState !== this.#socket.CLOSED) reading.add(this);
      this.#resume("behind");
    });
  }

  /** @param {"held" | "behind" | "too fast"} reason */
  #pause(reason) {
    this.#pauses.add(reason);
    this.#socket.pause();
  }

  /** @param {"held" | "behind" | "too fast"} reason */
  #resume(reason) {
    if (this.#pauses.delete(reason) && this.#pauses.size === 0) this.#socket.resume();
  }

  #ping() {
    this.#bytesSincePing = 0;
    this.#unansweredPings++;
    const count = Buffer.alloc(COUNT_BYTES);
    count.writeUIntBE(this.#sentBytes, 0, COUNT_BYTES);
    this.#socket.ping(count);
  }

  /** @param {number} bytes */
  #sent(bytes) {
    this.#sentBytes += bytes;
    this.#bytesSincePing += bytes;
    if (this.#bytesSincePing >= this.#pingBytes) this.#ping();
    this.#isBlocked = this.#stream.writableNeedDrain && this.#stream.writableLength >= BUFFER_BYTES;
  }

  /** @param {Buffer} message */
  #limitRate(message) {
    if (this.#isAdmitted) this.#rate.count(message);
  }
}

/** @param {Uint8Array} message Shorter than 64 KiB. */
function frameOf(message) {
  const { length } = message;
  const start = length < LENGTH_FOLLOWS ? 2 : 4;
  const frame = Buffer.allocUnsafe(start + length);
  frame[0] = FINAL_BINARY;
  frame[1] = Math.min(length, LENGTH_FOLLOWS);
  if (length >= LENGTH_FOLLOWS) frame.writeUInt16BE(length, 2);
  frame.set(message, start);
  return frame;
}
