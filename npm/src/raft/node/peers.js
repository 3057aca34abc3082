// Moves frames between the kernel and the peers that it has admitted.

import { QuorateError } from "../../error.js";
import { BATCH, DIGESTS, EXCLUDED, MESSAGE, PIECE, ROSTER, SNAPSHOT, sendMessages, splitBatch } from "./frames.js";
import { diskId, learn } from "./roster.js";
import { Transfer } from "./transfer.js";

/** The most bytes that wait for a slow peer. Further messages are dropped, and Raft repeats them. */
const MOST_QUEUED = 32 << 20;
/** Temporary rejections of a message, which its sender repeats. */
const TEMPORARY = ["no-leader", "busy", "action-refused"];

/**
 * @typedef {import("./link.js").Link} Link
 * @typedef {{ id: number, disk: bigint, link: Link, transfer: Transfer }} Connection
 * @typedef {Omit<import("./applier.js").Parts, "journal"> & {
 *   roster: import("./roster.js").RosterFile, applier: import("./applier.js").Applier
 * }} Parts
 */

export class Peers {
  #options;
  #parts;
  /** Oldest first. Two nodes that dial each other at the same time have two. @type {Connection[]} */
  #connections = [];

  /** @param {import("./options.js").Options} options @param {Parts} parts */
  constructor(options, parts) {
    this.#options = options;
    this.#parts = parts;
  }

  /** @param {number} peer */
  isConnected(peer) {
    return this.#connection(peer) !== undefined;
  }

  /**
   * Takes an authenticated link, unless the peer is excluded.
   *
   * @param {import("./link.js").Identity} peer @param {Link} link @returns {import("./link.js").Receiver | undefined}
   */
  accept({ id, disk }, link) {
    const { files, audit, clients } = this.#parts;
    const transfer = new Transfer(link, files, this.#options.electionTimeout / 1000 / 5);
    const connection = { id, disk: diskId(disk), link, transfer };
    if (!this.#admit(connection)) return undefined;
    this.saveRoster();
    this.#connections.push(connection);
    this.#sendRoster(link);
    for (const digests of audit.encode()) link.send(DIGESTS, digests);
    clients.connected(id);
    return {
      frame: (type, contents) => this.#receiveFrame(connection, type, contents),
      closed: () => this.#closed(connection),
    };
  }

  /** Saves a changed roster, and sends it ahead of all later messages. */
  saveRoster() {
    const { roster, kernel, fail } = this.#parts;
    try {
      if (!roster.save(kernel)) return;
      for (const { link } of this.#connections) this.#sendRoster(link);
    } catch (error) {
      fail(error);
    }
  }

  sendDigests() {
    for (const digests of this.#parts.audit.takeNew()) {
      for (const { link } of this.#connections) if (link.queued <= MOST_QUEUED) link.send(DIGESTS, digests);
    }
  }

  /** @param {import("./kernel.js").Turn["send"]} messages */
  send(messages) {
    /** @type {Map<number, Uint8Array[]>} */
    const batches = new Map();
    for (const { to, bytes, snapshot } of messages) {
      const batch = batches.get(to);
      if (snapshot !== undefined) void this.#sendSnapshot(to, snapshot, bytes);
      else if (batch) batch.push(bytes);
      else batches.set(to, [bytes]);
    }
    for (const [peer, batch] of batches) {
      const link = this.#connection(peer)?.link;
      if (link && link.queued <= MOST_QUEUED) sendMessages(link, batch);
      else this.#report({ do: "unreachable", peer });
    }
  }

  /** @param {number} to @param {number} index @param {Uint8Array} message */
  async #sendSnapshot(to, index, message) {
    const connection = this.#connection(to);
    try {
      // The peer's answer tells the kernel that the snapshot has arrived.
      if (connection) return await connection.transfer.send(index, message);
    } catch (error) {
      const { kernel, applier } = this.#parts;
      if (connection?.link.isOpen && index === kernel.status().snapshotIndex) {
        const reason = error instanceof QuorateError ? "the file is damaged" : error;
        this.#options.warn(`the snapshot at index ${index} cannot be sent (${reason}); taking a new one`);
        await applier.checkpoint();
      }
    }
    this.#report({ do: "snapshot_sent", to, arrived: false });
  }

  /** @param {Link} link */
  #sendRoster(link) {
    // An excluded node may be running on the wrong directory, and must stay able to return with the right one.
    if (this.#parts.kernel.exclusion()) return;
    link.send(ROSTER, Buffer.from(JSON.stringify(this.#parts.roster.disks)));
  }

  /** @param {Connection} connection @param {number} type @param {Buffer} contents */
  #receiveFrame(connection, type, contents) {
    if (type === MESSAGE) return this.#receive(connection, contents);
    if (type === BATCH) return splitBatch(contents).forEach((message) => this.#receive(connection, message));
    if (!this.#admit(connection)) return;
    const { kernel, audit, schedule, fail } = this.#parts;
    if (type === PIECE) connection.transfer.receivePiece(contents);
    else if (type === DIGESTS) audit.receive(connection.id, contents);
    else if (type === EXCLUDED) fail(excluded(contents.toString()));
    else if (type === SNAPSHOT) {
      const stored = connection.transfer.receive(contents);
      stored.then((message) => message && this.#receive(connection, message, true)).catch(fail);
    } else if (type === ROSTER) {
      learn(kernel, JSON.parse(contents.toString()));
      this.saveRoster();
      schedule();
    }
  }

  /** @param {Connection} connection @param {Uint8Array} message */
  #receive(connection, message, isSnapshot = false) {
    const { kernel, signal, schedule } = this.#parts;
    if (signal.aborted) return;
    try {
      kernel.receive(connection.disk, message);
    } catch (error) {
      if (!(error instanceof QuorateError)) throw error;
      if (connection.link.isOpen && this.#admit(connection) && !TEMPORARY.includes(error.code)) {
        this.#options.warn(`rejected a message from node ${connection.id}: ${error.message}`);
      }
      // The leader would wait for an answer.
      if (isSnapshot) connection.link.close();
    }
    this.saveRoster();
    schedule();
  }

  /** Returns whether the kernel admits a peer. If not, tells the peer why. @param {Connection} connection */
  #admit({ id, disk, link }) {
    const reason = this.#parts.kernel.admit(id, disk);
    if (reason === undefined) return true;
    this.#options.warn(`refused a connection: ${reason}`);
    link.send(EXCLUDED, Buffer.from(reason));
    link.close();
    return false;
  }

  /** @param {Connection} connection */
  #closed(connection) {
    this.#connections = this.#connections.filter((other) => other !== connection);
    connection.transfer.cancel();
    this.#report({ do: "snapshot_sent", to: connection.id, arrived: false });
    this.#report({ do: "unreachable", peer: connection.id });
  }

  /** Tells the kernel about a peer, which may have left the group. @param {import("../types.js").RaftInput} input */
  #report(input) {
    try {
      this.#parts.kernel.step(input);
    } catch (error) {
      if (!(error instanceof QuorateError)) throw error;
    }
  }

  /** @param {number} peer */
  #connection(peer) {
    return this.#connections.findLast(({ id }) => id === peer);
  }
}

/** The error with which an excluded node stops. @param {string} reason */
export function excluded(reason) {
  return new QuorateError("excluded", `${reason}: add a node with a new ID`);
}
