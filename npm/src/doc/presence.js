// Who is connected, and what each is doing: names, cursors, selections. It is sent to others and never stored.

import { checkFunction, checkPlain } from "./values.js";

/**
 * Temporary state of each connected participant, such as a name or a cursor. It is never stored.
 *
 * @template [P=any]
 */
export class Presence {
  /** The ID of this participant. */
  id = Math.random().toString(36).slice(2, 12);
  #session;
  /** The origins given to `apply`. @type {Map<unknown, { tag: number, release: () => void }>} */
  #origins = new Map();

  /** @param {import("./session.js").Session} session */
  constructor(session) {
    this.#session = session;
  }

  /**
   * Sets the state of this participant, such as `{ name: "Ada", cursor: 12 }`. `null` leaves.
   *
   * @param {P | null} state Plain data.
   */
  set(state) {
    checkPlain(state, "the state");
    this.#session.run((doc) => doc.setPresence(`${this.id}`, JSON.stringify(state)));
  }

  /**
   * The state of every connected participant, including this one, by ID.
   *
   * @returns {Map<string, P>}
   */
  get all() {
    const bytes = this.#session.state.participants();
    /** @type {[id: string, clock: number, state: any][]} */
    const all = bytes ? JSON.parse(new TextDecoder().decode(bytes)) : [];
    return new Map(all.map(([id, , state]) => [id, state]));
  }

  /**
   * Calls a listener whenever `all` changes.
   *
   * @param {() => void} listener
   * @returns {() => void} Removes the listener.
   */
  on(listener) {
    checkFunction(listener, "a listener");
    return this.#session.listen("presence", listener);
  }

  /**
   * @deprecated Use an `Exchange`, which carries presence.
   * @param {(state: Uint8Array, origin: unknown) => void} relay
   */
  relay(relay) {
    return this.#session.listen("relay", relay);
  }

  /**
   * @deprecated Use an `Exchange`, which carries presence.
   * @param {string[]} [ids]
   * @returns {import("../types.js").Bytes | undefined}
   */
  encode(ids) {
    const bytes = this.#session.state.participants();
    if (!bytes || !ids) return bytes;
    const some = JSON.parse(new TextDecoder().decode(bytes)).filter((/** @type {[string]} */ [id]) => ids.includes(id));
    return new TextEncoder().encode(JSON.stringify(some));
  }

  /**
   * @deprecated Use an `Exchange`, which carries presence.
   * @param {Uint8Array} bytes
   * @param {unknown} origin
   */
  apply(bytes, origin) {
    const held = this.#origins.get(origin) ?? this.#session.origins.hold(origin);
    this.#origins.set(origin, held);
    this.#session.run((state) => state.applyPresence(bytes, held.tag));
  }

  /**
   * @deprecated Use an `Exchange`, which carries presence.
   * @param {unknown} origin
   */
  forget(origin) {
    this.#session.run((state, tag) => state.applyPresence(undefined, tag), false, origin);
    this.#origins.get(origin)?.release();
    this.#origins.delete(origin);
  }

  /** Keeps Vue from wrapping this object in a proxy, which cannot reach its private state. @protected */
  get [Symbol.toStringTag]() {
    return "Presence";
  }
}
