// The server's side of the sync protocol for one client.

import { sessionOf } from "../doc/session.js";
import { Link } from "../sync/link.js";

/**
 * The message that is being handled, with the revision of its document before it.
 *
 * @type {{ link: ServerLink, revision: number, isHeld?: boolean } | undefined}
 */
let arrival;

/**
 * Skips the flush that follows another client's edit. The edit cannot leave before it is stored, and the store then
 * flushes every link.
 */
export class ServerLink extends Link {
  #session;

  /**
   * @param {import("./storage.js").Doc} doc
   * @param {Omit<import("../sync/link.js").LinkOptions, "role">} options
   */
  constructor(doc, options) {
    super(doc, { ...options, role: "server" });
    this.#session = sessionOf(doc);
  }

  /** @param {Uint8Array} message */
  receive(message) {
    if (this.#session.isFreed) return;
    arrival = { link: this, revision: this.#session.state.revision };
    try {
      super.receive(message);
    } finally {
      arrival = undefined;
    }
  }

  /** @param {{ force?: boolean }} [options] */
  flush(options) {
    const session = this.#session;
    if (arrival && arrival.link !== this && arrival.link.#session === session && !session.isFreed) {
      arrival.isHeld ??= session.state.revision > arrival.revision && !session.state.isStored();
      if (arrival.isHeld) return;
    }
    super.flush(options);
  }
}
