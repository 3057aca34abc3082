// Writes the kernel's records to the journal. Records that arrive during a sync share the next one.

export class Journal {
  #directory;
  #kernel;
  #events;
  /** After a failure it stays set, so that nothing more is written. @type {Promise<void> | undefined} */
  #writing;
  /** The callers that wait for the next rewrite. @type {(() => void)[]} */
  #rewrites = [];
  /** The number of completed writes. */
  syncs = 0;

  /**
   * @param {import("../../disk/directory.js").Directory} directory @param {import("./kernel.js").Kernel} kernel
   * @param {{ persisted(io: number): void, fail(error: unknown): void }} events
   */
  constructor(directory, kernel, events) {
    this.#directory = directory;
    this.#kernel = kernel;
    this.#events = events;
  }

  /** Truncates the journal to its intact part, and seals that. @param {number} intact */
  async open(intact) {
    await this.#directory.continueJournal(intact);
    if (intact === 0) return;
    // The first copy ends a write that a crash may have cut between two records.
    const seal = this.#kernel.seal();
    this.#directory.appendUnsynced(Buffer.concat([seal, seal]));
  }

  get isWriting() {
    return this.#writing !== undefined;
  }

  /** Starts to write the pending records, unless a write is in flight. */
  flush() {
    if (this.#writing) return;
    const write = this.#kernel.takeWrite(this.#rewrites.length > 0);
    if (write) this.#writing = this.#write(write, this.#rewrites.splice(0)).catch(this.#events.fail);
  }

  /** Replaces the journal with one that starts at the last snapshot. @returns {Promise<void>} */
  rewrite() {
    return new Promise((resolve) => {
      this.#rewrites.push(resolve);
      this.flush();
    });
  }

  /** @param {import("./kernel.js").Write} write @param {(() => void)[]} rewrites */
  async #write({ io, records, seal }, rewrites) {
    if (rewrites.length > 0) await this.#directory.replaceJournal(records);
    else {
      this.#directory.appendUnsynced(records);
      await this.#directory.syncJournal();
    }
    this.#directory.appendUnsynced(seal);
    this.syncs += 1;
    this.#events.persisted(io);
    this.#writing = undefined;
    for (const resolve of rewrites) resolve();
  }

  /** Finishes the pending writes. */
  async close() {
    await this.#writing;
    this.flush();
    await this.#writing;
  }
}
