// Moves a replica's messages over the links of a transport.
//
// A message can hold all tags, and a frame has a limit, so a large message travels in pieces.

import { concatenate } from "../../hosting/browser/bytes.js";

const PIECE_BYTES = 1 << 20;
/** The types of frames. */
const [LAST_PIECE, EARLIER_PIECE] = [0, 1];
/** The most bytes that wait for a slow peer. Further messages are dropped, and the replica repeats them. */
const MOST_QUEUED = 32 << 20;

/**
 * @typedef {import("../../hosting/links.js").Identity} Identity
 * @typedef {import("../../hosting/links.js").Link} Link
 */

export class Links {
  #warn;
  #receive;
  /**
   * The links to each peer, oldest first. There are two if both ends have dialed.
   *
   * @type {Map<number, { link: Link, disk: string }[]>}
   */
  #byPeer = new Map();

  /**
   * @param {number} id @param {string} group @param {(text: string) => void} warn
   * @param {(from: number, message: Uint8Array) => void} receive
   */
  constructor(id, group, warn, receive) {
    /** A member may lose its files, so its peers need not recognize its disk. @type {Identity} */
    this.own = { id, disk: "", service: `tags/1 ${JSON.stringify(group)}` };
    this.#warn = warn;
    this.#receive = receive;
  }

  /** @param {Identity} peer @param {Link} link @returns {import("../../hosting/links.js").Receiver} */
  accept({ id, disk, service }, link) {
    if (service !== this.own.service) {
      throw new Error(`node ${id} belongs to another group: check its address, and its option \`group\``);
    }
    this.#byPeer.set(id, [...(this.#byPeer.get(id) ?? []), { link, disk }]);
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

  /** @param {number} to @param {Uint8Array} message */
  send(to, message) {
    // An older link may lead to a process that has died without closing it.
    const link = this.#byPeer.get(to)?.findLast((it) => it.link.isOpen)?.link;
    if (!link || (link.queued ?? 0) > MOST_QUEUED) return;
    for (let start = 0; start < message.length; start += PIECE_BYTES) {
      const end = start + PIECE_BYTES;
      link.send(end < message.length ? EARLIER_PIECE : LAST_PIECE, message.subarray(start, end));
    }
  }
}
