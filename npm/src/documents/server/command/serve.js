// `quorate-server`: serves documents until a signal arrives, and logs one JSON object per line.

import { readFile } from "node:fs/promises";
import { setTimeout as sleep } from "node:timers/promises";
import { pathToFileURL } from "node:url";

import { messageOf } from "../../sync/failures.js";
import { SHORTEST_TOKEN, comparerOf } from "../access.js";
import { directoryStorage } from "../directory-storage.js";
import { DEFAULT_BASE_PATH } from "../names.js";
import { importOptional } from "../optional.js";
import { isOn, numberOf, storageOf, usage } from "./settings.js";

/** @typedef {import("./settings.js").Settings} Settings */
/** @typedef {import("../options.js").ServeOptions} ServeOptions */
/** @typedef {Pick<ServeOptions, "authorize" | "onCreate"> & { onStart?: (server: object) => unknown }} Hooks */

const LEVELS = ["info", "warn", "error"];

/**
 * @param {Settings} settings
 * @returns {Promise<boolean>} Whether the shutdown stored everything.
 */
export async function serve(settings) {
  const log = loggerOf(settings["log-level"] ?? "info");
  const seconds = numberOf(settings, "shutdown-seconds") ?? 25;
  const hooks = await loadHooks(settings.hooks);
  const options = await optionsOf(settings, hooks);
  if (options.dir) {
    await directoryStorage(options.dir, () => {})
      .check()
      .catch((error) => {
        throw usage(`cannot write to --dir ${options.dir} (${messageOf(error)})`);
      });
  }
  await importOptional("ws", "the server");
  const { serveDocuments } = await import("../index.js");
  const server = await serveDocuments({
    ...options,
    ...{ [DEFAULT_BASE_PATH]: "/" },
    warn: (text) => log("warn", text),
    onEvent: ({ type, name, ...fields }) => log("info", `client ${type}`, { document: name, ...fields }),
  });
  // The handlers stay, because a terminal and npm may each send the signal.
  const signal = new Promise((resolve) => process.on("SIGTERM", resolve).on("SIGINT", resolve));
  await hooks.onStart?.(server);
  const { host, basePath, dir } = options;
  log("info", "listening", { host, port: server.port, basePath, storage: dir ? "directory" : "postgres", dir });

  log("info", "shutting down", { signal: await signal, clients: server.clients.length });
  const problem = await Promise.race([
    server.close().catch(messageOf),
    sleep(seconds * 1_000, `no answer within ${seconds} s`),
  ]);
  if (problem)
    log("error", `stopped before the storage had finished, so unacknowledged edits may be missing: ${problem}`);
  else log("info", "stopped");
  return !problem;
}

/**
 * @param {Settings} settings
 * @param {Hooks} hooks
 * @returns {Promise<ServeOptions>}
 */
async function optionsOf(settings, { authorize, onCreate }) {
  const { host = "127.0.0.1", "base-path": basePath, "tls-cert": cert, "tls-key": key } = settings;
  if (!cert !== !key) throw usage("pass both --tls-cert and --tls-key");
  if (basePath && !basePath.startsWith("/")) throw usage("--base-path must start with /");
  if (authorize && (settings.token || settings["read-token"])) {
    throw usage("the hook authorize replaces the fixed tokens; unset QUORATE_TOKEN and QUORATE_READ_TOKEN");
  }
  return {
    ...storageOf(settings),
    authorize: authorize ?? fixedTokens(settings),
    onCreate,
    host,
    port: numberOf(settings, "port"),
    basePath,
    origins: settings.origins?.split(",").map((origin) => origin.trim()),
    tls: cert && key ? { cert: await readFile(cert), key: await readFile(key) } : undefined,
    metrics: isOn(settings, "metrics"),
    limits: {
      clients: numberOf(settings, "max-clients"),
      documents: numberOf(settings, "max-documents"),
      documentsPerSocket: numberOf(settings, "max-documents-per-socket"),
      messagesPerSecond: numberOf(settings, "max-messages-per-second"),
      messageBytes: numberOf(settings, "max-message-bytes"),
      documentBytes: numberOf(settings, "max-document-bytes"),
      totalBytes: numberOf(settings, "max-total-bytes"),
    },
  };
}

/**
 * @param {Settings} settings
 * @returns {import("../access.js").Authorize}
 */
function fixedTokens({ token: write, "read-token": read }) {
  const secrets = [write, read].filter((secret) => secret !== undefined);
  if (secrets.length === 0) throw usage("set QUORATE_TOKEN to a secret, or pass --hooks with an authorize function");
  if (secrets.some((secret) => secret.length < SHORTEST_TOKEN)) {
    throw usage(`a token must have at least ${SHORTEST_TOKEN} characters`);
  }
  if (write === read) throw usage("the read token must differ from the write token");
  const [mayWrite, mayRead] = [write, read].map((secret) => (secret ? comparerOf(secret) : undefined));
  return ({ token }) => (mayWrite?.(token) ? "write" : mayRead?.(token) ? "read" : "none");
}

/**
 * @param {string | undefined} file
 * @returns {Promise<Hooks>}
 */
async function loadHooks(file) {
  if (!file) return {};
  const hooks = await import(pathToFileURL(file).href).catch((error) => {
    throw usage(`cannot load the hooks from ${file}: ${messageOf(error)}`);
  });
  if (hooks.authorize || hooks.onCreate || hooks.onStart) return hooks;
  throw usage(`${file} has no named export authorize, onCreate or onStart`);
}

/**
 * @param {string} lowest
 * @returns {(level: string, msg: string, fields?: object) => void}
 */
function loggerOf(lowest) {
  if (!LEVELS.includes(lowest)) throw usage(`--log-level must be info, warn or error, not ${JSON.stringify(lowest)}`);
  // A log collector that goes away must not end the server.
  process.stdout.on("error", () => {});
  return (level, msg, fields) => {
    if (LEVELS.indexOf(level) < LEVELS.indexOf(lowest)) return;
    console.log(JSON.stringify({ time: new Date(), level, msg, ...fields }));
  };
}
