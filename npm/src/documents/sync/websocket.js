// `quorate/websocket`: keeps a document in sync with a server, across interruptions.

import { sessionOf } from "../doc/session.js";
import { checkFunction } from "../doc/values.js";
import { QuorateError } from "../../shared/error.js";
import { Attempt } from "./attempt.js";
import { Backoff } from "./backoff.js";
import { bindPath } from "./bound-names.js";
import { causedBy, handled, loggedUnlessAwaited, messageOf, notify } from "./failures.js";
import { shareSocket } from "./shared-socket.js";
import { UnsavedEdits } from "./unsaved-edits.js";
import { IDS, LAST_EVENT, READ_ONLY, STABLE_MS } from "./wire.js";

export { IDS, REFUSED } from "./wire.js";

/** @typedef {"connecting" | "open" | "closed"} Status */
/** @typedef {ServerConnection} Connection */

/**
 * @typedef {object} ConnectionState
 * @property {Status} status
 * @property {QuorateError | undefined} error The last error that closed the connection, until it is in sync again.
 * @property {boolean} isReadOnly Whether the server ignores this client's edits.
 * @property {boolean} hasUnsavedEdits Whether there are edits that the server has not confirmed as stored.
 */

/**
 * @typedef {object} ConnectOptions
 * @property {string | (() => string | Promise<string>)} [token] The access token. A function is called
 *   before each attempt to connect, and when the server asks for a new token.
 * @property {(status: Status, error?: QuorateError) => void} [onStatus] `closed` comes with an error if the reason
 *   is known.
 * @property {any} [WebSocket] Another implementation, such as the class from the package `ws`.
 * @property {string} [sharedSocket] The start of the document's URL, ending with `/`. Connections with the same start
 *   use one WebSocket, if the server has set `limits.documentsPerSocket`. Otherwise each opens its own.
 */

/** @typedef {import("../doc/session.js").Confirmation} Confirmation */
/** @typedef {{ resolve: (value: undefined) => void, reject: (error: unknown) => void }} Waiter */

/** While the state is watched, the edits of this period share one request for confirmation. */
const CONFIRM_MS = 250;

/**
 * Keeps a document in sync with a server and its other clients. After an interruption it connects again, and both
 * sides receive what they missed.
 *
 * @param {import("../doc/doc.js").Doc} doc
 * @param {string} url Such as `wss://example.org/packing-list`. The path names the document.
 * @param {ConnectOptions} [options]
 * @returns {Connection}
 */
export function connect(
  doc,
  url,
  { token = "", onStatus = () => {}, WebSocket = globalThis.WebSocket, sharedSocket } = {},
) {
  if (!WebSocket) {
    const message =
      "this runtime has no WebSocket. Pass the class from the package `ws` as `options.WebSocket`.";
    throw new QuorateError("bad-argument", message);
  }
  const unbind = bindPath(doc, url);
  try {
    return new ServerConnection(doc, url, { token, onStatus, WebSocket }, sharedSocket);
  } catch (error) {
    unbind();
    throw error;
  }
}

class ServerConnection {
  #doc;
  #url;
  #options;
  #backoff = new Backoff(250, 30_000);
  /** @type {import("./shared-socket.js").Share | undefined} */
  #share;
  /** @type {Attempt | undefined} */
  #attempt;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #stableTimer;
  /** Why the connection has ended for good. @type {QuorateError | undefined} */
  #ended;
  /** What `close` returns. @type {Promise<void> | undefined} */
  #closing;
  /** @type {Waiter | undefined} */
  #firstSync;
  /** The promises of `saved` that have not settled. @type {Set<Waiter>} */
  #unsaved = new Set();
  /** What the current attempt has shown. */
  #server = { isSynced: false, acknowledges: false, lendsIds: false };
  /** @type {Status} */
  #status = "connecting";
  /** @type {Set<(status: Status, error?: QuorateError) => void>} */
  #listeners = new Set();
  /** @type {Set<(state: ConnectionState) => void>} */
  #watchers = new Set();
  /** @type {ConnectionState | undefined} */
  #state;
  /** The state that the watchers know. @type {ConnectionState | undefined} */
  #published;
  /** @type {QuorateError | undefined} */
  #error;
  #edits;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #confirmTimer;
  #isReadOnly = false;
  #hasAskedForId = false;
  /** @type {string | undefined} */
  #firstToken;
  /** A replica ID that was lent before the document had everything written under it. @type {string | undefined} */
  #lentId;

  /**
   * Resolves when this side and the server are equal for the first time, and the server has stored the result.
   * Rejects if the server refuses the client permanently, the document is `too-large`, or `close` is called first.
   *
   * @type {Promise<void>}
   */
  synced = handled(new Promise((resolve, reject) => (this.#firstSync = { resolve, reject })));

  /**
   * @param {import("../doc/doc.js").Doc} doc
   * @param {string} url
   * @param {Required<Omit<ConnectOptions, "sharedSocket">>} options
   * @param {string} [sharedSocket]
   */
  constructor(doc, url, options, sharedSocket) {
    if (sharedSocket !== undefined) {
      this.#share = shareSocket(options.WebSocket, sharedSocket, url, () => this.#retryNow());
    }
    this.#doc = doc;
    this.#url = url;
    this.#options = options;
    this.#edits = new UnsavedEdits(doc, () => {
      this.#confirmSoon();
      this.#publish();
    });
    for (const [type, listener] of this.#pageEvents) globalThis.addEventListener?.(type, listener);
    this.#open();
    // An invalid URL is thrown to the caller if it is noticed at once.
    if (this.#ended?.is("bad-argument")) throw this.#ended.cause;
  }

  /**
   * Resolves when every edit made so far is on the server's disk, however many reconnects that takes. Rejects like
   * `synced`, with `read-only` if the server ignores the edits, and with `unsupported` if it cannot acknowledge them.
   *
   * @returns {Promise<void>}
   */
  get saved() {
    return handled(
      new Promise((resolve, reject) => {
        if (this.#ended) throw this.#ended;
        const waiter = { resolve, reject };
        this.#unsaved.add(waiter);
        if (this.#server.isSynced) this.#confirm([waiter]);
      }),
    );
  }

  /** Whether the server ignores this client's edits. It is set before `synced`, and again on each reconnect. */
  get isReadOnly() {
    return this.#isReadOnly;
  }

  /** The status that was reported last. */
  get status() {
    return this.#status;
  }

  /**
   * Adds a listener that is called like `onStatus`.
   *
   * @param {(status: Status, error?: QuorateError) => void} listener
   * @returns {() => void} Removes the listener.
   */
  on(listener) {
    checkFunction(listener, "a listener");
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  /**
   * What a status indicator shows. It stays the same object until a field changes.
   *
   * @returns {ConnectionState}
   */
  get state() {
    const { status, isReadOnly } = this;
    const now = { status, error: this.#error, isReadOnly, hasUnsavedEdits: this.#edits.exist };
    const values = Object.values(now);
    if (this.#state && Object.values(this.#state).every((value, index) => value === values[index])) return this.#state;
    return (this.#state = Object.freeze(now));
  }

  /**
   * Calls a listener when `state` changes. While there is one, the connection asks the server to confirm edits.
   *
   * @param {(state: ConnectionState) => void} listener
   * @returns {() => void} Removes the listener.
   */
  watch(listener) {
    checkFunction(listener, "a listener");
    if (this.#watchers.size === 0) this.#published = this.state;
    this.#watchers.add(listener);
    this.#confirmSoon();
    return () => void this.#watchers.delete(listener);
  }

  /**
   * Sends the edits that are still waiting, closes the connection, and does not connect again. No later edit is sent or
   * received.
   *
   * The promise resolves when the document's store has its edits, or else the server. It rejects with `closed` if
   * they are in neither, as when a client without a store is offline. If nothing awaits it, the error is logged.
   *
   * @returns {Promise<void>}
   */
  close() {
    return (this.#closing ??= loggedUnlessAwaited(this.#close()));
  }

  async #close() {
    const session = sessionOf(this.#doc);
    const hasEdits = this.#edits.exist || session.isInStep;
    // A store keeps the edits for the next connection.
    const isOnlyCopy = hasEdits && !session.hasStore;
    const reason = this.#whyUnconfirmed();
    let isStored = false;
    if (!this.#ended) {
      const advice = "Await `synced` or `saved` before you call close().";
      this.#end(new QuorateError("closed", `the connection to ${this.#url} was closed. ${advice}`));
      this.#handOver();
      const attempt = this.#attempt;
      const canAsk = this.#server.acknowledges && !this.#isReadOnly && !session.isFreed && attempt?.isOpen;
      if (isOnlyCopy && canAsk) isStored = await attempt.closeWhenStored(session.state.lastProbe());
      else attempt?.close();
    }
    if (!hasEdits || isStored) return;
    const what = `the connection to ${this.#url} was closed, and the server has not confirmed the latest edits`;
    if (isOnlyCopy) throw new QuorateError("closed", `${what}. The document has no store. ${reason}`);
    await session.whenStored().catch(({ errors: [cause] }) => {
      throw causedBy("closed", `${what}. The document's store has failed too: ${messageOf(cause)}`, cause);
    });
  }

  #whyUnconfirmed() {
    if (this.#isReadOnly) return "This client may only read. Connect it with write access, and await `saved`.";
    const error = this.#ended ?? this.#error;
    const cause = error ? `The last error was "${error.message}". ` : "";
    return `${cause}Connect it again, and await \`saved\`.`;
  }

  /** @type {[string, (event: any) => void][]} */
  #pageEvents = [
    ["online", () => this.#retryNow()],
    [
      "pagehide",
      () => {
        this.#attempt?.link?.leave();
        this.#handOver();
      },
    ],
    [
      "pageshow",
      ({ persisted }) => {
        if (!persisted) return;
        this.#attempt?.link?.start();
        this.#askForId();
        this.#retryNow();
      },
    ],
  ];

  #open() {
    const { token, WebSocket } = this.#options;
    let checkpoint = 0;
    const attempt = new Attempt(this.#doc, this.#url, this, {
      firstToken: (current) => (this.#firstToken ??= current),
      opened: () => {
        checkpoint = this.#edits.checkpoint();
        this.#report("open");
      },
      synced: (outcome) => this.#synced(outcome, checkpoint),
      text: (text) => this.#receiveText(text),
      closed: (error, isFinal) => this.#closed(error, isFinal),
    });
    this.#attempt = attempt;
    this.#report("connecting");
    attempt.start(WebSocket, token, this.#share);
  }

  /** @param {[status: Status, error?: QuorateError]} report */
  #report(...report) {
    [this.#status] = report;
    this.#error = report[1] ?? this.#error;
    for (const listener of [this.#options.onStatus, ...this.#listeners]) notify(listener, ...report);
    this.#publish();
  }

  #publish() {
    if (this.#watchers.size === 0 || this.state === this.#published) return;
    this.#published = this.state;
    for (const watcher of [...this.#watchers]) notify(watcher, this.state);
  }

  #confirmSoon() {
    if (this.#watchers.size === 0 || this.#ended || !this.#edits.exist) return;
    this.#confirmTimer ??= setTimeout(() => {
      this.#confirmTimer = undefined;
      if (this.#server.isSynced && this.#edits.exist) this.#confirm([]);
    }, CONFIRM_MS);
  }

  #retryNow() {
    if (this.#attempt) return;
    this.#backoff.cancel();
    this.#open();
  }

  /** @param {Confirmation} outcome @param {number} checkpoint The edits from before the socket opened. */
  #synced(outcome, checkpoint) {
    if (outcome === "stored") this.#edits.confirm(checkpoint);
    this.#error = undefined;
    this.#server.isSynced = true;
    this.#server.acknowledges = outcome !== "received";
    this.#stableTimer = setTimeout(() => this.#backoff.reset(), STABLE_MS);
    this.#takeOver();
    this.#firstSync?.resolve(undefined);
    if (this.#unsaved.size > 0) this.#confirm([...this.#unsaved]);
    this.#confirmSoon();
    this.#publish();
  }

  /**
   * If the attempt ends first, the waiters stay for the next one.
   *
   * @param {Waiter[]} waiters
   */
  #confirm(waiters) {
    if (!this.#server.acknowledges) return this.#settle(waiters, "received");
    const checkpoint = this.#edits.checkpoint();
    this.#attempt?.link?.confirm().then(
      (outcome) => {
        if (outcome === "stored") this.#edits.confirm(checkpoint);
        this.#settle(waiters, outcome);
        this.#publish();
      },
      () => {},
    );
  }

  /**
   * @param {Waiter[]} waiters
   * @param {Confirmation} outcome
   */
  #settle(waiters, outcome) {
    const declined = `this client may only read ${this.#url}. Its edits stay local until it has write access.`;
    const unsupported = `the server at ${this.#url} does not store this document, so it cannot save edits.`;
    for (const waiter of waiters) {
      this.#unsaved.delete(waiter);
      if (outcome === "stored") waiter.resolve(undefined);
      else if (outcome === "declined") waiter.reject(new QuorateError("read-only", declined));
      else waiter.reject(new QuorateError("unsupported", unsupported));
    }
  }

  /**
   * @param {QuorateError | undefined} error
   * @param {boolean} isFinal
   */
  #closed(error, isFinal) {
    this.#attempt = undefined;
    this.#server = { isSynced: false, acknowledges: false, lendsIds: false };
    clearTimeout(this.#stableTimer);
    if (error && isFinal) this.#end(error);
    else if (error?.is("too-large")) this.#rejectAll(error);
    if (!this.#ended && !this.#share?.willRetry()) this.#backoff.schedule(() => this.#open());
    if (error) this.#report("closed", error);
    else this.#report("closed");
  }

  /** @param {QuorateError} error */
  #end(error) {
    this.#ended ??= error;
    this.#share?.leave();
    clearTimeout(this.#confirmTimer);
    this.#backoff.cancel();
    clearTimeout(this.#stableTimer);
    for (const [type, listener] of this.#pageEvents) globalThis.removeEventListener?.(type, listener);
    this.#rejectAll(error);
  }

  /** @param {QuorateError} error */
  #rejectAll(error) {
    this.#firstSync?.reject(error);
    for (const { reject } of this.#unsaved) reject(error);
    this.#unsaved.clear();
  }

  /** @param {string} text */
  #receiveText(text) {
    if (text === IDS || text === READ_ONLY) {
      this.#isReadOnly = text === READ_ONLY;
    }
    if (text === IDS) {
      this.#server.lendsIds = true;
      this.#askForId();
    } else if (LAST_EVENT.test(text)) {
      this.#lentId = text;
      if (this.#server.isSynced) this.#takeOver();
    }
    this.#publish();
  }

  #askForId() {
    if (!this.#server.lendsIds || this.#hasAskedForId) return;
    this.#hasAskedForId = true;
    this.#attempt?.sendText(IDS);
  }

  /** Continues under the lent replica ID, or returns it. */
  #takeOver() {
    const last = this.#lentId;
    this.#lentId = undefined;
    if (last && (sessionOf(this.#doc).isFreed || !this.#doc.takeOver(last))) this.#attempt?.sendText(last);
  }

  /** Sends what is waiting, and then returns the replica ID, which is useful only with every event under it. */
  #handOver() {
    const attempt = this.#attempt;
    if (!attempt?.link || !attempt.isOpen) return;
    attempt.link.flush({ force: true });
    if (!this.#server.lendsIds || !attempt.link.isDrained || sessionOf(this.#doc).isFreed) return;
    for (const last of [this.#doc.handOver(), this.#lentId]) if (last) attempt.sendText(last);
    this.#lentId = undefined;
    this.#hasAskedForId = false;
  }

  /** Keeps Vue from wrapping this object in a proxy, which cannot reach its private state. @protected */
  get [Symbol.toStringTag]() {
    return "ServerConnection";
  }
}
