// Chooses the storage that the options name.

import { directoryStorage } from "./directory-storage.js";
import { postgresStorage } from "./postgres/index.js";

/**
 * @param {Pick<import("./options.js").ServeOptions, "dir" | "postgres">} options One of the two is set.
 * @param {(text: string) => void} warn
 * @param {{ isReadOnly?: boolean }} [use] With `isReadOnly`, call only `list`, `listDeleted`, `status`, `read`
 *   and `close`.
 * @returns {Promise<import("./storage.js").Storage>}
 */
export async function openStorage({ dir, postgres }, warn, { isReadOnly = false } = {}) {
  if (!postgres) return directoryStorage(`${dir}`, warn);
  return postgresStorage(typeof postgres === "string" ? { connectionString: postgres } : postgres, warn, isReadOnly);
}
