// `quorate/server`: a WebSocket server that stores documents and relays their changes.

import { once } from "node:events";
import { createServer as createPlainServer } from "node:http";
import { createServer as createSecureServer } from "node:https";
import { WebSocketServer } from "ws";

import { init } from "../../node.js";
import { HEADER_BYTES } from "../sync/channel-records.js";
import { messageOf, notify } from "../sync/failures.js";
import { CHUNK_BYTES, REFUSED } from "../sync/wire.js";
import { authorizerOf } from "./access.js";
import { Budget } from "./budget.js";
import { Client } from "./client.js";
import { NO_COPY } from "./creation.js";
import { Endpoints, requireUpgrade } from "./endpoints.js";
import { Followers } from "./follow/followers.js";
import { Handshakes } from "./handshakes.js";
import { locate } from "./locate.js";
import { createMetrics } from "./metrics.js";
import { DEFAULT_BASE_PATH, Router, checkName, pathOf, prefixOf } from "./names.js";
import { openStorage } from "./open-storage.js";
import { checkFollowArguments, checkFollowerName, checkOptions, checkSelector, withDefaults } from "./options.js";
import { Origins } from "./origins.js";
import { Rooms } from "./rooms.js";
import { ClientLimit } from "./client-limit.js";
import { SharedSocket } from "./shared-socket.js";
import { BEAT_MS, Socket } from "./socket.js";
import { shareUpgrades } from "./upgrades.js";

/** @typedef {import("./access.js").Access} Access */
/** @typedef {import("./access.js").AccessRequest} AccessRequest */
/** @typedef {import("./access.js").Authorize} Authorize */
/** @typedef {import("./access.js").Grant} Grant */
/** @typedef {import("./access.js").Selector} Selector */
/** @typedef {import("./follow/followers.js").Follower} Follower */
/** @typedef {import("./follow/queue.js").FollowerStatus} FollowerStatus */
/** @typedef {import("./follow/runner.js").FollowHandler} FollowHandler */
/** @typedef {import("./options.js").FollowOptions} FollowOptions */
/** @typedef {import("./options.js").ClientInfo} ClientInfo */
/** @typedef {import("./options.js").Limits} Limits */
/** @typedef {import("./options.js").PostgresOptions} PostgresOptions */
/** @typedef {import("./options.js").ServeOptions} ServeOptions */
/** @typedef {import("./options.js").ServerEvent} ServerEvent */
/** @typedef {ServeOptions & Required<Pick<ServeOptions, "dir" | "token">>} ServerOptions */
/** @typedef {{ doc: import("../doc/doc.js").Doc, log: import("../sync/log.js").Log }} Room */
/** @typedef {DocumentServer} Server */

/** More than the records with which a client opens, syncs and closes a channel. */
const OPENING_RECORDS = 20;

/**
 * Starts a server for documents.
 *
 * @param {ServeOptions} options
 * @returns {Promise<Server>}
 */
export async function serveDocuments(options) {
  checkOptions(options);
  await init();
  const { host = "127.0.0.1", port = 8080, tls } = options;
  const warn = (/** @type {string} */ text) => notify(options.warn ?? emitWarning, text);
  const storage = await openStorage(options, warn);
  let metrics, ownHttp;
  try {
    const basePath = await settleBasePath(options, storage);
    if (options.metrics) metrics = await createMetrics(options.metrics);
    if (!options.server && !options.noServer) {
      ownHttp = tls ? createSecureServer(tls) : createPlainServer();
      await once(ownHttp.listen(port, host), "listening");
    }
    return new DocumentServer(options, { storage, basePath, metrics, ownHttp, warn });
  } catch (error) {
    metrics?.close();
    await storage.close();
    throw error;
  }
}

/**
 * Returns the base path in the options, or else the one with which the storage was last served.
 *
 * @param {ServeOptions & { [DEFAULT_BASE_PATH]?: string }} options
 * @param {import("./storage.js").Storage} storage
 */
async function settleBasePath(options, { basePath: stored }) {
  if (options.basePath === undefined) return (await stored?.read()) ?? options[DEFAULT_BASE_PATH];
  stored?.record(prefixOf(options.basePath.split("/")));
  return options.basePath;
}

class DocumentServer {
  #http;
  #ownHttp;
  #storage;
  #followers;
  #endpoints;
  #router;
  #isBasePathGiven;
  #origins;
  /** @type {import("./client.js").Context} */
  #context;
  #upgrader;
  /** Every connection, including those that were refused at once. @type {Set<Socket>} */
  #sockets = new Set();
  /** @type {Set<SharedSocket>} */
  #sharedSockets = new Set();
  #handshakes = new Handshakes();
  /** @type {Set<Client>} */
  #clients = new Set();
  /** @type {WeakSet<object>} */
  #upgraded = new WeakSet();
  #beat;
  #stopSharing;
  /** @type {Promise<void> | undefined} */
  #closed;

  /**
   * @param {ServeOptions} options
   * @param {object} parts
   * @param {import("./storage.js").Storage} parts.storage
   * @param {string} [parts.basePath]
   * @param {import("./metrics.js").Metrics} [parts.metrics]
   * @param {import("node:http").Server} [parts.ownHttp] The HTTP server, if it was created for this server.
   * @param {(text: string) => void} parts.warn
   */
  constructor(options, { storage, basePath, metrics, ownHttp, warn }) {
    const { server, onCreate, onEvent } = options;
    const limits = withDefaults(options.limits);
    const rooms = new Rooms(storage, { warn, onCreate, onStored: metrics?.stored });
    const budget = new Budget(limits.totalBytes);
    const report = (/** @type {ServerEvent} */ event) => {
      metrics?.count(event);
      if (onEvent) notify(onEvent, event);
    };
    const authorizer = { option: options.authorize ? "authorize" : "token", check: authorizerOf(options) };
    const clientLimit = new ClientLimit(limits.clients);
    this.#context = { rooms, budget, clientLimit, authorizer, limits, metrics, report, warn };
    this.#http = ownHttp ?? server;
    this.#ownHttp = ownHttp;
    this.#storage = storage;
    this.#followers = new Followers(storage.queues, { warn, onCall: metrics?.called });
    this.#endpoints = new Endpoints(storage, rooms, metrics, warn);
    this.#router = new Router(basePath);
    this.#isBasePathGiven = options.basePath !== undefined;
    // Without `authorize`, nothing reads the headers.
    this.#origins = options.authorize && new Origins(options.origins ?? [], warn);
    const recordBytes = limits.documentsPerSocket > 1 ? HEADER_BYTES : 0;
    this.#upgrader = new WebSocketServer({
      noServer: true,
      clientTracking: false,
      // Zero means no limit. A chunk has a short header.
      maxPayload: limits.messageBytes && Math.max(limits.messageBytes, CHUNK_BYTES + 32) + recordBytes,
      // `Socket.send` depends on this.
      perMessageDeflate: false,
      // `Socket` answers pings, within the client's limits.
      autoPong: false,
    });
    this.#beat = setInterval(() => this.#sockets.forEach((socket) => socket.beat()), BEAT_MS).unref();
    metrics?.watch({
      clients: () => this.#clients.size,
      documents: () => rooms.size,
      failingDocuments: () => rooms.failing,
      bytes: () => budget.bytes,
      followers: () => this.#followers.running,
    });
    storage.peers?.listen({
      disconnect: (selector) => this.#revoke(checkSelector(selector)),
      missed: () => this.#clients.forEach((client) => client.review()),
    });
    const accept = this.handleUpgrade.bind(this);
    this.#stopSharing = server && shareUpgrades(server, this.#router, accept, warn);
    ownHttp?.on("upgrade", accept);
    ownHttp?.on("request", (request, response) => this.handleRequest(request, response) || requireUpgrade(response));
    ownHttp?.on("error", (error) => warn(`the HTTP server failed to accept a connection: ${messageOf(error)}`));
  }

  /** The port that the server listens on. */
  get port() {
    const address = this.#http?.address();
    return address && typeof address === "object" ? address.port : undefined;
  }

  /**
   * The clients that this process serves.
   *
   * @returns {ClientInfo[]}
   */
  get clients() {
    return [...this.#clients].flatMap((client) => client.info ?? []);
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
      const { messagesPerSecond, documentsPerSocket } = this.#context.limits;
      const url = request.url ?? "";
      const isShared = documentsPerSocket > 1 && pathOf(url).endsWith("/") && this.#router.matches(url);
      // Each channel has its own rate limit. That of the socket is their sum, with room for opening them all.
      const rate = isShared ? (messagesPerSecond + OPENING_RECORDS) * documentsPerSocket : messagesPerSecond;
      const wrapped = new Socket(webSocket, socket, rate);
      const { headers, isForeign } = this.#origins?.screen(request) ?? { headers: request.headers };
      const handshake = { url, headers, isForeign, address: request.socket?.remoteAddress };
      const ended = isShared ? this.#share(wrapped, handshake) : this.#welcome(wrapped, handshake, this.#context);
      this.#sockets.add(wrapped);
      webSocket.on("close", () => {
        this.#sockets.delete(wrapped);
        // Its last messages may still be waiting for their turn.
        wrapped.tasks.run(ended);
      });
    });
  }

  /**
   * Answers `/healthz` and `/metrics` for your own HTTP server. Returns `false` for other paths.
   *
   * @param {import("node:http").IncomingMessage} request
   * @param {import("node:http").ServerResponse} response
   */
  handleRequest(request, response) {
    return this.#endpoints.handle(request, response);
  }

  /**
   * Opens a document on the server itself. It stays open until you call `release`, which resolves when your edits
   * are stored and rejects with `storage-failed` if a write fails first. `signal` aborts if this copy stops being
   * stored, as when the document is deleted. `release` then rejects with the same reason.
   *
   * @param {string} name
   * @returns {Promise<{ doc: import("../doc/doc.js").Doc, release: () => Promise<void>, signal: AbortSignal }>}
   */
  async open(name) {
    const { doc, release, signal } = await this.#context.rooms.enter(checkName(name), {
      canWrite: true,
      request: NO_COPY,
    });
    return { doc, release, signal };
  }

  /**
   * The names of the stored documents, in UTF-8 byte order.
   *
   * @param {{ prefix?: string }} [options]
   * @returns {AsyncIterable<string>}
   */
  list({ prefix = "" } = {}) {
    return this.#storage.list(prefix.normalize("NFC"));
  }

  /**
   * Deletes a document, and disconnects its clients in all processes. Resolves with whether it existed. The server
   * remembers the deletion, and refuses the copies from before it.
   *
   * @param {string} name
   * @param {unknown[]} _ignored
   * @returns {Promise<boolean>}
   */
  // eslint-disable-next-line no-unused-vars -- A program that passes `{ permanent: true }` must still compile.
  async delete(name, ..._ignored) {
    return this.#context.rooms.delete(checkName(name));
  }

  /**
   * Calls `handler` for every stored document, and again after it changes or is deleted: at least once, through any
   * crash. A call gets the latest state, so replace whatever you hold for that document. A call that fails is retried.
   * Servers that use one `name` on PostgreSQL share the calls.
   *
   * @param {string} name Identifies the follower across restarts.
   * @param {FollowHandler} handler
   * @param {FollowOptions} [options]
   * @returns {Promise<Follower>}
   */
  async follow(name, handler, options) {
    return this.#followers.follow(checkFollowerName(name), handler, checkFollowArguments(handler, options));
  }

  /**
   * Stops a follower, and forgets what it has handled. Resolves with whether it existed.
   *
   * @param {string} name
   * @returns {Promise<boolean>}
   */
  async unfollow(name) {
    return this.#followers.unfollow(checkFollowerName(name));
  }

  /**
   * Disconnects the selected clients in all processes. They reconnect, and their access is checked again. To keep
   * them out, make `authorize` deny them first.
   *
   * @param {Selector} selector
   */
  async disconnect(selector) {
    this.#revoke(checkSelector(selector));
    await this.#storage.peers?.disconnect(selector);
  }

  /**
   * Stores and acknowledges the edits that have arrived, and disconnects all clients. Rejects with `storage-failed` if
   * edits could not be written; the server is closed in that case too. An HTTP server that you passed in keeps running.
   */
  async close() {
    await (this.#closed ??= this.#close());
  }

  async #close() {
    clearInterval(this.#beat);
    this.#endpoints.isClosing = true;
    const followersStopped = this.#followers.close();
    this.#stopSharing?.();
    this.#upgrader.close();
    const http = this.#ownHttp;
    const stopped = http && new Promise((resolve) => http.close(resolve));
    http?.closeAllConnections();
    if (this.#sharedSockets.size > 0) await Promise.all([...this.#sharedSockets].map((it) => it.stopOpening()));
    await Promise.all([...this.#clients].map((client) => client.finish()));
    for (const shared of this.#sharedSockets) shared.close();
    const ended = [...this.#sockets].map((socket) => socket.end());
    try {
      await this.#context.rooms.close();
    } finally {
      this.#context.metrics?.close();
      await followersStopped;
      await Promise.all([this.#storage.close(), this.#followers.settled(), stopped, ...ended]);
    }
  }

  /** @param {Selector} selector */
  #revoke(selector) {
    for (const client of this.#clients) client.revoke(selector);
  }

  /**
   * @param {Socket} socket
   * @param {import("./handshakes.js").Handshake} handshake
   * @returns {() => void} Forgets the socket.
   */
  #share(socket, handshake) {
    const prefix = pathOf(handshake.url);
    const shared = new SharedSocket(socket, this.#context, {
      handshake,
      handshakes: this.#handshakes,
      // The router refuses the segments "." and ".." in every spelling, so a channel stays below the socket's path.
      welcome: (channel, path, latest, clientLimit) =>
        this.#welcome(channel, { ...latest, url: prefix + path }, { ...this.#context, clientLimit }),
    });
    this.#sharedSockets.add(shared);
    return () => void this.#sharedSockets.delete(shared);
  }

  /**
   * @param {import("./socket.js").Transport} socket
   * @param {import("./handshakes.js").Handshake} handshake
   * @param {import("./client.js").Context} context
   * @returns {() => void} Forgets the client.
   */
  #welcome(socket, { url, headers, isForeign, address }, context) {
    const route = this.#router.route(url);
    if (!("problem" in route)) {
      const find = this.#isBasePathGiven ? undefined : () => locate(this.#storage, url, route);
      const client = new Client(socket, { ...route, find, headers, isForeign, address }, context);
      this.#clients.add(client);
      return () => void this.#clients.delete(client);
    }
    const path = pathOf(url);
    const reason = `there is no document at ${path.length > 36 ? `${path.slice(0, 33)}...` : path}: ${route.problem}`;
    socket.close(REFUSED, reason);
    this.#context.report({ type: "refused", address, code: REFUSED, reason });
    return () => {};
  }

  /** Keeps Vue from wrapping this object in a proxy, which cannot reach its private state. @protected */
  get [Symbol.toStringTag]() {
    return "DocumentServer";
  }
}

/** @param {string} text */
function emitWarning(text) {
  process.emitWarning(text, "QuorateWarning");
}
