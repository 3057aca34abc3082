// One WebSocket for the connections with the same `sharedSocket`. It opens with the first, and closes after the last.

import { QuorateError } from "../error.js";
import { Backoff } from "./backoff.js";
import { Channel } from "./channel.js";
import { HELLO, KIND, MOST_OPENING, TOO_MANY, decodeClose, decodeRecord, encodeRecord } from "./channel-records.js";
import { CLOSE, CONNECT_MS, REFUSED, SILENCE_MS, STABLE_MS } from "./wire.js";

/**
 * One connection's use of a shared socket.
 *
 * @typedef {object} Share
 * @property {() => Channel | undefined} open Returns `undefined` while the server refuses shared sockets.
 * @property {() => boolean} willRetry Whether the socket has failed, and will tell the connection when to try again.
 * @property {() => void} leave
 */

/** The socket stays open this long without a channel, in case the page opens another document. */
const LINGER_MS = 2_000;
/** After a refusal, connections use sockets of their own for this long. The server may then have been upgraded. */
const REFUSAL_MS = 60_000;

/** By the class of the WebSocket, and then by the URL. @type {WeakMap<object, Map<string, SharedSocket>>} */
const sockets = new WeakMap();

/**
 * @param {any} WebSocket
 * @param {string} prefix The option `sharedSocket`.
 * @param {string} url The document's.
 * @param {() => void} retry Makes the connection try again at once, unless it is connected.
 * @returns {Share}
 */
export function shareSocket(WebSocket, prefix, url, retry) {
  const { href, path } = split(prefix, url);
  const byUrl = sockets.get(WebSocket) ?? new Map();
  const forget = () => byUrl.get(href) === socket && byUrl.delete(href);
  /** @type {SharedSocket} */
  const socket = byUrl.get(href) ?? new SharedSocket(() => new WebSocket(href), forget);
  sockets.set(WebSocket, byUrl.set(href, socket));
  return socket.join(path, retry);
}

/**
 * Compares the URLs as a WebSocket would normalize them.
 *
 * @param {string} prefix
 * @param {string} url
 */
function split(prefix, url) {
  const parse = (/** @type {string} */ text) => {
    try {
      return new URL(text, globalThis.location?.href);
    } catch {
      return undefined;
    }
  };
  const [outer, inner] = [parse(prefix), parse(url)];
  const isDirectory = outer && `${prefix}`.endsWith("/") && !outer.search && !outer.hash;
  if (isDirectory && inner?.href.startsWith(outer.href)) {
    const path = inner.pathname.slice(outer.pathname.length);
    if (path !== "" && !inner.hash) return { href: outer.href, path };
  }
  const rule = `options.sharedSocket must be the start of the document's URL, and end with "/"`;
  throw new QuorateError("bad-argument", `${rule}, but ${prefix} is not that for ${url}`);
}

class SharedSocket {
  #dial;
  #forget;
  /** @type {WebSocket & { terminate?: () => void } | undefined} */
  #socket;
  /** The most channels, once the server has announced that. @type {number | undefined} */
  #limit;
  /** The connections, in the order of the calls of `connect`. @type {Set<() => void>} */
  #members = new Set();
  /** The channels that have not begun, in order. @type {Set<Channel>} */
  #waiting = new Set();
  /** The channels that have begun, until the server has closed them. @type {Map<number, Channel>} */
  #channels = new Map();
  /** Those among them whose document has not answered yet. @type {Set<Channel>} */
  #opening = new Set();
  #lastNumber = 0;
  /** Whether the server has accepted a token on this socket. */
  #wasAdmitted = false;
  #backoff = new Backoff(250, 30_000);
  #willRetry = false;
  #refusedUntil = 0;
  /** @type {Partial<Record<"deadline" | "stable" | "linger", ReturnType<typeof setTimeout>>>} */
  #timers = {};

  /**
   * @param {() => WebSocket} dial
   * @param {() => void} forget Called when it has neither a socket nor a connection.
   */
  constructor(dial, forget) {
    this.#dial = dial;
    this.#forget = forget;
  }

  get bufferedAmount() {
    return this.#socket?.bufferedAmount ?? 0;
  }

  /**
   * @param {string} path
   * @param {() => void} retry
   * @returns {Share}
   */
  join(path, retry) {
    this.#members.add(retry);
    return {
      open: () => (performance.now() < this.#refusedUntil ? undefined : this.#open(path)),
      willRetry: () => this.#willRetry,
      leave: () => this.#members.delete(retry) && this.#forgetIfUnused(),
    };
  }

  /**
   * @param {Channel} channel
   * @param {number} kind
   * @param {Uint8Array} payload
   */
  post(channel, kind, payload) {
    const socket = this.#socket;
    if (socket?.readyState === 1) socket.send(encodeRecord(channel.number, kind, payload));
  }

  /** @param {Channel} channel */
  withdraw(channel) {
    if (this.#waiting.delete(channel)) this.#lingerIfIdle();
  }

  /** @param {string} path */
  #open(path) {
    if (!this.#socket) this.#connect();
    const channel = new Channel(this, path);
    this.#waiting.add(channel);
    this.#cancel("linger");
    // The caller has yet to set the channel's handlers.
    queueMicrotask(() => this.#beginWaiting());
    return channel;
  }

  #connect() {
    const socket = this.#dial();
    this.#socket = socket;
    socket.binaryType = "arraybuffer";
    socket.onmessage = ({ data }) => this.#socket === socket && this.#receive(data);
    socket.onclose = ({ code, reason }) => this.#socket === socket && this.#closed({ code, reason });
    // Some implementations fire no `close` after a failure to connect.
    socket.onerror = () => this.#socket === socket && this.#limit === undefined && this.#abandon(CLOSE.abnormal, "");
    this.#giveUpAfter(CONNECT_MS, "the connection did not open");
  }

  #beginWaiting() {
    // A limit on the channels that are opening lets the first documents sync before the server loads all others.
    for (const channel of this.#waiting) {
      if (this.#limit === undefined || this.#opening.size >= MOST_OPENING) break;
      // Until it has accepted a token, the server takes no further channel in place of one that it has refused.
      if (!this.#wasAdmitted && this.#lastNumber >= MOST_OPENING && this.#opening.size > 0) break;
      this.#waiting.delete(channel);
      if (this.#channels.size >= this.#limit) {
        channel.end({ code: CLOSE.overloaded, reason: TOO_MANY });
      } else {
        this.#channels.set(++this.#lastNumber, channel);
        this.#opening.add(channel);
        channel.begin(this.#lastNumber);
      }
    }
  }

  /** @param {ArrayBuffer | string} data */
  #receive(data) {
    this.#giveUpAfter(SILENCE_MS, "the server sent nothing");
    if (typeof data === "string") {
      // Other texts are left for later versions.
      if (this.#limit === undefined && data.startsWith(HELLO)) this.#greeted(Number(data.slice(HELLO.length)));
      return;
    }
    if (data.byteLength === 0) return;
    const record = decodeRecord(new Uint8Array(data));
    if (!record || record.kind === KIND.open) {
      return this.#abandon(CLOSE.serverError, "the server sent a malformed record on the shared socket");
    }
    const channel = this.#channels.get(record.channel);
    if (!channel) return;
    this.#wasAdmitted ||= record.kind === KIND.credit;
    if (record.kind === KIND.close) {
      this.#channels.delete(record.channel);
      channel.end(decodeClose(record.payload));
      this.#lingerIfIdle();
    } else {
      channel.receive(record.kind, record.payload);
    }
    const hasAnswered = record.kind === KIND.binary || record.kind === KIND.close;
    if (hasAnswered && this.#opening.delete(channel)) this.#beginWaiting();
  }

  /** @param {number} limit */
  #greeted(limit) {
    this.#limit = limit;
    this.#timers.stable = setTimeout(() => this.#backoff.reset(), STABLE_MS);
    this.#beginWaiting();
    // A new connection may have opened the socket while the others were waiting for their pause to end.
    this.#retryAll();
  }

  #retryAll() {
    this.#willRetry = false;
    this.#backoff.cancel();
    for (const retry of [...this.#members]) if (this.#members.has(retry)) retry();
  }

  #lingerIfIdle() {
    if (this.#channels.size + this.#waiting.size > 0 || !this.#socket) return;
    this.#timers.linger ??= setTimeout(() => {
      const socket = this.#socket;
      this.#closed({ code: CLOSE.normal, reason: "" });
      socket?.close();
    }, LINGER_MS);
  }

  /**
   * A channel has no deadlines of its own, because it may wait for its turn, or behind other channels' messages.
   *
   * @param {number} ms
   * @param {string} what
   */
  #giveUpAfter(ms, what) {
    this.#cancel("deadline");
    this.#timers.deadline = setTimeout(() => this.#abandon(CLOSE.serverError, `${what} within ${ms / 1000} s`), ms);
  }

  /**
   * Drops the socket without waiting for the close handshake, which a dead network never completes.
   *
   * @param {number} code
   * @param {string} reason
   */
  #abandon(code, reason) {
    const socket = this.#socket;
    this.#closed({ code, reason });
    if (socket?.terminate) socket.terminate();
    else socket?.close();
  }

  /** @param {{ code: number, reason: string }} close */
  #closed(close) {
    const channels = [...this.#channels.values(), ...this.#waiting];
    const isRefused = close.code === REFUSED && this.#limit === undefined;
    this.#socket = this.#limit = undefined;
    this.#lastNumber = 0;
    this.#wasAdmitted = false;
    for (const group of [this.#channels, this.#waiting, this.#opening]) group.clear();
    for (const timer of /** @type {const} */ (["deadline", "stable", "linger"])) this.#cancel(timer);
    if (isRefused) {
      this.#refusedUntil = performance.now() + REFUSAL_MS;
    } else if (channels.length > 0) {
      // With a pause for each connection, some documents would stay offline long after the others have returned.
      this.#willRetry = true;
      this.#backoff.schedule(() => this.#retryAll());
    }
    for (const channel of channels) {
      if (isRefused) channel.onrefused?.();
      else channel.end(close);
    }
    this.#forgetIfUnused();
  }

  /** @param {"deadline" | "stable" | "linger"} timer */
  #cancel(timer) {
    clearTimeout(this.#timers[timer]);
    this.#timers[timer] = undefined;
  }

  #forgetIfUnused() {
    if (this.#members.size > 0 || this.#socket) return;
    this.#backoff.cancel();
    this.#forget();
  }
}
