// Enforces `limits.clients`. Only a client whose token was accepted takes a seat, so others cannot keep it out.
//
// The others wait in a lobby. When that is full, the oldest makes room: a real client is there only for a moment.

/** @typedef {{ evict: () => void }} Guest */
/** @typedef {Pick<Seats, "wait" | "check" | "take" | "dismiss" | "leave">} Seating */

/** The lobby has as many places as there are seats, and at least this many. */
const LEAST_LOBBY = 1_000;

export class Seats {
  #limit;
  /** Connections that have sent no token, or that were refused and have not closed. @type {Set<Guest>} */
  #idle = new Set();
  /** Connections whose token is being checked. @type {Set<Guest>} */
  #checked = new Set();
  /** @type {Set<Guest>} */
  #seated = new Set();

  /** @param {number} limit */
  constructor(limit) {
    this.#limit = limit;
  }

  /**
   * Puts a new or a refused connection into the lobby.
   *
   * @param {Guest} guest
   */
  wait(guest) {
    this.leave(guest);
    const [oldest] = this.#idle.size > 0 ? this.#idle : this.#checked;
    if (oldest && this.#idle.size + this.#checked.size >= Math.max(this.#limit, LEAST_LOBBY)) {
      this.leave(oldest);
      oldest.evict();
    }
    this.#idle.add(guest);
  }

  /**
   * Notes that a connection has sent its token. It is now evicted only if no idle one is left.
   *
   * @param {Guest} guest
   */
  check(guest) {
    if (this.#idle.delete(guest)) this.#checked.add(guest);
  }

  /**
   * Gives a client a seat. Returns `false` if there is none.
   *
   * @param {Guest} guest
   */
  take(guest) {
    if (this.#seated.size >= this.#limit) return false;
    if (this.#checked.delete(guest)) this.#seated.add(guest);
    return true;
  }

  /**
   * Frees the seat of a client that was refused. It stays in the lobby until its connection has closed.
   *
   * @param {Guest} guest
   */
  dismiss(guest) {
    if (this.#seated.has(guest) || this.#checked.has(guest)) this.wait(guest);
  }

  /** @param {Guest} guest */
  leave(guest) {
    for (const guests of [this.#idle, this.#checked, this.#seated]) guests.delete(guest);
  }
}
