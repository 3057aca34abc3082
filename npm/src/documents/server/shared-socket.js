// The server's end of a socket that carries a channel for each of several documents.
//
// The socket is one client for `limits.clients`. It counts as admitted while at least one of its channels is admitted.

import { randomUUID } from "node:crypto";

import {
  HANDSHAKE,
  HELLO,
  KIND,
  MOST_OPENING,
  RECEIPT_BYTES,
  RECEIVED,
  TOO_MANY,
  USE,
  WINDOW_BYTES,
  bytesOf,
  costOf,
  decodeRecord,
  encodeClose,
  encodeRecord,
  textOf,
} from "../sync/channel-records.js";
import { Outbox } from "../sync/outbox.js";
import { CLOSE, REFUSED, TOKEN_MS } from "../sync/wire.js";
import { Channel } from "./channel.js";
import { UNADMITTED_BYTES } from "./socket.js";

/** @typedef {import("./handshakes.js").Handshake} Handshake */
/** @typedef {import("./client-limit.js").Connection} Connection */
/** @typedef {import("./client-limit.js").Admission} Admission */

/**
 * Creates the client of a channel. Returns a function to call after the channel's last event.
 *
 * @typedef {(channel: Channel, path: string, handshake: Handshake, clientLimit: Admission) => () => void} Welcome
 */

/** While more than this waits for the processor, the socket is not read. One channel cannot reach it. */
const RUNNABLE_BYTES = 8 * WINDOW_BYTES;
/** While more than this waits in held channels, a held channel that gets another message is closed. */
const HELD_BYTES = MOST_OPENING * WINDOW_BYTES;
/** A client that causes this many bytes of replies without reading any is dropped. */
const UNREAD_REPLY_BYTES = 1 << 20;
/** What a client may still have in flight when its last channel is closed: a window, and one message of presence. */
const IN_FLIGHT_BYTES = WINDOW_BYTES + (1 << 20);
/** A longer text cannot hold a ticket. */
const LONGEST_TEXT = 100;
/** @type {[code: number, reason: string]} */
const NO_HANDSHAKE = [CLOSE.reconnect, "the handshake for this document has expired"];

export class SharedSocket {
  #socket;
  #context;
  #welcome;
  #handshakes;
  #url;
  #ticket;
  /** What further channels are authorized with. It is missing after an invalid ticket. @type {Handshake | undefined} */
  #handshake;
  #outbox = new Outbox((record) => this.#socket.send(record));
  #receivedBytes = 0;
  #nextReceiptAt = 0;
  /** The channels that the client has not been told are closed. @type {Map<number, Channel>} */
  #channels = new Map();
  #lastNumber = 0;
  /** The channels that wait for the socket to drain. @type {Set<Channel>} */
  #blocked = new Set();
  #queued = { held: 0, runnable: 0 };
  #unreadReplyBytes = 0;
  /** The channels' clients, by their state. @type {Record<"checking" | "admitted", Set<Connection>>} */
  #clients = { checking: new Set(), admitted: new Set() };
  /**
   * What the socket has used while it is pending. After `isSpent`, it opens no more channels.
   *
   * @type {{ channels: number, bytes: number, isSpent: boolean, timer: ReturnType<typeof setTimeout> } | undefined}
   */
  #trial;
  #isHeld = false;
  #isStopping = false;
  #isGone = false;

  /**
   * @param {import("./socket.js").Socket} socket
   * @param {import("./client.js").Context} context
   * @param {{ handshake: Handshake, handshakes: import("./handshakes.js").Handshakes, welcome: Welcome }} admission
   */
  constructor(socket, context, { handshake, handshakes, welcome }) {
    this.#socket = socket;
    this.#context = context;
    this.#welcome = welcome;
    this.#handshakes = handshakes;
    this.#handshake = handshake;
    this.#url = handshake.url;
    this.#ticket = handshakes.offer(handshake, () => this.#reject(CLOSE.normal, "another socket has taken over"));
    socket.tasks.chargeTo([randomUUID()]);
    socket.listen({
      message: (message, isBinary) => this.#receive(message, isBinary),
      drained: () => this.#drained(),
      receipt: (bytes) => this.#outbox.acknowledge(bytes),
      oversized: () => this.#channels.forEach((channel) => channel.oversized()),
      flooded: () => socket.close(CLOSE.rateLimited, "the client sends too fast; see limits.messagesPerSecond"),
      closed: () => this.#closed(),
    });
    this.#beginTrial();
    socket.requestReceipts(RECEIPT_BYTES);
    socket.sendText(`${HANDSHAKE}${handshakes.serverId} ${this.#ticket}`);
    socket.sendText(HELLO + Math.min(context.limits.documentsPerSocket, 2 ** 32 - 1));
  }

  /** Drops a pending socket, to make room for a newer one. */
  evict() {
    this.#socket.close(CLOSE.overloaded, "too many connections are waiting to be admitted");
    this.#socket.terminate();
  }

  /** Opens no further channel. Resolves when the records that have arrived are with their channels. */
  stopOpening() {
    this.#isStopping = true;
    this.#updateHold();
    return this.#socket.tasks.settled();
  }

  close() {
    this.#socket.close(CLOSE.shuttingDown, "the server is shutting down");
  }

  /** What the clients of the channels use in place of the server's `ClientLimit`. @type {Admission} */
  #clientLimit = {
    addPending() {},
    beginCheck: (client) => {
      this.#clients.checking.add(client);
      this.#context.clientLimit.beginCheck(this);
    },
    admit: (client) => {
      if (this.#trial && !this.#admit()) return false;
      this.#clients.checking.delete(client);
      this.#clients.admitted.add(client);
      return true;
    },
    refuse: (client) => this.#remove(client),
    remove: (client) => this.#remove(client),
  };

  #admit() {
    if (!this.#context.clientLimit.admit(this)) return false;
    clearTimeout(this.#trial?.timer);
    this.#trial = undefined;
    this.#socket.admit();
    this.#updateHold();
    return true;
  }

  /** @param {Connection} client */
  #remove(client) {
    this.#clients.checking.delete(client);
    if (this.#clients.admitted.delete(client) && this.#clients.admitted.size === 0 && !this.#isGone) {
      this.#socket.dismiss(IN_FLIGHT_BYTES);
      this.#beginTrial();
    }
    this.#reviewTrial();
  }

  /** Until a channel is admitted, the socket is pending, with the limits of any client without a token. */
  #beginTrial() {
    const timer = setTimeout(() => this.#spendTrial(), TOKEN_MS);
    this.#trial = { channels: 0, bytes: 0, isSpent: false, timer };
    this.#context.clientLimit.addPending(this);
    if (this.#clients.checking.size > 0) this.#context.clientLimit.beginCheck(this);
  }

  #spendTrial() {
    if (this.#trial) this.#trial.isSpent = true;
    this.#reviewTrial();
  }

  #reviewTrial() {
    if (this.#trial?.isSpent && this.#clients.checking.size === 0) {
      this.#socket.close(CLOSE.noToken, "the shared socket has no document with an accepted token");
    } else {
      this.#updateHold();
    }
  }

  #updateHold() {
    // `Socket` would end the connection at the whole limit, although one of the tokens may be about to be accepted.
    const awaitsAdmission = (this.#trial?.bytes ?? 0) > UNADMITTED_BYTES / 4 && this.#clients.checking.size > 0;
    const isBacklogged = this.#queued.runnable > RUNNABLE_BYTES;
    const isHeld = !this.#isStopping && this.#socket.isOpen && (awaitsAdmission || isBacklogged);
    if (isHeld === this.#isHeld) return;
    this.#isHeld = isHeld;
    if (isHeld) this.#socket.hold();
    else this.#socket.release();
  }

  /**
   * @param {Buffer} message
   * @param {boolean} isBinary
   */
  #receive(message, isBinary) {
    // An ordinary client begins with its token as text.
    if (!isBinary && this.#lastNumber === 0) {
      return this.#reject(REFUSED, 'there is no document at a path that ends with "/"');
    }
    const text = isBinary || message.length > LONGEST_TEXT ? "" : textOf(message);
    if (text.startsWith(USE)) {
      this.#handshake = this.#handshakes.take(text.slice(USE.length), this.#url);
      return;
    }
    const record = isBinary ? decodeRecord(message) : undefined;
    // A number is never reused, so that a late record cannot reach another document.
    if (!record || record.channel > this.#lastNumber !== (record.kind === KIND.open)) {
      return this.#reject(CLOSE.unreadable, "the client sent a malformed record on a shared socket");
    }
    this.#acknowledge(message.length);
    if (record.kind === KIND.open) {
      this.#open(record.channel, textOf(record.payload));
    } else {
      const channel = this.#channels.get(record.channel);
      if (channel?.isHeld && this.#queued.held > HELD_BYTES) {
        channel.close(CLOSE.overloaded, "too many messages are waiting on the shared socket");
      }
      channel?.receive(record.kind, /** @type {Buffer} */ (record.payload));
    }
    // Records of closed channels do not count here, because they may have been in flight. `Socket` limits those.
    if (this.#trial && this.#channels.has(record.channel)) {
      this.#trial.bytes += message.length;
      this.#updateHold();
    }
  }

  /** @param {number} bytes */
  #acknowledge(bytes) {
    this.#receivedBytes += bytes;
    if (this.#receivedBytes < this.#nextReceiptAt) return;
    this.#nextReceiptAt = this.#receivedBytes + RECEIPT_BYTES;
    const receipt = RECEIVED + this.#receivedBytes;
    if (this.#mayReply(bytesOf(receipt))) this.#socket.sendText(receipt);
  }

  /**
   * @param {number} code
   * @param {string} reason
   */
  #reject(code, reason) {
    this.#isStopping = true;
    this.#socket.close(code, reason);
    this.#channels.forEach((channel) => channel.leave());
  }

  /**
   * @param {number} number
   * @param {string} path
   */
  #open(number, path) {
    this.#lastNumber = number;
    this.#handshakes.withdraw(this.#ticket);
    const handshake = this.#handshake;
    const refusal = this.#refusal();
    // The earlier headers may be those of a user who has signed out.
    if (refusal || !handshake) return this.#post(number, KIND.close, encodeClose(...(refusal ?? NO_HANDSHAKE)));
    let ended = () => {};
    /** @type {Channel} */
    const channel = new Channel(
      {
        post: (kind, payload) => this.#post(number, kind, payload, channel.lane),
        isBlocked: () => this.#socket.isBlocked && Boolean(this.#blocked.add(channel)),
        queued: (held, runnable) => {
          this.#queued.held += held;
          this.#queued.runnable += runnable;
          this.#updateHold();
        },
        left: () => void this.#outbox.withdraw(channel.lane),
        closed: () => {
          this.#channels.delete(number);
          this.#blocked.delete(channel);
        },
        ended: () => ended(),
      },
      this.#context.limits.messagesPerSecond,
    );
    this.#channels.set(number, channel);
    ended = this.#welcome(channel, path, handshake, this.#clientLimit);
  }

  /** @returns {[code: number, reason: string] | undefined} */
  #refusal() {
    if (this.#isStopping) return [CLOSE.shuttingDown, "the server is shutting down"];
    if (this.#channels.size >= this.#context.limits.documentsPerSocket) return [CLOSE.overloaded, TOO_MANY];
    // Otherwise one connection could try any number of tokens.
    if (this.#trial && ++this.#trial.channels > MOST_OPENING) this.#spendTrial();
    if (this.#trial?.isSpent || this.#channels.size - this.#clients.admitted.size >= MOST_OPENING) {
      return [CLOSE.overloaded, "too many documents of the shared socket have no accepted token yet"];
    }
    return undefined;
  }

  /**
   * @param {number} number
   * @param {number} kind
   * @param {Uint8Array} payload
   * @param {import("../sync/outbox.js").Lane} [lane]
   */
  #post(number, kind, payload, lane) {
    if (kind !== KIND.binary && !this.#mayReply(payload)) return;
    const record = encodeRecord(number, kind, payload);
    if (lane && (kind === KIND.binary || kind === KIND.text)) return this.#outbox.post(lane, record);
    // A closed channel keeps nothing in memory, and its last acknowledgments must leave before the socket closes.
    if (lane && kind === KIND.close) for (const earlier of this.#outbox.withdraw(lane)) this.#outbox.sendNow(earlier);
    this.#outbox.sendNow(record);
  }

  /**
   * Only binary messages wait for the socket. A client could cause the others without end, and is then dropped.
   *
   * @param {Uint8Array} payload
   */
  #mayReply(payload) {
    if (this.#socket.isBlocked) this.#unreadReplyBytes += costOf(payload);
    if (this.#unreadReplyBytes > UNREAD_REPLY_BYTES) this.#socket.terminate();
    return this.#unreadReplyBytes <= UNREAD_REPLY_BYTES;
  }

  /** The scheduler serves the channels that have used the least time first, so a download starves no other. */
  #drained() {
    this.#unreadReplyBytes = 0;
    for (const channel of this.#blocked) channel.wake();
    this.#blocked.clear();
  }

  #closed() {
    this.#isGone = true;
    this.#handshakes.withdraw(this.#ticket);
    clearTimeout(this.#trial?.timer);
    this.#context.clientLimit.remove(this);
    this.#channels.forEach((channel) => channel.leave());
  }
}
