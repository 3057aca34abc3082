// Syncs two documents over any transport that carries messages in both directions.

import { QuorateError } from "../../shared/error.js";
import { Link } from "./link.js";

/** @typedef {import("../doc/doc.js").Doc} Doc */

/** Syncs a document with one peer over your own transport. Messages may be lost, repeated and reordered. */
export class Exchange {
  #link;

  /**
   * @param {import("../doc/doc.js").Doc<any>} doc
   * @param {(message: import("../../shared/types.js").Bytes) => void} send May throw or do nothing while there is no
   *   connection: `start` recovers the lost messages.
   * @param {object} [options]
   * @param {boolean} [options.leads] Set it on a server. If a replica ID was used twice, the other side takes another.
   * @param {boolean} [options.shared] Set it if every message reaches several others, as on a message bus.
   * @param {() => void} [options.heard] Called when the other side's version has arrived and was answered.
   */
  constructor(doc, send, { leads = false, shared = false, heard } = {}) {
    /** @param {import("../../shared/types.js").Bytes} message */
    const sendOrLose = (message) => {
      try {
        send(message);
      } catch (error) {
        // Where `send` calls the other side directly, this is its refusal and no failure of the transport.
        if (error instanceof QuorateError) throw error;
      }
    };
    const role = shared ? "broadcast" : leads ? "leader" : "peer";
    this.#link = new Link(doc, { role, send: sendOrLose, onHeard: heard, origin: this });
  }

  /** Sends a sync request: when the connection opens, and after every interruption. */
  start() {
    this.#link.start();
  }

  /**
   * Handles a message of the other side. An invalid one throws and changes nothing: disconnect that side.
   *
   * @param {Uint8Array} message
   */
  receive(message) {
    this.#link.receive(message);
  }

  /** Ends the exchange. Participants known through it are removed from `presence`. */
  close() {
    this.#link.close();
  }

  /** Keeps Vue from wrapping this object in a proxy, which cannot reach its private state. @protected */
  get [Symbol.toStringTag]() {
    return "Exchange";
  }
}
