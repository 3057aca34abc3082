// Puts the connections with the same `sharedSocket` on one WebSocket for each server process.
//
// A browser sends cookies only with a handshake, and a script cannot see whether they have changed. So every channel
// waits for a handshake that begins after it was asked for, as a socket of its own would. Otherwise it could open as a
// user who has signed out. The new socket then hands its channels and its headers over to the earlier one.

import { QuorateError } from "../../shared/error.js";
import { Backoff } from "./backoff.js";
import { Carrier } from "./carrier.js";
import { Channel } from "./channel.js";
import { messageOf } from "./failures.js";
import { CLOSE, REFUSED } from "./wire.js";

/**
 * One connection's use of a shared socket.
 *
 * @typedef {object} Share
 * @property {() => Channel | undefined} open Returns `undefined` while the server refuses shared sockets.
 * @property {() => boolean} willRetry Whether the socket has failed, and will tell the connection when to try again.
 * @property {() => void} leave
 */

/** After a refusal, connections use sockets of their own for this long. The server may then allow sharing. */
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
  if (outer && !/^(ws|http)/.test(outer.protocol)) {
    throw new QuorateError("bad-argument", `options.sharedSocket must start with "ws:" or "wss:", but is ${prefix}`);
  }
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
  /** The connections, in the order of the calls of `connect`. @type {Set<() => void>} */
  #members = new Set();
  /** The channels that wait for the next handshake, in order. @type {Set<Channel>} */
  #pending = new Set();
  /** @type {Set<Carrier>} */
  #carriers = new Set();
  /** The one that the server has not greeted yet. @type {Carrier | undefined} */
  #connecting;
  #backoff = new Backoff(250, 30_000);
  #willRetry = false;
  /** Whether the last handshake has failed. */
  #isUnreachable = false;
  #refusedUntil = 0;

  /**
   * @param {() => WebSocket} dial
   * @param {() => void} forget Called when it has neither a socket nor a connection.
   */
  constructor(dial, forget) {
    this.#dial = dial;
    this.#forget = forget;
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

  /** @param {string} path */
  #open(path) {
    const channel = new Channel(path, () => {
      if (!this.#pending.delete(channel)) for (const carrier of this.#carriers) carrier.withdraw(channel);
    });
    this.#pending.add(channel);
    this.#connectSoon();
    return channel;
  }

  /** The channels that are asked for together share a handshake. */
  #connectSoon() {
    queueMicrotask(() => this.#pending.size > 0 && !this.#connecting && this.#connect());
  }

  #connect() {
    let socket;
    try {
      socket = this.#dial();
    } catch (cause) {
      const reason = `cannot create the WebSocket: ${messageOf(cause)}`;
      return this.#handshakeFailed({ code: CLOSE.serverError, reason }, []);
    }
    /** @type {Carrier} */
    const carrier = new Carrier(socket, this.#takePending(), {
      greeted: () => this.#greeted(carrier),
      stable: () => this.#backoff.reset(),
      closed: (close, channels) => this.#closed(carrier, close, channels),
    });
    this.#carriers.add((this.#connecting = carrier));
  }

  #takePending() {
    const channels = [...this.#pending];
    this.#pending.clear();
    return channels;
  }

  /** @param {Carrier} carrier */
  #greeted(carrier) {
    this.#connecting = undefined;
    for (const other of this.#carriers) if (carrier.handOver(other)) break;
    // A new connection may have reached the server while the others were waiting for their pause to end.
    if (this.#isUnreachable && this.#willRetry) this.#retryAll();
    this.#isUnreachable = false;
    this.#connectSoon();
  }

  /**
   * @param {Carrier} carrier
   * @param {import("./carrier.js").Close} close
   * @param {Channel[]} channels
   */
  #closed(carrier, close, channels) {
    const wasConnecting = carrier === this.#connecting;
    this.#carriers.delete(carrier);
    if (wasConnecting) this.#connecting = undefined;
    if (wasConnecting && channels.length > 0) this.#handshakeFailed(close, channels);
    else this.#interrupt(close, channels);
    this.#connectSoon();
    this.#forgetIfUnused();
  }

  /**
   * @param {import("./carrier.js").Close} close
   * @param {Channel[]} channels Those that wait for the next handshake share their fate.
   */
  #handshakeFailed(close, channels) {
    const all = [...channels, ...this.#takePending()];
    this.#isUnreachable = close.code !== REFUSED;
    if (this.#isUnreachable) return this.#interrupt(close, all);
    this.#refusedUntil = performance.now() + REFUSAL_MS;
    for (const channel of all) channel.onrefused?.();
  }

  /**
   * @param {import("./carrier.js").Close} close
   * @param {Channel[]} channels
   */
  #interrupt(close, channels) {
    if (channels.length === 0) return;
    // With a pause for each connection, some documents would stay offline long after the others have returned.
    this.#willRetry = true;
    this.#backoff.schedule(() => this.#retryAll());
    for (const channel of channels) channel.end(close);
  }

  #retryAll() {
    this.#willRetry = false;
    this.#backoff.cancel();
    for (const retry of [...this.#members]) if (this.#members.has(retry)) retry();
  }

  #forgetIfUnused() {
    if (this.#members.size > 0) return;
    this.#willRetry = false;
    this.#backoff.cancel();
    if (this.#carriers.size === 0) this.#forget();
  }
}
