// One WebSocket or channel of a client, from fetching the token until it closes.

import { QuorateError } from "../../shared/error.js";
import { DocState } from "../../quorate.js";
import { causedBy, messageOf } from "./failures.js";
import { Link } from "./link.js";
import { CLOSE, CONNECT_MS, FIRST_TOKEN, REFUSED, RENEW, SILENCE_MS, TOKEN } from "./wire.js";

/**
 * @typedef {object} AttemptEvents
 * @property {(token: string) => string} firstToken Returns the token of the first attempt, which may be this one.
 * @property {() => void} opened
 * @property {(outcome: import("../doc/session.js").Confirmation) => void} synced The first sync is complete.
 * @property {(text: string) => void} text
 * @property {(error: QuorateError | undefined, isFinal: boolean) => void} closed The last event. With `isFinal`,
 *   another attempt would end the same way.
 */

/** Messages wait while the socket buffers this much. A WebSocket has no event for draining, so it is polled. */
const BUFFER_BYTES = 512 << 10;
const POLL_MS = 20;
const OPEN = 1;
/** How long a connection that is closing waits for the server to confirm its last edits. */
const LAST_PROBE_MS = 10_000;

/**
 * The error for each close code, and its description if the server gives no reason.
 *
 * @type {Record<number, [ConstructorParameters<typeof QuorateError>[0], string]>}
 */
const CLOSE_ERRORS = {
  [REFUSED]: ["refused", "the server refused this client"],
  [CLOSE.unreadable]: ["bad-bytes", "the server could not read a message"],
  [CLOSE.messageTooLarge]: ["too-large", "a message is too large. Raise limits.messageBytes on the server."],
  [CLOSE.documentTooLarge]: [
    "too-large",
    "the document is too large. Raise limits.documentBytes on the server.",
  ],
  [CLOSE.storageFailed]: ["storage-failed", "the server cannot store the document"],
  [CLOSE.tokenExpired]: ["token-expired", "the token has expired"],
  [CLOSE.rateLimited]: ["rate-limited", "this client sends too fast"],
  [CLOSE.syncStuck]: ["sync-stuck", "the sync makes no progress"],
};
/** A normal close, a server that shuts down, no code, and a network failure. */
const ORDINARY_CLOSES = [1000, 1001, 1005, 1006];
/** With this many open sockets, the browser's limit is a likely reason for one that does not open. */
const MANY_SOCKETS = 100;

/** The attempts that have an open socket of their own. @type {Set<Attempt>} */
const withOwnSocket = new Set();

export class Attempt {
  #doc;
  #url;
  #origin;
  #events;
  /** @type {WebSocket & { terminate?: () => void } | undefined} */
  #socket;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #deadline;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #poll;
  /** Absent if the token is fixed. @type {(() => string | Promise<string>) | undefined} */
  #newToken;
  /** @type {import("./shared-socket.js").Share | undefined} */
  #share;
  #isChannel = false;
  #isHeard = false;
  #isClosing = false;
  #isOver = false;
  /**
   * Set while the attempt only waits for the reply to it.
   *
   * @type {{ probe: Uint8Array, settle: (isStored: boolean) => void } | undefined}
   */
  #lastProbe;
  /** Exists while the socket is open. @type {Link | undefined} */
  link;

  /**
   * @param {import("../doc/doc.js").Doc<any>} doc
   * @param {string} url
   * @param {unknown} origin What listeners are told about updates from the server.
   * @param {AttemptEvents} events
   */
  constructor(doc, url, origin, events) {
    this.#doc = doc;
    this.#url = url;
    this.#origin = origin;
    this.#events = events;
  }

  get isOpen() {
    return this.#socket?.readyState === OPEN;
  }

  /**
   * @param {any} WebSocket
   * @param {string | (() => string | Promise<string>)} token
   * @param {import("./shared-socket.js").Share} [share]
   */
  start(WebSocket, token, share) {
    if (this.#isOver) return;
    this.#share = share;
    this.#expectOpen();
    if (typeof token !== "function") return this.#dial(WebSocket, token);
    this.#newToken = token;
    fetchToken(token).then(
      (text) => this.#dial(WebSocket, text),
      (cause) =>
        this.#abandon(this.#error("unavailable", `options.token failed: ${messageOf(cause)}`, cause)),
    );
  }

  /** @param {string} text */
  sendText(text) {
    if (this.isOpen) this.#socket?.send(text);
  }

  /** Closes the socket after what was sent so far. */
  close() {
    this.#isClosing = true;
    this.#closeLink();
    if (this.isOpen) this.#socket?.close();
    else this.#abandon();
  }

  /**
   * Detaches the document at once, and closes the open socket when the server has replied to a probe. Resolves with
   * whether the server has stored everything that the probe asks about.
   *
   * @param {Uint8Array} probe
   * @returns {Promise<boolean>}
   */
  closeWhenStored(probe) {
    return new Promise((resolve) => {
      const settle = (/** @type {boolean} */ isStored) => {
        this.#lastProbe = undefined;
        clearTimeout(timer);
        this.close();
        resolve(isStored);
      };
      const timer = setTimeout(settle, LAST_PROBE_MS, false);
      this.#lastProbe = { probe, settle };
      this.#isClosing = true;
      this.#closeLink();
      this.#socket?.send(/** @type {import("../../shared/types.js").Bytes} */ (probe));
    });
  }

  /**
   * @param {any} WebSocket
   * @param {string} token
   */
  #dial(WebSocket, token) {
    if (this.#isOver) return;
    let socket;
    try {
      const channel = this.#share?.open();
      this.#isChannel = channel !== undefined;
      socket = channel ?? new WebSocket(this.#url);
    } catch (cause) {
      const isInvalid = /** @type {Error | undefined} */ (cause)?.name === "SyntaxError";
      const what = `cannot create the WebSocket: ${messageOf(cause)}`;
      return this.#finish(this.#error(isInvalid ? "bad-argument" : "unavailable", what, cause), isInvalid);
    }
    this.#socket = socket;
    if (this.#isChannel) {
      // The shared socket has the deadlines of all its channels.
      clearTimeout(this.#deadline);
      socket.onrefused = () => {
        if (!this.#isOver) this.#expectOpen();
        this.#dial(WebSocket, token);
      };
    }
    socket.binaryType = "arraybuffer";
    socket.onopen = () => this.#guard(() => this.#opened(token));
    socket.onmessage = (/** @type {MessageEvent} */ { data }) => this.#guard(() => this.#receive(data));
    socket.onclose = (/** @type {CloseEvent} */ { code, reason }) => {
      const error = this.#isClosing ? undefined : (this.#closeError(code, reason) ?? this.#openError());
      this.#finish(error, code === REFUSED || (code === CLOSE.tokenExpired && !this.#newToken));
    };
    // Some implementations fire no `close` after a failure to connect.
    socket.onerror = () => {
      if (!this.link && !this.#isClosing) this.#abandon(this.#openError());
    };
  }

  /** @param {string} token */
  #opened(token) {
    if (!this.#isChannel) withOwnSocket.add(this);
    this.#expectMessage();
    this.#socket?.send(token);
    if (this.#newToken) this.#socket?.send(FIRST_TOKEN + this.#events.firstToken(token));
    this.link = new Link(this.#doc, {
      role: "client",
      origin: this.#origin,
      send: (message) => this.isOpen && this.#socket?.send(message),
      isReady: () => this.#isReady(),
      onHeard: () => this.#heard(),
    });
    this.link.start();
    this.#events.opened();
  }

  /** @param {ArrayBuffer | Uint8Array | string} data */
  #receive(data) {
    this.#expectMessage();
    if (this.#lastProbe && typeof data !== "string") {
      const isStored = DocState.answersLastProbe(this.#lastProbe.probe, new Uint8Array(data));
      if (isStored !== undefined) this.#lastProbe.settle(isStored);
    }
    if (!this.link) return;
    if (data === RENEW) this.#renew();
    else if (typeof data === "string") this.#events.text(data);
    else if (data.byteLength > 0) this.link.receive(new Uint8Array(data));
  }

  /** After a failure the server asks again. If the token expires first, the next attempt reports the failure. */
  #renew() {
    if (!this.#newToken) return;
    fetchToken(this.#newToken).then(
      (token) => this.sendText(TOKEN + token),
      () => {},
    );
  }

  #heard() {
    if (this.#isHeard) return;
    this.#isHeard = true;
    this.link?.confirm().then(
      (outcome) => this.link && this.#guard(() => this.#events.synced(outcome)),
      () => {},
    );
  }

  #isReady() {
    if (!this.isOpen) return false;
    if ((this.#socket?.bufferedAmount ?? 0) < BUFFER_BYTES) return true;
    this.#poll ??= setTimeout(() => {
      this.#poll = undefined;
      this.#guard(() => this.link?.flush());
    }, POLL_MS);
    return false;
  }

  /**
   * Runs an event handler, and ends the attempt if it throws.
   *
   * @param {() => void} handler
   */
  #guard(handler) {
    if (this.#isOver) return;
    try {
      handler();
    } catch (cause) {
      const code = cause instanceof QuorateError ? cause.code : "unavailable";
      const what =
        code === "bad-bytes"
          ? `cannot read a message from the server (${messageOf(cause)}). If the server is newer, upgrade this client.`
          : messageOf(cause);
      this.#abandon(this.#error(code, what, cause), code === "bad-bytes" || code === "freed");
    }
  }

  #expectOpen() {
    this.#giveUpAfter(CONNECT_MS, () => this.#openError(` within ${CONNECT_MS / 1000} s`));
  }

  #expectMessage() {
    if (!this.#isChannel) this.#giveUpAfter(SILENCE_MS, this.#silenceError);
  }

  #silenceError = () => this.#error("unavailable", `the server sent nothing within ${SILENCE_MS / 1000} s`);

  /**
   * @param {number} ms
   * @param {() => QuorateError | undefined} error
   */
  #giveUpAfter(ms, error) {
    clearTimeout(this.#deadline);
    this.#deadline = setTimeout(() => this.#abandon(this.#isClosing ? undefined : error()), ms);
  }

  /**
   * Ends the attempt without waiting for the close handshake, which a dead network never completes.
   *
   * @param {QuorateError} [error]
   * @param {boolean} [isFinal]
   */
  #abandon(error, isFinal = false) {
    if (this.#isOver) return;
    const socket = this.#socket;
    this.#finish(error, isFinal);
    if (socket?.terminate) socket.terminate();
    else socket?.close();
  }

  /**
   * @param {QuorateError | undefined} error
   * @param {boolean} isFinal
   */
  #finish(error, isFinal) {
    if (this.#isOver) return;
    this.#isOver = true;
    withOwnSocket.delete(this);
    clearTimeout(this.#deadline);
    this.#closeLink();
    this.#lastProbe?.settle(false);
    this.#events.closed(error, isFinal);
  }

  #closeLink() {
    const { link } = this;
    this.link = undefined;
    clearTimeout(this.#poll);
    link?.close();
  }

  /** A browser does not say why a socket has not opened. Returns `undefined` if it has. */
  #openError(when = "") {
    if (this.link) return undefined;
    const advice =
      withOwnSocket.size < MANY_SOCKETS
        ? "Check the network, the URL, and that the server is running."
        : `${withOwnSocket.size} others are open, and browsers limit their number. Use options.sharedSocket.`;
    return this.#error("unavailable", `the connection did not open${when}. ${advice}`);
  }

  /**
   * @param {number} closeCode
   * @param {string} reason
   */
  #closeError(closeCode, reason) {
    if (closeCode === undefined || ORDINARY_CLOSES.includes(closeCode)) return undefined;
    const [code, usual] = CLOSE_ERRORS[closeCode] ?? [
      "unavailable",
      `the server closed with code ${closeCode}`,
    ];
    return this.#error(code, reason || usual);
  }

  /**
   * @param {ConstructorParameters<typeof QuorateError>[0]} code
   * @param {string} what
   * @param {unknown} [cause]
   */
  #error(code, what, cause) {
    const message = `${this.#url}: ${what}`;
    return cause === undefined ? new QuorateError(code, message) : causedBy(code, message, cause);
  }
}

/** @param {() => string | Promise<string>} token */
async function fetchToken(token) {
  const text = await token();
  if (typeof text !== "string") throw new TypeError(`it returned ${typeof text} instead of a string`);
  return text;
}
