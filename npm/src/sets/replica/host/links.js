// Moves a replica's messages over the links of a transport.

import { concatenate } from "../../../shared/hosting/browser/bytes.js";
import { EARLIER_PIECE, Outbox } from "./outbox.js";

/**
 * @typedef {import("../../../shared/hosting/links.js").Identity} Identity
 * @typedef {import("../../../shared/hosting/links.js").Link} Link
 */

export class Links {
  #warn;
  #receive;
  #fail;
  /** @type {Map<number, Outbox>} */
  #outboxes = new Map();
  /**
   * The links to each peer, oldest first. There are two if both ends have dialed.
   *
   * @type {Map<number, { link: Link, disk: string }[]>}
   */
  #byPeer = new Map();

  /**
   * @param {number} id @param {string} group @param {(text: string) => void} warn
   * @param {(from: number, message: Uint8Array) => void} receive
   * @param {(error: unknown) => void} fail Receives what a link has thrown after `send` has returned.
   */
  constructor(id, group, warn, receive, fail) {
    /** A member may lose its files, so its peers need not recognize its disk. @type {Identity} */
    this.own = { id, disk: "", service: `tags/1 ${JSON.stringify(group)}` };
    this.#warn = warn;
    this.#receive = receive;
    this.#fail = fail;
  }

  /** @param {Identity} peer @param {Link} link @returns {import("../../../shared/hosting/links.js").Receiver} */
  accept({ id, disk, service }, link) {
    if (service !== this.own.service) {
      throw new Error(`node ${id} belongs to another group: check its address, and its option \`group\``);
    }
    this.#byPeer.set(id, [...(this.#byPeer.get(id) ?? []), { link, disk }]);
    // The transport may need the receiver before the link takes a frame.
    Promise.resolve().then(() => this.#outboxes.get(id)?.resume()).catch(this.#fail);
    /** @type {Uint8Array[]} */
    const pieces = [];
    return {
      frame: (type, contents) => {
        // A process that was replaced sends nothing more.
        if (this.#byPeer.get(id)?.at(-1)?.disk !== disk) {
          this.#warn(`two processes use the ID ${id}, and only one of them syncs: stop one, or give it a new ID`);
        }
        if (type === EARLIER_PIECE) pieces.push(new Uint8Array(contents));
        else this.#receive(id, pieces.length === 0 ? contents : concatenate([...pieces.splice(0), contents]));
      },
      closed: () => {
        const others = this.#byPeer.get(id)?.filter((other) => other.link !== link) ?? [];
        if (others.length > 0) this.#byPeer.set(id, others);
        else this.#byPeer.delete(id);
      },
    };
  }

  /** @param {number} peer */
  isConnected(peer) {
    return this.#byPeer.has(peer);
  }

  /** Drops the messages that wait for former members. @param {readonly number[]} members */
  keepOnly(members) {
    for (const [peer, outbox] of this.#outboxes) {
      if (!members.includes(peer)) outbox.clear();
    }
  }

  /** @param {{ to: number } & import("./outbox.js").Message} message */
  send(message) {
    this.#outboxOf(message.to).send(message);
  }

  /** @param {number} peer */
  #outboxOf(peer) {
    // An older link may lead to a process that has died without closing it.
    const openLink = () => this.#byPeer.get(peer)?.findLast((it) => it.link.isOpen)?.link;
    const outbox = this.#outboxes.get(peer) ?? new Outbox(openLink, this.#fail);
    this.#outboxes.set(peer, outbox);
    return outbox;
  }
}
