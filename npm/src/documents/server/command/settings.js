// The flags and environment variables of `quorate-server`.

import { parseArgs } from "node:util";

import { QuorateError } from "../../../shared/error.js";
import { messageOf } from "../../sync/failures.js";
import { DEFAULT_LIMITS as LIMITS } from "../options.js";

const mebibytes = (/** @type {number} */ bytes) => `${bytes >> 20}MiB`;

/** For each flag, the placeholder of its value and its description. */
const FLAGS = /** @type {const} */ ({
  dir: ["DIR", "Store documents in this directory (default: documents)"],
  postgres: ["URL", "Store documents in this PostgreSQL database"],
  "postgres-schema": ["NAME", "The schema for the tables (default: quorate)"],
  "postgres-listen": ["URL", "A direct connection for LISTEN, if --postgres is a pooler"],
  token: ["SECRET", "Gives read and write access to every document"],
  "read-token": ["SECRET", "Gives read access to every document"],
  hooks: ["FILE", "A module that exports authorize, onCreate or onStart"],
  host: ["ADDRESS", "Listen on this address (default: 127.0.0.1)"],
  port: ["PORT", "Listen on this port (default: $PORT, or 8080)"],
  "base-path": ["PATH", "The rest of the URL path names the document (default: as before, or /)"],
  origins: ["LIST", "Pages on other hosts whose cookies count, separated by commas"],
  "tls-cert": ["FILE", "Serve wss: with this certificate"],
  "tls-key": ["FILE", "The certificate's private key"],
  metrics: ["", "Serve Prometheus metrics at /metrics"],
  "log-level": ["LEVEL", "info, warn or error (default: info)"],
  "shutdown-seconds": ["N", "Abandon a graceful shutdown after this long (default: 25)"],
  "max-clients": ["N", `Connections (default: ${LIMITS.clients})`],
  "max-documents": ["N", `Open documents (default: ${LIMITS.documents})`],
  "max-documents-per-socket": ["N", `More than 1 allows shared sockets (default: ${LIMITS.documentsPerSocket})`],
  "max-messages-per-second": ["N", `For each client (default: ${LIMITS.messagesPerSecond})`],
  "max-message-bytes": ["SIZE", `One message (default: ${mebibytes(LIMITS.messageBytes)})`],
  "max-document-bytes": ["SIZE", `One document (default: ${mebibytes(LIMITS.documentBytes)})`],
  "max-total-bytes": ["SIZE", `All open documents (default: ${mebibytes(LIMITS.totalBytes)})`],
  out: ["DIR", "export: write a directory that can be served or imported"],
  merge: ["", "export: merge into the documents that --out has, and repeat deletions there"],
  prefix: ["TEXT", "import, export: only the names that start with this"],
});

/** @typedef {keyof typeof FLAGS} Flag */
/** @typedef {Partial<Record<Flag, string>>} Settings */

export const HELP = `Usage:
  quorate-server [FLAGS]                          Serve documents over WebSocket
  quorate-server import --dir DIR --postgres URL  Merge a directory into PostgreSQL
  quorate-server export [--out DIR] [FLAGS]       Print documents as JSON lines, or back them up

Flags:
${Object.entries(FLAGS)
  .map(([flag, [value, description]]) => `  ${`--${flag} ${value}`.padEnd(30)}${description}`)
  .join("\n")}
  --help, --version

Each flag has an environment variable, such as QUORATE_READ_TOKEN for --read-token.
Use the variables for secrets, because other users can see a process's flags.`;

/** @type {Record<string, number>} */
const UNITS = { "": 1, kb: 1e3, mb: 1e6, gb: 1e9, kib: 2 ** 10, mib: 2 ** 20, gib: 2 ** 30 };

/**
 * @param {string[]} args
 * @param {NodeJS.ProcessEnv} env
 * @returns {{ command: "serve" | "import" | "export" | "help" | "version", settings: Settings }}
 */
export function readSettings(args, env) {
  const { values, positionals } = parse(args);
  if (values.help || values.version) return { command: values.help ? "help" : "version", settings: {} };
  const command = positionals.join(" ") || "serve";
  if (command !== "serve" && command !== "import" && command !== "export") {
    throw usage(`unknown command ${JSON.stringify(command)}`);
  }
  /** @type {Settings} */
  const settings = {};
  for (const flag of /** @type {Flag[]} */ (Object.keys(FLAGS))) {
    // An unset shell variable must not select the default storage.
    if (values[flag] === "") throw usage(`the value of --${flag} is empty`);
    settings[flag] =
      values[flag]?.toString() ?? (env[`QUORATE_${flag.toUpperCase().replaceAll("-", "_")}`] || undefined);
  }
  // Kubernetes sets QUORATE_PORT to a URL if there is a Service named "quorate".
  if (!settings.port || settings.port.startsWith("tcp://")) settings.port = env.PORT || undefined;
  const wantsPostgres = Object.keys({ ...values, ...env }).some((name) => /^(postgres-|QUORATE_POSTGRES)/.test(name));
  if (!settings.dir && !settings.postgres && (wantsPostgres || env.QUORATE_DIR === "")) {
    throw usage(
      `${wantsPostgres ? "QUORATE_POSTGRES" : "QUORATE_DIR"} has no value. Set it, or pass --postgres or --dir`,
    );
  }
  if (command !== "import") {
    if (values.dir && !values.postgres) settings.postgres = undefined;
    if (values.postgres && !values.dir) settings.dir = undefined;
    if (settings.dir && settings.postgres) throw usage("pass either --dir or --postgres, not both");
  }
  return { command, settings };
}

/**
 * The database if there is one, and otherwise the directory.
 *
 * @param {Settings} settings
 */
export function storageOf({ dir = "documents", postgres, "postgres-schema": schema, "postgres-listen": listen }) {
  return postgres ? { postgres: { connectionString: postgres, schema, listen } } : { dir };
}

/**
 * @param {Settings} settings
 * @param {Flag} flag
 */
export function numberOf(settings, flag) {
  const [text, [kind]] = [settings[flag], FLAGS[flag]];
  if (text === undefined) return undefined;
  const [, digits, unit = ""] = text.toLowerCase().match(kind === "SIZE" ? /^(\d+) ?([a-z]*)$/ : /^(\d+)$/) ?? [];
  const number = Number(digits) * (UNITS[unit] ?? NaN);
  if (kind === "PORT" ? number <= 65_535 : number >= 1) return number;
  const expected =
    kind === "SIZE" ? "a size such as 500kB or 64MiB" : kind === "PORT" ? "a port" : "a positive integer";
  throw usage(`--${flag} must be ${expected}, not ${JSON.stringify(text)}`);
}

/**
 * The value of a flag that takes none. Its environment variable does take one.
 *
 * @param {Settings} settings
 * @param {"metrics" | "merge"} flag
 */
export function isOn(settings, flag) {
  const text = settings[flag] ?? "0";
  if (!/^(1|true|0|false)$/i.test(text)) throw usage(`QUORATE_${flag.toUpperCase()} must be true or false`);
  return /1|true/i.test(text);
}

/** @param {string} problem */
export function usage(problem) {
  return new QuorateError("bad-argument", `${problem}. See quorate-server --help.`);
}

/** @param {string[]} args */
function parse(args) {
  /** @type {NonNullable<import("node:util").ParseArgsConfig["options"]>} */
  const options = { help: { type: "boolean", short: "h" }, version: { type: "boolean" } };
  for (const [flag, [value]] of Object.entries(FLAGS)) options[flag] = { type: value ? "string" : "boolean" };
  try {
    return parseArgs({ args, options, allowPositionals: true });
  } catch (error) {
    throw usage(messageOf(error).replace(/\.\s.*/s, ""));
  }
}
