// Who is here, and what they are doing: names, cursors, selections. It is told to others and never stored.

import { checkFunction, checkPlain } from "../doc/values.js";
import { QuorateError } from "../error.js";

/** Who has not been heard of for so long is gone. */
const GONE_MS = 30_000;
/** So often the own state is told again. */
const AGAIN_MS = 10_000;

/**
 * @typedef {object} Participant
 * @property {any} state Plain data; `null` once it has left.
 * @property {number} clock How often it changed.
 * @property {number} heard
 * @property {unknown} by The exchange that told of it.
 */

/**
 * @callback Relay
 * @param {Uint8Array} state
 * @param {unknown} origin
 */

/** What each participant says of itself, as plain data. */
export class Presence {
  /** What this participant is called. */
  id = Math.random().toString(36).slice(2, 12);
  /** @type {Map<string, Participant>} */
  #participants = new Map();
  /** @type {Set<() => void>} */
  #listeners = new Set();
  /** @type {Set<Relay>} */
  #relays = new Set();
  #clock = 0;
  /** @type {ReturnType<typeof setInterval> | undefined} */
  #timer;

  /**
   * Says something of oneself, such as `{ name: "Ada", cursor: 12 }`. `null`: one leaves.
   *
   * @param {any} state Plain data.
   */
  set(state) {
    checkPlain(state, "the state");
    this.#clock++;
    this.#participants.set(this.id, { state, clock: this.#clock, heard: Date.now(), by: this });
    this.#watch();
    this.#tell([this.id], this);
  }

  /** All who are here, by their ids, with what they say. */
  get all() {
    const here = [...this.#participants].filter(([, { state }]) => state !== null);
    return new Map(here.map(([id, { state }]) => [id, state]));
  }

  /**
   * Listens to every change, and returns what ends it.
   *
   * @param {() => void} listener
   */
  on(listener) {
    checkFunction(listener, "a listener");
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /**
   * Has every change passed on, by an exchange.
   *
   * @param {Relay} relay
   */
  relay(relay) {
    this.#relays.add(relay);
    this.#watch();
    return () => {
      this.#relays.delete(relay);
      this.#watch();
    };
  }

  /**
   * All who are here, for an exchange; `undefined` if there is none.
   *
   * @returns {import("../types.js").Bytes | undefined}
   */
  encode(ids = [...this.#participants.keys()]) {
    const states = ids.map((id) => {
      const { state, clock } = /** @type {Participant} */ (this.#participants.get(id));
      return [id, clock, state];
    });
    return states.length > 0 ? new TextEncoder().encode(JSON.stringify(states)) : undefined;
  }

  /**
   * Takes what an exchange was told.
   *
   * @param {Uint8Array} bytes
   * @param {unknown} origin
   */
  apply(bytes, origin) {
    const news = [];
    for (const [id, clock, state] of parse(bytes)) {
      const known = this.#participants.get(id);
      // An exchange that ends tells its participants gone at their last clock.
      const isNew =
        !known || clock > known.clock || (clock === known.clock && state === null && known.state !== null);
      if (id === this.id) {
        if (isNew) this.set(this.#participants.get(id)?.state ?? null);
      } else if (isNew) {
        this.#participants.set(id, { state, clock, heard: Date.now(), by: origin });
        news.push(id);
      } else if (clock === known.clock) {
        known.heard = Date.now();
      }
    }
    if (news.length > 0) this.#tell(news, origin);
  }

  /**
   * An exchange has ended: who was here by it is gone.
   *
   * @param {unknown} origin
   */
  forget(origin) {
    this.#leave(({ by }) => by === origin);
  }

  /** @param {(participant: Participant) => boolean} is */
  #leave(is) {
    const gone = [...this.#participants].filter(
      ([id, who]) => id !== this.id && who.state !== null && is(who),
    );
    for (const [, who] of gone) who.state = null;
    if (gone.length > 0)
      this.#tell(
        gone.map(([id]) => id),
        this,
      );
  }

  /**
   * @param {string[]} ids
   * @param {unknown} origin
   */
  #tell(ids, origin) {
    const states = this.encode(ids);
    for (const relay of this.#relays) if (states) relay(states, origin);
    for (const listener of [...this.#listeners]) listener();
  }

  /** Tells the own state again as long as there are exchanges, and notices who is gone without a word. */
  #watch() {
    const isNeeded = this.#relays.size > 0 && this.#participants.size > 0;
    if (isNeeded && this.#timer === undefined) {
      this.#timer = setInterval(() => {
        const now = Date.now();
        this.#leave(({ heard }) => now - heard > GONE_MS);
        const own = this.#participants.get(this.id);
        const states = own && this.encode([this.id]);
        for (const relay of this.#relays) if (states) relay(states, this);
      }, AGAIN_MS);
      // Node would not end for it.
      /** @type {any} */ (this.#timer).unref?.();
    } else if (!isNeeded) {
      clearInterval(this.#timer);
      this.#timer = undefined;
    }
  }
}

/**
 * @param {Uint8Array} bytes
 * @returns {[string, number, any][]}
 */
function parse(bytes) {
  try {
    const states = JSON.parse(new TextDecoder().decode(bytes));
    const isState = (/** @type {any} */ state) =>
      typeof state[0] === "string" && Number.isSafeInteger(state[1]) && state.length === 3;
    if (states.every(isState)) return states;
  } catch {
    // Told below.
  }
  throw new QuorateError("bad-bytes", "this is nothing that participants say of themselves");
}
