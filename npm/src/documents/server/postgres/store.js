// One open document in PostgreSQL: its log, its reusable replica IDs, and its presence in other processes.

import { sessionOf } from "../../doc/session.js";
import { Ids } from "../../sync/ids.js";
import { PostgresLog } from "./log.js";

export class PostgresStore {
  #doc;
  #entry;
  #tables;
  #bus;
  #log;
  #stopRelaying;
  #onClose;
  /** @type {"loading" | "open" | "ended"} */
  #state = "loading";
  /** @type {Promise<void> | undefined} */
  #closed;

  /**
   * @param {import("../storage.js").Doc} doc
   * @param {import("./tables.js").Entry} entry
   * @param {{ tables: import("./tables.js").Tables, bus: import("./bus.js").Bus }} database
   * @param {import("../storage.js").StoreHooks & { onClose: () => void }} hooks
   */
  constructor(doc, entry, { tables, bus }, { onError, onEnd, onClose }) {
    this.#doc = doc;
    this.#entry = entry;
    this.#tables = tables;
    this.#bus = bus;
    this.#onClose = onClose;
    this.ids = new Ids(entry.id);
    this.#log = new PostgresLog(doc, tables, entry.id, {
      onAppend: () => bus.announce(entry.id),
      onError: (error) => this.#state === "open" && onError(error),
      onEnd: (error) => {
        const wasOpen = this.#state === "open";
        this.#state = "ended";
        if (wasOpen) onEnd(error);
      },
    });
    this.#stopRelaying = sessionOf(doc).listen(
      "relay",
      (/** @type {Uint8Array} */ bytes, /** @type {unknown} */ origin) => origin !== bus && this.#postPresence(bytes),
    );
  }

  async load() {
    try {
      await this.#log.refresh();
    } catch (error) {
      this.#stop();
      throw error;
    }
    this.#state = "open";
    this.#bus.post("opened", this.#entry.id);
  }

  get deletions() {
    return this.#entry.deletions;
  }

  get stamp() {
    return this.#log.stamp;
  }

  get saved() {
    return this.#closed ?? this.#log.saved;
  }

  refresh() {
    return this.#log.refresh();
  }

  hurry() {
    this.#log.hurry();
  }

  /** @param {string} prefix */
  async recordPrefix(prefix) {
    return (this.#entry.prefix ??= await this.#tables.recordPrefix(this.#entry.id, prefix));
  }

  /**
   * Handles a message of another process about this document.
   *
   * @param {string} kind
   * @param {string} [data]
   * @param {string} [owners] Of the participants in `data`.
   */
  receive(kind, data = "", owners = "") {
    const session = sessionOf(this.#doc);
    if (kind === "changed") void this.refresh();
    if (kind === "opened") this.#postPresence(session.state.participants());
    if (kind !== "presence") return;
    session.run((state, tag) => state.applyOwnedPresence(Buffer.from(data), owners, tag), false, this.#bus);
  }

  close() {
    return (this.#closed ??= this.#close());
  }

  async #close() {
    try {
      if (this.#state !== "ended") await this.#log.saved;
    } finally {
      this.#stop();
    }
  }

  #stop() {
    this.#log.stop();
    this.#stopRelaying();
    this.#onClose();
  }

  /** @param {Uint8Array | undefined} bytes */
  #postPresence(bytes) {
    if (!bytes) return;
    const owners = sessionOf(this.#doc).state.presenceOwners(bytes);
    this.#bus.post("presence", this.#entry.id, `${Buffer.from(bytes)}`, owners);
  }
}
