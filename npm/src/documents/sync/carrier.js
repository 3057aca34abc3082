// A client's end of one WebSocket that carries channels. It closes after its last channel.

import {
  HANDSHAKE,
  HELLO,
  KIND,
  MOST_OPENING,
  RECEIVED,
  TOO_MANY,
  USE,
  decodeClose,
  decodeRecord,
  encodeRecord,
} from "./channel-records.js";
import { Outbox } from "./outbox.js";
import { CLOSE, CONNECT_MS, SILENCE_MS, STABLE_MS } from "./wire.js";

/** @typedef {import("./channel.js").Channel} Channel */
/** @typedef {{ code: number, reason: string }} Close */

/**
 * @typedef {object} CarrierEvents
 * @property {() => void} greeted The server takes channels. None has begun yet.
 * @property {() => void} stable It has carried channels for a while.
 * @property {(close: Close, channels: Channel[]) => void} closed The last event. The channels have not been told.
 */

export class Carrier {
  #socket;
  #events;
  #outbox = new Outbox((record) => this.#send(record));
  /** The most channels, once the server has announced that. @type {number | undefined} */
  #limit;
  /** The server's process, and its ticket for this handshake. @type {string[]} */
  #handshake = [];
  /** The channels that have not begun, in order. @type {Set<Channel>} */
  #waiting;
  /** The channels that have begun, until the server has closed them. @type {Map<number, Channel>} */
  #channels = new Map();
  /** Those among them whose document has not answered yet. @type {Set<Channel>} */
  #opening = new Set();
  #lastNumber = 0;
  /** Whether the server has accepted a token on this socket. */
  #wasAdmitted = false;
  #isClosed = false;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #deadline;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #stableTimer;

  /**
   * @param {WebSocket & { terminate?: () => void }} socket
   * @param {Channel[]} channels
   * @param {CarrierEvents} events
   */
  constructor(socket, channels, events) {
    this.#socket = socket;
    this.#waiting = new Set(channels);
    this.#events = events;
    socket.binaryType = "arraybuffer";
    socket.onmessage = ({ data }) => this.#isClosed || this.#receive(data);
    socket.onclose = ({ code, reason }) => this.#closed({ code, reason });
    // Some implementations fire no `close` after a failure to connect.
    socket.onerror = () => this.#limit === undefined && this.#abandon(CLOSE.abnormal, "");
    this.#giveUpAfter(CONNECT_MS, "the connection did not open");
  }

  /**
   * Moves the channels to another socket of the same server process, which then treats them as if they had come with
   * this socket's handshake. The server closes this socket. Returns `false` if `other` cannot take them.
   *
   * @param {Carrier} other
   */
  handOver(other) {
    const [server, ticket] = this.#handshake;
    if (other.#handshake[0] !== server || other.#channels.size === 0) return false;
    other.#send(USE + ticket);
    for (const channel of this.#waiting) other.#waiting.add(channel);
    this.#waiting.clear();
    other.#beginWaiting();
    return true;
  }

  /**
   * @param {Channel} channel
   * @param {number} kind
   * @param {Uint8Array} payload
   */
  post(channel, kind, payload) {
    const record = encodeRecord(channel.number, kind, payload);
    // Channels must open in the order of their numbers, and a credit that waited would hold up a download.
    if (kind === KIND.open || kind === KIND.credit) this.#outbox.sendNow(record);
    else this.#outbox.post(channel.lane, record);
  }

  /** @param {Channel} channel */
  withdraw(channel) {
    if (this.#waiting.delete(channel)) this.#closeIfIdle();
  }

  /** @param {string | Uint8Array<ArrayBuffer>} data */
  #send(data) {
    if (this.#socket.readyState === 1) this.#socket.send(data);
  }

  #beginWaiting() {
    // A limit on the channels that are opening lets the first documents sync before the server loads all others.
    for (const channel of this.#waiting) {
      if (this.#limit === undefined || this.#opening.size >= MOST_OPENING) break;
      // Until it has accepted a token, the server takes no further channel in place of one that it has refused.
      if (!this.#wasAdmitted && this.#lastNumber >= MOST_OPENING && this.#opening.size > 0) break;
      this.#waiting.delete(channel);
      if (this.#channels.size >= this.#limit) {
        channel.end({ code: CLOSE.overloaded, reason: TOO_MANY });
      } else {
        this.#channels.set(++this.#lastNumber, channel);
        this.#opening.add(channel);
        channel.begin(this, this.#lastNumber);
      }
    }
  }

  /** @param {ArrayBuffer | string} data */
  #receive(data) {
    this.#giveUpAfter(SILENCE_MS, "the server sent nothing");
    if (typeof data === "string") return this.#receiveText(data);
    if (data.byteLength === 0) return;
    const record = decodeRecord(new Uint8Array(data));
    if (!record || record.kind === KIND.open) {
      return this.#abandon(CLOSE.serverError, "the server sent a malformed record on the shared socket");
    }
    const channel = this.#channels.get(record.channel);
    if (!channel) return;
    this.#wasAdmitted ||= record.kind === KIND.credit;
    if (record.kind === KIND.close) {
      this.#channels.delete(record.channel);
      this.#outbox.withdraw(channel.lane);
      channel.end(decodeClose(record.payload));
      this.#closeIfIdle();
    } else {
      channel.receive(record.kind, record.payload);
    }
    const hasAnswered = record.kind === KIND.binary || record.kind === KIND.close;
    if (hasAnswered && this.#opening.delete(channel)) this.#beginWaiting();
  }

  /** @param {string} text Unknown ones are left for later versions. */
  #receiveText(text) {
    if (text.startsWith(RECEIVED)) this.#outbox.acknowledge(Number(text.slice(RECEIVED.length)));
    if (this.#limit !== undefined) return;
    if (text.startsWith(HANDSHAKE)) this.#handshake = text.slice(HANDSHAKE.length).split(" ");
    if (!text.startsWith(HELLO)) return;
    this.#limit = Number(text.slice(HELLO.length));
    this.#events.greeted();
    if (this.#waiting.size > 0) this.#stableTimer = setTimeout(this.#events.stable, STABLE_MS);
    this.#beginWaiting();
  }

  #closeIfIdle() {
    if (this.#isClosed || this.#channels.size + this.#waiting.size > 0) return;
    this.#closed({ code: CLOSE.normal, reason: "" });
    this.#socket.close();
  }

  /**
   * A channel has no deadlines of its own, because it may wait for its turn, or behind other channels' messages.
   *
   * @param {number} ms
   * @param {string} what
   */
  #giveUpAfter(ms, what) {
    clearTimeout(this.#deadline);
    this.#deadline = setTimeout(() => this.#abandon(CLOSE.serverError, `${what} within ${ms / 1000} s`), ms);
  }

  /**
   * Drops the socket without waiting for the close handshake, which a dead network never completes.
   *
   * @param {number} code
   * @param {string} reason
   */
  #abandon(code, reason) {
    if (this.#isClosed) return;
    this.#closed({ code, reason });
    if (this.#socket.terminate) this.#socket.terminate();
    else this.#socket.close();
  }

  /** @param {Close} close */
  #closed(close) {
    if (this.#isClosed) return;
    this.#isClosed = true;
    clearTimeout(this.#deadline);
    clearTimeout(this.#stableTimer);
    const channels = [...this.#channels.values(), ...this.#waiting];
    this.#channels.clear();
    this.#waiting.clear();
    this.#events.closed(close, channels);
  }
}
