// The server's storage in PostgreSQL, which any number of processes can share.

import { setTimeout as sleep } from "node:timers/promises";

import { QuorateError } from "../../../shared/error.js";
import { causedBy, messageOf } from "../../sync/failures.js";
import { adoptRecord, deleteStored } from "../deletion-records.js";
import { withFirstContents } from "../first-contents.js";
import { importOptional } from "../optional.js";
import { Bus } from "./bus.js";
import { Database, databaseError } from "./database.js";
import { recordDeletion } from "./deletions.js";
import { readOnce } from "./log.js";
import { postgresQueues } from "./queue.js";
import { migrate, requireSchema } from "./schema.js";
import { PostgresStore } from "./store.js";
import { Tables } from "./tables.js";

/** @typedef {import("../storage.js").Storage} Storage */
/** @typedef {import("../options.js").PostgresOptions} PostgresOptions */

/** How often the open documents are compared with the database, in case an announcement was lost. */
const POLL_MS = 1_000;
/** How often a process looks for a document that another one is filling. */
const CLAIM_POLL_MS = 50;
const DEAF =
  "LISTEN receives nothing, so presence does not cross processes, and all clients are authorized again every 5 s. " +
  "Set postgres.listen (--postgres-listen) to a direct URL of the same database.";

/** The timeouts are the client's, because the database's do not cover a commit or a lost connection. */
const POOL_DEFAULTS = {
  fallback_application_name: "quorate",
  connectionTimeoutMillis: 10_000,
  query_timeout: 30_000,
  keepAlive: true,
};

/**
 * @param {PostgresOptions} options
 * @param {(text: string) => void} warn
 * @param {boolean} isReadOnly
 * @returns {Promise<Storage>}
 */
export async function postgresStorage(options, warn, isReadOnly) {
  // `pg` would take a mistyped URL for the name of a database, and the error would show the password.
  for (const url of [options.connectionString, options.listen]) {
    if (url === undefined || /^(postgres(ql)?:\/\/|socket:|\/)/.test(url)) continue;
    throw new QuorateError("bad-argument", "a database URL must have the form postgres://USER:PASSWORD@HOST/DATABASE");
  }
  const storage = new PostgresStorage(await importOptional("pg", "storage in PostgreSQL"), options, warn);
  try {
    await storage.start(isReadOnly);
    return storage;
  } catch (error) {
    await storage.close();
    throw error;
  }
}

/**
 * @param {string} advice
 * @returns {(error: unknown) => never}
 */
function failWith(advice) {
  return (error) => {
    if (error instanceof QuorateError) throw error;
    throw causedBy("storage-failed", `cannot use ${databaseError(error).message}. ${advice}`, error);
  };
}

class PostgresStorage {
  #pool;
  #database;
  #schema;
  /** False only for reading a schema that no server of this release has upgraded. */
  #hasDeletions = true;
  #tables;
  #bus;
  /** The open documents by ID. @type {Map<string, PostgresStore>} */
  #stores = new Map();
  /** @type {ReturnType<typeof setInterval> | undefined} */
  #timer;
  #isPolling = false;
  #wasDeaf = false;
  /** @type {import("../storage.js").PeerEvents | undefined} */
  #peerEvents;

  /** @type {import("../storage.js").Peers} */
  peers = {
    disconnect: (selector) => this.#bus.send([["disconnect", JSON.stringify(selector)]]),
    listen: (events) => void (this.#peerEvents = events),
  };

  /**
   * @param {typeof import("pg")} pg
   * @param {PostgresOptions} options
   * @param {(text: string) => void} warn
   */
  constructor(pg, { schema = "quorate", listen, ...connection }, warn) {
    if (!/^[a-z_][a-z0-9_]{0,62}$/.test(schema)) {
      const advice = "Use up to 63 lower-case letters, digits and underscores.";
      throw new QuorateError("bad-argument", `${JSON.stringify(schema)} is not a valid schema name. ${advice}`);
    }
    const config = { ...POOL_DEFAULTS, ...connection };
    const newListener = () => new pg.Client({ ...config, ...(listen && { connectionString: listen }) });
    // The pool replaces an idle connection that fails.
    const newPool = (overrides = {}) => new pg.Pool({ ...config, ...overrides }).on("error", () => {});
    this.#pool = newPool();
    this.#schema = `"${schema}"`;
    this.#database = new Database(this.#pool);
    this.#tables = new Tables(this.#database, this.#schema);
    this.queues = postgresQueues(this.#database, this.#schema, newPool);
    this.#bus = new Bus(this.#pool, newListener, schema, {
      message: ([kind, subject, data, owners]) => {
        if (kind === "disconnect") this.#peerEvents?.disconnect(JSON.parse(subject));
        else this.#stores.get(subject)?.receive(kind, data, owners);
      },
      interrupted: (error) => warn(`lost the connection to PostgreSQL (${messageOf(error)}). Reconnecting.`),
      deaf: () => {
        if (!this.#wasDeaf) warn(DEAF);
        this.#wasDeaf = true;
        this.#peerEvents?.missed();
      },
      resumed: () => {
        warn("reconnected to PostgreSQL");
        for (const id of this.#stores.keys()) this.#bus.post("opened", id);
        this.#peerEvents?.missed();
      },
    });
  }

  /** @param {boolean} isReadOnly */
  async start(isReadOnly) {
    await this.#pool.query("SELECT").catch(failWith("Check the URL, and that the database is running."));
    if (isReadOnly) {
      const found = await requireSchema(this.#pool, this.#schema).catch(failWith("Let the user read the schema."));
      this.#hasDeletions = found.hasDeletions;
      return;
    }
    await migrate(this.#pool, this.#schema).catch(failWith("Grant the user CREATE on the database."));
    await this.#tables.checkWritable();
    await this.#bus.listen().catch(failWith("Check the URL for LISTEN."));
    this.#timer = setInterval(() => this.#poll(), POLL_MS);
  }

  /** @type {Storage["open"]} */
  async open(name, doc, hooks) {
    const entry = await this.#findOrCreate(name, hooks.fill);
    const onClose = () => void this.#stores.delete(entry.id);
    const store = new PostgresStore(doc, entry, { tables: this.#tables, bus: this.#bus }, { ...hooks, onClose });
    this.#stores.set(entry.id, store);
    await store.load();
    return store;
  }

  /** @type {Storage["read"]} */
  async read(name, doc) {
    const { entry } = await this.#tables.find(name, { hasDeletions: false });
    return entry && (await readOnce(doc, this.#tables, entry.id)) ? { prefix: entry.prefix ?? undefined } : undefined;
  }

  /** @type {Storage["find"]} */
  async find(name) {
    const { entry, deletions } = await this.#tables.find(name, { hasDeletions: this.#hasDeletions });
    return entry || deletions.length > 0 ? { prefix: entry?.prefix ?? undefined } : undefined;
  }

  /** @type {Storage["list"]} */
  list(prefix) {
    return this.#tables.names(prefix, "documents");
  }

  /** @type {Storage["listDeleted"]} */
  async *listDeleted(prefix) {
    if (this.#hasDeletions) yield* this.#tables.names(prefix, "deletions");
  }

  /** @type {Storage["status"]} */
  async status(name) {
    const { entry, deletions } = await this.#tables.find(name, { hasDeletions: this.#hasDeletions });
    return { exists: entry !== undefined, deletions };
  }

  /** @type {Storage["delete"]} */
  async delete(name) {
    return (await this.#recordDeletion(name, deleteStored)) === "deleted";
  }

  /** @type {Storage["addDeletion"]} */
  addDeletion(name, version) {
    return this.#recordDeletion(name, adoptRecord(version));
  }

  check() {
    return this.#database.unlessStuck(() => this.#tables.probeWrites());
  }

  async close() {
    clearInterval(this.#timer);
    await this.#bus.close();
    await this.#database.close();
  }

  /**
   * @param {string} name
   * @param {import("../deletion-records.js").Decide} decide
   */
  async #recordDeletion(name, decide) {
    const { outcome, id } = await recordDeletion(this.#database, this.#schema, name, decide);
    if (outcome === "deleted") this.#bus.post("changed", id);
    return outcome;
  }

  /**
   * @param {string} name
   * @param {import("../storage.js").StoreHooks["fill"]} fill
   */
  async #findOrCreate(name, fill) {
    for (;;) {
      const { entry, deletions } = await this.#tables.find(name);
      if (entry) return entry;
      if (fill && !(await this.#tables.claim(name))) {
        await sleep(CLAIM_POLL_MS);
        continue;
      }
      try {
        await withFirstContents(fill, deletions, (doc) => {
          return this.#tables.create(name, /** @type {Uint8Array} */ (doc.deltaSince()), deletions.length);
        });
      } catch (error) {
        if (fill) await this.#tables.dropClaim(name).catch(() => {});
        throw error;
      }
    }
  }

  async #poll() {
    if (this.#isPolling) return;
    const idle = new Map();
    for (const [id, { stamp }] of this.#stores) if (stamp !== undefined) idle.set(id, stamp);
    if (idle.size === 0) return;
    this.#isPolling = true;
    // The bus reports an outage, and the next poll tries again.
    const changed = await this.#tables.changed([...idle.keys()], [...idle.values()]).catch(() => []);
    this.#isPolling = false;
    for (const id of changed) void this.#stores.get(id)?.refresh();
  }
}
