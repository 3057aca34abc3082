// One client of the document server: admits it to a document, and connects its socket to the sync protocol.

import { QuorateError } from "../error.js";
import { messageOf } from "../sync/failures.js";
import { Link } from "../sync/link.js";
import { CLOSE, IDS, REFUSED } from "../sync/wire.js";

/**
 * What all clients of a server share.
 *
 * @typedef {object} Context
 * @property {import("./rooms.js").Rooms} rooms
 * @property {(token: string, name: string) => boolean | Promise<boolean>} isAllowed
 * @property {number | undefined} documentBytes
 * @property {(text: string) => void} warn
 */

const TOKEN_MS = 15_000;
const STORAGE_FAILED = "the server cannot store the document at the moment; see the server's log";

export class Client {
  #socket;
  #name;
  #prefix;
  #context;
  #tokenTimer;
  /** The messages that arrive between the token and admission. @type {[Buffer, boolean][] | undefined} */
  #early;
  /** @type {import("./rooms.js").Lease | undefined} */
  #lease;
  /** @type {Link | undefined} */
  #link;
  /** Resolves when no replica ID is on its way to this client. */
  #lending = Promise.resolve();
  #isRefused = false;
  #isGone = false;

  /**
   * @param {import("./socket.js").Socket} socket
   * @param {{ name: string, prefix?: string }} route
   * @param {Context} context
   */
  constructor(socket, { name, prefix }, context) {
    this.#socket = socket;
    this.#name = name;
    this.#prefix = prefix;
    this.#context = context;
    this.#tokenTimer = setTimeout(() => this.#refuse(CLOSE.noToken, "no token arrived in time"), TOKEN_MS);
    socket.listen({
      message: (message, isBinary) => this.#receive(message, isBinary),
      drained: () => this.#guard(() => this.#link?.flush()),
      oversized: () => {
        if (this.#link) this.#warnOfDisconnect("it sent a message above limits.messageBytes");
      },
      closed: () => {
        this.#isGone = true;
        void this.#leave();
      },
    });
  }

  /** Drops the connection at once, and resolves when the client no longer uses the document's store. */
  async terminate() {
    this.#isRefused = true;
    this.#socket.terminate();
    void this.#leave();
    await this.#lending;
  }

  /**
   * @param {Buffer} message
   * @param {boolean} isBinary
   */
  #receive(message, isBinary) {
    if (this.#isRefused) return;
    if (this.#link) {
      this.#guard(() => (isBinary ? this.#link?.receive(message) : this.#receiveText(`${message}`)));
    } else if (this.#early) {
      this.#early.push([message, isBinary]);
    } else {
      clearTimeout(this.#tokenTimer);
      this.#early = [];
      this.#socket.hold();
      void this.#admit(`${message}`);
    }
  }

  /** @param {string} token */
  async #admit(token) {
    if (!(await this.#authenticate(token)) || this.#isRefused) return;
    const lease = await this.#enter();
    if (!lease) return;
    if (lease.isWritable()) await this.#checkPrefix(lease.store);
    if (!lease.isWritable()) this.#refuse(CLOSE.storageFailed, STORAGE_FAILED);
    this.#lease = lease;
    // The edits of a client that has closed its socket in the meantime still count.
    if (!this.#isRefused) this.#guard(() => this.#start(lease.doc));
    if (this.#isRefused || this.#isGone) await this.#leave();
  }

  /** @param {string} token */
  async #authenticate(token) {
    try {
      if (await this.#context.isAllowed(token, this.#name)) return true;
      this.#refuse(REFUSED, "the token is wrong");
    } catch (error) {
      const advice = "Return false to refuse a client permanently.";
      this.#context.warn(
        `options.token threw for ${JSON.stringify(this.#name)}: ${messageOf(error)}. ${advice}`,
      );
      this.#refuse(CLOSE.serverError, "the server could not check the token; see the server's log");
    }
    return false;
  }

  async #enter() {
    try {
      return await this.#context.rooms.enter(this.#name, () =>
        this.#refuse(CLOSE.storageFailed, STORAGE_FAILED),
      );
    } catch (error) {
      const code = error instanceof QuorateError ? `${error.code}` : undefined;
      if (code === "directory-in-use")
        this.#refuse(CLOSE.serverError, "another process has the document open");
      else if (code !== "bad-bytes") this.#refuse(CLOSE.storageFailed, STORAGE_FAILED);
      else
        this.#refuse(CLOSE.storageFailed, "the stored document is damaged or too new; see the server's log");
      return undefined;
    }
  }

  /**
   * Refuses the client if its path shares only the last segment with the path that the document belongs to.
   *
   * @param {import("./rooms.js").Store} store
   */
  async #checkPrefix(store) {
    if (this.#prefix === undefined || this.#isRefused) return;
    const name = JSON.stringify(this.#name);
    try {
      const recorded = await store.recordPrefix(this.#prefix);
      if (recorded === this.#prefix) return;
      this.#context.warn(
        `a client asked for ${name} below ${this.#prefix} and was refused, because the document belongs below ` +
          `${recorded}. Set options.basePath to name documents by their whole path. If the document has moved, ` +
          'delete the file "prefix" in its directory while it is closed.',
      );
      this.#refuse(
        REFUSED,
        "another path already uses this name; set basePath on the server to keep them apart",
      );
    } catch (error) {
      this.#context.warn(`cannot record the path of ${name} (${messageOf(error)}). Check the disk.`);
      this.#refuse(CLOSE.storageFailed, STORAGE_FAILED);
    }
  }

  /** @param {import("../doc/doc.js").Doc} doc */
  #start(doc) {
    this.#link = new Link(doc, {
      role: "server",
      documentBytes: this.#context.documentBytes,
      send: (message) => this.#socket.send(message),
      isReady: () => this.#socket.isReady(),
    });
    this.#link.start();
    this.#socket.sendText(IDS);
    this.#socket.admit();
    for (const [message, isBinary] of this.#early?.splice(0) ?? []) this.#receive(message, isBinary);
  }

  /** @param {string} text A request for a replica ID, or the last event of the client's own session. */
  #receiveText(text) {
    const ids = this.#lease?.store.ids;
    if (!ids) return;
    if (text !== IDS) return void ids.give(text);
    this.#lending = this.#lending.then(async () => {
      const last = this.#socket.isOpen ? await ids.take() : undefined;
      if (last && !this.#socket.sendText(last)) await ids.give(last);
    });
  }

  /**
   * Runs a step of the sync protocol, and disconnects the client if it throws.
   *
   * @param {() => void} step
   */
  #guard(step) {
    try {
      step();
    } catch (error) {
      const [code, reason] = this.#closeFor(error);
      if (code !== CLOSE.storageFailed) this.#warnOfDisconnect(reason);
      this.#refuse(code, reason);
    }
  }

  /**
   * @param {unknown} error
   * @returns {[number, string]}
   */
  #closeFor(error) {
    if (!(error instanceof QuorateError)) return [CLOSE.serverError, messageOf(error)];
    if (error.is("storage-failed")) return [CLOSE.storageFailed, STORAGE_FAILED];
    if (error.is("sync-stuck")) return [CLOSE.syncStuck, error.message];
    if (!error.is("too-large")) return [CLOSE.unreadable, error.message];
    const limit = this.#context.documentBytes;
    if (limit === undefined) return [CLOSE.documentTooLarge, error.message];
    return [CLOSE.documentTooLarge, `the document would exceed ${limit} bytes; see limits.documentBytes`];
  }

  /** @param {string} reason */
  #warnOfDisconnect(reason) {
    this.#context.warn(`a client of ${JSON.stringify(this.#name)} was disconnected: ${reason}`);
  }

  /**
   * @param {number} code
   * @param {string} reason
   */
  #refuse(code, reason) {
    if (this.#isRefused) return;
    this.#isRefused = true;
    this.#socket.close(code, reason);
    void this.#leave();
  }

  async #leave() {
    const [link, lease] = [this.#link, this.#lease];
    this.#link = this.#lease = undefined;
    clearTimeout(this.#tokenTimer);
    this.#guard(() => link?.close());
    await this.#lending;
    // The rooms warn of edits that cannot be stored.
    await lease?.release().catch(() => {});
  }
}
