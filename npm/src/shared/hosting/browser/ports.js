// Links between members, over `postMessage`.
//
// A port outlives the members at its ends, and may not report that a worker was terminated. So a link is a token that
// both ends have agreed on, and a member that starts asks for new links:
//
// 1. A member without a link sends `hello`. If the receiver has the higher ID, it replies with its own.
// 2. The member with the lower ID sends an `offer` with a new token. Only one end offers, so offers never cross.
// 3. The other opens the link and sends `accept`. Later messages count only if they have the current token.
//
// A member holds a Web Lock while it runs, and names it in `offer` and `accept`. Its peers wait for that lock, and so
// learn at once that its tab or worker has ended.

import { refuse } from "../checks.js";
import { hasLocks, takeLock, watchLock } from "./locks.js";
import { PortLink } from "./port-link.js";
import { lockId, reserveId } from "./member-ids.js";

/** The time until a closed link is opened again, in milliseconds. A refused peer must not keep both ends busy. */
const PAUSE = 200;

/** @typedef {import("../links.js").Identity} Identity */
/** @typedef {import("../links.js").Receiver} Receiver */
/** @typedef {import("./port-link.js").Body} Body */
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
 * @typedef {object} PortTransportOptions
 * @property {string} [group] The name of the group, which must be the same on all members. Groups that share a port
 *   need different names.
 */
/**
 * `recipient` and `disk` name the receiver. The first `hello` has neither.
 *
 * @typedef {Body & { protocol: string, from: Identity, recipient?: number, disk?: string, token?: number }} Message
 */
/**
 * @typedef {object} Owner The host of an open transport.
 * @property {Identity} own
 * @property {(peer: Identity, link: PortLink) => Receiver} accept
 * @property {(() => unknown)[]} releases Each frees a lock.
 * @property {string} [lock] The name of the lock that it holds while it runs.
 * @property {boolean} [isListening]
 */

/** Connects a member to those at the other ends of some ports. It ignores your own messages on the same ports. */
export class PortTransport {
  #group;
  #protocol = "";
  /** Each port with the functions that detach it. @type {Map<Port, (() => void)[]>} */
  #ports = new Map();
  /** @type {Owner | undefined} */
  #host;
  /** By the `nameOf` the peer. @type {Map<string, PortLink>} */
  #links = new Map();
  /** The token of the latest offer to each peer. @type {Map<string, number>} */
  #offers = new Map();

  /**
   * @param {Port[] | [...Port[], PortTransportOptions]} ports One for each peer, or one `BroadcastChannel` that all
   *   members share. Options may follow them.
   */
  constructor(...ports) {
    const options = /** @type {PortTransportOptions} */ (isOptions(ports.at(-1)) ? ports.pop() : {});
    const [{ group = "" }, unknown] = [options, Object.keys(options).find((key) => key !== "group")];
    refuse(unknown, `the options of a PortTransport have no field \`${unknown}\`; expected group`);
    refuse(typeof group !== "string", "the `group` of a PortTransport must be a string");
    this.#group = group;
    for (const port of ports) this.add(/** @type {Port} */ (port));
  }

  /** Adds a port at any time, for example to a worker that replaces a terminated one. @param {Port} port */
  add(port) {
    const isPort = typeof port?.postMessage === "function" && typeof port.addEventListener === "function";
    refuse(!isPort, "each port of a PortTransport must be a MessagePort, a BroadcastChannel or a Worker");
    if (this.#ports.has(port)) return;
    this.#ports.set(port, this.#host ? [reserveId(port, this.#group, this.#host.own)] : []);
    if (this.#host?.isListening) this.#listen(port);
  }

  /** Forgets a port whose other end is gone, and ends its links. It does not close the port. @param {Port} port */
  remove(port) {
    for (const detach of this.#ports.get(port) ?? []) detach();
    this.#ports.delete(port);
    for (const link of this.#links.values()) if (link.port === port) link.end();
  }

  /** The host calls this. @type {import("../links.js").HostTransport["open"]} */
  open = async (own, accept) => {
    refuse(this.#host, "this PortTransport belongs to another host: create one for each");
    /** @type {Owner} */
    const host = (this.#host = { own, accept, releases: [] });
    // The name is part of the protocol, so that a member ignores the messages of other groups.
    this.#protocol = `quorate-${own.service ?? "raft/1"}${this.#group && ` ${this.#group}`}`;
    try {
      for (const [port, detachers] of this.#ports) detachers.push(reserveId(port, this.#group, own));
      for (const port of this.#ports.keys()) host.releases.push(await lockId(port, this.#group, own));
      const lock = `quorate-running:${nameOf(own)}/${Math.random()}`;
      const release = hasLocks() && (await takeLock(lock).catch(() => undefined));
      if (release) [host.lock, host.releases] = [lock, [...host.releases, release]];
    } finally {
      // The host has stopped meanwhile.
      if (this.#host !== host) for (const release of host.releases.splice(0)) release();
    }
    if (this.#host !== host) return;
    host.isListening = true;
    for (const port of this.#ports.keys()) this.#listen(port);
  };

  /** The host calls this. The ports stay open. */
  close() {
    try {
      for (const link of this.#links.values()) link.close();
    } catch {
      // A `BroadcastChannel` throws if the program has closed it first.
      for (const link of this.#links.values()) link.end();
    }
    for (const detachers of this.#ports.values()) for (const detach of detachers.splice(0)) detach();
    for (const release of this.#host?.releases.splice(0) ?? []) release();
    this.#host = undefined;
  }

  /** @param {Port} port */
  #listen(port) {
    /** @param {{ data: any }} event */
    const receive = ({ data }) => data?.protocol === this.#protocol && this.#receive(port, data);
    port.addEventListener("message", receive);
    this.#ports.get(port)?.push(() => port.removeEventListener("message", receive));
    // Node reports that the other end is gone. A program's own port need not know this event.
    if (typeof MessagePort === "function" && port instanceof MessagePort) {
      const remove = () => this.remove(port);
      port.addEventListener("close", remove);
      this.#ports.get(port)?.push(() => port.removeEventListener("close", remove));
    }
    port.start?.();
    this.#post(port, { kind: "hello" });
  }

  /** @param {Port} port @param {Body} body @param {Identity} [to] @param {number} [token] */
  #post(port, body, to, token) {
    if (!this.#host?.isListening || !this.#ports.has(port)) return;
    const address = { from: this.#host.own, recipient: to?.id, disk: to?.disk };
    port.postMessage({ protocol: this.#protocol, ...address, token, ...body });
  }

  /** @param {Port} port @param {Message} message */
  #receive(port, message) {
    if (!this.#host) return;
    const { own, lock } = this.#host;
    const { from, recipient = own.id, disk = own.disk, token } = message;
    // If two hosts with one ID shared a link, the frames of one would count as those of the other's disk.
    if (from.id === own.id || recipient !== own.id || disk !== own.disk) return;
    const name = nameOf(from);
    const link = this.#links.get(name);
    if (message.kind === "hello") {
      link?.end();
      if (own.id > from.id) return this.#post(port, { kind: "hello" }, from);
      // An earlier process with this ID may have used any token that a counter would give.
      this.#offers.set(name, Math.random());
      this.#post(port, { kind: "offer", lock }, from, this.#offers.get(name));
    } else if (message.kind === "offer") {
      this.#post(port, { kind: "accept", lock }, from, token);
      this.#openLink(port, from, token, message.lock);
    } else if (message.kind === "accept") {
      if (this.#offers.get(name) === token) this.#openLink(port, from, token, message.lock);
    } else if (link && link.token === token) link.receive(message);
  }

  /**
   * @param {Port} port @param {Identity} peer @param {number | undefined} token
   * @param {string | undefined} lock The lock that the peer holds while it runs.
   */
  #openLink(port, peer, token, lock) {
    const [name, ended] = [nameOf(peer), new AbortController()];
    const replaced = this.#links.get(name);
    this.#offers.delete(name);
    const reconnect = () => this.#links.has(name) || this.#post(port, { kind: "hello" }, peer);
    const link = new PortLink(port, token, (body) => this.#post(port, body, peer, token));
    const receiver = this.#host?.accept(peer, link);
    this.#links.set(name, link);
    link.onFrame = (type, contents) => receiver?.frame(type, contents);
    link.onEnd = (isLocal) => {
      ended.abort();
      if (this.#links.get(name) === link) this.#links.delete(name);
      receiver?.closed();
      if (isLocal) setTimeout(reconnect, PAUSE);
    };
    // Two members that start together agree twice. With a gap between those links, the host would think the peer gone.
    replaced?.end();
    if (lock !== undefined) void watchLock(lock, ended.signal, () => link.end());
  }
}

/** @param {Identity} member */
function nameOf({ id, disk }) {
  return `${id}/${disk}`;
}

/** @param {unknown} value */
function isOptions(value) {
  return Object.prototype.toString.call(value) === "[object Object]" && !("postMessage" in Object(value));
}
