// A client's end of a channel. It has the members of `WebSocket` that `Attempt` uses.

import {
  CREDIT_BYTES,
  FIRST_WINDOW_BYTES,
  KIND,
  bytesOf,
  costOf,
  decodeCount,
  encodeClose,
  encodeCount,
  textOf,
} from "./channel-records.js";
import { Lane } from "./outbox.js";
import { CLOSE } from "./wire.js";

/**
 * @typedef {object} Carrier The socket of a channel.
 * @property {(channel: Channel, kind: number, payload: Uint8Array) => void} post
 */

/** The values of `WebSocket.readyState`. */
const [CONNECTING, OPEN, CLOSING, CLOSED] = [0, 1, 2, 3];

export class Channel {
  readyState = CONNECTING;
  /** It is assigned when the channel begins. */
  number = 0;
  /** The records that wait for the window of the whole socket. */
  lane = new Lane();
  /** @type {(() => void) | undefined} */
  onopen;
  /** @type {((event: { data: string | Uint8Array }) => void) | undefined} */
  onmessage;
  /** @type {((event: { code: number, reason: string }) => void) | undefined} */
  onclose;
  /** Called instead of all others if the server takes no shared sockets. @type {(() => void) | undefined} */
  onrefused;

  /** It is assigned when the channel begins. @type {Carrier | undefined} */
  #carrier;
  #path;
  #withdraw;
  /** The records that wait for the window. @type {{ kind: number, payload: Uint8Array }[]} */
  #queue = [];
  #queuedBytes = 0;
  #window = FIRST_WINDOW_BYTES;
  #hasSentToken = false;
  #isAdmitted = false;
  /** What has arrived since the last credit to the server. */
  #handledBytes = 0;

  /**
   * @param {string} path The document's path, relative to the socket's.
   * @param {() => void} withdraw Forgets the channel before it has begun.
   */
  constructor(path, withdraw) {
    this.#path = path;
    this.#withdraw = withdraw;
  }

  get bufferedAmount() {
    return this.#queuedBytes + this.lane.bytes;
  }

  /** @param {string | Uint8Array} data */
  send(data) {
    if (this.readyState === OPEN) this.#enqueue(typeof data === "string" ? KIND.text : KIND.binary, bytesOf(data));
  }

  /** Closes the channel after what was sent so far. The server confirms that with a record of its own. */
  close() {
    if (this.readyState === CONNECTING) return this.#withdraw();
    if (this.readyState !== OPEN) return;
    this.readyState = CLOSING;
    this.#enqueue(KIND.close, encodeClose(CLOSE.normal, ""));
  }

  /** Closes the channel at once, and leaves the socket to the other documents. */
  terminate() {
    this.#queue = this.#queue.filter(({ kind }) => kind === KIND.close);
    this.#flush();
    this.close();
  }

  /**
   * @param {Carrier} carrier
   * @param {number} number
   */
  begin(carrier, number) {
    [this.#carrier, this.number, this.readyState] = [carrier, number, OPEN];
    carrier.post(this, KIND.open, bytesOf(this.#path));
    this.onopen?.();
  }

  /**
   * @param {number} kind
   * @param {Uint8Array} payload
   */
  receive(kind, payload) {
    if (kind === KIND.credit) {
      this.#window += decodeCount(payload);
      this.#isAdmitted = true;
      return this.#flush();
    }
    this.#handledBytes += costOf(payload);
    if (this.#handledBytes >= CREDIT_BYTES) {
      this.#carrier?.post(this, KIND.credit, encodeCount(this.#handledBytes));
      this.#handledBytes = 0;
    }
    this.onmessage?.({ data: kind === KIND.text ? textOf(payload) : payload });
  }

  /** @param {{ code: number, reason: string }} close */
  end(close) {
    this.readyState = CLOSED;
    this.#queue = [];
    this.onclose?.(close);
  }

  /**
   * @param {number} kind
   * @param {Uint8Array} payload
   */
  #enqueue(kind, payload) {
    this.#queue.push({ kind, payload });
    this.#queuedBytes += payload.length;
    this.#flush();
  }

  #flush() {
    let sent = 0;
    for (const { kind, payload } of this.#queue) {
      if (kind !== KIND.close && !this.#hasRoomFor(payload)) break;
      this.#carrier?.post(this, kind, payload);
      this.#window -= costOf(payload);
      this.#queuedBytes -= payload.length;
      this.#hasSentToken = true;
      sent++;
    }
    this.#queue.splice(0, sent);
  }

  /** @param {Uint8Array} payload */
  #hasRoomFor(payload) {
    // A server ends a socket that sends much before any token is accepted, so a large message waits until then.
    return this.#isAdmitted || !this.#hasSentToken ? this.#window > 0 : costOf(payload) <= this.#window;
  }
}
