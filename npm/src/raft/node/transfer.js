// Streams snapshots over one link, from the sender's disk to the receiver's.

import { Readable } from "node:stream";

/** The types of the frames of a transfer. The host handles all other types. */
export const SNAPSHOT = 1;
export const PIECE = 2;

const HEADER_BYTES = 16;
const PIECE_BYTES = 32 << 10;
/** The most bytes that are unacknowledged, and the most that wait for the receiver's disk. */
const WINDOW_BYTES = 4 << 20;

/** @typedef {{ message: Buffer, file?: number }} Received A Raft message, and the number of its incoming file. */

export class Transfer {
  #link;
  #files;
  #delay;
  /** Counts the snapshots sent. Each cancels the one before it. */
  #sent = 0;
  /** @type {{ stream: Readable, missing: number } | undefined} */
  #incoming;

  /**
   * @param {import("./link.js").Link} link @param {import("./snapshot-files.js").SnapshotFiles} files
   * @param {number} delay How long a heartbeat may wait behind the pieces, in milliseconds.
   */
  constructor(link, files, delay) {
    this.#link = link;
    this.#files = files;
    this.#delay = delay;
  }

  /**
   * Sends a Raft message with its snapshot. Rejects if the link breaks or the file is unreadable.
   *
   * @param {number} index @param {Uint8Array} message
   */
  async send(index, message) {
    const number = ++this.#sent;
    if (index === 0) this.#link.send(SNAPSHOT, header(0, 0, message));
    else {
      await this.#files.read(index, async (snapshot) => {
        await snapshot.verify();
        if (number !== this.#sent) return;
        this.#link.send(SNAPSHOT, header(index, snapshot.size, message));
        await this.#sendPieces(snapshot, number);
      });
    }
    if (!(await this.#link.ping())) throw new Error("the connection was lost");
  }

  /**
   * The operating system would queue megabytes ahead of the next heartbeat. So the number of unacknowledged pieces
   * grows only while they add less than the allowed delay to the round trip.
   *
   * @param {import("./snapshot-files.js").SnapshotReader} snapshot @param {number} number
   */
  async #sendPieces(snapshot, number) {
    const inFlight = [];
    let [window, shortest] = [1, Infinity];
    for await (const piece of snapshot.pieces(0, PIECE_BYTES)) {
      if (number !== this.#sent || !this.#link.isOpen) return;
      const start = performance.now();
      this.#link.send(PIECE, piece);
      const adjust = () => {
        const roundTrip = performance.now() - start;
        shortest = Math.min(shortest, roundTrip);
        const change = roundTrip < shortest + this.#delay ? 1 : -1;
        window = Math.min(Math.max(window + change, 1), WINDOW_BYTES / PIECE_BYTES);
      };
      inFlight.push(this.#link.ping().then(adjust));
      while (inFlight.length >= window) await inFlight.shift();
    }
  }

  /**
   * Starts to receive a snapshot. Resolves once it is written, or with nothing if it is cancelled. Rejects if the disk
   * fails.
   *
   * @param {Buffer} frame @returns {Promise<Received | undefined>}
   */
  receive(frame) {
    this.cancel();
    const [index, size, message] = [frame.readDoubleBE(0), frame.readDoubleBE(8), frame.subarray(HEADER_BYTES)];
    if (index === 0) return Promise.resolve({ message });
    const stream = new Readable({ highWaterMark: WINDOW_BYTES, read: () => this.#link.resume() });
    this.#incoming = { stream, missing: size };
    return this.#files.receive(stream).then(
      (file) => ({ message, file }),
      (error) => (error.code === "ERR_STREAM_PREMATURE_CLOSE" ? undefined : Promise.reject(error)),
    );
  }

  /** @param {Buffer} piece */
  receivePiece(piece) {
    const incoming = this.#incoming;
    if (!incoming || piece.length > incoming.missing) throw new Error("the peer sent an unexpected snapshot piece");
    incoming.missing -= piece.length;
    if (!incoming.stream.push(piece)) this.#link.pause();
    if (incoming.missing > 0) return;
    incoming.stream.push(null);
    this.#incoming = undefined;
    this.#link.resume();
  }

  /** Discards a snapshot that has not arrived completely. */
  cancel() {
    this.#incoming?.stream.destroy();
    this.#incoming = undefined;
    this.#link.resume();
  }
}

/** @param {number} index @param {number} size @param {Uint8Array} message */
function header(index, size, message) {
  const numbers = Buffer.alloc(HEADER_BYTES);
  numbers.writeDoubleBE(index, 0);
  numbers.writeDoubleBE(size, 8);
  return Buffer.concat([numbers, message]);
}
