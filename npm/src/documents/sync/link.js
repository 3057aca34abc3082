// One side of the sync protocol. The protocol runs in WebAssembly; this class moves its bytes.

import { NOTHING, receive, takeBytes } from "../doc/direct.js";
import { sessionOf } from "../doc/session.js";
import { bytesOf } from "../doc/values.js";
import { QuorateError } from "../../shared/error.js";

/** @typedef {import("../../shared/types.js").Bytes} Bytes */
/** @typedef {import("../doc/session.js").Confirmation} Confirmation */

/**
 * The side of a connection that a link is.
 *
 * - `client` and `server` need a reliable, ordered transport. A server sends nothing that is not yet stored.
 * - `peer` and `leader` tolerate lost, repeated and reordered messages.
 * - `broadcast` is a channel on which every member receives every message.
 *
 * @typedef {"client" | "server" | "peer" | "leader" | "broadcast"} Role
 */

/**
 * @typedef {object} LinkOptions
 * @property {Role} role
 * @property {(message: Bytes) => void} send
 * @property {() => boolean} [isReady] Whether the transport takes another message now. While it does not, messages
 *   wait and updates are merged. Call `flush` when it is ready again.
 * @property {() => void} [onResized] Called after `flush` if `bufferedBytes` has changed since it was last read.
 * @property {() => void} [onHeard] Called when the other side's version has arrived and was answered.
 * @property {number} [documentBytes] Updates that would make the document larger are refused with `too-large`.
 * @property {boolean} [isReadOnly] For a server: ignores the client's updates.
 * @property {unknown} [origin] What listeners are told about updates from this link. The link itself by default.
 */

/** The order of `Role` in `npm/wasm/main/src/doc/links.rs`. */
const ROLES = ["client", "server", "peer", "leader", "broadcast"];

export class Link {
  #session;
  #id;
  #options;
  #isSending = false;
  #lastBufferedBytes = 0;
  /** @type {{ revision: number, resolve: (outcome: Confirmation) => void, reject: (error: unknown) => void }[]} */
  #confirmations = [];
  /** @type {(() => void) | undefined} */
  #detach;

  /**
   * @param {import("../doc/doc.js").Doc<any>} doc
   * @param {LinkOptions} options
   */
  constructor(doc, options) {
    const session = sessionOf(doc);
    const origin = session.origins.hold(options.origin ?? this);
    const limit = options.documentBytes && Math.min(options.documentBytes, 2 ** 32 - 1);
    this.#session = session;
    this.#options = options;
    this.#id = session.state.connect(ROLES.indexOf(options.role), origin.tag, limit, options.isReadOnly ?? false);
    const detach = session.attachLink(this.#id, {
      flush: () => this.flush(),
      heard: () => options.onHeard?.(),
      confirmed: (revision, outcome) => this.#confirmed(revision, outcome),
    });
    this.#detach = () => {
      detach();
      session.run((state) => state.disconnect(this.#id));
      origin.release();
    };
  }

  /** Whether every message so far was passed to `send`. */
  get isDrained() {
    return !this.#isOpen || this.#session.state.isDrained(this.#id);
  }

  /** The size of the messages that wait, of the one that is arriving in chunks, and of a server's client's presence. */
  get bufferedBytes() {
    return (this.#lastBufferedBytes = this.#isOpen ? this.#session.state.bufferedBytes(this.#id) : 0);
  }

  /**
   * For a server: sets who owns the presence that arrives.
   *
   * @param {number} high
   * @param {number} low The halves of a 64-bit number.
   */
  setOwner(high, low) {
    if (this.#isOpen) this.#session.state.setPresenceOwner(this.#id, high, low);
  }

  /** Sends a sync request: when the connection opens, and after every interruption. */
  start() {
    if (this.#isOpen) this.#session.run((state) => state.start(this.#id));
  }

  /**
   * Handles a message of the other side. After an error, close the connection. The codes are `bad-bytes` (damaged, or
   * from a newer version), `too-large`, `storage-failed` (a server whose last write failed) and `sync-stuck`.
   *
   * @param {Uint8Array} message
   */
  receive(message) {
    if (!this.#isOpen) return;
    this.#session.run((state) => receive(state, this.#id, bytesOf(message, "the message")), "received");
  }

  /**
   * Resolves when the other side has answered for every edit made so far. Only a server with storage says
   * `stored`. Rejects with `closed` if the link closes first.
   *
   * @returns {Promise<Confirmation>}
   */
  confirm() {
    return new Promise((resolve, reject) => {
      if (!this.#isOpen) throw closed();
      this.#session.run((state) => {
        this.#confirmations.push({ revision: state.confirm(this.#id), resolve, reject });
      });
    });
  }

  /**
   * Passes waiting messages to `send` while the transport is ready.
   *
   * @param {{ force?: boolean }} [options] `force` ignores `isReady`, for the last messages before a close.
   */
  flush({ force = false } = {}) {
    if (this.#isSending) return;
    const { send, isReady, onResized } = this.#options;
    this.#isSending = true;
    try {
      while (this.#isOpen && (force || (isReady?.() ?? true))) {
        const { state } = this.#session;
        const size = state.nextMessage(this.#id);
        if (size === NOTHING) break;
        send(takeBytes(state, size));
      }
    } finally {
      this.#isSending = false;
    }
    const before = this.#lastBufferedBytes;
    if (onResized && this.bufferedBytes !== before) onResized();
  }

  /** Tells the other side that this participant has left, as on `pagehide`. `start` announces it again. */
  leave() {
    if (this.#isOpen) this.#session.run((state) => state.leave(this.#id));
  }

  /** Ends the link. Participants known through it are removed from `presence`. Waiting messages are dropped. */
  close() {
    const detach = this.#isOpen ? this.#detach : undefined;
    this.#detach = undefined;
    detach?.();
    for (const { reject } of this.#confirmations.splice(0)) reject(closed());
  }

  get #isOpen() {
    return this.#detach !== undefined && !this.#session.isFreed;
  }

  /**
   * @param {number} revision
   * @param {Confirmation} outcome
   */
  #confirmed(revision, outcome) {
    const later = this.#confirmations.findIndex((waiting) => waiting.revision > revision);
    for (const { resolve } of this.#confirmations.splice(0, later < 0 ? Infinity : later)) resolve(outcome);
  }
}

function closed() {
  return new QuorateError("closed", "the connection closed before the other side confirmed the edits");
}
