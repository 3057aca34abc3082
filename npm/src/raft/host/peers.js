// Moves frames and snapshots between the host and its links.

import { QuorateError } from "../../shared/error.js";
import { PIECE, SNAPSHOT, Transfer } from "./transfer.js";

/** The most bytes that wait for a slow peer. The host drops further messages, and Raft repeats them. */
const MOST_QUEUED = 32 << 20;

/**
 * @typedef {import("../../shared/hosting/links.js").Link} Link
 * @typedef {{ peer: number, link: Link, transfer: Transfer, isCongested: boolean }} Connection
 * @typedef {object} Parts
 * @property {import("../../quorate_host.js").Host} host
 * @property {import("./snapshots.js").Snapshots} files
 * @property {AbortSignal} signal Aborted when the node stops.
 * @property {() => void} schedule Requests a turn.
 * @property {(error: unknown) => void} fail Stops the node.
 */

export class Peers {
  #options;
  #parts;
  /** By the ID under which the host knows them. @type {Map<number, Connection>} */
  #connections = new Map();
  #lastId = 0;

  /** @param {import("./options.js").Options} options @param {Parts} parts */
  constructor(options, parts) {
    this.#options = options;
    this.#parts = parts;
    parts.signal.addEventListener("abort", () => this.#connections.forEach(({ transfer }) => transfer.cancel()));
  }

  /** @param {string} url */
  advertise(url) {
    this.#parts.host.advertise(url);
  }

  /** @param {number} peer */
  isConnected(peer) {
    return [...this.#connections.values()].some((connection) => connection.peer === peer);
  }

  /**
   * @param {import("../../shared/hosting/links.js").Identity} identity @param {Link} link
   * @returns {import("../../shared/hosting/links.js").Receiver}
   */
  accept({ id: peer, disk, founders }, link) {
    const isValid = peer >= 0 && /^[0-9a-f]{16}$/.test(disk) && /^[0-9a-f]{1,16}$/.test(founders ?? "0");
    if (!isValid) throw new Error("the peer's handshake is invalid");
    const { host, files, schedule } = this.#parts;
    const [id, transfer] = [++this.#lastId, new Transfer(link, files, this.#options.electionTimeout / 1000 / 5)];
    this.#connections.set(id, { peer, link, transfer, isCongested: false });
    host.connected(id, peer, BigInt(`0x${disk}`), founders === undefined ? undefined : BigInt(`0x${founders}`));
    schedule();
    return {
      frame: (type, contents) => this.#receive(id, transfer, type, contents),
      closed: () => {
        this.#connections.delete(id);
        transfer.cancel();
        host.disconnected(id);
        schedule();
      },
    };
  }

  /** Tells the host which send queues have become too long, or short again. Call it before each turn. */
  checkQueues() {
    for (const [id, connection] of this.#connections) {
      const isCongested = (connection.link.queued ?? 0) > MOST_QUEUED;
      if (isCongested !== connection.isCongested) this.#parts.host.congested(id, isCongested);
      connection.isCongested = isCongested;
    }
  }

  /** @param {number} id @param {number} type @param {Uint8Array} contents */
  send(id, type, contents) {
    this.#connections.get(id)?.link.send(type, contents);
  }

  /** @param {number} id @param {number} index @param {Uint8Array} message */
  async sendSnapshot(id, index, message) {
    const connection = this.#connections.get(id);
    try {
      // The peer's answer tells the host that the snapshot has arrived.
      await connection?.transfer.send(index, message);
    } catch (error) {
      if (!connection?.link.isOpen) return;
      const reason = error instanceof QuorateError ? "the file is damaged" : `${error}`;
      this.#parts.host.snapshotUnreadable(id, index, reason);
      this.#parts.schedule();
    }
  }

  /** @param {number} id */
  disconnect(id) {
    this.#connections.get(id)?.transfer.cancel();
    this.#connections.get(id)?.link.close();
    this.#connections.delete(id);
  }

  /** @param {number} id @param {Transfer} transfer @param {number} type @param {Uint8Array} contents */
  #receive(id, transfer, type, contents) {
    const { host, signal, schedule, fail } = this.#parts;
    if (signal.aborted) return;
    if (type === PIECE) transfer.receivePiece(contents);
    else if (type === SNAPSHOT) {
      const received = transfer.receive(contents).catch((error) => this.#discard(id, error));
      received.then((it) => it && this.#install(id, it)).catch(fail);
    } else {
      host.receive(id, type, contents);
      schedule();
    }
  }

  /** @param {number} id @param {import("./transfer.js").Received} snapshot */
  #install(id, { message, file }) {
    const { host, signal, schedule } = this.#parts;
    if (signal.aborted) return;
    try {
      host.snapshotReceived(id, message, file);
      schedule();
    } catch (error) {
      if (!(error instanceof QuorateError)) throw error;
      this.#discard(id, error);
    }
  }

  /** @param {number} id @param {Error} error @returns {undefined} */
  #discard(id, error) {
    const connection = this.#connections.get(id);
    this.#options.warn(`rejected a snapshot from node ${connection?.peer}: ${error.message}`);
    // The leader would wait for an answer. On a new link, it sends the snapshot again.
    if (connection?.link.terminate) connection.link.terminate();
    else connection?.link.close();
  }
}
