// Enforces `limits.clients`.
//
// Only admitted connections count against that limit, so connections without a valid token cannot keep a client out.
// All others are pending, and have a separate limit. At that limit, the oldest pending connection is closed. That is
// unlikely to be a legitimate client, because such a client is pending only for a moment.
//
//   state     | meaning                                          | entered by
//   ----------+--------------------------------------------------+-----------------------
//   idle      | Pending. It has sent no token, or it was refused | `addPending`, `refuse`
//   checking  | Pending. Its token is being checked              | `beginCheck`
//   admitted  | Its token was accepted                           | `admit`

/** @typedef {{ evict: () => void }} Connection A client, or a socket that several clients share. */
/** @typedef {Pick<ClientLimit, "addPending" | "beginCheck" | "admit" | "refuse" | "remove">} Admission */

/** The limit of pending connections equals `limits.clients`, but is never lower than this. */
const LEAST_PENDING_LIMIT = 1_000;

export class ClientLimit {
  #limit;
  /** A connection is in at most one of these three sets, each of which has the oldest first. @type {Set<Connection>} */
  #idle = new Set();
  /** @type {Set<Connection>} */
  #checking = new Set();
  /** @type {Set<Connection>} */
  #admitted = new Set();

  /** @param {number} limit */
  constructor(limit) {
    this.#limit = limit;
  }

  /**
   * Makes a connection idle. If too many are pending, it evicts the oldest one first.
   *
   * @param {Connection} connection
   */
  addPending(connection) {
    this.remove(connection);
    // A flood of silent connections must not evict a client that waits for a slow `authorize`.
    const [oldest] = this.#idle.size > 0 ? this.#idle : this.#checking;
    const pending = this.#idle.size + this.#checking.size;
    if (oldest && pending >= Math.max(this.#limit, LEAST_PENDING_LIMIT)) {
      this.remove(oldest);
      oldest.evict();
    }
    this.#idle.add(connection);
  }

  /**
   * Notes that a connection has sent its token.
   *
   * @param {Connection} connection
   */
  beginCheck(connection) {
    if (this.#idle.delete(connection)) this.#checking.add(connection);
  }

  /**
   * Counts a connection whose token was accepted. Returns `false` if the limit is reached.
   *
   * @param {Connection} connection
   */
  admit(connection) {
    if (this.#admitted.size >= this.#limit) return false;
    // One that has closed or was evicted during the check must not be counted, because nothing would remove it again.
    if (this.#checking.delete(connection)) this.#admitted.add(connection);
    return true;
  }

  /**
   * Makes a refused connection idle. It stays pending until it has closed, which its peer can delay.
   *
   * @param {Connection} connection
   */
  refuse(connection) {
    if (this.#admitted.has(connection) || this.#checking.has(connection)) this.addPending(connection);
  }

  /** @param {Connection} connection */
  remove(connection) {
    for (const state of [this.#idle, this.#checking, this.#admitted]) state.delete(connection);
  }
}
