// One link over `postMessage`, once both ends have agreed on its token.

/** @typedef {import("../links.js").Receiver} Receiver */
/**
 * @typedef {{ kind: "hello" | "offer" | "accept" | "close", lock?: string }
 *   | { kind: "ping" | "pong" }
 *   | { kind: "frame", type: number, contents: Uint8Array }} Body
 */

export class PortLink {
  #post;
  /** The unanswered pings, oldest first. @type {((isAnswered: boolean) => void)[]} */
  #pings = [];
  isOpen = true;
  /** @type {Receiver["frame"]} */
  onFrame = () => {};
  /** @type {(isLocal: boolean) => void} */
  onEnd = () => {};

  /** @param {object} port @param {number | undefined} token @param {(body: Body) => void} post */
  constructor(port, token, post) {
    this.port = port;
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
