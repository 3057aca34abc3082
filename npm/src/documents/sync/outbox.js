// Decides when each record of a shared socket is sent. Both ends use it.
//
// A record cannot overtake what is already in the network's buffers. So the outbox keeps only as much in flight as the
// link has delivered in a fraction of a second, and lets the shortest of the other records go first.

import { RECEIPT_BYTES, costOf } from "./channel-records.js";
import { CHUNK_BYTES } from "./wire.js";

/** The window of an idle link. With less than one receipt's bytes, both sides would wait for each other. */
const LEAST_WINDOW_BYTES = 2 * RECEIPT_BYTES;
/** The window also has what the link delivers in a round trip and this much time. */
const QUEUE_MS = 300;

/** The records of one channel that wait, in order. */
export class Lane {
  /** @type {Uint8Array<ArrayBuffer>[]} */
  records = [];
  /** The memory that they take. */
  bytes = 0;

  /** @param {() => void} [onDrained] Called when the records that had to wait have left. It must not post. */
  constructor(onDrained) {
    this.onDrained = onDrained;
  }
}

export class Outbox {
  #send;
  #now;
  /** The lanes that have records, with the one that has waited longest first. @type {Set<Lane>} */
  #waiting = new Set();
  /** What has been sent out of turn since the first lane last sent. */
  #overtakingBytes = 0;
  #sentBytes = 0;
  #receivedBytes = 0;
  #windowBytes = LEAST_WINDOW_BYTES;
  /** The bytes of the receipts, each weighted by how recent it was at the time `at`. */
  #delivered = { bytes: 0, at: 0 };
  /** The record whose round trip is being measured. @type {{ sentBytes: number, at: number } | undefined} */
  #timed;
  #leastRoundTripMs = Infinity;

  /**
   * @param {(record: Uint8Array<ArrayBuffer>) => void} send
   * @param {() => number} [now] In milliseconds.
   */
  constructor(send, now = () => performance.now()) {
    this.#send = send;
    this.#now = now;
  }

  /**
   * Sends a record after the others of its lane, when the window has room.
   *
   * @param {Lane} lane
   * @param {Uint8Array<ArrayBuffer>} record
   */
  post(lane, record) {
    // The link may have become slower during a long pause.
    if (this.#isStale) this.#windowBytes = LEAST_WINDOW_BYTES;
    if (this.#waiting.size === 0 && this.#hasRoom) return this.sendNow(record);
    lane.records.push(record);
    lane.bytes += costOf(record);
    this.#waiting.add(lane);
  }

  /** @param {Uint8Array<ArrayBuffer>} record */
  sendNow(record) {
    this.#sentBytes += record.length;
    this.#timed ??= { sentBytes: this.#sentBytes, at: this.#now() };
    this.#send(record);
  }

  /**
   * Empties a lane, and returns its records.
   *
   * @param {Lane} lane
   */
  withdraw(lane) {
    this.#waiting.delete(lane);
    lane.bytes = 0;
    return lane.records.splice(0);
  }

  /**
   * Handles a receipt.
   *
   * @param {number} receivedBytes The length of all records that the other side has received.
   */
  acknowledge(receivedBytes) {
    if (!(receivedBytes >= this.#receivedBytes && receivedBytes <= this.#sentBytes)) return;
    const now = this.#now();
    if (this.#timed && receivedBytes >= this.#timed.sentBytes) {
      this.#leastRoundTripMs = Math.min(this.#leastRoundTripMs, now - this.#timed.at);
      this.#timed = undefined;
    }
    // At a steady rate, this sum approaches what is delivered in `spanMs`. The span exceeds the round trip, so the
    // window grows for as long as it is what limits the rate.
    const spanMs = this.#leastRoundTripMs + QUEUE_MS;
    const earlier = this.#delivered.bytes * Math.exp((this.#delivered.at - now) / spanMs);
    this.#delivered = { bytes: earlier + receivedBytes - this.#receivedBytes, at: now };
    this.#receivedBytes = receivedBytes;
    this.#windowBytes = LEAST_WINDOW_BYTES + this.#delivered.bytes;
    while (this.#waiting.size > 0 && this.#hasRoom) this.#sendNext();
  }

  get #isStale() {
    const pauseMs = this.#now() - this.#delivered.at;
    return pauseMs > 2 * (this.#leastRoundTripMs + QUEUE_MS);
  }

  get #hasRoom() {
    return this.#sentBytes - this.#receivedBytes < this.#windowBytes;
  }

  #sendNext() {
    const [first] = this.#waiting;
    // The first lane has its turn after every chunk's worth of others, so that short records cannot starve long ones.
    const lane = /** @type {Lane} */ (this.#overtakingBytes >= CHUNK_BYTES ? first : this.#shortest());
    const record = /** @type {Uint8Array<ArrayBuffer>} */ (lane.records.shift());
    this.#overtakingBytes = lane === first ? 0 : this.#overtakingBytes + record.length;
    lane.bytes -= costOf(record);
    this.#waiting.delete(lane);
    if (lane.records.length > 0) this.#waiting.add(lane);
    this.sendNow(record);
    if (lane.records.length === 0) lane.onDrained?.();
  }

  #shortest() {
    let [shortest, least] = [/** @type {Lane | undefined} */ (undefined), Infinity];
    for (const lane of this.#waiting) {
      const length = lane.records[0]?.length ?? Infinity;
      if (length < least) [shortest, least] = [lane, length];
    }
    return shortest;
  }
}
