// Links between members, over `postMessage`.
//
// A port outlives the members at its ends, and does not report that a worker was terminated. So a link is a token that
// both ends have agreed on, and a member that starts asks for new links:
//
// 1. A member without a link sends `hello`. If the receiver has the higher ID, it replies with its own.
// 2. The member with the lower ID sends an `offer` with a new token. Only one end offers, so offers never cross.
// 3. The other opens the link and sends `accept`. Later messages count only if they have the current token.

import { refuse } from "../host/options.js";

const PROTOCOL = "quorate-raft/1";
/** The time until a closed link is opened again, in milliseconds. A refused peer must not keep both ends busy. */
const PAUSE = 200;

/** @typedef {import("../host/links.js").Identity} Identity */
/** @typedef {import("../host/links.js").Receiver} Receiver */
/**
 * A `MessagePort`, a `BroadcastChannel`, a `Worker`, or anything with their methods. It must keep messages in order.
 *
 * @typedef {object} Port
 * @property {(message: any) => void} postMessage
 * @property {(type: "message", listener: (event: any) => void) => void} addEventListener
 * @property {(type: "message", listener: (event: any) => void) => void} removeEventListener
 * @property {() => void} [start]
 */
/**
 * @typedef {{ kind: "hello" | "offer" | "accept" | "close" }
 *   | { kind: "ping" | "pong" }
 *   | { kind: "frame", type: number, contents: Uint8Array }} Body
 * @typedef {Body & { protocol: string, from: Identity, recipient?: number, token?: number }} Message
 */

/** Connects a member to those at the other ends of some ports. It ignores your own messages on the same ports. */
export class PortTransport {
  /** Each port with its listener. @type {Map<Port, (event: { data: any }) => void>} */
  #ports = new Map();
  /** @type {{ own: Identity, accept: (peer: Identity, link: PortLink) => Receiver } | undefined} */
  #host;
  /** By the ID of the peer. @type {Map<number, PortLink>} */
  #links = new Map();
  /** The token of the latest offer to each peer. @type {Map<number, number>} */
  #offers = new Map();

  /** @param {Port[]} ports One for each peer, or one `BroadcastChannel` that all members share. */
  constructor(...ports) {
    for (const port of ports) this.add(port);
  }

  /** Adds a port at any time, for example to a worker that replaces a terminated one. @param {Port} port */
  add(port) {
    const isPort = typeof port?.postMessage === "function" && typeof port.addEventListener === "function";
    refuse(!isPort, "each argument of a PortTransport must be a MessagePort, a BroadcastChannel or a Worker");
    if (this.#ports.has(port)) return;
    this.#ports.set(port, ({ data }) => data?.protocol === PROTOCOL && this.#receive(port, data));
    if (this.#host) this.#listen(port);
  }

  /** Forgets a port whose other end is gone. It does not close the port. @param {Port} port */
  remove(port) {
    const listener = this.#ports.get(port);
    if (listener) port.removeEventListener("message", listener);
    this.#ports.delete(port);
  }

  /** The host calls this. @type {import("../host/links.js").RaftTransport["open"]} */
  open = (own, accept) => {
    refuse(this.#host, "this PortTransport belongs to another host: create one for each");
    this.#host = { own, accept };
    for (const port of this.#ports.keys()) this.#listen(port);
  };

  /** The host calls this. The ports stay open. */
  close() {
    for (const link of this.#links.values()) link.close();
    for (const [port, listener] of this.#ports) port.removeEventListener("message", listener);
    this.#host = undefined;
  }

  /** @param {Port} port */
  #listen(port) {
    port.addEventListener("message", /** @type {(event: unknown) => void} */ (this.#ports.get(port)));
    port.start?.();
    this.#post(port, { kind: "hello" });
  }

  /** @param {Port} port @param {Body} body @param {number} [recipient] @param {number} [token] */
  #post(port, body, recipient, token) {
    if (!this.#host || !this.#ports.has(port)) return;
    port.postMessage({ protocol: PROTOCOL, from: this.#host.own, recipient, token, ...body });
  }

  /** @param {Port} port @param {Message} message */
  #receive(port, message) {
    const { kind, from, recipient, token } = message;
    const own = this.#host?.own.id;
    if (own === undefined || from.id === own || (recipient ?? own) !== own) return;
    const link = this.#links.get(from.id);
    if (kind === "hello") {
      link?.end();
      if (own > from.id) return this.#post(port, { kind: "hello" }, from.id);
      // An earlier process with this ID may have used any token that a counter would give.
      this.#offers.set(from.id, Math.random());
      this.#post(port, { kind: "offer" }, from.id, this.#offers.get(from.id));
    } else if (kind === "offer") {
      this.#post(port, { kind: "accept" }, from.id, token);
      this.#openLink(port, from, token);
    } else if (kind === "accept") {
      if (this.#offers.get(from.id) === token) this.#openLink(port, from, token);
    } else if (link && link.token === token) link.receive(message);
  }

  /** @param {Port} port @param {Identity} peer @param {number | undefined} token */
  #openLink(port, peer, token) {
    this.#links.get(peer.id)?.end();
    this.#offers.delete(peer.id);
    const reconnect = () => this.#links.has(peer.id) || this.#post(port, { kind: "hello" }, peer.id);
    const link = new PortLink(token, (body) => this.#post(port, body, peer.id, token));
    const receiver = this.#host?.accept(peer, link);
    this.#links.set(peer.id, link);
    link.onFrame = (type, contents) => receiver?.frame(type, contents);
    link.onEnd = (isLocal) => {
      this.#links.delete(peer.id);
      receiver?.closed();
      if (isLocal) setTimeout(reconnect, PAUSE);
    };
  }
}

class PortLink {
  #post;
  /** The unanswered pings, oldest first. @type {((isAnswered: boolean) => void)[]} */
  #pings = [];
  isOpen = true;
  /** @type {Receiver["frame"]} */
  onFrame = () => {};
  /** @type {(isLocal: boolean) => void} */
  onEnd = () => {};

  /** @param {number | undefined} token @param {(body: Body) => void} post */
  constructor(token, post) {
    this.token = token;
    this.#post = post;
  }

  /** @param {number} type @param {Uint8Array} contents */
  send(type, contents) {
    // A message with a view would copy its whole buffer, which is the memory of the module.
    if (this.isOpen) this.#post({ kind: "frame", type, contents: new Uint8Array(contents) });
  }

  /** @returns {Promise<boolean>} */
  async ping() {
    if (!this.isOpen) return false;
    this.#post({ kind: "ping" });
    return new Promise((resolve) => this.#pings.push(resolve));
  }

  /** @param {Body} body */
  receive(body) {
    if (body.kind === "ping") this.#post({ kind: "pong" });
    else if (body.kind === "pong") this.#pings.shift()?.(true);
    else if (body.kind === "close") this.end();
    else if (body.kind === "frame") {
      try {
        this.onFrame(body.type, body.contents);
      } catch {
        this.close();
      }
    }
  }

  close() {
    if (!this.isOpen) return;
    this.#post({ kind: "close" });
    this.end(true);
  }

  /** @param {boolean} [isLocal] Whether this end has closed the link, and so has to ask for the next one. */
  end(isLocal = false) {
    if (!this.isOpen) return;
    this.isOpen = false;
    for (const resolve of this.#pings.splice(0)) resolve(false);
    this.onEnd(isLocal);
  }
}
