// Streams snapshots over one link, from the sender's disk to the receiver's.

/** The types of the frames of a transfer. The host handles all other types. */
export const SNAPSHOT = 1;
export const PIECE = 2;

const HEADER_BYTES = 16;
const PIECE_BYTES = 32 << 10;
/** The most bytes that are unacknowledged, and the most that wait for the receiver's disk. */
const WINDOW_BYTES = 4 << 20;
const CANCELLED = new Error("the snapshot was cancelled");

/** @typedef {{ message: Uint8Array, file?: number }} Received A Raft message, and the number of its incoming file. */

export class Transfer {
  #link;
  #files;
  #delay;
  /** Counts the snapshots sent. Each cancels the one before it. */
  #sent = 0;
  /** @type {{ queue: ReadableStreamDefaultController<Uint8Array>, missing: number } | undefined} */
  #incoming;

  /**
   * @param {import("../../shared/hosting/links.js").Link} link @param {import("./snapshots.js").Snapshots} files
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
   * @param {import("./snapshots.js").SnapshotReader} snapshot @param {number} number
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
   * @param {Uint8Array} frame @returns {Promise<Received | undefined>}
   */
  receive(frame) {
    this.cancel();
    const numbers = new DataView(frame.buffer, frame.byteOffset, frame.length);
    const [index, size, message] = [numbers.getFloat64(0), numbers.getFloat64(8), frame.subarray(HEADER_BYTES)];
    if (index === 0) return Promise.resolve({ message });
    /** @type {UnderlyingDefaultSource<Uint8Array>} */
    const source = {
      start: (queue) => void (this.#incoming = { queue, missing: size }),
      pull: () => this.#link.resume?.(),
    };
    const stream = new ReadableStream(source, { highWaterMark: WINDOW_BYTES, size: (piece) => piece.length });
    return this.#files.receive(piecesOf(stream)).then(
      (file) => ({ message, file }),
      (error) => (error === CANCELLED ? undefined : Promise.reject(error)),
    );
  }

  /** @param {Uint8Array} piece */
  receivePiece(piece) {
    const incoming = this.#incoming;
    if (!incoming || piece.length > incoming.missing) throw new Error("the peer sent an unexpected snapshot piece");
    incoming.missing -= piece.length;
    incoming.queue.enqueue(piece);
    if (Number(incoming.queue.desiredSize) <= 0) this.#link.pause?.();
    if (incoming.missing > 0) return;
    incoming.queue.close();
    this.#incoming = undefined;
    this.#link.resume?.();
  }

  /** Discards a snapshot that has not arrived completely. */
  cancel() {
    this.#incoming?.queue.error(CANCELLED);
    this.#incoming = undefined;
    this.#link.resume?.();
  }
}

/** @param {number} index @param {number} size @param {Uint8Array} message */
function header(index, size, message) {
  const frame = new Uint8Array(HEADER_BYTES + message.length);
  const numbers = new DataView(frame.buffer);
  numbers.setFloat64(0, index);
  numbers.setFloat64(8, size);
  frame.set(message, HEADER_BYTES);
  return frame;
}

/** Not every browser can iterate over a stream. @param {ReadableStream<Uint8Array>} stream */
async function* piecesOf(stream) {
  const reader = stream.getReader();
  for (let next = await reader.read(); !next.done; next = await reader.read()) yield next.value;
}
