// Enforces `limits.messagesPerSecond` for one client, by making it wait.

import { CHUNK_BYTES } from "../sync/wire.js";

/**
 * @typedef {object} RateEvents
 * @property {() => void} pause Take no more messages.
 * @property {() => void} resume
 * @property {() => void} flooded The client has been over the limit for `FLOOD_SECONDS`.
 */

/** A shorter burst of messages only has to wait. */
const FLOOD_SECONDS = 30;

export class RateLimit {
  #messagesPerSecond;
  #events;
  #messagesThisSecond = 0;
  /** How many seconds in a row have exceeded the limit. */
  #floodSeconds = 0;
  #secondEndsAt = 0;
  /** Set only for a client that has reached the limit. @type {ReturnType<typeof setTimeout> | undefined} */
  #second;

  /**
   * @param {number} messagesPerSecond
   * @param {RateEvents} events
   */
  constructor(messagesPerSecond, events) {
    this.#messagesPerSecond = messagesPerSecond;
    this.#events = events;
  }

  /** @param {Uint8Array} message */
  count(message) {
    // A large upload would start over after a disconnect, so its chunks only wait.
    if (message.length >= CHUNK_BYTES) this.#floodSeconds = 0;
    const now = performance.now();
    if (!this.#second && now >= this.#secondEndsAt) [this.#secondEndsAt, this.#messagesThisSecond] = [now + 1_000, 0];
    if (++this.#messagesThisSecond < this.#messagesPerSecond) return;
    this.#second ??= setTimeout(this.#endSecond, this.#secondEndsAt - now);
    this.#events.pause();
  }

  stop() {
    clearTimeout(this.#second);
  }

  #endSecond = () => {
    this.#floodSeconds = this.#messagesThisSecond > this.#messagesPerSecond ? this.#floodSeconds + 1 : 0;
    this.#messagesThisSecond = this.#secondEndsAt = 0;
    this.#second = this.#floodSeconds > 0 ? setTimeout(this.#endSecond, 1_000) : undefined;
    if (this.#floodSeconds >= FLOOD_SECONDS) this.#events.flooded();
    this.#events.resume();
  };
}
