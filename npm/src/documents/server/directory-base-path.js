// The base path with which a directory was last served. It is the default of the next server.

import { randomBytes } from "node:crypto";
import { readFile, rename, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";

import { ifMissing } from "./directory-names.js";

/** No document's directory starts with a dot. */
const FILE = ".base-path";

export class StoredBasePath {
  #path;
  /** @type {string | undefined} */
  #wanted;
  /** @type {Promise<void> | undefined} */
  #saved;

  /** @param {string} root */
  constructor(root) {
    this.#path = join(root, FILE);
  }

  async read() {
    // The health check reports a root that is no directory.
    const ifAbsent = (/** @type {any} */ error) => (error.code === "ENOTDIR" ? "" : ifMissing(error));
    const text = await readFile(this.#path, "utf8").catch(ifAbsent);
    return text?.startsWith("/") ? text.trim() : undefined;
  }

  /** @param {string} basePath */
  record(basePath) {
    this.#wanted = basePath;
  }

  /** Writes the recorded path, once. Call it when the directory exists. After a failure, the next call tries again. */
  async save() {
    await (this.#saved ??= this.#write().catch(() => (this.#saved = undefined)));
  }

  async #write() {
    // A directory without the file has its documents under their whole paths, unless they record a prefix.
    if (this.#wanted === undefined || this.#wanted === ((await this.read()) ?? "/")) return;
    const draft = `${this.#path}.${randomBytes(6).toString("hex")}`;
    try {
      await writeFile(draft, `${this.#wanted}\n`, { flush: true });
      await rename(draft, this.#path);
    } finally {
      await rm(draft, { force: true });
    }
  }
}
