// Passes reusable replica IDs between one client and the store of its document.

import { IDS, LAST_EVENT } from "../sync/wire.js";

/** Further messages are ignored while this many wait for the store. That only costs the document a few bytes. */
const MOST_WAITING = 8;

export class IdLoans {
  #ids;
  #socket;
  #waiting = 0;
  /** Resolves when no replica ID is on its way to this client. */
  settled = Promise.resolve();

  /**
   * @param {import("./storage.js").Store["ids"]} ids
   * @param {import("./socket.js").Transport} socket
   */
  constructor(ids, socket) {
    this.#ids = ids;
    this.#socket = socket;
  }

  /** @param {string} text A request for a replica ID, or the last event of the client's own session. */
  receive(text) {
    if (this.#waiting >= MOST_WAITING || (text !== IDS && !LAST_EVENT.test(text))) return;
    this.#waiting++;
    const done = text === IDS ? (this.settled = this.settled.then(() => this.#lend())) : this.#ids.give(text);
    void done.then(() => this.#waiting--);
  }

  async #lend() {
    const last = this.#socket.isOpen ? await this.#ids.take() : undefined;
    if (last && !this.#socket.sendText(last)) await this.#ids.give(last);
  }
}
