// The file in which a follower of a directory records the state of each document that it has handled.

import { Directory } from "../../shared/disk/directory.js";
import { causedBy } from "../sync/failures.js";

/** Matches no document, and no absent one. */
export const IN_PROGRESS = "";
const SPARE_LINES = 1_000;

export class Progress {
  #directory;
  /** @type {string[]} */
  #unwritten = [];
  #lines = 0;
  /** After a crash or a failed write, the file may end in a torn line. */
  #needsRewrite = true;
  #written = Promise.resolve();
  #forgotten = 0;
  #erased = 0;
  #isClosed = false;
  /** The digest of each document's journal at its last call. @type {Map<string, string>} */
  digests = new Map();

  /**
   * @param {Directory} directory
   * @param {string} prefix
   */
  constructor(directory, prefix) {
    this.#directory = directory;
    this.prefix = prefix;
  }

  /**
   * @param {string} path
   * @param {string} prefix Used if the follower is new.
   */
  static async open(path, prefix) {
    const directory = await Directory.open(path);
    try {
      const progress = new Progress(directory, prefix);
      const bytes = await directory.readJournal();
      if (bytes) progress.#load(`${bytes}`);
      await progress.flush();
      return progress;
    } catch (error) {
      await directory.close();
      throw error;
    }
  }

  /**
   * @param {string} name
   * @param {string | undefined} digest Nothing forgets the name. Until `erase`, a crash only repeats the call.
   */
  record(name, digest) {
    if (digest === undefined) {
      if (this.digests.delete(name)) this.#forgotten++;
      return;
    }
    this.digests.set(name, digest);
    this.#unwritten.push(lineOf([name, digest]));
  }

  /** Makes the records so far durable. Those that arrive during a write share the next one. */
  flush({ erases = false } = {}) {
    if (this.#isClosed) return Promise.reject(new Error("the follower has stopped"));
    const write = () => this.#write(erases);
    return (this.#written = this.#written.then(write, write));
  }

  /** Like `flush`, and removes the forgotten names from the file. */
  erase() {
    return this.flush({ erases: true });
  }

  async close() {
    const written = this.erase();
    this.#isClosed = true;
    await written.finally(() => this.#directory.close());
  }

  /** @param {string} text */
  #load(text) {
    // A torn write lacks its last newline, or has blocks of zeros. No call has relied on its records.
    const [header = "", ...lines] = text.split("\n").slice(0, -1);
    try {
      const { format, prefix } = JSON.parse(header);
      if (format !== 1) throw new Error("unknown format");
      this.prefix = prefix;
      this.digests = new Map(lines.filter((line) => !line.includes("\0")).map((line) => JSON.parse(line)));
    } catch (cause) {
      const advice = "If a newer version wrote it, upgrade Quorate. Otherwise call unfollow, and rebuild your index.";
      throw causedBy("bad-bytes", `cannot read the journal in ${this.#directory.path}. ${advice}`, cause);
    }
  }

  /** @param {boolean} erases */
  async #write(erases) {
    const lines = this.#unwritten.splice(0);
    const forgotten = this.#forgotten;
    const isLong = this.#lines > 3 * this.digests.size + SPARE_LINES;
    const rewrites = this.#needsRewrite || isLong || (erases && forgotten > this.#erased);
    this.#needsRewrite = true;
    if (rewrites) {
      const records = [{ format: 1, prefix: this.prefix }, ...this.digests];
      await this.#directory.replaceJournal(Buffer.from(records.map(lineOf).join("")));
      this.#lines = records.length;
      this.#erased = forgotten;
    } else if (lines.length > 0) {
      await this.#directory.appendJournal(Buffer.from(lines.join("")));
      this.#lines += lines.length;
    }
    this.#needsRewrite = false;
  }
}

/** @param {unknown} record */
function lineOf(record) {
  return `${JSON.stringify(record)}\n`;
}
