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

  /** Keeps Vue from wrapping this object in a proxy, which cannot reach its private state. @protected */
  get [Symbol.toStringTag]() {
    return "Presence";
  }
}
