// The server's end of one document's channel on a shared socket.
//
// A socket makes its client wait by not reading. That would stall all documents here, so a channel withholds credit.

import {
  CREDIT_BYTES,
  FIRST_WINDOW_BYTES,
  KIND,
  WINDOW_BYTES,
  bytesOf,
  costOf,
  decodeCount,
  encodeClose,
  encodeCount,
} from "../sync/channel-records.js";
import { Lane } from "../sync/outbox.js";
import { CLOSE } from "../sync/wire.js";
import { RateLimit } from "./rate-limit.js";
import { TaskQueue, hasTime } from "./scheduler.js";
import { UNADMITTED_BYTES } from "./socket.js";

/**
 * @typedef {object} Carrier The shared socket, as one channel sees it.
 * @property {(kind: number, payload: Uint8Array) => void} post
 * @property {() => boolean} isBlocked If it returns `true`, the socket calls `wake` when it has drained.
 * @property {(held: number, runnable: number) => void} queued Adds to the bytes that wait in all channels.
 * @property {() => void} left The client reads no more of its messages.
 * @property {() => void} closed The client may open another channel in its place.
 * @property {() => void} ended Its last event was delivered.
 */

/** A channel takes further messages while less than this waits in its lane, so that short replies leave together. */
const LANE_BYTES = 4 << 10;

export class Channel {
  tasks = new TaskQueue();
  /** The records that wait for the window of the whole socket. */
  lane = new Lane(() => this.wake());
  #carrier;
  #rate;
  /** @type {import("./socket.js").SocketEvents | undefined} */
  #events;
  /** While it is `ending`, the client has left, but its last messages wait. @type {"open" | "ending" | "closed"} */
  #state = "open";
  #isAdmitted = false;
  #isHeld = false;
  #isTooFast = false;
  /** Whether it has waited for its turn, and may therefore send one message however late it is. */
  #hasTurn = false;
  #sendWindow = WINDOW_BYTES;
  #receiveWindow = FIRST_WINDOW_BYTES;
  /** The cost of the messages that wait in `tasks`. */
  #queuedBytes = 0;
  /** The cost of those that were handled since the last credit. */
  #handledBytes = 0;

  /**
   * @param {Carrier} carrier
   * @param {number} messagesPerSecond
   */
  constructor(carrier, messagesPerSecond) {
    this.#carrier = carrier;
    this.#rate = new RateLimit(messagesPerSecond, {
      pause: () => (this.#isTooFast = true),
      resume: () => {
        this.#isTooFast = false;
        this.#returnCredit();
      },
      flooded: () => this.#events?.flooded(),
    });
  }

  get isOpen() {
    return this.#state === "open";
  }

  get queuedBytes() {
    return this.lane.bytes;
  }

  get isHeld() {
    return this.#isHeld;
  }

  /** @param {import("./socket.js").SocketEvents} events */
  listen(events) {
    this.#events = events;
  }

  /**
   * @param {number} kind
   * @param {Buffer} payload
   */
  receive(kind, payload) {
    if (this.#state !== "open") return;
    if (kind === KIND.close) return this.leave();
    if (kind === KIND.credit) {
      const wasFull = this.#sendWindow <= 0;
      this.#sendWindow += decodeCount(payload);
      return void (wasFull && this.wake());
    }
    if (this.#receiveWindow <= 0 || (!this.#isAdmitted && payload.length > UNADMITTED_BYTES)) {
      return this.close(CLOSE.unreadable, "the client has exceeded the window of its channel");
    }
    const cost = costOf(payload);
    this.#receiveWindow -= cost;
    if (this.#isAdmitted) this.#rate.count(payload);
    // A view would keep the whole buffer of a read in memory, for as long as the channel is held.
    const message = this.#isHeld ? Buffer.from(payload) : payload;
    this.#enqueue(cost);
    this.tasks.run(() => {
      this.#enqueue(-cost);
      this.#events?.message(message, kind === KIND.binary);
      this.#handledBytes += cost;
      this.#returnCredit();
    });
  }

  /** The client has closed the channel, or the socket has closed. The messages that have arrived still count. */
  leave() {
    if (this.#state !== "open") return;
    this.#state = "ending";
    this.#carrier.left();
    // Until then the channel keeps its place. Otherwise a client could have any number of tokens checked at once.
    this.tasks.run(() => this.close(CLOSE.normal, ""));
  }

  oversized() {
    this.#events?.oversized();
  }

  /** Lets the client's link send again, in its turn. */
  wake() {
    this.tasks.runFirst(this.#drained);
  }

  /** Stops delivering until `release` or `close`. */
  hold() {
    this.#setHeld(true);
    this.tasks.suspend();
  }

  release() {
    this.#setHeld(false);
    this.tasks.resume();
  }

  /** Opens the whole window, which also tells the client that its token was accepted. */
  admit() {
    this.#isAdmitted = true;
    this.#grant(WINDOW_BYTES - FIRST_WINDOW_BYTES + this.#handledBytes);
  }

  /** Whether the channel takes another message now. */
  isReady() {
    if (this.#state !== "open" || this.#sendWindow <= 0 || this.lane.bytes >= LANE_BYTES) return false;
    if (this.#carrier.isBlocked()) return false;
    const isReady = this.#hasTurn || hasTime();
    this.#hasTurn = false;
    if (!isReady) this.wake();
    return isReady;
  }

  /** @param {Uint8Array} message */
  send(message) {
    this.#send(KIND.binary, message);
  }

  /** @type {(text: string) => boolean} Returns whether the channel was open. */
  sendText(text) {
    return this.#send(KIND.text, bytesOf(text));
  }

  /**
   * @param {number} code
   * @param {string} reason
   */
  close(code, reason) {
    if (this.#state === "closed") return;
    this.#state = "closed";
    this.#rate.stop();
    this.#carrier.post(KIND.close, encodeClose(code, reason));
    this.#carrier.closed();
    this.release();
    this.tasks.runLater(() => {
      this.#events?.closed();
      this.#carrier.ended();
    });
  }

  terminate() {
    this.close(CLOSE.abnormal, "");
  }

  #drained = () => {
    this.#hasTurn = true;
    this.#events?.drained();
    this.#events?.resized?.();
  };

  /** @type {(kind: number, payload: Uint8Array) => boolean} */
  #send(kind, payload) {
    if (this.#state !== "open") return false;
    this.#sendWindow -= costOf(payload);
    this.#carrier.post(kind, payload);
    if (this.lane.bytes > 0) this.#events?.resized?.();
    return true;
  }

  #returnCredit() {
    if (this.#isAdmitted && !this.#isTooFast && this.#handledBytes >= CREDIT_BYTES) this.#grant(this.#handledBytes);
  }

  /** @param {number} bytes */
  #grant(bytes) {
    if (this.#state !== "open") return;
    this.#receiveWindow += bytes;
    this.#handledBytes = 0;
    this.#carrier.post(KIND.credit, encodeCount(bytes));
  }

  /** @param {number} bytes */
  #enqueue(bytes) {
    this.#queuedBytes += bytes;
    if (this.#isHeld) this.#carrier.queued(bytes, 0);
    else this.#carrier.queued(0, bytes);
  }

  /** @param {boolean} isHeld */
  #setHeld(isHeld) {
    if (isHeld === this.#isHeld) return;
    this.#isHeld = isHeld;
    const moved = isHeld ? this.#queuedBytes : -this.#queuedBytes;
    this.#carrier.queued(moved, -moved);
  }
}
