// The server's end of a WebSocket, with flow control in both directions and detection of dead connections.

import { once } from "node:events";

import { CHUNK_BYTES } from "../sync/wire.js";

/**
 * @typedef {object} SocketEvents
 * @property {(message: Buffer, isBinary: boolean) => void} message
 * @property {() => void} drained `isReady` returned `false`, and would now return `true`.
 * @property {() => void} oversized A message was above the limit. The socket is closing.
 * @property {() => void} flooded The client has been over the rate limit for `FLOOD_SECONDS`.
 * @property {() => void} closed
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
/** How much a client may send while it is not admitted, which includes its token. */
const UNADMITTED_BYTES = 256 << 10;
/** A shorter burst of messages only has to wait. */
const FLOOD_SECONDS = 30;
/** How long a server that shuts down waits for the close handshake. */
const CLOSE_MS = 1_000;
/** The limit of the WebSocket protocol. */
const REASON_BYTES = 123;
/** The parts of a frame's header (RFC 6455, section 5.2). */
const [FINAL_BINARY, LENGTH_FOLLOWS] = [0x82, 126];

export class Socket {
  #socket;
  #stream;
  #messagesPerSecond;
  /** @type {SocketEvents | undefined} */
  #events;
  /** @type {"new" | "held" | "admitted"} */
  #state = "new";
  #unadmittedBytes = 0;
  #silentBeats = 0;
  #bytesSincePing = 0;
  #isBlocked = false;
  #messagesThisSecond = 0;
  /** How many seconds in a row have exceeded the rate limit. */
  #floodSeconds = 0;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #second;

  /**
   * @param {import("ws").WebSocket} socket
   * @param {import("node:stream").Duplex} stream The connection below it.
   * @param {number} messagesPerSecond
   */
  constructor(socket, stream, messagesPerSecond) {
    this.#socket = socket;
    this.#stream = stream;
    this.#messagesPerSecond = messagesPerSecond;
    stream.on("data", (/** @type {Buffer} */ bytes) => {
      this.#silentBeats = 0;
      if (this.#state !== "admitted" && (this.#unadmittedBytes += bytes.length) > UNADMITTED_BYTES) {
        socket.terminate();
      }
    });
    stream.on("drain", () => {
      if (!this.#isBlocked) return;
      this.#isBlocked = false;
      this.#events?.drained();
    });
    socket.on("message", (message, isBinary) => {
      if (this.#state === "admitted") this.#limitRate(/** @type {Buffer} */ (message));
      this.#events?.message(/** @type {Buffer} */ (message), isBinary);
    });
    // The socket closes after every error.
    socket.on("error", (/** @type {NodeJS.ErrnoException} */ { code }) => {
      if (code === "WS_ERR_UNSUPPORTED_MESSAGE_LENGTH") this.#events?.oversized();
    });
    socket.on("close", () => {
      clearTimeout(this.#second);
      this.#events?.closed();
    });
  }

  get isOpen() {
    return this.#socket.readyState === this.#socket.OPEN;
  }

  /** @param {SocketEvents} events */
  listen(events) {
    this.#events = events;
  }

  /** Stops reading until `admit` or `close`. Messages that were already read are still delivered. */
  hold() {
    this.#state = "held";
    this.#socket.pause();
  }

  admit() {
    this.#state = "admitted";
    this.#socket.resume();
  }

  /** Whether the socket takes another message now. */
  isReady() {
    return !this.#isBlocked && this.isOpen;
  }

  /** @param {Uint8Array} message */
  send(message) {
    if (message.length < PING_BYTES && this.isOpen) {
      // `ws` would write the header and the payload separately. Without compression it queues nothing, so the order
      // of frames is kept.
      this.#stream.write(frameOf(message));
      return this.#sent(message.length);
    }
    // Old clients get a whole document as one message. Its fragments leave room for pings.
    for (let start = 0; start < message.length && this.isOpen; start += PING_BYTES) {
      const fragment = message.subarray(start, start + PING_BYTES);
      this.#socket.send(fragment, { fin: start + PING_BYTES >= message.length });
      this.#sent(fragment.length);
    }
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

  #ping() {
    this.#bytesSincePing = 0;
    this.#socket.ping();
  }

  /** @param {number} bytes */
  #sent(bytes) {
    this.#bytesSincePing += bytes;
    if (this.#bytesSincePing >= PING_BYTES) this.#ping();
    this.#isBlocked = this.#stream.writableNeedDrain && this.#stream.writableLength >= BUFFER_BYTES;
  }

  /** @param {Buffer} message */
  #limitRate(message) {
    // A large upload would start over after a disconnect, so its chunks only wait.
    if (message.length >= CHUNK_BYTES) this.#floodSeconds = 0;
    this.#second ??= setTimeout(this.#endSecond, 1_000);
    if (++this.#messagesThisSecond >= this.#messagesPerSecond && this.isOpen) this.#socket.pause();
  }

  #endSecond = () => {
    this.#floodSeconds = this.#messagesThisSecond > this.#messagesPerSecond ? this.#floodSeconds + 1 : 0;
    this.#messagesThisSecond = 0;
    this.#second = this.#floodSeconds > 0 ? setTimeout(this.#endSecond, 1_000) : undefined;
    if (this.#floodSeconds >= FLOOD_SECONDS) this.#events?.flooded();
    this.#socket.resume();
  };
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
