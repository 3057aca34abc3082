// The options of `serveDocuments`, and their validation.

import { QuorateError } from "../../shared/error.js";
import { SHORTEST_TOKEN } from "./access.js";
import { DEFAULT_BASE_PATH } from "./names.js";
import { originOf } from "./origins.js";

/**
 * Each limit applies to one process.
 *
 * @typedef {object} Limits
 * @property {number} [messageBytes] The largest WebSocket message: 16 MiB by default, and never less than 32,800
 *   bytes. Current clients send larger updates in chunks of that size.
 * @property {number} [messagesPerSecond] For each client: 500 by default. Faster messages wait, and a client that
 *   stays too fast for 30 seconds is disconnected.
 * @property {number} [clients] How many clients with an accepted token may be connected: 1,000 by default.
 * @property {number} [documents] Clients cannot open another document while this many are open: 10,000 by default.
 * @property {number} [documentsPerSocket] How many documents a client may sync over one `sharedSocket`, which counts as
 *   one client. The default is 1, which refuses shared sockets. More need `basePath`. A proxy sees only the path of
 *   the socket, and not those of its documents.
 * @property {number} [documentBytes] Clients cannot make a document larger than this: 64 MiB by default.
 * @property {number} [totalBytes] The size of all documents that have clients, with the transfers in progress: 1 GiB
 *   by default. Beyond it, the clients of the largest are disconnected.
 */

/**
 * Further fields, such as `ssl` and `max`, are passed to the `Pool` of the package `pg`.
 *
 * - `schema` holds the tables: `quorate` by default.
 * - `listen` is a direct URL of the database, if `connectionString` leads to a pooler in transaction mode.
 *
 * @typedef {{ connectionString?: string, schema?: string, listen?: string, [option: string]: unknown }} PostgresOptions
 */

/**
 * A connected client. It is also the origin of that client's changes to a document from `server.open`.
 *
 * @typedef {object} ClientInfo
 * @property {string} id Identifies the connection.
 * @property {string} name The document.
 * @property {"read" | "write"} access
 * @property {string} [user]
 * @property {string} [address] Behind a proxy, the proxy's address.
 */

/**
 * A client was admitted, has left after that, or was not admitted. `code` and `reason` are present if the server closed
 * the connection.
 *
 * @typedef {Partial<ClientInfo> & { type: "connected" | "disconnected" | "refused", code?: number, reason?: string }}
 *   ServerEvent
 */

/**
 * Pass either `dir` or `postgres`, and either `token` or `authorize`.
 *
 * @typedef {object} ServeOptions
 * @property {string} [dir] Where the documents are stored, each in its own directory.
 * @property {string | PostgresOptions} [postgres] The URL of a database, which any number of servers can share.
 * @property {string | ((token: string, name: string) => boolean | Promise<boolean>)} [token] The secret that clients
 *   must send, of at least 16 characters; or a function that decides whether a token may read and write a document.
 * @property {import("./access.js").Authorize} [authorize] Decides a client's access to a document.
 * @property {(doc: import("../doc/doc.js").Doc<any>, name: string) => unknown} [onCreate] Fills a new document, and
 *   may return a promise. The edits of exactly one call are stored, before any client sees the document.
 * @property {string} [basePath] Serves only the paths below this one, such as `/sync`, and uses the whole remaining
 *   path as the document's name. The default is the one with which the directory was last served. Without any, the
 *   name of a new document is the last segment of the path.
 * @property {readonly string[]} [origins] Your pages on other hosts, such as `https://app.example.org`. `authorize` gets
 *   the headers `cookie` and `authorization` only from these, from the server's own host, and from outside browsers.
 * @property {string} [host] `127.0.0.1` by default, which other machines cannot reach.
 * @property {number} [port] 8080 by default. With 0, the system picks one.
 * @property {{ cert: string | Buffer, key: string | Buffer }} [tls] For `wss:`.
 * @property {import("node:http").Server} [server] Your own HTTP server, instead of `host`, `port` and `tls`.
 * @property {boolean} [noServer] Listens nowhere. You pass requests to `handleUpgrade`.
 * @property {Limits} [limits]
 * @property {boolean | object} [metrics] Serves `/metrics`. Pass `true`, or your own registry of `prom-client`.
 * @property {(event: ServerEvent) => void} [onEvent] Receives the access log.
 * @property {(text: string) => void} [warn] Receives messages for the operator. `process.emitWarning` by default.
 */

/**
 * @typedef {object} FollowOptions
 * @property {string} [prefix] Follows only the names that start with it. It cannot change until `unfollow`.
 * @property {number} [delayMs] How long a change waits, so that later ones share its call: 50 by default.
 * @property {number} [timeoutMs] A call that takes longer fails: 30,000 by default.
 * @property {number} [concurrency] How many calls run at once in this server: 4 by default.
 */

/** @type {Record<keyof ServeOptions, true>} */
const KNOWN_OPTIONS = {
  dir: true,
  postgres: true,
  token: true,
  authorize: true,
  onCreate: true,
  basePath: true,
  origins: true,
  host: true,
  port: true,
  tls: true,
  server: true,
  noServer: true,
  limits: true,
  metrics: true,
  onEvent: true,
  warn: true,
};

/** A timer with a longer delay fires at once. */
const LONGEST_TIMER_MS = 2 ** 31 - 1;

/** @type {Required<Limits>} */
export const DEFAULT_LIMITS = {
  messageBytes: 16 << 20,
  messagesPerSecond: 500,
  clients: 1_000,
  documents: 10_000,
  documentsPerSocket: 1,
  documentBytes: 64 << 20,
  totalBytes: 1 << 30,
};

/**
 * @param {Limits | undefined} limits
 * @returns {Required<Limits>}
 */
export function withDefaults(limits) {
  const given = Object.entries(limits ?? {}).filter(([, value]) => value !== undefined);
  return { ...DEFAULT_LIMITS, ...Object.fromEntries(given) };
}

/** @param {ServeOptions} options */
export function checkOptions(options) {
  const { dir, postgres, token, authorize, basePath, origins = [], server, noServer, limits } = options;
  checkNames("options", options, KNOWN_OPTIONS);
  checkNames("options.limits", limits ?? {}, DEFAULT_LIMITS);
  const hasStorage = postgres || (typeof dir === "string" && dir !== "");
  expect(hasStorage, "options.dir must name a directory for the documents, or options.postgres a database");
  expect(!(dir && postgres), "pass either options.dir or options.postgres, not both");
  const hasToken = typeof token === "function" || (typeof token === "string" && token.length >= SHORTEST_TOKEN);
  expect(hasToken || authorize, "options.token must have at least 16 characters, or be a function");
  expect(!(token && authorize), "pass either options.token or options.authorize, not both");
  const isPath = typeof basePath === "string" && /^\/[^?#]*$/.test(basePath);
  expect(isPath || basePath === undefined, 'options.basePath must be a path such as "/sync" or "/"');
  const areOrigins = Array.isArray(origins) && origins.every(originOf);
  expect(areOrigins, 'options.origins must be an array of origins such as "https://app.example.org", without wildcards');
  expect(!(server && noServer), "pass either options.server or options.noServer, not both");
  for (const hook of /** @type {const} */ (["authorize", "onCreate", "onEvent"])) {
    expect(["function", "undefined"].includes(typeof options[hook]), `options.${hook} must be a function`);
  }
  for (const name of /** @type {const} */ (["documentBytes", "documents", "totalBytes"])) {
    const limit = limits?.[name] ?? 1;
    expect(typeof limit === "number" && limit >= 1, `options.limits.${name} must be a positive number`);
  }
  const perSocket = limits?.documentsPerSocket ?? 1;
  const isCount = perSocket >= 1 && (Number.isInteger(perSocket) || perSocket === Infinity);
  expect(isCount, "options.limits.documentsPerSocket must be a positive integer");
  // Without it, only the last segment names a document, so a channel could reach one that belongs to another path.
  const hasBasePath = basePath || DEFAULT_BASE_PATH in options;
  expect(perSocket === 1 || hasBasePath, 'options.limits.documentsPerSocket needs options.basePath, such as "/sync"');
}

/**
 * Throws for an unknown option. Ignoring it would leave a misspelled limit without effect.
 *
 * @param {string} path
 * @param {object} given
 * @param {object} known
 */
function checkNames(path, given, known) {
  const names = Object.keys(known).join(", ");
  for (const [name, value] of Object.entries(given)) {
    const isKnown = value === undefined || Object.hasOwn(known, name);
    expect(isKnown, `${path}.${name} is an unknown option. The known ones are ${names}`);
  }
}

/** @param {string} name */
export function checkFollowerName(name) {
  const isValid = typeof name === "string" && /^[a-z0-9_-]{1,63}$/.test(name);
  expect(isValid, "a follower's name must have 1 to 63 lower-case letters, digits, underscores and hyphens");
  return name;
}

/**
 * @param {unknown} handler
 * @param {FollowOptions} [options]
 * @returns {Required<FollowOptions>}
 */
export function checkFollowArguments(handler, options = {}) {
  expect(typeof handler === "function", "the handler of follow must be a function");
  expect(typeof options === "object" && options !== null, "the options of follow must be an object");
  const { prefix = "", delayMs = 50, timeoutMs = 30_000, concurrency = 4, ...unknown } = options;
  const [other] = Object.keys(unknown);
  expect(other === undefined, `follow has no option ${other}. Use prefix, delayMs, timeoutMs or concurrency.`);
  expect(typeof prefix === "string" && !/[\p{Cc}\p{Cs}]/u.test(prefix), "options.prefix must be the start of a name");
  for (const [name, value] of Object.entries({ delayMs, timeoutMs, concurrency })) {
    const least = name === "delayMs" ? 0 : 1;
    const isValid = Number.isInteger(value) && value >= least && value <= LONGEST_TIMER_MS;
    expect(isValid, `options.${name} must be an integer from ${least} to ${LONGEST_TIMER_MS}`);
  }
  return { prefix: prefix.normalize("NFC"), delayMs, timeoutMs, concurrency };
}

/**
 * A field that is `undefined` is an error, because ignoring it would disconnect more clients than intended.
 *
 * @param {import("./access.js").Selector} selector
 * @returns {import("./access.js").Selector}
 */
export function checkSelector(selector) {
  const fields = Object.entries(selector ?? {});
  const isValid = fields.every(([field, value]) => ["user", "name", "id"].includes(field) && typeof value === "string");
  expect(isValid && fields.length > 0, "disconnect takes an object with one or more of the strings user, name and id");
  return { ...selector, name: selector.name?.normalize("NFC") };
}

/**
 * @param {unknown} condition
 * @param {string} message
 */
function expect(condition, message) {
  if (!condition) throw new QuorateError("bad-argument", message);
}
