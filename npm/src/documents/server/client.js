// One client of the document server: admits it to a document, and connects its socket to the sync protocol.

import { randomUUID } from "node:crypto";

import { messageOf } from "../sync/failures.js";
import { CLOSE, FIRST_TOKEN, IDS, READ_ONLY, REFUSED, RENEW, TOKEN, TOKEN_MS } from "../sync/wire.js";
import { selects } from "./access.js";
import { STORAGE_FAILED, closeForProtocol, closeForStorage } from "./closes.js";
import { NO_COPY, NotCreated, isRequest } from "./creation.js";
import { IdLoans } from "./id-loans.js";
import { Permit } from "./permit.js";
import { ServerLink } from "./server-link.js";

/**
 * What all clients of a server share.
 *
 * @typedef {object} Context
 * @property {import("./rooms.js").Rooms} rooms
 * @property {import("./budget.js").Budget} budget
 * @property {import("./client-limit.js").Admission} clientLimit
 * @property {{ option: string, check: ReturnType<typeof import("./access.js").authorizerOf> }} authorizer
 * @property {Required<import("./options.js").Limits>} limits
 * @property {import("./metrics.js").Metrics} [metrics]
 * @property {(event: import("./options.js").ServerEvent) => void} report
 * @property {(text: string) => void} warn
 */

/** @typedef {import("node:http").IncomingHttpHeaders} Headers */
/** @typedef {import("./options.js").ClientInfo} ClientInfo */

/** A client that sends this many other messages before its sync request is taken to have no copy. */
const MOST_EARLY = 8;
/** A longer text cannot be a token, and is ignored without being decoded. */
const LONGEST_TEXT = 512 << 10;
/** The kinds of message whose replies wait for the store: a sync request, a full state request and a probe. */
const QUESTIONS = [1, 4, 9];
const FOREIGN_ORIGIN =
  "the token is wrong, and this page's cookie does not count: send a token, or list its origin in the server's origins";

/** @typedef {{ name: string, prefix?: string }} Route */

export class Client {
  #socket;
  /** The name of the document, quoted for messages. */
  #name;
  #prefix;
  #find;
  #context;
  #permit;
  /** Complete once the token is accepted. @type {Partial<ClientInfo> & { id: string, name: string }} */
  #info;
  #tokenTimer;
  #hasToken = false;
  #isGreeted = false;
  /** Set if the client has named its first token. @type {Buffer | undefined} */
  #presenceOwner;
  /** The messages that were read before admission. @type {[Buffer, boolean][]} */
  #early = [];
  /** Set while admission waits for the sync request. @type {((request?: Uint8Array) => void) | undefined} */
  #onRequest;
  /** The revocations that arrive while the token is checked. @type {import("./access.js").Selector[]} */
  #revocations = [];
  /** @type {import("./rooms.js").Lease | undefined} */
  #lease;
  /** @type {ServerLink | undefined} */
  #link;
  /** @type {ReturnType<import("./budget.js").Budget["add"]> | undefined} */
  #memory;
  /** @type {IdLoans | undefined} */
  #loans;
  #isFinishing = false;
  #isRefused = false;
  #isGone = false;

  /**
   * @param {import("./socket.js").Transport} socket
   * @param {Route & { find?: () => Promise<Route>, address?: string, headers: Headers, isForeign?: boolean }} request
   *   `find` returns the route of the stored document, if that can differ.
   * @param {Context} context
   */
  constructor(socket, { name, prefix, find, address, headers, isForeign }, context) {
    const { authorizer, warn } = context;
    this.#socket = socket;
    this.#name = JSON.stringify(name);
    this.#prefix = prefix;
    this.#find = find;
    this.#context = context;
    this.#info = { id: randomUUID(), name, address };
    this.#permit = new Permit({
      authorize: (token) => authorizer.check({ token, name: this.#info.name, headers }),
      askForToken: () => socket.sendText(RENEW),
      renewed: () => this.#setOwner(),
      refuse: (code, reason) => this.#refuse(code, isForeign && code === REFUSED ? FOREIGN_ORIGIN : reason),
      failed: (problem) => {
        const advice = "The client will retry. To refuse it permanently, deny access instead of throwing.";
        warn(`options.${authorizer.option} threw for ${this.#name}: ${problem}. ${advice}`);
      },
    });
    this.#tokenTimer = setTimeout(() => this.#refuse(CLOSE.noToken, "no token arrived in time"), TOKEN_MS);
    socket.listen({
      message: (message, isBinary) => this.#receive(message, isBinary),
      drained: () => this.#guard(() => this.#link?.flush()),
      resized: () => this.#memory?.update(),
      oversized: () => this.#link && this.#expel(CLOSE.messageTooLarge, "it sent a message above limits.messageBytes"),
      flooded: () => this.#expel(CLOSE.rateLimited, "the client sends too fast; see limits.messagesPerSecond"),
      closed: () => {
        this.#isGone = true;
        context.clientLimit.remove(this);
        void this.#leave();
      },
    });
    context.clientLimit.addPending(this);
  }

  /** Who the client is, while it is admitted. */
  get info() {
    return this.#link && /** @type {ClientInfo} */ (this.#info);
  }

  /**
   * Disconnects the client if it is selected.
   *
   * @param {import("./access.js").Selector} selector
   */
  revoke(selector) {
    if (selects(selector, this.#info)) this.#refuse(CLOSE.reconnect, "the server disconnected this client");
    else if (this.#hasToken && !this.#info.access) this.#revocations.push(selector);
  }

  /** Disconnects the client if its token no longer gives it the same access. */
  review() {
    if (this.#info.access) void this.#permit.review();
    else if (this.#hasToken) this.revoke({ id: this.#info.id });
  }

  /** Drops a connection that is not admitted, to make room for a newer one. */
  evict() {
    this.#refuse(CLOSE.overloaded, "too many connections are waiting to be admitted");
    this.#socket.terminate();
  }

  /** Acknowledges what has arrived, and closes the connection. Resolves when the client no longer uses the store. */
  async finish() {
    if (this.#link) await this.#socket.tasks.settled();
    this.#isFinishing = true;
    await this.#lease?.store.saved.catch(() => {});
    if (this.#link) await this.#socket.tasks.settled();
    this.#refuse(CLOSE.shuttingDown, "the server is shutting down");
    await this.#loans?.settled;
  }

  /**
   * @param {Buffer} message
   * @param {boolean} isBinary
   */
  #receive(message, isBinary) {
    if (this.#isRefused || this.#isFinishing) return;
    if (this.#link) {
      if (!isBinary) return void (message.length <= LONGEST_TEXT && this.#receiveText(`${message}`));
      this.#context.metrics?.received(message.length);
      this.#guard(() => this.#link?.receive(message));
      if (QUESTIONS.includes(message[0] ?? 0)) this.#lease?.store.hurry();
    } else if (this.#hasToken) {
      this.#guard(() => {
        const request = isBinary && isRequest(message) ? message : undefined;
        if (this.#early.push([message, isBinary]) < MOST_EARLY && !request) return;
        this.#socket.hold();
        this.#onRequest?.(request ?? NO_COPY);
      });
    } else {
      clearTimeout(this.#tokenTimer);
      this.#hasToken = true;
      this.#context.clientLimit.beginCheck(this);
      this.#socket.hold();
      void this.#admit(`${message}`);
    }
  }

  /** @param {string} token */
  async #admit(token) {
    // `authorize` must decide about the document that is served, so the search comes first.
    if (this.#find) {
      await this.#find().then(
        (route) => this.#follow(route),
        (error) => this.#refuse(...closeForStorage(error)),
      );
    }
    const grant = !this.#isRefused && (await this.#permit.open(token));
    if (!grant) return;
    const access = grant.access === "write" ? "write" : "read";
    this.#info = Object.freeze({ ...this.#info, user: grant.user, access });
    for (const selector of this.#revocations.splice(0)) this.revoke(selector);
    if (!this.#isRefused && !this.#context.clientLimit.admit(this)) {
      this.#refuse(CLOSE.overloaded, "there are too many clients; see limits.clients");
    }
    this.#socket.admit();
    const lease = !this.#isRefused && (await this.#enter());
    if (!lease) return;
    if (lease.isWritable()) await this.#checkPrefix(lease.store);
    if (!lease.isWritable()) this.#refuse(...STORAGE_FAILED);
    this.#lease = lease;
    // The edits of a client that has closed its socket in the meantime still count.
    if (!this.#isRefused) this.#guard(() => this.#start(lease));
    if (this.#isRefused || this.#isGone) await this.#leave();
  }

  /** @param {Route} route */
  #follow({ name, prefix }) {
    this.#name = JSON.stringify(name);
    this.#prefix = prefix;
    this.#info.name = name;
  }

  /**
   * @param {Uint8Array} [request]
   * @returns {Promise<import("./rooms.js").Lease | void>}
   */
  async #enter(request) {
    const { rooms, limits } = this.#context;
    if (rooms.size >= limits.documents && !rooms.has(this.#info.name)) {
      return this.#refuse(CLOSE.overloaded, "too many documents are open; see limits.documents");
    }
    const fail = (/** @type {unknown} */ error) => this.#refuse(...closeForStorage(error));
    try {
      return await rooms.enter(this.#info.name, { canWrite: this.#info.access === "write", request }, fail);
    } catch (error) {
      if (!(error instanceof NotCreated && error.obstacle === "needsRequest")) return fail(error);
    }
    request = await this.#readRequest();
    return request && this.#enter(request);
  }

  /**
   * Resolves with the client's sync request, or with nothing if the client leaves first.
   *
   * @returns {Promise<Uint8Array | undefined>}
   */
  async #readRequest() {
    if (this.#isRefused || this.#isGone) return undefined;
    // A client may wait for a sign that its token was accepted.
    this.#greet();
    this.#socket.release();
    return new Promise((resolve) => (this.#onRequest = resolve));
  }

  #greet() {
    if (!this.#isGreeted) this.#socket.sendText(this.#info.access === "write" ? IDS : READ_ONLY);
    this.#isGreeted = true;
  }

  #setOwner() {
    const owner = this.#presenceOwner ?? this.#permit.owner();
    this.#link?.setOwner(owner.readUInt32BE(0), owner.readUInt32BE(4));
    // Only a checked token counts here. A client could name any first token to get more turns.
    this.#socket.tasks.chargeTo([this.#info.id, this.#permit.owner().toString("hex"), this.#name]);
  }

  /**
   * Refuses the client if its path shares only the last segment with the path that the document belongs to.
   *
   * @param {import("./storage.js").Store} store
   */
  async #checkPrefix(store) {
    if (this.#prefix === undefined || this.#isRefused) return;
    try {
      const recorded = await store.recordPrefix(this.#prefix);
      if (recorded === this.#prefix) return;
      this.#context.warn(
        `a client asked for ${this.#name} below ${this.#prefix} and was refused, because the document belongs below ` +
          `${recorded}. Set options.basePath to name documents by their whole path. If the document has moved, ` +
          'delete its file "prefix", or clear that column in PostgreSQL, while it is closed.',
      );
      this.#refuse(REFUSED, "another path already uses this name; set basePath on the server to keep them apart");
    } catch (error) {
      this.#context.warn(`cannot record the path of ${this.#name} (${messageOf(error)}). Check the storage.`);
      this.#refuse(...STORAGE_FAILED);
    }
  }

  /** @param {import("./rooms.js").Lease} lease */
  #start({ doc, store }) {
    const { limits, budget, metrics, report } = this.#context;
    const isReadOnly = this.#info.access !== "write";
    const link = new ServerLink(doc, {
      origin: this.#info,
      isReadOnly,
      documentBytes: Math.floor(limits.documentBytes),
      send: (message) => {
        metrics?.sent(message.length);
        this.#socket.send(message);
      },
      isReady: () => this.#socket.isReady(),
      onResized: () => this.#memory?.update(),
    });
    this.#link = link;
    this.#setOwner();
    if (!isReadOnly) this.#loans = new IdLoans(store.ids, this.#socket);
    this.#memory = budget.add(doc, {
      bufferedBytes: () => link.bufferedBytes + this.#socket.queuedBytes,
      shed: () => this.#expel(CLOSE.overloaded, "the server has no room for this document now; see limits.totalBytes"),
    });
    report({ type: "connected", ...this.#info });
    link.start();
    this.#greet();
    for (const [message, isBinary] of this.#early.splice(0)) this.#receive(message, isBinary);
    this.#socket.release();
  }

  /** @param {string} text A token, or a message about replica IDs. */
  #receiveText(text) {
    if (text.startsWith(TOKEN)) void this.#permit.renew(text.slice(TOKEN.length));
    else if (text.startsWith(FIRST_TOKEN)) this.#ownPresence(text.slice(FIRST_TOKEN.length));
    else this.#loans?.receive(text);
  }

  /** @param {string} firstToken */
  #ownPresence(firstToken) {
    if (this.#presenceOwner) return;
    this.#presenceOwner = this.#permit.owner(firstToken);
    this.#setOwner();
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
      const close = closeForProtocol(error);
      // The rooms warn of failing storage.
      if (close === STORAGE_FAILED) this.#refuse(...close);
      else this.#expel(...close);
    }
  }

  /**
   * Disconnects the client for a reason that the operator should know.
   *
   * @param {number} code
   * @param {string} reason
   */
  #expel(code, reason) {
    if (!this.#isRefused) this.#context.warn(`a client of ${this.#name} was disconnected: ${reason}`);
    this.#refuse(code, reason);
  }

  /**
   * @param {number} code
   * @param {string} reason
   */
  #refuse(code, reason) {
    if (this.#isRefused) return;
    this.#isRefused = true;
    this.#socket.close(code, reason);
    this.#context.clientLimit.refuse(this);
    if (!this.#link && !this.#isGone) this.#context.report({ type: "refused", ...this.#info, code, reason });
    void this.#leave({ code, reason });
  }

  /** @param {{ code: number, reason: string }} [close] */
  async #leave(close) {
    const [link, lease] = [this.#link, this.#lease];
    this.#memory?.remove();
    this.#link = this.#lease = this.#memory = undefined;
    clearTimeout(this.#tokenTimer);
    this.#permit.close();
    this.#onRequest?.();
    this.#guard(() => link?.close());
    if (link) this.#context.report({ type: "disconnected", ...this.#info, ...close });
    await this.#loans?.settled;
    // The rooms warn of edits that cannot be stored.
    await lease?.release().catch(() => {});
  }
}
