// Lets a shared socket take over the headers of a later handshake, which has the client's current cookies.

import { randomUUID } from "node:crypto";

/**
 * @typedef {object} Handshake
 * @property {string} url
 * @property {import("node:http").IncomingHttpHeaders} headers
 * @property {boolean} [isForeign] Whether credentials were removed, because another site's page has sent them.
 * @property {string} [address]
 */

export class Handshakes {
  /** Tells a client which of its sockets end at this server. */
  serverId = randomUUID();
  /** By their tickets. @type {Map<string, { handshake: Handshake, onTaken: () => void }>} */
  #offers = new Map();

  /**
   * Returns a ticket, which only the client that made the handshake may learn.
   *
   * @param {Handshake} handshake
   * @param {() => void} onTaken
   */
  offer(handshake, onTaken) {
    const ticket = randomUUID();
    this.#offers.set(ticket, { handshake, onTaken });
    return ticket;
  }

  /** @param {string} ticket */
  withdraw(ticket) {
    this.#offers.delete(ticket);
  }

  /**
   * Returns the handshake of a ticket, at most once.
   *
   * @param {string} ticket
   * @param {string} url That of the socket which takes it. A proxy may have checked the headers for this URL only.
   */
  take(ticket, url) {
    const offer = this.#offers.get(ticket);
    if (offer?.handshake.url !== url) return undefined;
    this.#offers.delete(ticket);
    offer.onTaken();
    return offer.handshake;
  }
}
