// `quorate/server`: a WebSocket server that stores documents and relays their changes.

import { createHash, timingSafeEqual } from "node:crypto";
import { once } from "node:events";
import { createServer as createPlainServer } from "node:http";
import { createServer as createSecureServer } from "node:https";
import { WebSocketServer } from "ws";

import { QuorateError } from "../error.js";
import { init } from "../node.js";
import { messageOf, notify } from "../sync/failures.js";
import { CLOSE, REFUSED } from "../sync/wire.js";
import { Client } from "./client.js";
import { directoryStorage } from "./directory-storage.js";
import { Router, pathOf, problemOfName } from "./names.js";
import { Rooms } from "./rooms.js";
import { BEAT_MS, Socket } from "./socket.js";
import { shareUpgrades } from "./upgrades.js";

/**
 * @typedef {object} Limits
 * @property {number} [messageBytes] The largest WebSocket message: 16 MiB by default, and never less than 32,800
 *   bytes. Current clients send larger updates in chunks of that size.
 * @property {number} [messagesPerSecond] For each client: 500 by default. Faster messages wait.
 * @property {number} [clients] How many clients may be connected: 1,000 by default.
 * @property {number} [documentBytes] Clients cannot make a document larger than this: 64 MiB by default.
 */

/**
 * @typedef {object} ServerOptions
 * @property {string} dir Where the documents are stored, each in its own directory.
 * @property {string | ((token: string, name: string) => boolean | Promise<boolean>)} token The secret that clients
 *   must send, of at least 16 characters; or a function that decides whether a token may open a document.
 * @property {string} [basePath] Serves only the paths below this one, such as `/sync`, and uses the whole remaining
 *   path as the document's name. Without it, the name is the last segment of the path.
 * @property {string} [host] `127.0.0.1` by default, which other machines cannot reach.
 * @property {number} [port] 8080 by default. With 0, the system picks one.
 * @property {{ cert: string | Buffer, key: string | Buffer }} [tls] For `wss:`.
 * @property {import("node:http").Server} [server] Your own HTTP server, instead of `host`, `port` and `tls`.
 * @property {boolean} [noServer] Listens nowhere. You pass requests to `handleUpgrade`.
 * @property {Limits} [limits]
 * @property {(text: string) => void} [warn] Receives messages for the operator. `process.emitWarning` by default.
 */

/** @typedef {{ doc: import("../doc/doc.js").Doc, log: import("../sync/log.js").Log }} Room */
/** @typedef {DocumentServer} Server */

const SHORTEST_TOKEN = 16;
/** The largest message of a client that sends in chunks. */
const CHUNK_BYTES = (32 << 10) + 32;

/**
 * Starts a server for documents.
 *
 * @param {ServerOptions} options
 * @returns {Promise<Server>}
 */
export async function serveDocuments(options) {
  checkOptions(options);
  await init();
  const { host = "127.0.0.1", port = 8080, tls } = options;
  if (options.server || options.noServer) return new DocumentServer(options, undefined);
  const http = tls ? createSecureServer(tls, requireUpgrade) : createPlainServer(requireUpgrade);
  await once(http.listen(port, host), "listening");
  return new DocumentServer(options, http);
}

class DocumentServer {
  #http;
  #ownHttp;
  #router;
  #limits;
  /** @type {import("./client.js").Context} */
  #context;
  #upgrader;
  /** Every connection, with its client unless it was refused at once. @type {Map<Socket, Client | undefined>} */
  #sockets = new Map();
  #clients = 0;
  /** @type {WeakSet<object>} */
  #upgraded = new WeakSet();
  #beat;
  #stopSharing;
  /** @type {Promise<void> | undefined} */
  #closed;

  /**
   * @param {ServerOptions} options
   * @param {import("node:http").Server | undefined} ownHttp The HTTP server, if it was created for this server.
   */
  constructor({ dir, token, basePath, server, limits, warn: userWarn = emitWarning }, ownHttp) {
    const warn = (/** @type {string} */ text) => notify(userWarn, text);
    const { messageBytes = 16 << 20, documentBytes = 64 << 20 } = limits ?? {};
    const { messagesPerSecond = 500, clients = 1_000 } = limits ?? {};
    this.#http = ownHttp ?? server;
    this.#ownHttp = ownHttp;
    this.#router = new Router(basePath);
    this.#limits = { messagesPerSecond, clients };
    this.#context = {
      rooms: new Rooms(directoryStorage(dir), warn),
      isAllowed: typeof token === "function" ? token : comparerOf(token),
      documentBytes: documentBytes < 2 ** 32 ? Math.floor(documentBytes) : undefined,
      warn,
    };
    this.#upgrader = new WebSocketServer({
      noServer: true,
      clientTracking: false,
      // Zero means no limit.
      maxPayload: messageBytes && Math.max(messageBytes, CHUNK_BYTES),
      perMessageDeflate: false,
    });
    this.#beat = setInterval(() => {
      for (const socket of this.#sockets.keys()) socket.beat();
    }, BEAT_MS).unref();
    const accept = this.handleUpgrade.bind(this);
    this.#stopSharing = server && shareUpgrades(server, this.#router, accept, warn);
    ownHttp?.on("upgrade", accept);
    ownHttp?.on("error", (error) =>
      warn(`the HTTP server failed to accept a connection: ${messageOf(error)}`),
    );
  }

  /** The port that the server listens on. */
  get port() {
    const address = this.#http?.address();
    return address && typeof address === "object" ? address.port : undefined;
  }

  /**
   * Accepts a client from the `upgrade` event of your own HTTP server. `request.url` names the document.
   *
   * @param {import("node:http").IncomingMessage} request
   * @param {import("node:stream").Duplex} socket
   * @param {Buffer} head
   */
  handleUpgrade(request, socket, head) {
    if (this.#upgraded.has(socket)) return;
    this.#upgraded.add(socket);
    // After `close`, the upgrader answers with 503.
    this.#upgrader.handleUpgrade(request, socket, head, (webSocket) => {
      const wrapped = new Socket(webSocket, socket, this.#limits.messagesPerSecond);
      const client = this.#welcome(wrapped, request.url ?? "");
      this.#sockets.set(wrapped, client);
      if (client) this.#clients++;
      webSocket.on("close", () => {
        this.#sockets.delete(wrapped);
        if (client) this.#clients--;
      });
    });
  }

  /**
   * Opens a document on the server itself. It stays open until you call `release`, which resolves when your edits
   * are stored and rejects with `storage-failed` if a write fails first.
   *
   * @param {string} name
   * @returns {Promise<{ doc: import("../doc/doc.js").Doc, release: () => Promise<void> }>}
   */
  async open(name) {
    const problem =
      typeof name === "string" ? problemOfName(name.normalize("NFC")) : "a name must be a string";
    if (problem) throw new QuorateError("bad-argument", `cannot open ${JSON.stringify(name)}: ${problem}`);
    const { doc, release } = await this.#context.rooms.enter(name.normalize("NFC"));
    return { doc, release };
  }

  /**
   * Disconnects all clients, and resolves when everything is stored. Rejects with `storage-failed` if edits could
   * not be written; the server is closed in that case too. An HTTP server that you passed in keeps running.
   */
  async close() {
    await (this.#closed ??= this.#close());
  }

  async #close() {
    clearInterval(this.#beat);
    this.#stopSharing?.();
    this.#upgrader.close();
    const http = this.#ownHttp;
    const stopped = http && new Promise((resolve) => http.close(resolve));
    http?.closeAllConnections();
    await Promise.all([...this.#sockets].map(([socket, client]) => (client ?? socket).terminate()));
    try {
      await this.#context.rooms.close();
    } finally {
      await stopped;
    }
  }

  /**
   * @param {Socket} socket
   * @param {string} url
   */
  #welcome(socket, url) {
    const route = this.#router.route(url);
    if ("problem" in route) {
      const path = pathOf(url);
      const shown = path.length > 36 ? `${path.slice(0, 33)}...` : path;
      socket.close(REFUSED, `there is no document at ${shown}: ${route.problem}`);
    } else if (this.#clients >= this.#limits.clients) {
      socket.close(CLOSE.tooManyClients, "there are too many clients; see limits.clients");
    } else {
      return new Client(socket, route, this.#context);
    }
    return undefined;
  }
}

/** @param {ServerOptions} options */
function checkOptions({ dir, token, basePath, server, noServer, limits }) {
  const require = (/** @type {unknown} */ condition, /** @type {string} */ message) => {
    if (!condition) throw new QuorateError("bad-argument", message);
  };
  require(typeof dir === "string" && dir !== "", "options.dir must name a directory for the documents");
  const isSecret = typeof token === "string" && token.length >= SHORTEST_TOKEN;
  require(isSecret ||
    typeof token === "function", "options.token must have at least 16 characters, or be a function");
  const isPath = typeof basePath === "string" && /^\/[^?#]*$/.test(basePath);
  require(isPath || basePath === undefined, 'options.basePath must be a path such as "/sync" or "/"');
  require(!(server && noServer), "pass either options.server or options.noServer, not both");
  const size = limits?.documentBytes ?? 1;
  require(typeof size === "number" && size >= 1, "options.limits.documentBytes must be a positive number");
}

/**
 * Compares tokens in a time that reveals nothing about the secret.
 *
 * @param {string} secret
 */
function comparerOf(secret) {
  const digest = (/** @type {string} */ text) => createHash("sha256").update(text).digest();
  const expected = digest(secret);
  return (/** @type {string} */ token) => timingSafeEqual(digest(token), expected);
}

/** @type {import("node:http").RequestListener} */
function requireUpgrade(_request, response) {
  response.writeHead(426, {
    "content-type": "text/plain",
    upgrade: "websocket",
    connection: "upgrade, close",
  });
  response.end("This is a Quorate document server. Connect with a WebSocket.\n");
}

/** @param {string} text */
function emitWarning(text) {
  process.emitWarning(text, "QuorateWarning");
}
