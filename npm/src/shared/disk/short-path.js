// A short alias for a directory whose path is too long for a Unix socket.

import { randomBytes } from "node:crypto";
import { open, rm, stat, symlink } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";

/**
 * Returns a path of at most `bytes` bytes that leads to a directory until `close` is called.
 *
 * @param {string} directory An absolute path.
 * @param {number} bytes
 * @returns {Promise<{ path: string, close: () => Promise<void> }>}
 */
export async function shortPath(directory, bytes) {
  const fits = (/** @type {string} */ path) => Buffer.byteLength(path) <= bytes;
  if (fits(directory)) return { path: directory, close: async () => {} };

  // Linux has an alias for every open directory, which needs no writable temporary directory.
  const handle = await open(directory, "r");
  const alias = `/proc/self/fd/${handle.fd}`;
  if (await stat(alias).catch(() => undefined)) return { path: alias, close: () => handle.close() };
  await handle.close();

  const name = `quorate-${randomBytes(6).toString("hex")}`;
  const link = join(fits(join(tmpdir(), name)) ? tmpdir() : "/tmp", name);
  await symlink(directory, link);
  return { path: link, close: () => rm(link, { force: true }).catch(() => {}) };
}
