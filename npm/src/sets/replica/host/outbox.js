// Sends the messages for one peer, in order, and keeps those that would be costly to build again.
//
// Building a state blocks the process for a time that has no limit. Meanwhile the peer may close the silent link, and
// this end learns of that only later. If the state were lost with the link, every attempt would end in the same way.

const PIECE_BYTES = 1 << 20;
/** The pieces between two pings. They keep a long message from blocking the process, or from filling its memory. */
const WINDOW_BYTES = 4 * PIECE_BYTES;
/** The most bytes that wait for a slow peer. Further messages are dropped, and the replica repeats them. */
const MOST_QUEUED = 32 << 20;
/** The types of frames. A message can hold all tags, and a frame has a limit, so a large one travels in pieces. */
export const [LAST_PIECE, EARLIER_PIECE] = [0, 1];

/**
 * @typedef {import("../../../shared/hosting/links.js").Link} Link
 * @typedef {{ bytes: Uint8Array, isState: boolean }} Message
 */

export class Outbox {
  #openLink;
  #fail;
  /** A costly message, and those that must not overtake it. @type {Message[]} */
  #queue = [];
  /** The bytes of the messages behind the first. */
  #queuedBytes = 0;
  /** The link that was given the first pieces of the first message. @type {Link | undefined} */
  #busyLink;

  /**
   * @param {() => Link | undefined} openLink Returns the link to use now.
   * @param {(error: unknown) => void} fail Receives what a link has thrown.
   */
  constructor(openLink, fail) {
    this.#openLink = openLink;
    this.#fail = fail;
  }

  /** @param {Message} message */
  send(message) {
    const link = this.#openLink();
    if ((!link && !isCostly(message)) || this.#queuedBytes + (link?.queued ?? 0) > MOST_QUEUED) return;
    if (this.#queue.length > 0) this.#queuedBytes += message.bytes.length;
    this.#queue.push(message);
    this.resume();
  }

  /** Drops the messages of which no piece has left. */
  clear() {
    this.#queue.length = this.#busyLink?.isOpen ? 1 : 0;
    this.#queuedBytes = 0;
  }

  /** Sends what it can. Call it when a link has opened. */
  resume() {
    const link = this.#openLink();
    if (!link || link === this.#busyLink) return;
    // The older link may never answer. It must carry nothing more, because the peer would append that to its pieces.
    const older = this.#busyLink;
    this.#busyLink = undefined;
    if (older?.isOpen) older.close();
    for (let message = this.#queue[0]; message; message = this.#queue[0]) {
      if (isCostly(message)) return void this.#sendCostly(link, message.bytes).catch(this.#fail);
      this.#finish(link, message.bytes);
    }
  }

  /** @param {Link} link @param {Uint8Array} bytes */
  async #sendCostly(link, bytes) {
    this.#busyLink = link;
    const lastPiece = await sendEarlierPieces(link, bytes);
    if (lastPiece && link === this.#busyLink) {
      // This piece is not sent again if the link closes. Merging blocks the peer, so that would happen every time.
      this.#finish(link, lastPiece);
      this.#busyLink = undefined;
    }
    this.resume();
  }

  /** Sends the end of the first message, and forgets that message. @param {Link} link @param {Uint8Array} piece */
  #finish(link, piece) {
    this.#queue.shift();
    this.#queuedBytes -= this.#queue[0]?.bytes.length ?? 0;
    link.send(LAST_PIECE, piece);
  }
}

/** @param {Message} message */
function isCostly({ bytes, isState }) {
  return isState || bytes.length > PIECE_BYTES;
}

/**
 * Resolves with the last piece once the peer has all others, or with nothing if the link has closed.
 *
 * @param {Link} link @param {Uint8Array} bytes
 */
async function sendEarlierPieces(link, bytes) {
  let start = 0;
  do {
    for (const end = start + WINDOW_BYTES; start < end && start + PIECE_BYTES < bytes.length; start += PIECE_BYTES) {
      link.send(EARLIER_PIECE, bytes.subarray(start, start + PIECE_BYTES));
    }
    if (!(await link.ping()) || !link.isOpen) return undefined;
  } while (start + PIECE_BYTES < bytes.length);
  return bytes.subarray(start);
}
